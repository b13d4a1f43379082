// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/** The columns of one record. Its value is parsed when an expression first needs a field. */
final class InputRow {
    /** The topics in which a key is a whole MQTT topic. */
    private static final Set<String> CATCH_ALL_TOPICS = Set.of("mqtt", "__mortise_stragglers");

    private static final int MAX_WORK = 20_000_000;

    private final SinkRecord record;
    private final PayloadFields fields;
    private final FieldTypes types;
    private final @Nullable Object[] computed;
    private @Nullable Object @Nullable [] values;
    private int work;

    InputRow(SinkRecord record, InputPlan plan) {
        this.record = record;
        this.fields = plan.fields();
        this.computed = new Object[plan.arrays().size() + plan.historyCalls().size()];
        this.types = fields.declaredTypes(record);
    }

    /** Returns the current element of an UNNEST, or the result of a {@link HistoryCall}. */
    @Nullable Object computed(int slot) {
        return computed[slot];
    }

    void setComputed(int slot, @Nullable Object value) {
        computed[slot] = value;
    }

    /** Counts characters or elements that an expression has produced. */
    void charge(int size) {
        work += size;
        if (work > MAX_WORK) {
            throw new IllegalArgumentException(
                    "the rows of this record read or compute more than "
                            + MAX_WORK
                            + " characters");
        }
    }

    FieldTypes types() {
        return types;
    }

    SinkRecord record() {
        return record;
    }

    @Nullable Object field(int slot, List<String> path) {
        FieldType type = types.byPath().get(path);
        if (type != null && type.unchanged()) {
            throw new IllegalArgumentException(
                    "the update does not contain the unchanged value of "
                            + String.join(".", path)
                            + "; set REPLICA IDENTITY FULL on the source table");
        }
        if (values == null) {
            values = fields.read(record.value());
        }
        return values[slot];
    }

    @Nullable String key() {
        return Texts.decode(record.key(), "the key");
    }

    String mqttTopic() {
        String key = key();
        if (key == null) {
            return record.origin();
        }
        return CATCH_ALL_TOPICS.contains(record.origin()) ? key : record.origin() + "/" + key;
    }

    /** Returns the last header with a name, or null if there is none. */
    @Nullable String header(String name) {
        for (Header header : record.headers().reversed()) {
            if (header.name().equals(name)) {
                return Texts.decode(header.value(), "the header");
            }
        }
        return null;
    }
}
