// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a client publishes, as messages of the broker. The properties are kept as they came, for
 * readers of this protocol; what others can read is written for them too.
 */
public final class InboundMapping {
    /** Text by W3C's rules, which some clients send as byte arrays. */
    private static final Set<String> TRACE_CONTEXT = Set.of("traceparent", "tracestate", "baggage");

    private InboundMapping() {}

    /**
     * The message at one address.
     *
     * @param body taken
     * @param headers of {@link #headers}
     */
    public static Message message(Address address, List<Header> headers, ByteBuf body) {
        return new Message(address, body, headers, (byte) 1, false, -1);
    }

    /**
     * The headers that a message has on the log, whatever its address.
     *
     * @param origin of {@link #origin}
     */
    public static List<Header> headers(byte[] origin, BasicProperties properties) {
        Header own = new Header(HeaderNames.AMQP, properties.behind(origin));
        boolean more =
                properties.has(Property.CONTENT_TYPE)
                        || properties.has(Property.REPLY_TO)
                        || properties.has(Property.CORRELATION_ID)
                        || properties.has(Property.HEADERS)
                        || properties.has(Property.EXPIRATION)
                        || properties.has(Property.PRIORITY);
        if (!more) {
            return List.of(own);
        }
        List<Header> headers = new ArrayList<>();
        headers.add(own);
        long expiryMillis = Expiration.millis(properties);
        if (expiryMillis >= 0) {
            byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(expiryMillis).array();
            headers.add(new Header(HeaderNames.EXPIRY, value));
        }
        long priority = properties.number(Property.PRIORITY, 0);
        if (priority > 0) {
            headers.add(new Header(HeaderNames.PRIORITY, new byte[] {(byte) priority}));
        }
        add(headers, HeaderNames.CONTENT_TYPE, properties.text(Property.CONTENT_TYPE));
        add(headers, HeaderNames.REPLY_TO, properties.text(Property.REPLY_TO));
        add(headers, HeaderNames.CORRELATION_ID, properties.text(Property.CORRELATION_ID));
        properties
                .headers()
                .values()
                .forEach((name, value) -> add(headers, HeaderName.toLog(name), text(name, value)));
        return headers;
    }

    /** Exchange and routing key as {@link HeaderNames#AMQP} begins with them. */
    public static byte[] origin(String exchange, String routingKey) {
        ByteBuf out = Unpooled.buffer(64);
        ShortStrings.write(exchange, out);
        ShortStrings.write(routingKey, out);
        return ByteBufUtil.getBytes(out);
    }

    private static void add(List<Header> headers, String name, @Nullable String value) {
        if (value != null) {
            headers.add(new Header(name, value.getBytes(UTF_8)));
        }
    }

    /** What a protocol that knows text only can show; null for what has no text. */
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
