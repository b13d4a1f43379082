// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.selector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.SelectorValues;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The values that a selector sees in a stored message. The message is borrowed. */
final class MessageValues implements Headers {
    private static final char TYPED_VALUES = HeaderNames.SELECTOR_VALUES.charAt(2);
    private static final char PRIORITY = HeaderNames.PRIORITY.charAt(2);
    private static final String ADDRESS = "m.address";
    private static final int DEFAULT_JMS_PRIORITY = 4;

    private final StoredMessage message;
    private final @Nullable ByteBuf typedValues;

    MessageValues(StoredMessage message) {
        this.message = message;
        this.typedValues = message.reserved(TYPED_VALUES);
    }

    /** Returns the text of the first header with a name, or null if there is none. */
    static @Nullable String text(List<Header> headers, String name) {
        for (Header each : headers) {
            if (each.name().equals(name)) {
                return new String(each.value(), UTF_8);
            }
        }
        return null;
    }

    @Override
    public boolean isTyped() {
        return typedValues != null;
    }

    @Override
    public @Nullable Object get(String name) {
        if (name.equals(ADDRESS)) {
            return message.address().toString();
        }
        if (typedValues != null) {
            Object value = find(typedValues, name);
            return value == null ? text(message.headers(), name) : value;
        }
        String text = text(message.headers(), name);
        return text == null ? jmsField(name) : text;
    }

    private static @Nullable Object find(ByteBuf values, String name) {
        try {
            return SelectorValues.find(values, name);
        } catch (IndexOutOfBoundsException malformed) {
            return null; // The values behind the damage count as absent.
        }
    }

    /** Returns a field as a JMS consumer sees it in a message of another protocol. */
    private @Nullable String jmsField(String name) {
        return switch (name) {
            case "JMSCorrelationID" -> text(message.headers(), HeaderNames.CORRELATION_ID);
            case "JMSPriority" -> Integer.toString(priority());
            case "JMSTimestamp" -> Long.toString(message.timestampMillis());
            default -> null;
        };
    }

    private int priority() {
        ByteBuf stored = message.reserved(PRIORITY);
        return stored == null || stored.readableBytes() != 1
                ? DEFAULT_JMS_PRIORITY
                : stored.getUnsignedByte(stored.readerIndex());
    }
}
