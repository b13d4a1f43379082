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
import net.sf.jsqlparser.statement.select.PlainSelect;
import net.sf.jsqlparser.statement.select.SelectItem;
import net.sf.jsqlparser.statement.select.SetOperationList;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
     * @param columns the other selected expressions by their names, in order
     */
    record Parsed(
            @Nullable Term star,
            Map<String, Term> columns,
            @Nullable Term where,
            List<Term> groups,
            @Nullable Term having) {}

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
        if (!(select.getFromItem() instanceof Table table)
                || !table.getFullyQualifiedName().equalsIgnoreCase("input")) {
            throw source.invalid(
                    TermReader.offset(select.getFromItem(), masked.length()),
                    "a query reads FROM input, which stands for the connector's topics");
        }
        Term star = null;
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
                items.add("*");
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
            items.add(
                    item.getExpression()
                            + (alias == null
                                    ? ""
                                    : (alias.isUseAs() ? " AS " : " ") + alias.getName()));
        }
        ExpressionList<Expression> groups =
                select.getGroupBy() == null ? null : select.getGroupBy().getGroupByExpressionList();
        var result =
                new Parsed(
                        star,
                        columns,
                        optional(select.getWhere()),
                        groups == null ? List.of() : groups.stream().map(terms::read).toList(),
                        optional(select.getHaving()));
        requireOnly(
                "SELECT "
                        + items
                        + " FROM input"
                        + clause(" WHERE ", select.getWhere())
                        + clause(" GROUP BY ", groups)
                        + clause(" HAVING ", select.getHaving())
                        + ";");
        return result;
    }

    private @Nullable Term optional(@Nullable Expression expression) {
        return expression == null ? null : terms.read(expression);
    }

    private static String clause(String keyword, @Nullable Object content) {
        return content == null ? "" : keyword + content;
    }

    private static String defaultName(Term term) {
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
        while (actual.find()) {
            if (!expected.find() || !expected.group().equalsIgnoreCase(actual.group())) {
                throw source.invalid(actual.start(), actual.group() + " is not supported here");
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
         * JSqlParser would take names such as {@code key} and {@code high} for operators.
         */
        void releaseKeywords() {
            Token start = token;
            boolean afterDot = false;
            while (getNextToken().kind != EOF) {
                if (NAME.matcher(token.image).matches()
                        && (afterDot || !KEYWORDS.contains(token.image.toLowerCase(Locale.ROOT)))) {
                    token.kind = S_IDENTIFIER;
                }
                afterDot = token.image.equals(".");
            }
            token = start;
            jj_nt = start.next;
        }

        InvalidQueryException tooComplex() {
            return source.invalid(token.absoluteBegin - 1, "the expression is nested too deeply");
        }
    }
}
