// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.PublisherHeaders;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Compiles expressions on one input row, and collects what must be read or computed for them. */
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

    private static final Map<String, String> PUBLISHER_HEADERS =
            Map.of("client_id", PublisherHeaders.CLIENT_ID, "username", PublisherHeaders.USER_NAME);
    private static final Set<String> RECORD_FUNCTIONS =
            Set.of("level", "header", "payload_bytes", "client_id", "username");

    private final PayloadFields fields = new PayloadFields();
    private final List<String> elements = new ArrayList<>();
    private final List<Evaluator<InputRow>> arrays = new ArrayList<>();
    private final List<HistoryCall> historyCalls = new ArrayList<>();
    private final StringBuilder unnestSignature = new StringBuilder();
    private boolean needsPublisher;
    private boolean readsJson;
    private boolean readsRawValue;

    RecordCompiler(Tables tables, Map<String, Term> unnested) {
        super(tables);
        unnested.forEach(this::unnest);
    }

    private void unnest(String name, Term array) {
        var element =
                new Term(Term.Kind.COLUMN, name, null, List.of(), array.source(), array.offset());
        if (readsRecord(element) || GroupCompiler.isWindowBound(element)) {
            throw array.invalid(name + " is a built-in column; give the element another name");
        }
        arrays.add(compile(array));
        if (!historyCalls.isEmpty()) {
            throw array.invalid("lag, latest and changed are not allowed in UNNEST");
        }
        elements.add(name);
        unnestSignature.append(" unnest ").append(array.canonical()).append(" as ").append(name);
    }

    /** Returns true if a term is a column of the row, or a function that reads the record. */
    boolean readsRecord(Term term) {
        return term.is(Term.Kind.COLUMN, "payload")
                || term.is(Term.Kind.OPERATOR, Term.OVER)
                || (term.kind() == Term.Kind.FUNCTION && RECORD_FUNCTIONS.contains(term.name()))
                || elementSlot(term) >= 0
                || metadata(term) != null;
    }

    /** Returns true if a term uses an element of UNNEST or a history. */
    boolean variesByRow(Term term) {
        return elementSlot(term) >= 0
                || term.is(Term.Kind.OPERATOR, Term.OVER)
                || term.arguments().stream().anyMatch(this::variesByRow);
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

    /** Describes the calls of UNNEST, on which the meaning of any state depends. Empty if none. */
    String unnestSignature() {
        return unnestSignature.toString();
    }

    /** Returns the plan of the rows. Must be called after all expressions have been compiled. */
    InputPlan plan(Evaluator<InputRow> where) {
        return new InputPlan(
                fields,
                List.copyOf(arrays),
                List.copyOf(historyCalls),
                where,
                needsPublisher,
                readsJson && !readsRawValue);
    }

    @Override
    @Nullable Evaluator<InputRow> resolve(Term term) {
        if (Aggregate.of(term) != null) {
            throw term.invalid(
                    term.name()
                            + " is not allowed in WHERE, GROUP BY, UNNEST, lag or another"
                            + " aggregate");
        }
        if (GroupCompiler.isWindowBound(term)) {
            throw term.invalid(
                    term.name()
                            + " needs "
                            + QuerySettings.SIZE
                            + ", and is not allowed in WHERE, GROUP BY or an aggregate");
        }
        readsRawValue |= term.is(Term.Kind.COLUMN, "payload_text");
        List<String> path = payloadPath(term);
        if (path != null) {
            readsJson = true;
            int slot = fields.slot(path);
            return row -> row.field(slot, path);
        }
        int slot = term.is(Term.Kind.OPERATOR, Term.OVER) ? historySlot(term) : elementSlot(term);
        if (slot >= 0) {
            return row -> row.computed(slot);
        }
        return term.kind() == Term.Kind.FUNCTION && readsRecord(term)
                ? recordFunction(term)
                : metadata(term);
    }

    /** With UNNEST, one large field could otherwise be scanned once for each of many rows. */
    @Override
    Evaluator<InputRow> metered(Term term, Evaluator<InputRow> evaluator) {
        if (elements.isEmpty() || term.kind() == Term.Kind.LITERAL) {
            return evaluator;
        }
        return row -> {
            Object value = evaluator.evaluate(row);
            if (value instanceof String text) {
                row.charge(text.length());
            } else if (value instanceof List<?> array && term.kind() == Term.Kind.FUNCTION) {
                row.charge(array.size());
            }
            return value;
        };
    }

    private int elementSlot(Term term) {
        return term.kind() == Term.Kind.COLUMN
                ? elements.indexOf(term.name().toLowerCase(Locale.ROOT))
                : -1;
    }

    /** Registers a call after those in its operands, so that these are evaluated first. */
    private int historySlot(Term over) {
        String id = Bytes.digest(over.canonical() + unnestSignature);
        for (HistoryCall known : historyCalls) {
            if (known.id().equals(id)) {
                return known.slot();
            }
        }
        Term call = over.arguments().getFirst();
        HistoryFunction function = requireNonNull(HistoryFunction.of(call));
        int depth = function.depth(call);
        List<Evaluator<InputRow>> arguments = compileAll(call.arguments());
        List<Evaluator<InputRow>> keys =
                compileAll(over.arguments().subList(1, over.arguments().size()));
        int slot = arrays.size() + historyCalls.size();
        historyCalls.add(
                new HistoryCall(
                        id,
                        slot,
                        function,
                        arguments.getFirst(),
                        depth,
                        arguments.size() == 3 ? arguments.getLast() : _ -> null,
                        keys));
        return slot;
    }

    private Evaluator<InputRow> recordFunction(Term term) {
        String header = PUBLISHER_HEADERS.get(term.name());
        if (header != null) {
            Functions.requireArguments(term, 0, 0);
            needsPublisher = true;
            return row -> row.header(header);
        }
        if (term.name().equals("payload_bytes")) {
            Functions.requireArguments(term, 0, 0);
            readsRawValue = true;
            return row -> Bytes.array(row.record().value());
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
