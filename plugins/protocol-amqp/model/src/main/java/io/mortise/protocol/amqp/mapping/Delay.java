// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The {@code x-delay} header, which sets how long a delayed exchange holds a message back. */
public final class Delay {
    private static final String HEADER = "x-delay";

    /** RabbitMQ's maximum, about 49 days. A message with a larger value is not delayed. */
    private static final long MAX_MILLIS = 0xFFFFFFFFL;

    private Delay() {}

    /** Returns the delay in milliseconds, or 0 if the message is not delayed. */
    public static long millis(BasicProperties properties) {
        FieldValue value = properties.headers().get(HEADER);
        long millis =
                switch (value == null ? null : value.value()) {
                    case Number number -> number.longValue();
                    case String text -> parse(text);
                    case null, default -> 0;
                };
        return millis > MAX_MILLIS ? 0 : Math.max(0, millis);
    }

    private static long parse(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Returns the properties that consumers see after the delay. The header is negated, so that no
     * further exchange delays the message again.
     */
    public static BasicProperties over(BasicProperties properties, long millis) {
        FieldTable headers = properties.headers().with(HEADER, -millis);
        return properties.change().headers(headers).build();
    }

    /**
     * Like {@link #over(BasicProperties, long)}, for the log headers of another protocol's message.
     */
    public static List<Header> over(List<Header> headers) {
        return headers.stream().map(it -> it.name().equals(HEADER) ? negated(it) : it).toList();
    }

    private static Header negated(Header delay) {
        long millis = parse(new String(delay.value(), UTF_8));
        return millis > 0 ? new Header(HEADER, Long.toString(-millis).getBytes(UTF_8)) : delay;
    }

    /** Returns the log headers with the message's due time added. */
    public static List<Header> due(List<Header> headers, long wallMillis) {
        List<Header> all = new ArrayList<>(headers);
        byte[] due = ByteBuffer.allocate(Long.BYTES).putLong(wallMillis).array();
        all.add(new Header(HeaderNames.DUE, due));
        return all;
    }
}
