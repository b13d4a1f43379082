// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compiles expressions on one group, and collects the aggregates that they use. */
final class GroupCompiler extends TermCompiler<GroupRow> {
    private final RecordCompiler records;
    private final boolean windowed;
    private final List<String> groups;
    private final Map<String, Term> aggregates = new LinkedHashMap<>();

    GroupCompiler(Tables tables, RecordCompiler records, List<Term> groups, boolean windowed) {
        super(tables);
        this.records = records;
        this.windowed = windowed;
        this.groups = groups.stream().map(Term::canonical).toList();
    }

    static boolean isWindowBound(Term term) {
        return term.is(Term.Kind.COLUMN, "window_start") || term.is(Term.Kind.COLUMN, "window_end");
    }

    /** Returns the calls whose results {@link GroupRow#aggregates} must contain, in order. */
    List<Term> aggregates() {
        return List.copyOf(aggregates.values());
    }

    @Override
    @Nullable Evaluator<GroupRow> resolve(Term term) {
        String canonical = term.canonical();
        int group = groups.indexOf(canonical);
        if (group >= 0) {
            return row -> row.group().get(group);
        }
        if (Aggregate.of(term) != null) {
            Functions.requireArguments(term, 1, 1);
            aggregates.putIfAbsent(canonical, term);
            int index = List.copyOf(aggregates.keySet()).indexOf(canonical);
            return row -> row.aggregates().get(index);
        }
        if (isWindowBound(term)) {
            if (!windowed) {
                throw term.invalid(term.name() + " needs " + QuerySettings.SIZE);
            }
            return term.is(Term.Kind.COLUMN, "window_start")
                    ? GroupRow::startMillis
                    : GroupRow::endMillis;
        }
        if (records.readsRecord(term)) {
            throw term.invalid("this value must be in GROUP BY or inside an aggregate");
        }
        return null;
    }
}
