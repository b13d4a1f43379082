// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compiles the SQL in a connector's settings. All methods may throw {@link InvalidQueryException}.
 */
final class QueryPlanner {
    private static final int MAX_EXPANDED_CHARACTERS = 100_000;

    private final Settings settings;
    private final QueryParser.Parsed statement;
    private final Tables tables;
    private final RecordCompiler records;
    private int expandedCharacters;

    private QueryPlanner(Settings settings, Supplier<Output> output) {
        this.settings = settings;
        this.statement = parser(QuerySettings.SQL).statement();
        this.tables = new Tables(output);
        this.records = new RecordCompiler(tables, statement.unnested());
    }

    /** Compiles a query that a task runs. */
    static Query plan(TaskContext context) {
        return new QueryPlanner(context.settings(), context::output).query();
    }

    /** Compiles a query that is only inspected. */
    static Query plan(Settings settings) {
        return new QueryPlanner(
                        settings,
                        () -> {
                            throw new IllegalStateException("the query has no task");
                        })
                .query();
    }

    private Query query() {
        boolean grouped =
                QuerySettings.isWindowed(settings)
                        || !statement.groups().isEmpty()
                        || statement.having() != null
                        || statement.columns().values().stream()
                                .anyMatch(QueryPlanner::hasAggregate);
        return grouped ? grouped() : select();
    }

    private static boolean hasAggregate(Term term) {
        for (Term argument : term.arguments()) {
            if (hasAggregate(argument)) {
                return true;
            }
        }
        return Aggregate.of(term) != null;
    }

    private SelectQuery select() {
        Term key = optional(QuerySettings.OUTPUT_KEY);
        Projection<InputRow> projection = projection(records, key);
        InputPlan input = records.plan(condition(records, statement.where()));
        return new SelectQuery(
                input,
                tables.names(),
                projection,
                new CopiedFields(statement),
                key != null && records.variesByRow(key),
                filters());
    }

    private GroupQuery grouped() {
        Term star = statement.star();
        if (star != null) {
            throw star.invalid("a query with windows or aggregates cannot select *");
        }
        boolean windowed = QuerySettings.isWindowed(settings);
        // Every group belongs to one window, so the bounds add nothing to GROUP BY.
        List<Term> groups =
                statement.groups().stream()
                        .map(this::group)
                        .filter(it -> !(windowed && GroupCompiler.isWindowBound(it)))
                        .toList();
        var results = new GroupCompiler(tables, records, groups, windowed);
        Projection<GroupRow> projection = projection(results, optional(QuerySettings.OUTPUT_KEY));
        Evaluator<GroupRow> having = condition(results, statement.having());
        List<Term> calls = results.aggregates();
        Term time =
                settings.has(QuerySettings.TIME)
                        ? parser(QuerySettings.TIME).expression()
                        : new QueryParser(new SqlText(QuerySettings.TIME, "timestamp"))
                                .expression();
        Evaluator<InputRow> where = condition(records, statement.where());
        Evaluator<InputRow> rowTime = records.compile(time);
        List<Evaluator<InputRow>> keys = records.compileAll(groups);
        List<Evaluator<InputRow>> arguments =
                records.compileAll(calls.stream().map(it -> it.arguments().getFirst()).toList());
        return new GroupQuery(
                records.plan(where),
                tables.names(),
                rowTime,
                keys,
                calls.stream().map(it -> requireNonNull(Aggregate.of(it))).toList(),
                arguments,
                having,
                projection,
                QuerySettings.windowSignature(settings)
                        + records.unnestSignature()
                        + " time "
                        + time.canonical()
                        + " groups "
                        + canonical(groups),
                calls.stream().map(Term::canonical).toList(),
                statement.omitsOver() && !groups.stream().allMatch(this::dependsOnlyOnKey),
                windowed || filters());
    }

    /** Returns true if all rows of a key have the same value. The first level is the topic. */
    private boolean dependsOnlyOnKey(Term term) {
        if (term.is(Term.Kind.FUNCTION, "level")) {
            return term.arguments().getFirst().value() instanceof Long level && level > 1;
        }
        return term.is(Term.Kind.COLUMN, "key")
                || (!records.readsRecord(term)
                        && term.arguments().stream().allMatch(this::dependsOnlyOnKey));
    }

    private boolean filters() {
        return statement.where() != null || statement.having() != null;
    }

    private <R> Projection<R> projection(TermCompiler<R> compiler, @Nullable Term key) {
        return new Projection<>(compiler, statement, key, optional(QuerySettings.OUTPUT_VALUE));
    }

    private static String canonical(List<Term> terms) {
        return terms.stream().map(Term::canonical).collect(Collectors.joining(","));
    }

    private QueryParser parser(String setting) {
        return new QueryParser(new SqlText(setting, settings.text(setting)));
    }

    private @Nullable Term optional(String setting) {
        return settings.has(setting) ? expand(parser(setting).expression()) : null;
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
                && !records.readsRecord(term)
                && !GroupCompiler.isWindowBound(term)) {
            return substitute(term, statement.columns().getOrDefault(term.name(), term));
        }
        return term.withArguments(term.arguments().stream().map(this::expand).toList());
    }
}
