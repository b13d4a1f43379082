// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Converts published AMQP messages to broker messages. The properties are stored as received for
 * AMQP consumers, and those that other protocols understand are also written as headers.
 */
public final class InboundMapping {
    /** The W3C trace context headers. They are text, but some clients send them as byte arrays. */
    private static final Set<String> TRACE_CONTEXT = Set.of("traceparent", "tracestate", "baggage");

    private InboundMapping() {}

    /**
     * Creates the broker message for one address.
     *
     * @param body taken
     * @param headers as returned by {@link #headers}
     */
    public static Message message(Address address, List<Header> headers, ByteBuf body) {
        return new Message(address, body, headers, (byte) 1, false, -1);
    }

    /** Returns the log headers of a message, which are the same for all its addresses. */
    public static List<Header> headers(EncodedOrigin origin, BasicProperties properties) {
        List<Header> headers = headers(origin.envelope(properties), properties);
        String longKey = origin.longKey();
        return longKey == null ? headers : RoutingKeys.addLongKey(longKey, headers);
    }

    private static List<Header> headers(Header own, BasicProperties properties) {
        boolean more =
                properties.has(Property.CONTENT_TYPE)
                        || properties.has(Property.REPLY_TO)
                        || properties.has(Property.CORRELATION_ID)
                        || properties.has(Property.HEADERS)
                        || properties.has(Property.EXPIRATION)
                        || properties.has(Property.PRIORITY)
                        || !properties.logHeaders().isEmpty();
        if (!more) {
            return List.of(own);
        }
        List<Header> headers = new ArrayList<>();
        headers.add(own);
        headers.addAll(properties.logHeaders());
        long expiryMillis = Expiration.millis(properties);
        if (expiryMillis >= 0) {
            byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(expiryMillis).array();
            headers.add(new Header(HeaderNames.EXPIRY, value));
        }
        long priority = properties.number(Property.PRIORITY, -1);
        if (priority >= 0) {
            headers.add(new Header(HeaderNames.PRIORITY, new byte[] {(byte) priority}));
        }
        add(headers, HeaderNames.CONTENT_TYPE, properties.text(Property.CONTENT_TYPE));
        if (properties.logHeaders().isEmpty()
                || !properties.logHeaders().getFirst().name().equals(HeaderNames.REPLY_TO)) {
            add(headers, HeaderNames.REPLY_TO, properties.text(Property.REPLY_TO));
        }
        add(headers, HeaderNames.CORRELATION_ID, properties.text(Property.CORRELATION_ID));
        properties
                .headers()
                .values()
                .forEach((name, value) -> add(headers, HeaderName.toLog(name), text(name, value)));
        return headers;
    }

    private static void add(List<Header> headers, String name, @Nullable String value) {
        if (value != null) {
            headers.add(new Header(name, value.getBytes(UTF_8)));
        }
    }

    /** Returns a header value as text for other protocols, or null if it has no text form. */
    private static @Nullable String text(String name, FieldValue value) {
        return switch (value.value()) {
            case String text -> text;
            case Boolean flag -> flag.toString();
            case Long number -> number.toString();
            case Double number -> number.toString();
            case BigDecimal number -> number.toPlainString();
            case Instant time -> time.toString();
            case LongString binary when TRACE_CONTEXT.contains(name) -> binary.text();
            case null, default -> null;
        };
    }
}
