// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import net.sf.jsqlparser.expression.Alias;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.operators.relational.ExpressionList;
import net.sf.jsqlparser.parser.CCJSqlParser;
import net.sf.jsqlparser.parser.CCJSqlParserConstants;
import net.sf.jsqlparser.parser.ParseException;
import net.sf.jsqlparser.parser.StringProvider;
import net.sf.jsqlparser.parser.Token;
import net.sf.jsqlparser.parser.feature.FeatureConfiguration;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.select.AllColumns;
import net.sf.jsqlparser.statement.select.Join;
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.Select;
import net.sf.jsqlparser.statement.select.SelectItem;
import net.sf.jsqlparser.statement.select.SetOperationList;
import net.sf.jsqlparser.statement.select.TableFunction;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a statement or an expression, and refuses every clause that queries do not support. */
final class QueryParser {
    /**
     * A parsed statement.
     *
     * @param star the {@code *} that begins the select list, or null if there is none
     * @param excluded the fields that {@code *} leaves out
     * @param columns the other selected expressions by their names, in order
     * @param unnested the arrays of UNNEST by the names of their elements, in order
     * @param omitsOver true if a {@link HistoryFunction} is called without OVER
     */
    record Parsed(
            @Nullable Term star,
            Set<String> excluded,
            Map<String, Term> columns,
            Map<String, Term> unnested,
            @Nullable Term where,
            List<Term> groups,
            @Nullable Term having,
            boolean omitsOver) {}

    private interface Rule<T> {
        T parse(CCJSqlParser parser) throws ParseException;
    }

    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
    private static final Pattern WORD = Pattern.compile("\\w+|\\S");

    /** The words of the language, and those of other common SQL, which deserves a clear refusal. */
    private static final Set<String> KEYWORDS =
            Set.of(
                    """
                    all and as between by case cast cross delete distinct double else end escape except exists
                    false filter from full group having ilike in inner intersect into is isnull join left like limit
                    not notnull null on or order over precision regexp right rollup select then true try_cast
                    union when where with xor\
                    """
                            .split("\\s+", -1));

    /** The words that begin a clause of a top-N query. */
    private static final Set<String> FLINK_WORDS = Set.of("order", "limit", "qualify");

    private final SqlText source;
    private final String masked;
    private final TermReader terms;

    QueryParser(SqlText source) {
        this.source = source;
        this.masked = source.masked();
        this.terms = new TermReader(source);
    }

    Term expression() {
        Expression parsed = parse(CCJSqlParser::Expression);
        Term term = terms.read(parsed);
        requireOnly(parsed.toString());
        return term;
    }

    Parsed statement() {
        Object parsed = parse(CCJSqlParser::Statement);
        Object first =
                parsed instanceof SetOperationList union ? union.getSelects().getFirst() : parsed;
        if (!(first instanceof PlainSelect select) || select.getSelectItems() == null) {
            throw source.invalid(0, "a query must begin with SELECT");
        }
        if (select.getFromItem() instanceof Select subquery) {
            throw source.invalid(
                    TermReader.offset(subquery, 0),
                    "a subquery is not supported; chain two queries instead"
                            + TermReader.USE_FLINK);
        }
        if (!(select.getFromItem() instanceof Table table)
                || !table.getFullyQualifiedName().equalsIgnoreCase("input")) {
            throw source.invalid(
                    TermReader.offset(select.getFromItem(), masked.length()),
                    "a query reads FROM input, which stands for the connector's topics");
        }
        Map<String, Term> unnested = new LinkedHashMap<>();
        String joins = readJoins(select, unnested);
        Term star = null;
        Set<String> excluded = new HashSet<>();
        Map<String, Term> columns = new LinkedHashMap<>();
        var items = new StringJoiner(",");
        for (SelectItem<?> item : select.getSelectItems()) {
            if (item.getExpression().getClass() == AllColumns.class && items.length() == 0) {
                star =
                        new Term(
                                Term.Kind.COLUMN,
                                "payload",
                                null,
                                List.of(),
                                source,
                                TermReader.offset(item, 0));
                items.add("*" + readExcluded((AllColumns) item.getExpression(), excluded));
                continue;
            }
            Term term = terms.read(item.getExpression());
            Alias alias = item.getAlias();
            String name = alias == null ? defaultName(term) : SqlText.name(alias.getName());
            if (name.startsWith("'")) {
                throw term.invalid("a name must be in double quotes");
            }
            if (columns.put(name, term) != null) {
                throw term.invalid("two columns are named " + name + "; rename one with AS");
            }
            items.add(item.getExpression() + aliasText(alias));
        }
        ExpressionList<Expression> groups =
                select.getGroupBy() == null ? null : select.getGroupBy().getGroupByExpressionList();
        var result =
                new Parsed(
                        star,
                        excluded,
                        columns,
                        unnested,
                        optional(select.getWhere()),
                        groups == null ? List.of() : groups.stream().map(terms::read).toList(),
                        optional(select.getHaving()),
                        terms.omitsOver());
        requireOnly(
                "SELECT "
                        + items
                        + " FROM input"
                        + joins
                        + clause(" WHERE ", select.getWhere())
                        + clause(" GROUP BY ", groups)
                        + clause(" HAVING ", select.getHaving())
                        + ";");
        return result;
    }

    /** Collects the calls of UNNEST that follow the input, and returns their text. */
    private String readJoins(PlainSelect select, Map<String, Term> unnested) {
        var text = new StringBuilder();
        for (Join join : Objects.requireNonNullElse(select.getJoins(), List.<Join>of())) {
            if (!(join.getFromItem() instanceof TableFunction table)
                    || !"unnest".equalsIgnoreCase(table.getFunction().getName())) {
                throw source.invalid(
                        TermReader.offset(join, 0),
                        "a join is not supported; lookup() reads a table" + TermReader.USE_FLINK);
            }
            Term call = terms.read(table.getFunction());
            Alias alias = table.getAlias();
            if (alias == null
                    || alias.getName().startsWith("'")
                    || !call.is(Term.Kind.FUNCTION, "unnest")
                    || !(join.isSimple() || join.isCross())) {
                throw call.invalid("UNNEST has the form FROM input, UNNEST(payload.list) AS item");
            }
            Functions.requireArguments(call, 1, 1);
            if (unnested.put(
                            SqlText.name(alias.getName()).toLowerCase(Locale.ROOT),
                            call.arguments().getFirst())
                    != null) {
                throw call.invalid("two elements are named " + alias.getName());
            }
            text.append(join.isCross() ? " CROSS JOIN " : ", ")
                    .append(table.getFunction())
                    .append(aliasText(alias));
        }
        return text.toString();
    }

    /** Collects the names after EXCLUDE, and returns the text of that clause. */
    private static String readExcluded(AllColumns star, Set<String> excluded) {
        if (star.getExceptColumns() == null) {
            return "";
        }
        var text = new StringJoiner(",", " EXCLUDE (", ")");
        star.getExceptColumns()
                .forEach(
                        column -> {
                            excluded.add(SqlText.name(column.getColumnName()));
                            text.add(column.getColumnName());
                        });
        return text.toString();
    }

    private static String aliasText(@Nullable Alias alias) {
        return alias == null ? "" : (alias.isUseAs() ? " AS " : " ") + alias.getName();
    }

    private @Nullable Term optional(@Nullable Expression expression) {
        return expression == null ? null : terms.read(expression);
    }

    private static String clause(String keyword, @Nullable Object content) {
        return content == null ? "" : keyword + content;
    }

    private static String defaultName(Term term) {
        if (term.is(Term.Kind.OPERATOR, Term.OVER)) {
            return term.arguments().getFirst().name();
        }
        if (term.kind() == Term.Kind.COLUMN || term.kind() == Term.Kind.FUNCTION) {
            return term.name();
        }
        if (term.is(Term.Kind.OPERATOR, Term.ELEMENT)
                && term.arguments().getLast().value() instanceof String field) {
            return field;
        }
        throw term.invalid("this column needs a name; add AS and the name");
    }

    /**
     * Compares the source with the text of the parts that were understood. JSqlParser accepts the
     * clauses of many dialects, and this finds any of them without a list.
     */
    private void requireOnly(String understood) {
        Matcher expected = WORD.matcher(understood);
        Matcher actual = WORD.matcher(masked);
        String next = expected.find() ? expected.group() : "";
        String previous = "";
        // JSqlParser drops doubled parentheses from a call with OVER or FILTER.
        int dropped = 0;
        for (; actual.find(); previous = actual.group()) {
            if (next.equalsIgnoreCase(actual.group())) {
                next = expected.find() ? expected.group() : "";
            } else if (actual.group().equals("(") && previous.equals("(")) {
                dropped++;
            } else if (actual.group().equals(")") && dropped > 0) {
                dropped--;
            } else {
                boolean flink = FLINK_WORDS.contains(actual.group().toLowerCase(Locale.ROOT));
                throw source.invalid(
                        actual.start(),
                        actual.group()
                                + " is not supported here"
                                + (flink ? TermReader.USE_FLINK : ""));
            }
        }
    }

    private <T> T parse(Rule<T> rule) {
        if (masked.isBlank()) {
            throw source.invalid(0, "the SQL is empty");
        }
        var parser = new BoundedParser();
        // Complex parsing takes exponential time for nested expressions.
        parser.withAllowComplexParsing(false);
        try {
            parser.releaseKeywords();
            return rule.parse(parser);
        } catch (ParseException e) {
            Token token =
                    e.currentToken == null || e.currentToken.next == null
                            ? parser.token
                            : e.currentToken.next;
            throw token.kind == CCJSqlParserConstants.EOF
                    ? source.invalid(masked.length(), "the SQL is incomplete")
                    : source.invalid(
                            token.absoluteBegin - 1, "syntax error at or after " + token.image);
        } catch (InvalidQueryException e) {
            throw e;
        } catch (RuntimeException e) {
            throw source.invalid(parser.token.absoluteEnd - 1, "syntax error");
        } catch (StackOverflowError e) {
            throw parser.tooComplex();
        }
    }

    /** Limits backtracking by counting how often the grammar consults its configuration. */
    private final class BoundedParser extends CCJSqlParser {
        private static final int MAX_STEPS = 200_000;

        private int steps;

        BoundedParser() {
            super(new StringProvider(masked));
        }

        @Override
        public FeatureConfiguration getConfiguration() {
            if (++steps > MAX_STEPS) {
                throw tooComplex();
            }
            return super.getConfiguration();
        }

        /**
         * Turns the keywords of other dialects into identifiers, and also any word after a dot.
         * JSqlParser would take names such as {@code key} and {@code high} for operators. EXCLUDE
         * and PARTITION are keywords only where no name can stand.
         */
        void releaseKeywords() {
            Token start = token;
            String previous = "";
            String beforePrevious = "";
            while (getNextToken().kind != EOF) {
                String word = token.image.toLowerCase(Locale.ROOT);
                boolean keyword =
                        switch (word) {
                            case "exclude" ->
                                    beforePrevious.equals("select") && previous.equals("*");
                            case "partition" ->
                                    beforePrevious.equals("over") && previous.equals("(");
                            default -> KEYWORDS.contains(word) && !previous.equals(".");
                        };
                if (!keyword && NAME.matcher(token.image).matches()) {
                    token.kind = S_IDENTIFIER;
                }
                beforePrevious = previous;
                previous = previous.equals(".") ? "" : word;
            }
            token = start;
            jj_nt = start.next;
        }

        InvalidQueryException tooComplex() {
            return source.invalid(token.absoluteBegin - 1, "the expression is nested too deeply");
        }
    }
}
