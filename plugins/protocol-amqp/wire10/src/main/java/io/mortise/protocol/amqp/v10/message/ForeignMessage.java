// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.AddedAnnotations;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Expiration;
import io.mortise.protocol.amqp.mapping.RelayedCopy;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the AMQP 1.0 sections of a message that another protocol published.
 *
 * @param message borrowed
 * @param basic the properties with which AMQP 0-9-1 presents it
 * @param annotations receives its message annotations
 */
record ForeignMessage(
        StoredMessage message, BasicProperties basic, Map<String, @Nullable Object> annotations) {
    static final String DEATH_HEADER = "x-death";

    /** The annotation with the headers whose values an application property cannot have. */
    private static final String NESTED_HEADERS = "x-opt-nested-headers";

    private static final Pattern UUID_URN =
            Pattern.compile("urn:uuid:([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /**
     * Returns the sections.
     *
     * @param topic the JMS topic to which the message was published, or null
     */
    StoredSections sections(TypeCodec codec, @Nullable String topic) {
        Map<String, @Nullable Object> application = applicationProperties();
        Properties properties = properties().setTo(topic);
        if (!properties.hasCorrelationId() && !isFromAmqp()) {
            properties.setCorrelationId(application.remove(HeaderNames.CORRELATION_ID));
        }
        ByteBuf prefix = Unpooled.buffer();
        codec.write(properties, prefix);
        if (!application.isEmpty()) {
            codec.write(new ApplicationProperties(application), prefix);
        }
        if (message.utf8Payload() && ByteBufUtil.isText(message.payload(), UTF_8)) {
            DeliveryEncoder.beginSection(AmqpValue.DESCRIPTOR_CODE, EncodingCodes.STR32, prefix);
        } else {
            DeliveryEncoder.beginSection(Data.DESCRIPTOR_CODE, EncodingCodes.VBIN32, prefix);
        }
        prefix.writeInt(message.payload().readableBytes());
        return new StoredSections(
                header(), 0, Unpooled.EMPTY_BUFFER, prefix, Unpooled.EMPTY_BUFFER);
    }

    private boolean isFromAmqp() {
        return message.reserved(HeaderNames.AMQP.charAt(2)) != null;
    }

    private Header header() {
        Header header = new Header().setDurable(basic.number(Property.DELIVERY_MODE, 1) == 2);
        if (basic.has(Property.PRIORITY)) {
            header.setPriority((byte) basic.number(Property.PRIORITY, 0));
        }
        long millis =
                isFromAmqp()
                        ? Expiration.millis(basic)
                        : TimeUnit.SECONDS.toMillis(message.remainingExpirySeconds());
        if (millis > 0 && millis <= UnsignedInteger.MAX_VALUE.longValue()) {
            header.setTimeToLive(millis);
        }
        return header;
    }

    private Properties properties() {
        Properties properties =
                new Properties()
                        .setMessageId(id(Property.MESSAGE_ID))
                        .setCorrelationId(id(Property.CORRELATION_ID))
                        .setSubject(basic.text(Property.TYPE))
                        .setGroupId(basic.text(Property.APP_ID))
                        .setContentType(symbol(Property.CONTENT_TYPE, "x-content-type"))
                        .setContentEncoding(
                                symbol(Property.CONTENT_ENCODING, "x-content-encoding"));
        if (properties.hasSubject()) {
            annotations.put("x-basic-type", properties.getSubject());
        }
        String user = basic.text(Property.USER_ID);
        if (user != null) {
            properties.setUserId(user.getBytes(UTF_8));
        }
        if (basic.has(Property.TIMESTAMP)) {
            properties.setCreationTime(
                    isFromAmqp()
                            ? TimeUnit.SECONDS.toMillis(basic.number(Property.TIMESTAMP, 0))
                            : RelayedCopy.originalTimestampMillis(message));
        }
        String replyTo = basic.text(Property.REPLY_TO);
        if (replyTo != null) {
            properties.setReplyTo(
                    isFromAmqp()
                            ? NodeAddress.path(Exchange.DEFAULT, replyTo)
                            : NodeAddress.path(Exchange.AMQ_TOPIC, Addresses.sharedKey(replyTo)));
            annotations.put(
                    AnnotationNames.JMS_REPLY_TO,
                    (isFromAmqp() ? NodeAddress.Kind.QUEUE : NodeAddress.Kind.TOPIC).code());
        }
        return properties;
    }

    private @Nullable Object id(Property property) {
        String text = basic.text(property);
        Matcher urn = UUID_URN.matcher(String.valueOf(text));
        return urn.matches() ? UUID.fromString(urn.group(1)) : text;
    }

    /** Returns a property if a symbol can hold it, and makes it an annotation otherwise. */
    private @Nullable String symbol(Property property, String annotation) {
        String text = basic.text(property);
        if (text == null || isAscii(text)) {
            return text;
        }
        annotations.put(annotation, text);
        return null;
    }

    /**
     * Divides the headers as RabbitMQ does. Only AMQP's own headers can become annotations, which
     * JMS does not show.
     */
    private Map<String, @Nullable Object> applicationProperties() {
        Map<String, @Nullable Object> simple = new LinkedHashMap<>();
        Map<String, Object> nested = new LinkedHashMap<>();
        boolean amqp = isFromAmqp();
        FieldConversion.fromTable(
                        basic.headers().without(DEATH_HEADER).without(AddedAnnotations.HEADER))
                .forEach(
                        (name, value) -> {
                            if (amqp
                                    && name.startsWith("x-")
                                    && !name.startsWith(AnnotationNames.JMS_PREFIX)
                                    && isAscii(name)) {
                                annotations.putIfAbsent(name, value);
                            } else if (value instanceof Map || value instanceof List) {
                                nested.put(name, value);
                            } else {
                                simple.put(name, value);
                            }
                        });
        if (!nested.isEmpty()) {
            annotations.put(NESTED_HEADERS, nested);
        }
        return simple;
    }

    private static boolean isAscii(String text) {
        return ByteBufUtil.utf8Bytes(text) == text.length();
    }
}
