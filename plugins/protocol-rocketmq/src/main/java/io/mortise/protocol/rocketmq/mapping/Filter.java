// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A subscription's message filter, based on tags or an SQL92 expression. Immutable. */
public final class Filter {
    /** Selects every message. */
    public static final Filter ALL = new Filter(_ -> true, List.of(), false);

    /**
     * Matches a string literal, which is left unchanged, or a RocketMQ-specific operator with its
     * string operand.
     */
    private static final Pattern TEXT_OR_OPERATOR =
            Pattern.compile(
                    "'[^']*+'|\\b(CONTAINS|STARTSWITH|ENDSWITH)\\s*+'((?:[^']++|'')*+)'",
                    Pattern.CASE_INSENSITIVE);

    private final Predicate<Map<String, String>> condition;

    /** The encoded TAGS property of each selected tag. Empty unless this is a tag filter. */
    private final List<byte[]> tagProperties;

    private final boolean differs;

    private Filter(
            Predicate<Map<String, String>> condition, List<byte[]> tagProperties, boolean differs) {
        this.differs = differs;
        this.condition = condition;
        this.tagProperties = tagProperties;
    }

    /**
     * Compiles a filter expression.
     *
     * @param type {@code TAG} or {@code SQL92}; an empty string means {@code TAG}
     * @throws RefusedException INVALID_REQUEST if the type or expression is invalid
     */
    public static Filter of(String type, String expression, Records records) {
        return switch (type) {
            case "", "TAG" -> tags(expression);
            case "SQL92" -> sql(expression, records);
            default ->
                    throw new RefusedException(
                            Reason.INVALID_REQUEST,
                            "the expression type must be TAG or SQL92, not '" + type + "'");
        };
    }

    private static Filter tags(String expression) {
        if (expression.isBlank() || expression.strip().equals("*")) {
            return ALL;
        }
        Set<String> tags = new HashSet<>();
        for (String tag : expression.split("\\|\\|", -1)) {
            tags.add(tag.strip());
        }
        return new Filter(
                properties -> tags.contains(properties.get(Properties.TAGS)),
                tags.stream()
                        .map(it -> Properties.text(Map.of(Properties.TAGS, it)).getBytes(UTF_8))
                        .toList(),
                false);
    }

    /**
     * Compiles an SQL92 filter. An expression in RocketMQ's dialect selects the same messages as in
     * RocketMQ. Any other is tried as a kernel selector, which also supports LIKE, arithmetic and
     * quoted names.
     */
    private static Filter sql(String expression, Records records) {
        SqlParser.Parsed parsed = SqlParser.parse(expression);
        if (parsed != null && (parsed.rest().isEmpty() || parsed.rest().startsWith("--"))) {
            return new Filter(parsed.condition(), List.of(), false);
        }
        try {
            Predicate<List<Header>> selector =
                    records.selector(
                            TEXT_OR_OPERATOR
                                    .matcher(expression)
                                    .replaceAll(
                                            it ->
                                                    Matcher.quoteReplacement(
                                                            it.group(1) == null
                                                                    ? it.group()
                                                                    : like(
                                                                            it.group(1),
                                                                            it.group(2)))));
            return new Filter(
                    properties -> selector.test(headers(properties)), List.of(), parsed != null);
        } catch (IllegalArgumentException wrong) {
            if (parsed != null) {
                return new Filter(parsed.condition(), List.of(), false);
            }
            throw new RefusedException(
                    Reason.INVALID_REQUEST, "invalid SQL92 expression: " + wrong.getMessage());
        }
    }

    private static String like(String operator, String text) {
        String before = operator.equalsIgnoreCase("STARTSWITH") ? "" : "%";
        String after = operator.equalsIgnoreCase("ENDSWITH") ? "" : "%";
        return "LIKE '" + before + text.replaceAll("[!%_]", "!$0") + after + "' ESCAPE '!'";
    }

    private static List<Header> headers(Map<String, String> properties) {
        List<Header> headers = new ArrayList<>(properties.size());
        properties.forEach((name, value) -> headers.add(new Header(name, value.getBytes(UTF_8))));
        return headers;
    }

    /** Returns true if RocketMQ would accept this filter too, but evaluate only its beginning. */
    public boolean differsFromRocketMq() {
        return differs;
    }

    /** Returns true if the filter selects a stored message, which may come from any protocol. */
    public boolean selects(StoredMessage message) {
        if (this == ALL) {
            return true;
        }
        ByteBuf own = tagProperties.isEmpty() ? null : message.reserved(MessageMapping.LETTER);
        return own == null ? condition.test(MessageMapping.properties(message)) : tagged(own);
    }

    /** Matches tags against the stored bytes, so that most skipped messages are never parsed. */
    private boolean tagged(ByteBuf reserved) {
        int from = MessageMapping.propertiesIndex(reserved);
        while (from < reserved.writerIndex()) {
            int to =
                    reserved.indexOf(from, reserved.writerIndex(), (byte) Properties.VALUE_END) + 1;
            for (int i = 0; i < tagProperties.size(); i++) {
                if (same(tagProperties.get(i), reserved, from, to)) {
                    return true;
                }
            }
            from = to == 0 ? reserved.writerIndex() : to;
        }
        return false;
    }

    private static boolean same(byte[] wanted, ByteBuf bytes, int from, int to) {
        if (wanted.length != to - from) {
            return false;
        }
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i] != bytes.getByte(from + i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if the filter selects a message with these properties. */
    public boolean selects(Map<String, String> properties) {
        return condition.test(properties);
    }
}
