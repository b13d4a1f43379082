// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import net.sf.jsqlparser.expression.AnalyticExpression;
import net.sf.jsqlparser.expression.AnalyticType;
import net.sf.jsqlparser.expression.ArrayExpression;
import net.sf.jsqlparser.expression.BinaryExpression;
import net.sf.jsqlparser.expression.BooleanValue;
import net.sf.jsqlparser.expression.CaseExpression;
import net.sf.jsqlparser.expression.CastExpression;
import net.sf.jsqlparser.expression.DoubleValue;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.Function;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.expression.NotExpression;
import net.sf.jsqlparser.expression.NullValue;
import net.sf.jsqlparser.expression.RowGetExpression;
import net.sf.jsqlparser.expression.SignedExpression;
import net.sf.jsqlparser.expression.StringValue;
import net.sf.jsqlparser.expression.WhenClause;
import net.sf.jsqlparser.expression.operators.arithmetic.Concat;
import net.sf.jsqlparser.expression.operators.relational.Between;
import net.sf.jsqlparser.expression.operators.relational.ExpressionList;
import net.sf.jsqlparser.expression.operators.relational.InExpression;
import net.sf.jsqlparser.expression.operators.relational.IsBooleanExpression;
import net.sf.jsqlparser.expression.operators.relational.IsDistinctExpression;
import net.sf.jsqlparser.expression.operators.relational.IsNullExpression;
import net.sf.jsqlparser.expression.operators.relational.LikeExpression;
import net.sf.jsqlparser.expression.operators.relational.ParenthesedExpressionList;
import net.sf.jsqlparser.expression.operators.relational.SupportsOldOracleJoinSyntax;
import net.sf.jsqlparser.parser.ASTNodeAccess;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.statement.select.AllColumns;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts JSqlParser's expressions to terms, and refuses all kinds that are not listed here. */
final class TermReader {
    /** Ends the refusal of a construct that needs a full stream processor. */
    static final String USE_FLINK =
            ". For joins of streams and for top-N, run Apache Flink on the Kafka port";

    private static final int MAX_DEPTH = 200;
    private static final int MAX_QUOTED_CHARACTERS = 60;
    private static final Set<String> BINARY =
            Set.of("+", "-", "*", "/", "%", "||", "=", "<>", "<", "<=", ">", ">=", "and", "or");

    private final SqlText source;
    private int depth;
    private boolean omitsOver;

    /** The offset of the latest node that had one. JSqlParser does not locate all nodes. */
    private int lastOffset;

    TermReader(SqlText source) {
        this.source = source;
    }

    static int offset(@Nullable Object node, int otherwise) {
        return node instanceof ASTNodeAccess access && access.getASTNode() != null
                ? access.getASTNode().jjtGetFirstToken().absoluteBegin - 1
                : otherwise;
    }

    /** Returns true if a {@link HistoryFunction} without OVER has been read. */
    boolean omitsOver() {
        return omitsOver;
    }

    Term read(Expression expression) {
        lastOffset = offset(expression, lastOffset);
        requireDepth(++depth);
        Term term = convert(expression);
        depth--;
        return term;
    }

    private void requireDepth(int levels) {
        if (levels > MAX_DEPTH) {
            throw source.invalid(lastOffset, "the expression is nested too deeply");
        }
    }

    private Term convert(Expression expression) {
        if (expression instanceof SupportsOldOracleJoinSyntax oracle
                && oracle.getOraclePriorPosition() != 0) {
            throw unsupported(expression);
        }
        return switch (expression) {
            case NullValue _ -> literal(null);
            case BooleanValue it -> literal(it.getValue());
            case LongValue it -> literal(Numbers.narrow(it.getBigIntegerValue()));
            case DoubleValue it when Double.isFinite(it.getValue()) -> literal(it.getValue());
            case StringValue it when it.getPrefix() == null ->
                    literal(SqlText.unmask(it.getValue().replace("''", "'")));
            case Column it -> column(null, it);
            case RowGetExpression it -> field(read(it.getExpression()), it.getColumnName());
            case ArrayExpression it when it.getIndexExpression() != null ->
                    operator(Term.ELEMENT, it.getObjExpression(), it.getIndexExpression());
            case ParenthesedExpressionList<?> it when it.size() == 1 -> read(it.getFirst());
            case SignedExpression it -> operator("unary " + it.getSign(), it.getExpression());
            case NotExpression it when !it.isExclamationMark() ->
                    operator("not", it.getExpression());
            case IsNullExpression it ->
                    negated(
                            it.isNot() || it.isUseNotNull(),
                            operator("is", it.getLeftExpression(), new NullValue()));
            case IsBooleanExpression it ->
                    negated(
                            it.isNot(),
                            operator("is", it.getLeftExpression(), new BooleanValue(it.isTrue())));
            case IsDistinctExpression it ->
                    negated(
                            !it.isNot(),
                            operator("is", it.getLeftExpression(), it.getRightExpression()));
            case Between it when !it.isUsingSymmetric() ->
                    negated(
                            it.isNot(),
                            operator(
                                    "between",
                                    it.getLeftExpression(),
                                    it.getBetweenExpressionStart(),
                                    it.getBetweenExpressionEnd()));
            case InExpression it when !it.isGlobal() -> negated(it.isNot(), in(it));
            case LikeExpression it when !it.isUseBinary() -> negated(it.isNot(), like(it));
            case CaseExpression it -> conditional(it);
            case CastExpression it when it.getFormat() == null && it.getColDataType() != null ->
                    cast(it);
            case Function it -> call(it);
            case AnalyticExpression it -> analytic(it);
            case BinaryExpression it -> binary(it);
            default -> throw unsupported(expression);
        };
    }

    /** Reads a path that begins with a column, or that follows an expression. */
    private Term column(@Nullable Term parent, Column column) {
        List<String> names = new ArrayList<>();
        if (column.getTable() != null) {
            names.addAll(column.getTable().getNameParts().reversed());
        }
        names.add(column.getColumnName());
        requireDepth(depth + names.size());
        if (names.contains(null)) {
            throw unsupported(column);
        }
        Term term =
                parent == null
                        ? column(SqlText.name(names.getFirst()))
                        : field(parent, names.getFirst());
        for (String name : names.subList(1, names.size())) {
            term = field(term, name);
        }
        if (column.getArrayConstructor() == null) {
            return term;
        }
        ExpressionList<?> indexes = column.getArrayConstructor().getExpressions();
        if (indexes.size() != 1) {
            throw unsupported(column);
        }
        return operator(Term.ELEMENT, List.of(term, read(indexes.getFirst())));
    }

    private Term column(String name) {
        return new Term(Term.Kind.COLUMN, name, null, List.of(), source, lastOffset);
    }

    private Term field(Term object, String identifier) {
        return operator(Term.ELEMENT, List.of(object, literal(SqlText.name(identifier))));
    }

    private Term binary(BinaryExpression expression) {
        String symbol =
                expression.getStringExpression().toLowerCase(Locale.ROOT).replace("!=", "<>");
        Term term =
                operator(symbol, expression.getLeftExpression(), expression.getRightExpression());
        if (!BINARY.contains(symbol)) {
            throw term.invalid(
                    "the operator " + expression.getStringExpression() + " is not supported");
        }
        // JSqlParser gives || the precedence of +, unlike PostgreSQL and DuckDB.
        if (expression.getLeftExpression() instanceof Concat
                && (symbol.equals("+") || symbol.equals("-"))) {
            throw term.invalid("arithmetic after || needs parentheses");
        }
        return term;
    }

    private Term in(InExpression in) {
        List<Term> operands = new ArrayList<>(List.of(read(in.getLeftExpression())));
        if (!(in.getRightExpression() instanceof ParenthesedExpressionList<?> list)
                || list.isEmpty()) {
            throw unsupported(in.getRightExpression());
        }
        list.forEach(it -> operands.add(read(it)));
        return operator("in", operands);
    }

    private Term like(LikeExpression like) {
        String name =
                switch (like.getLikeKeyWord()) {
                    case LIKE -> "like";
                    case ILIKE -> "ilike";
                    default -> throw unsupported(like);
                };
        List<Term> operands =
                List.of(
                        read(like.getLeftExpression()),
                        read(like.getRightExpression()),
                        like.getEscape() == null ? literal("") : read(like.getEscape()));
        if (!(operands.getLast().value() instanceof String escape) || escape.length() > 1) {
            throw operands.getLast().invalid("ESCAPE needs one character");
        }
        return operator(name, operands);
    }

    /** The operands are the compared value, each WHEN with its THEN, and the ELSE. */
    private Term conditional(CaseExpression expression) {
        List<Term> operands = new ArrayList<>();
        operands.add(
                expression.getSwitchExpression() == null
                        ? literal(true)
                        : read(expression.getSwitchExpression()));
        for (WhenClause when : expression.getWhenClauses()) {
            operands.add(read(when.getWhenExpression()));
            operands.add(read(when.getThenExpression()));
        }
        operands.add(
                expression.getElseExpression() == null
                        ? literal(null)
                        : read(expression.getElseExpression()));
        return operator("case", operands);
    }

    private Term cast(CastExpression cast) {
        String keyword =
                cast.keyword == null || cast.keyword.isEmpty()
                        ? "cast"
                        : cast.keyword.toLowerCase(Locale.ROOT);
        if (!keyword.equals("cast") && !keyword.equals("try_cast")) {
            throw unsupported(cast);
        }
        String type =
                switch (cast.getColDataType().toString().toUpperCase(Locale.ROOT)) {
                    case "BIGINT", "INTEGER", "INT" -> "BIGINT";
                    case "DOUBLE", "DOUBLE PRECISION" -> "DOUBLE";
                    case "VARCHAR", "TEXT" -> "VARCHAR";
                    case "BOOLEAN" -> "BOOLEAN";
                    default ->
                            throw source.invalid(
                                    lastOffset,
                                    "the type "
                                            + cast.getColDataType()
                                            + " is not supported; use BIGINT, DOUBLE, VARCHAR or"
                                            + " BOOLEAN");
                };
        return operator(keyword, List.of(literal(type), read(cast.getLeftExpression())));
    }

    private Term call(Function call) {
        List<? extends Expression> parameters =
                call.getParameters() == null ? List.of() : call.getParameters();
        Term term = function(String.valueOf(call.getName()), parameters);
        Column path = call.getAttribute() instanceof Column column ? column : null;
        requireText(
                call,
                call.getName() + "(" + text(parameters) + ")" + (path == null ? "" : "." + path));
        if (HistoryFunction.of(term) != null) {
            term = operator(Term.OVER, List.of(term, column("key")));
            omitsOver = true;
        }
        return path == null ? term : column(term, path);
    }

    /** Reads a call with FILTER or OVER. */
    private Term analytic(AnalyticExpression call) {
        List<Expression> parameters =
                Stream.of(call.getExpression(), call.getOffset(), call.getDefaultValue())
                        .filter(Objects::nonNull)
                        .toList();
        Term term = function(call.getName(), parameters);
        String head = call.getName() + "(" + text(parameters) + ")";
        if (call.getType() == AnalyticType.FILTER_ONLY && Aggregate.of(term) != null) {
            requireText(call, head + "FILTER (WHERE " + call.getFilterExpression() + ")");
            Functions.requireArguments(term, 1, 1);
            // All aggregates ignore NULL, so CASE has the effect of the filter.
            return term.withArguments(
                    List.of(
                            operator(
                                    "case",
                                    List.of(
                                            literal(true),
                                            read(call.getFilterExpression()),
                                            term.arguments().getFirst(),
                                            literal(null)))));
        }
        if (HistoryFunction.of(term) == null) {
            throw term.invalid(
                    "only lag, latest and changed take OVER, and only aggregates take FILTER"
                            + USE_FLINK);
        }
        if (call.getOrderByElements() != null && !call.getOrderByElements().isEmpty()) {
            throw term.invalid("OVER takes no ORDER BY: records are in the order of the log");
        }
        List<? extends Expression> keys =
                call.getPartitionExpressionList() == null
                        ? List.of()
                        : call.getPartitionExpressionList();
        requireText(
                call, head + "OVER (" + (keys.isEmpty() ? "" : "PARTITION BY " + text(keys)) + ")");
        List<Term> operands = readAll(keys);
        operands.addFirst(term);
        return operator(Term.OVER, operands);
    }

    /**
     * Refuses a call with any modifier, such as DISTINCT or IGNORE NULLS, which shows in its text.
     */
    private void requireText(Expression call, String understood) {
        if (!call.toString().replace(" ", "").equals(understood.replace(" ", ""))) {
            throw unsupported(call);
        }
    }

    private static String text(List<? extends Expression> expressions) {
        String text =
                expressions.stream()
                        .map(it -> it instanceof AllColumns ? "*" : it.toString())
                        .collect(Collectors.joining(","));
        return expressions instanceof ParenthesedExpressionList ? "(" + text + ")" : text;
    }

    private Term function(String name, List<? extends Expression> arguments) {
        int offset = lastOffset;
        boolean countsRows =
                name.equalsIgnoreCase("count")
                        && arguments.size() == 1
                        && arguments.getFirst() instanceof AllColumns;
        return new Term(
                Term.Kind.FUNCTION,
                name.toLowerCase(Locale.ROOT),
                null,
                countsRows ? List.of(literal(1L)) : readAll(arguments),
                source,
                offset);
    }

    private Term negated(boolean not, Term term) {
        return not ? operator("not", List.of(term)) : term;
    }

    private Term operator(String name, Expression... operands) {
        return operator(name, readAll(List.of(operands)));
    }

    private Term operator(String name, List<Term> operands) {
        return new Term(
                Term.Kind.OPERATOR, name, null, operands, source, operands.getFirst().offset());
    }

    private List<Term> readAll(List<? extends Expression> expressions) {
        List<Term> terms = new ArrayList<>();
        for (Expression expression : expressions) {
            terms.add(read(expression));
        }
        return terms;
    }

    private Term literal(@Nullable Object value) {
        return new Term(Term.Kind.LITERAL, "", value, List.of(), source, lastOffset);
    }

    private InvalidQueryException unsupported(Expression expression) {
        String text = expression.toString();
        String quoted =
                text.length() > MAX_QUOTED_CHARACTERS
                        ? text.substring(0, MAX_QUOTED_CHARACTERS) + "..."
                        : text;
        return source.invalid(offset(expression, lastOffset), quoted + " is not supported");
    }
}
