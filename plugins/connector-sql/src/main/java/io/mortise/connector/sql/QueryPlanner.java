// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Compiles the SQL in a connector's settings. All methods may throw {@link InvalidQueryException}.
 */
final class QueryPlanner {
    private static final int MAX_EXPANDED_CHARACTERS = 100_000;

    private final Settings settings;
    private final QueryParser.Parsed statement;
    private final RecordCompiler records = new RecordCompiler();
    private int expandedCharacters;

    QueryPlanner(Settings settings) {
        this.settings = settings;
        this.statement = parser(QuerySettings.SQL).statement();
    }

    boolean hasWhere() {
        return statement.where() != null;
    }

    SelectQuery select() {
        Term grouping =
                statement.groups().isEmpty() ? statement.having() : statement.groups().getFirst();
        if (grouping != null) {
            throw grouping.invalid("GROUP BY and HAVING need " + QuerySettings.SIZE);
        }
        var projection = new Projection<>(records, statement, key());
        return new SelectQuery(
                records.fields(),
                condition(records, statement.where()),
                projection,
                new CopiedFields(statement));
    }

    WindowQuery windowed() {
        Term star = statement.star();
        if (star != null) {
            throw star.invalid("a query with windows cannot select *");
        }
        // Every group belongs to one window, so the bounds add nothing to GROUP BY.
        List<Term> groups =
                statement.groups().stream()
                        .map(this::group)
                        .filter(it -> !GroupCompiler.isWindowBound(it))
                        .toList();
        var results = new GroupCompiler(groups);
        var projection = new Projection<>(results, statement, key());
        Evaluator<GroupRow> having = condition(results, statement.having());
        List<Term> calls = results.aggregates();
        Term time =
                settings.has(QuerySettings.TIME)
                        ? parser(QuerySettings.TIME).expression()
                        : new QueryParser(new SqlText(QuerySettings.TIME, "timestamp"))
                                .expression();
        return new WindowQuery(
                records.fields(),
                condition(records, statement.where()),
                records.compile(time),
                groups.stream().map(records::compile).toList(),
                calls.stream().map(it -> requireNonNull(Aggregate.of(it))).toList(),
                calls.stream().map(it -> records.compile(it.arguments().getFirst())).toList(),
                having,
                projection,
                "time "
                        + time.canonical()
                        + " groups "
                        + canonical(groups)
                        + " aggregates "
                        + canonical(calls));
    }

    private static String canonical(List<Term> terms) {
        return terms.stream().map(Term::canonical).collect(Collectors.joining(","));
    }

    private QueryParser parser(String setting) {
        return new QueryParser(new SqlText(setting, settings.text(setting)));
    }

    private @Nullable Term key() {
        return settings.has(QuerySettings.OUTPUT_KEY)
                ? expand(parser(QuerySettings.OUTPUT_KEY).expression())
                : null;
    }

    private <R> Evaluator<R> condition(TermCompiler<R> compiler, @Nullable Term term) {
        return term == null ? _ -> true : compiler.compile(expand(term));
    }

    private Term group(Term term) {
        if (!(term.value() instanceof Long position)) {
            return expand(term);
        }
        if (position < 1 || position > statement.columns().size()) {
            throw term.invalid("there is no column " + position);
        }
        return substitute(
                term, List.copyOf(statement.columns().values()).get(position.intValue() - 1));
    }

    private Term substitute(Term reference, Term column) {
        expandedCharacters += column.canonical().length();
        if (expandedCharacters > MAX_EXPANDED_CHARACTERS) {
            throw reference.invalid("selected columns are referred to too often");
        }
        return column;
    }

    /**
     * Replaces the names of selected columns by their expressions. Built-in columns take
     * precedence.
     */
    private Term expand(Term term) {
        if (term.kind() == Term.Kind.COLUMN
                && !RecordCompiler.readsRecord(term)
                && !GroupCompiler.isWindowBound(term)) {
            return substitute(term, statement.columns().getOrDefault(term.name(), term));
        }
        return term.withArguments(term.arguments().stream().map(this::expand).toList());
    }
}
