// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.SelectorValues;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Derives the properties with which an AMQP 1.0 message is routed, stored and shown to other
 * protocols.
 */
public final class PublishMapping {
    /** RabbitMQ's type of a message whose body is still encoded. */
    private static final String ENCODED_TYPE = "amqp-1.0";

    /**
     * AMQP 0-9-1 sends the properties in one frame, by default of 128 KB. This leaves room for the
     * headers of a dead letter.
     */
    private static final int MAX_PROPERTY_BYTES = 120 * 1024;

    private static final long MAX_LIFETIME_MILLIS = TimeUnit.DAYS.toMillis(3650);
    private static final Header UTF8_PAYLOAD = new Header(HeaderNames.UTF8_PAYLOAD, new byte[0]);

    /** The selector value with the time at which the broker has received a delayed message. */
    static final String DELAYED_SINCE = "m.delayed-since";

    private final ReceivedMessage message;
    private final Properties sent;
    private final BasicProperties.Builder basic = BasicProperties.NONE.change();
    private final Map<String, @Nullable Object> table = new LinkedHashMap<>();
    private final List<Header> logHeaders = new ArrayList<>(4);

    private PublishMapping(ReceivedMessage message) {
        this.message = message;
        this.sent = message.properties();
    }

    /** Returns the 0-9-1 properties of a message, whose log headers hold the rest of it. */
    public static BasicProperties map(ReceivedMessage message, String containerId, long nowMillis) {
        var mapping = new PublishMapping(message);
        long due = dueMillis(message, nowMillis);
        SelectorValues values = JmsFields.selectorValues(message, containerId);
        if (due > nowMillis) {
            values.put(DELAYED_SINCE, nowMillis);
        }
        mapping.addSections(values);
        mapping.addProperties();
        mapping.addLifetime(nowMillis);
        BasicProperties properties =
                mapping.basic.headers(FieldConversion.toTable(mapping.table)).build();
        if (properties.asBuffer().readableBytes() > MAX_PROPERTY_BYTES) {
            throw new ConditionException(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "the properties exceed "
                            + MAX_PROPERTY_BYTES
                            + " bytes in the encoding of AMQP 0-9-1");
        }
        return properties.withLogHeaders(
                due > nowMillis ? Delay.due(mapping.logHeaders, due) : mapping.logHeaders);
    }

    /** Returns true if a mapped message has a delivery time that was in the future. */
    public static boolean isDelayed(BasicProperties mapped) {
        return mapped.logHeaders().getLast().name().equals(HeaderNames.DUE);
    }

    /**
     * Returns the time at which a delayed message was sent, or {@link Long#MAX_VALUE} for any other
     * message and for a dead letter.
     */
    public static long delayedSinceMillis(StoredMessage message) {
        ByteBuf values = message.reserved(HeaderNames.SELECTOR_VALUES.charAt(2));
        try {
            return values != null
                            && SelectorValues.find(values, DELAYED_SINCE) instanceof Long millis
                            && message.reserved(HeaderNames.AMQP_KEYS.charAt(2)) == null
                    ? millis
                    : Long.MAX_VALUE;
        } catch (IndexOutOfBoundsException malformed) {
            return Long.MAX_VALUE;
        }
    }

    private static long dueMillis(ReceivedMessage message, long nowMillis) {
        Object time = message.annotations().get(AnnotationNames.DELIVERY_TIME);
        Object delay = message.annotations().get(AnnotationNames.DELIVERY_DELAY);
        return switch (time) {
            case Instant instant -> instant.toEpochMilli();
            case Number millis -> millis.longValue();
            case null ->
                    switch (delay) {
                        case null -> nowMillis;
                        case Number millis ->
                                nowMillis
                                        + Math.clamp(
                                                millis.longValue(), 0, Long.MAX_VALUE - nowMillis);
                        default ->
                                throw ConditionException.invalid(
                                        AnnotationNames.DELIVERY_DELAY + " must be a number");
                    };
            default ->
                    throw ConditionException.invalid(
                            AnnotationNames.DELIVERY_TIME + " must be a timestamp or a number");
        };
    }

    private void addSections(SelectorValues values) {
        logHeaders.add(new Header(HeaderNames.AMQP_SECTIONS, message.sections().toBytes()));
        logHeaders.add(values.toHeader());
        if (message.bodyKind() == ReceivedMessage.BodyKind.TEXT
                && ByteBufUtil.isText(message.content(), UTF_8)) {
            logHeaders.add(UTF8_PAYLOAD);
        }
        message.annotations()
                .forEach(
                        (name, value) -> {
                            if (name.startsWith("x-")
                                    && !name.startsWith(AnnotationNames.JMS_PREFIX)) {
                                table.put(name.equals("x-cc") ? "CC" : name, value);
                            }
                        });
        table.putAll(message.applicationProperties());
    }

    private void addProperties() {
        basic.number(Property.DELIVERY_MODE, message.header().isDurable() ? 2 : 1);
        // JMS clients omit their default priority, which ranks above 0 to 3.
        if (message.header().hasPriority()
                || message.annotations().containsKey(AnnotationNames.JMS_MESSAGE_TYPE)) {
            basic.number(Property.PRIORITY, message.header().getPriority() & 0xFF);
        }
        if (sent.getCreationTime() != 0) {
            basic.number(Property.TIMESTAMP, sent.getCreationTime() / 1000);
        }
        boolean encoded = message.bodyKind() == ReceivedMessage.BodyKind.ENCODED;
        set(Property.TYPE, "x-subject", encoded ? ENCODED_TYPE : sent.getSubject());
        set(Property.MESSAGE_ID, "x-message-id", sent.getMessageId());
        set(Property.CORRELATION_ID, "x-correlation-id", sent.getCorrelationId());
        set(Property.CONTENT_TYPE, "x-content-type", sent.getContentType());
        set(Property.CONTENT_ENCODING, "x-content-encoding", sent.getContentEncoding());
        set(Property.USER_ID, "x-user-id", message.userId());
        set(Property.APP_ID, "x-group-id", sent.getGroupId());
        set(Property.REPLY_TO, "x-reply-to", replyTo());
        if (sent.getCorrelationId() instanceof Binary binary) {
            logHeaders.add(new Header(HeaderNames.CORRELATION_ID, FieldConversion.bytes(binary)));
        }
    }

    /** Sets a property, or a header if the value is not a short text. */
    private void set(Property property, String header, @Nullable Object value) {
        Object plain =
                switch (value) {
                    case UUID id -> "urn:uuid:" + id;
                    case Number number -> number.toString();
                    case null, default -> value;
                };
        if (plain instanceof String text && FieldConversion.isShortString(text)) {
            basic.text(property, text);
        } else if (plain != null) {
            table.put(header, plain);
        }
    }

    /** Returns a queue as its name, and a topic as the address that MQTT clients reply to. */
    private @Nullable String replyTo() {
        String text = sent.getReplyTo();
        if (text == null) {
            return null;
        }
        try {
            NodeAddress address =
                    NodeAddress.parse(
                            text,
                            NodeAddress.Kind.ofAnnotation(
                                    message.annotations().get(AnnotationNames.JMS_REPLY_TO)));
            if (address.form() == NodeAddress.Form.KEY_IN_SUBJECT) {
                return text;
            }
            if (address.isQueue()) {
                return address.key();
            }
            return address.exchange().equals(Exchange.AMQ_TOPIC)
                    ? Addresses.shared(Words.of(address.key()))
                    : text;
        } catch (ConditionException _) {
            return text; // It may be an address of another broker.
        }
    }

    /**
     * Prefers the time to live, which does not depend on the client's clock. The log counts a
     * lifetime from the end of a delay.
     */
    private void addLifetime(long nowMillis) {
        long expiry;
        if (message.header().hasTimeToLive() && message.header().getTimeToLive() > 0) {
            expiry = nowMillis + message.header().getTimeToLive();
        } else if (sent.getAbsoluteExpiryTime() > 0) {
            expiry = sent.getAbsoluteExpiryTime();
        } else {
            return;
        }
        long millis = expiry - Math.max(nowMillis, dueMillis(message, nowMillis));
        if (millis <= MAX_LIFETIME_MILLIS) {
            basic.text(Property.EXPIRATION, Long.toString(Math.max(0, millis)));
        }
    }
}
