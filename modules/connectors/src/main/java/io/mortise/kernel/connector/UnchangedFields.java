// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.connector.transform.ExactJson;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/**
 * Completes an update of a table's row with the large values that change capture left out as
 * unchanged. If compaction has removed the record that had such a value, the field gets {@linkplain
 * FieldTypes#isPlaceholder Debezium's placeholder}, so that it is not mistaken for null. Not
 * thread-safe.
 */
final class UnchangedFields {
    private static final String PLACEHOLDER = "__debezium_unavailable_value";

    /** The field with the new row in a change that is not unwrapped. */
    private static final String AFTER = "after";

    private final FieldTypes.Reader reader = new FieldTypes.Reader();
    private final String table;
    private final Consumer<String> warnings;
    private FieldTypes types = FieldTypes.NONE;
    private List<String> unchangedInAfter = List.of();
    private boolean warned;

    UnchangedFields(String table, Consumer<String> warnings) {
        this.table = table;
        this.warnings = warnings;
    }

    /** Returns the whole row, which is {@code value} itself unless the headers mark a field. */
    byte[] complete(byte[] value, List<Header> headers, byte @Nullable [] previous) {
        FieldTypes declared = reader.read(headers);
        if (!declared.equals(types)) {
            types = declared;
            unchangedInAfter = declared.below(AFTER).unchanged();
        }
        if ((types.unchanged().isEmpty() && unchangedInAfter.isEmpty())
                || !(ExactJson.readOrText(value) instanceof ObjectNode row)) {
            return value;
        }
        JsonNode old = previous == null ? row.objectNode() : ExactJson.readOrText(previous);
        copy(types.unchanged(), old, row);
        if (row.get(AFTER) instanceof ObjectNode after) {
            copy(unchangedInAfter, old.path(AFTER), after);
        }
        return ExactJson.write(row);
    }

    private void copy(List<String> fields, JsonNode from, ObjectNode to) {
        for (String field : fields) {
            if (from.has(field)) {
                to.set(field, from.get(field));
            } else {
                to.put(field, PLACEHOLDER);
                warnOnce(field);
            }
        }
    }

    private void warnOnce(String field) {
        if (!warned) {
            warned = true;
            warnings.accept(
                    ("an update in table %s left out the unchanged field '%s', and the topic no"
                         + " longer has its value. In PostgreSQL, run ALTER TABLE ... REPLICA"
                         + " IDENTITY FULL, and update the rows")
                            .formatted(table, field));
        }
    }
}
