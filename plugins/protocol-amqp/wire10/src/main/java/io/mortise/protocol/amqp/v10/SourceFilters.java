// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.handler.StreamStart;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.FieldConversion;
import io.mortise.spi.RefusedException;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.queue.SelectorValues;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The filters of a source. A filter that is unknown, or does not apply to the node, is refused.
 *
 * @param selector the JMS selector and the no-local filter in one expression, or null
 * @param stream RabbitMQ's filters for streams, as the arguments of basic.consume
 */
record SourceFilters(@Nullable Selector selector, FieldTable stream) {
    private static final Map<Object, String> DESCRIPTORS =
            Map.of(
                    UnsignedLong.valueOf(0x468C00000003L),
                    "apache.org:no-local-filter:list",
                    UnsignedLong.valueOf(0x468C00000004L),
                    "apache.org:selector-filter:string");

    /**
     * Reads the filters.
     *
     * @param frame the bytes of the attach
     */
    static SourceFilters of(Source source, byte[] frame, Amqp10Connection connection) {
        Map<?, ?> filters = source.getFilter() == null ? Map.of() : source.getFilter();
        SortedSet<String> conditions = new TreeSet<>();
        Map<String, Object> stream = new HashMap<>();
        filters.forEach(
                (key, filter) -> {
                    if (!(filter instanceof DescribedType described)
                            || described.getDescriptor() == null) {
                        throw unknown(key);
                    }
                    Object value = described.getDescribed();
                    String name =
                            DESCRIPTORS.getOrDefault(
                                    described.getDescriptor(),
                                    described.getDescriptor().toString());
                    switch (name) {
                        case "apache.org:selector-filter:string" -> {
                            String text = typed(name, value, String.class);
                            if (!text.isBlank()) {
                                conditions.add(validate(text, connection).text());
                            }
                        }
                        case "apache.org:no-local-filter:list" ->
                                conditions.add(
                                        "\"%1$s\" IS NULL OR \"%1$s\" <> '%2$s'"
                                                .formatted(
                                                        SelectorValues.PUBLISHER,
                                                        connection
                                                                .handshake()
                                                                .containerId()
                                                                .replace("'", "''")));
                        case "rabbitmq:stream-offset-spec" ->
                                stream.put(
                                        StreamStart.ARGUMENT,
                                        value instanceof Long millis && hasTimestamp(frame, millis)
                                                ? Instant.ofEpochMilli(millis)
                                                : typed(name, value, Object.class));
                        case "rabbitmq:stream-filter" ->
                                stream.put(
                                        "x-stream-filter",
                                        value instanceof List<?> list
                                                ? list.stream()
                                                        .map(it -> typed(name, it, String.class))
                                                        .toList()
                                                : typed(name, value, String.class));
                        case "rabbitmq:stream-match-unfiltered" ->
                                stream.put(
                                        "x-stream-match-unfiltered",
                                        typed(name, value, Boolean.class));
                        default -> throw unknown(key);
                    }
                });
        Selector selector =
                switch (conditions.size()) {
                    case 0 -> null;
                    case 1 -> new Selector(conditions.first());
                    default -> validate("(" + String.join(") AND (", conditions) + ")", connection);
                };
        return new SourceFilters(selector, FieldConversion.toTable(stream));
    }

    /**
     * The codec reads a nested timestamp as a long, so the frame must show which of the two was
     * sent.
     */
    private static boolean hasTimestamp(byte[] frame, long millis) {
        return ByteBufUtil.indexOf(
                        Unpooled.buffer().writeByte(EncodingCodes.TIMESTAMP).writeLong(millis),
                        Unpooled.wrappedBuffer(frame))
                >= 0;
    }

    private static ConditionException unknown(Object filter) {
        return ConditionException.notImplemented("the filter '" + filter + "'");
    }

    private static <T> T typed(String filter, @Nullable Object value, Class<T> type) {
        if (value == null || !type.isInstance(value)) {
            throw ConditionException.invalid(
                    "invalid value for the filter " + filter + ": " + value);
        }
        return type.cast(value);
    }

    private static Selector validate(String text, Amqp10Connection connection) {
        try {
            var selector = new Selector(text);
            connection.services().context().queues().validate(selector);
            return selector;
        } catch (IllegalArgumentException | RefusedException e) {
            throw ConditionException.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the selector for a queue or topic. */
    @Nullable Selector forQueue() {
        if (!stream.isEmpty()) {
            throw ConditionException.notImplemented("the filters of a stream on a queue or topic");
        }
        return selector;
    }

    /** Returns the arguments for a stream. */
    FieldTable forStream() {
        if (selector != null) {
            throw ConditionException.notImplemented("selectors and no-local on a stream");
        }
        return stream;
    }
}
