// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compiles expressions on one input record, and collects the fields of the payload that they use.
 */
final class RecordCompiler extends TermCompiler<InputRow> {
    private static final Map<String, Evaluator<InputRow>> METADATA =
            Map.of(
                    "payload_text", row -> Texts.decode(row.record().value(), "the value"),
                    "key", InputRow::key,
                    "topic", row -> row.record().origin(),
                    "mqtt_topic", InputRow::mqttTopic,
                    "partition", row -> (long) row.record().partition(),
                    "offset", row -> row.record().offset(),
                    "timestamp", row -> row.record().timestampMillis());

    private final PayloadFields fields = new PayloadFields();

    /** Returns true if a term is a column of the record, or a function that reads the record. */
    static boolean readsRecord(Term term) {
        return term.is(Term.Kind.COLUMN, "payload")
                || term.is(Term.Kind.FUNCTION, "level")
                || term.is(Term.Kind.FUNCTION, "header")
                || metadata(term) != null;
    }

    /** Returns the names that lead to a field of the payload, or null for any other term. */
    static @Nullable List<String> payloadPath(Term term) {
        List<String> path = new ArrayList<>();
        Term root = term;
        while (root.is(Term.Kind.OPERATOR, Term.ELEMENT)
                && root.arguments().getLast().value() instanceof String name) {
            path.addFirst(name);
            root = root.arguments().getFirst();
        }
        return root.is(Term.Kind.COLUMN, "payload") ? path : null;
    }

    PayloadFields fields() {
        return fields;
    }

    @Override
    @Nullable Evaluator<InputRow> resolve(Term term) {
        if (Aggregate.of(term) != null || GroupCompiler.isWindowBound(term)) {
            throw term.invalid(
                    term.name()
                            + " needs "
                            + QuerySettings.SIZE
                            + ", and is not allowed in WHERE, GROUP BY or an aggregate");
        }
        List<String> path = payloadPath(term);
        if (path != null) {
            int slot = fields.slot(path);
            return row -> row.field(slot, path);
        }
        if (term.kind() != Term.Kind.FUNCTION || !readsRecord(term)) {
            return metadata(term);
        }
        Functions.requireArguments(term, 1, 1);
        Evaluator<InputRow> argument = compile(term.arguments().getFirst());
        boolean level = term.name().equals("level");
        return row -> {
            Object value = argument.evaluate(row);
            if (value == null) {
                return null;
            }
            return level
                    ? Texts.part(row.mqttTopic(), "/", Values.integer(value))
                    : row.header(Values.text(value));
        };
    }

    private static @Nullable Evaluator<InputRow> metadata(Term term) {
        return term.kind() == Term.Kind.COLUMN
                ? METADATA.get(term.name().toLowerCase(Locale.ROOT))
                : null;
    }
}
