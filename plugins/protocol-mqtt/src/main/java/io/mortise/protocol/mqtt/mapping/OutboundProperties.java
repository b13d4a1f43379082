// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.mapping;

import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.PropertyEncoder;
import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.protocol.mqtt.codec.Utf8;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Converts record headers to MQTT 5.0 properties. A header that MQTT cannot represent is skipped
 * and counted, but stays in the log. That is the case if its name or value is not UTF-8, exceeds
 * 65535 bytes, or contains a control character or a noncharacter. A receiver may close the
 * connection at such a character (MQTT 5.0, 1.5.4), and would then never get past the message.
 */
public final class OutboundProperties {
    private static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    private static final int MAX_BYTES = 0xFFFF;

    private final Runnable onSkippedHeader;

    public OutboundProperties(Counter skippedHeaders) {
        this(() -> skippedHeaders.add(1));
    }

    OutboundProperties(Runnable onSkippedHeader) {
        this.onSkippedHeader = onSkippedHeader;
    }

    static boolean hasNone(StoredMessage message) {
        return message.headers().isEmpty()
                && message.remainingExpirySeconds() < 0
                && !message.utf8Payload();
    }

    /** Encodes the properties that are the same for all receivers into a heap buffer. */
    ByteBuf encode(StoredMessage message) {
        ByteBuf out = Unpooled.buffer(128);
        if (message.utf8Payload()) {
            PropertyEncoder.number(out, Property.PAYLOAD_FORMAT_INDICATOR, 1);
        }
        if (message.remainingExpirySeconds() >= 0) {
            PropertyEncoder.number(
                    out,
                    Property.MESSAGE_EXPIRY_INTERVAL,
                    Math.min(message.remainingExpirySeconds(), MAX_EXPIRY_SECONDS));
        }
        List<Header> headers = message.headers();
        int once = 0;
        for (int i = 0; i < headers.size(); i++) {
            once |= encode(out, headers.get(i), once);
        }
        return out;
    }

    /**
     * Appends one header.
     *
     * @param once the bits of the non-repeatable properties that were already written
     * @return the bit of the non-repeatable property that was written, or 0 if none was
     */
    private int encode(ByteBuf out, Header header, int once) {
        byte[] value = header.value();
        int bit = bit(header.name(), value);
        if (bit == 0 || (once & bit) != 0) {
            encodeUser(out, header);
            return 0;
        }
        Property property =
                switch (bit) {
                    case 1 -> Property.CONTENT_TYPE;
                    case 2 -> Property.RESPONSE_TOPIC;
                    default -> Property.CORRELATION_DATA;
                };
        PropertyEncoder.bytes(out, property, value);
        return bit;
    }

    /**
     * Returns 1, 2 or 4 if the header maps to a dedicated property and its value is valid for that
     * property, and otherwise 0.
     */
    private static int bit(String name, byte[] value) {
        return switch (name) {
            case HeaderNames.CONTENT_TYPE -> isText(value) ? 1 : 0;
            case HeaderNames.REPLY_TO -> isTopic(value) ? 2 : 0;
            case HeaderNames.CORRELATION_ID -> value.length <= MAX_BYTES ? 4 : 0;
            default -> 0;
        };
    }

    private void encodeUser(ByteBuf out, Header header) {
        byte[] name = HeaderName.toProperty(header.name()).getBytes(StandardCharsets.UTF_8);
        if (isText(name) && isText(header.value())) {
            PropertyEncoder.user(out, name, header.value());
        } else {
            onSkippedHeader.run();
        }
    }

    private static boolean isText(byte[] bytes) {
        return bytes.length <= MAX_BYTES && Utf8.isPortable(bytes);
    }

    private static boolean isTopic(byte[] bytes) {
        return isText(bytes) && TopicSyntax.isName(new String(bytes, StandardCharsets.UTF_8));
    }
}
