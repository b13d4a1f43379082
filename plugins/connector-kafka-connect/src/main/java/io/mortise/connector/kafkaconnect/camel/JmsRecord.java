// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.task.Failures;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.List;
import java.util.UUID;

/**
 * Makes a record of a JMS message. Camel's own mapping is not used, because it converts bodies of
 * any type, and renames and merges properties.
 */
final class JmsRecord {
    private static final List<String> STANDARD_HEADERS =
            List.of(
                    "JMSCorrelationID",
                    "JMSDeliveryMode",
                    "JMSExpiration",
                    "JMSMessageID",
                    "JMSPriority",
                    "JMSRedelivered",
                    "JMSTimestamp",
                    "JMSType");

    private JmsRecord() {}

    /** Throws an exception that is not retriable if the message cannot be stored as it is. */
    static SourceRecord of(ConnectPlugin plugin, String topic, Object message) throws Exception {
        try {
            return new SourceRecord(
                    topic, -1, -1, null, value(plugin, message), headers(message), null);
        } catch (Exception failed) {
            throw unreadable("the message " + call(message, "getJMSMessageID"), failed);
        }
    }

    static IllegalStateException unreadable(String message, Throwable cause) {
        return new IllegalStateException(
                "%s cannot be stored (%s): remove it from the server and restart the connector"
                        .formatted(message, Failures.describe(cause)));
    }

    private static byte @Nullable [] value(ConnectPlugin plugin, Object message) throws Exception {
        if (Reflection.type(plugin, "jakarta.jms.TextMessage").isInstance(message)) {
            Object text = call(message, "getText");
            byte[] value = bytes(text);
            checkSize(value.length);
            return text == null ? null : value;
        }
        if (Reflection.type(plugin, "jakarta.jms.BytesMessage").isInstance(message)) {
            long length = (long) get(message, "getBodyLength");
            checkSize(length);
            byte[] value = new byte[(int) length];
            call(message, "readBytes", (Object) value);
            if (!isGarbledByArtemis(message)) {
                return value;
            }
        } else if (Reflection.type(plugin, "jakarta.jms.ObjectMessage").isInstance(message)) {
            throw new IllegalArgumentException("it is a Java object, and these are not trusted");
        } else if (hasNoBody(message)) {
            return null;
        }
        throw new IllegalArgumentException("it is neither text nor bytes");
    }

    private static void checkSize(long bytes) {
        if (bytes > KameletSource.MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("it exceeds 16 MiB");
        }
    }

    /**
     * Artemis turns an AMQP value that JMS has no type for, such as a number, into meaningless
     * bytes. It names the original encoding of every other message that it converts from AMQP.
     */
    private static boolean isGarbledByArtemis(Object message) throws Exception {
        List<String> names = propertyNames(message);
        return message.getClass().getName().startsWith("org.apache.activemq.artemis.")
                && names.stream().anyMatch(it -> it.matches("JMS_AMQP_.*|NATIVE_MESSAGE_ID"))
                && !names.contains("JMS_AMQP_ORIGINAL_ENCODING");
    }

    private static List<String> propertyNames(Object message) throws Exception {
        return Collections.list((Enumeration<?>) get(message, "getPropertyNames")).stream()
                .map(Object::toString)
                .toList();
    }

    private static boolean hasNoBody(Object message) throws Exception {
        return switch (message.getClass().getName()) {
            case "org.apache.qpid.jms.message.JmsMessage" ->
                    !(boolean) get(get(message, "getFacade"), "hasBody");
            case "org.apache.activemq.command.ActiveMQMessage" ->
                    call(message, "getContent") == null;
            case "org.apache.activemq.artemis.jms.client.ActiveMQMessage" ->
                    (int) get(get(message, "getCoreMessage"), "getBodySize") == 0;
            default -> false;
        };
    }

    private static List<Header> headers(Object message) throws Exception {
        List<Header> headers = new ArrayList<>();
        for (String name : STANDARD_HEADERS) {
            Object value = call(message, "get" + name);
            if (value != null) {
                headers.add(new Header(name, bytes(value)));
            }
        }
        List<String> names = new ArrayList<>(propertyNames(message));
        for (String name : List.of("JMSXGroupID", "JMSXUserID")) { // not listed by every client
            if (!names.contains(name) && call(message, "getObjectProperty", name) != null) {
                names.add(name);
            }
        }
        for (String name : names) {
            headers.add(new Header(name, bytes(call(message, "getObjectProperty", name))));
        }
        return headers;
    }

    @SuppressWarnings("JavaUtilDate") // the type of an AMQP timestamp
    private static byte[] bytes(@Nullable Object value) throws Exception {
        return switch (value) {
            case null -> new byte[0];
            case byte[] bytes -> bytes;
            case Date time -> bytes(time.toInstant().toString());
            case CharSequence _, Number _, Boolean _, Character _, UUID _ ->
                    remaining(UTF_8.newEncoder().encode(CharBuffer.wrap(value.toString())));
            default -> {
                if (!value.getClass().getName().equals("org.apache.qpid.proton.amqp.Binary")) {
                    throw new IllegalArgumentException("a property is of " + value.getClass());
                }
                yield remaining((ByteBuffer) get(value, "asByteBuffer"));
            }
        };
    }

    private static byte[] remaining(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
