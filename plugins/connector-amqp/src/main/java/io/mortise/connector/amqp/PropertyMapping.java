// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;

import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Maps between message properties and record headers. See docs/connectors/amqp.md. */
@SuppressWarnings("JavaUtilDate") // the client's type for timestamps
final class PropertyMapping {
    static final String EXCHANGE = "amqp.exchange";
    static final String ROUTING_KEY = "amqp.routing-key";

    private static final String CONTENT_ENCODING = "amqp.content-encoding";
    private static final String MESSAGE_ID = "amqp.message-id";
    private static final String TYPE = "amqp.type";
    private static final String APP_ID = "amqp.app-id";
    private static final String USER_ID = "amqp.user-id";
    private static final String PRIORITY = "amqp.priority";
    private static final String EXPIRATION = "amqp.expiration";
    private static final String TIMESTAMP = "amqp.timestamp";
    private static final String ESCAPE = "user.";

    /** Reserved record header names. An AMQP header with such a name is escaped. */
    private static final Pattern RESERVED_NAMES =
            Pattern.compile("(user\\.)*(content-type|reply-to|correlation-id|(m|amqp)\\..*)");

    /** RabbitMQ routes by these headers, and closes the channel if they are text. */
    private static final Set<String> ROUTING_HEADERS = Set.of("CC", "BCC");

    private static final Set<String> TEXT_PROPERTIES =
            Set.of(
                    HeaderNames.CONTENT_TYPE,
                    HeaderNames.REPLY_TO,
                    HeaderNames.CORRELATION_ID,
                    CONTENT_ENCODING,
                    MESSAGE_ID,
                    TYPE,
                    APP_ID,
                    USER_ID);

    private static final int PERSISTENT = 2;
    private static final long MAX_PRIORITY = 255;

    /** Ten years. RabbitMQ closes the channel if an expiration is longer. */
    private static final long MAX_EXPIRATION_MILLIS = 315_360_000_000L;

    private PropertyMapping() {}

    /** Returns the record headers for a message in a fixed order. The caller owns the list. */
    static List<Header> headers(BasicProperties properties) {
        List<Header> headers = new ArrayList<>();
        add(headers, HeaderNames.CONTENT_TYPE, properties.getContentType());
        add(headers, HeaderNames.REPLY_TO, properties.getReplyTo());
        add(headers, HeaderNames.CORRELATION_ID, properties.getCorrelationId());
        add(headers, CONTENT_ENCODING, properties.getContentEncoding());
        add(headers, MESSAGE_ID, properties.getMessageId());
        add(headers, TYPE, properties.getType());
        add(headers, APP_ID, properties.getAppId());
        add(headers, USER_ID, properties.getUserId());
        add(headers, PRIORITY, properties.getPriority());
        add(headers, EXPIRATION, properties.getExpiration());
        add(headers, TIMESTAMP, properties.getTimestamp());
        if (properties.getHeaders() != null) {
            new TreeMap<>(properties.getHeaders())
                    .forEach(
                            (name, value) ->
                                    headers.add(
                                            NullHeaders.of(
                                                    escape(name),
                                                    value == null
                                                            ? null
                                                            : FieldValues.bytes(value))));
        }
        return headers;
    }

    /**
     * Removes the headers that the client library has damaged. It decodes names and properties as
     * UTF-8, replacing invalid bytes, and lets a timestamp overflow when it converts it to
     * milliseconds.
     *
     * @throws IllegalArgumentException if the message must be rejected because of such a header
     */
    static void removeDamaged(
            List<Header> headers, BasicProperties properties, UnsupportedHeaders unsupported) {
        Date time = properties.getTimestamp();
        if (time != null && time.getTime() % 1_000 != 0) {
            unsupported.handle(TIMESTAMP, "is too large for a time in seconds");
            headers.removeIf(it -> it.name().equals(TIMESTAMP));
        }
        for (Iterator<Header> all = headers.iterator(); all.hasNext(); ) {
            Header header = all.next();
            if (isReplaced(header.name())
                    || (TEXT_PROPERTIES.contains(header.name())
                            && isReplaced(new String(header.value(), UTF_8)))) {
                unsupported.handle(header.name(), "is not UTF-8");
                all.remove();
            }
        }
    }

    /**
     * Returns the deadline of a message that arrives now. RabbitMQ does not say how long it has
     * waited.
     */
    static long deadline(BasicProperties properties, long nowMillis) {
        String expiration = properties.getExpiration();
        return expiration != null && expiration.matches("[0-9]{1,18}")
                ? nowMillis + Long.parseLong(expiration)
                : MessageDeadline.NONE;
    }

    /** Returns true if a text has the character that replaces invalid bytes. */
    static boolean isReplaced(String text) {
        return text.indexOf('\ufffd') >= 0;
    }

    private static void add(List<Header> headers, String name, @Nullable Object value) {
        if (value != null) {
            headers.add(new Header(name, FieldValues.bytes(value)));
        }
    }

    private static String escape(String name) {
        return RESERVED_NAMES.matcher(name).matches() ? ESCAPE + name : name;
    }

    /**
     * Returns the message properties for a record. Its headers override the properties with which
     * it was published to this broker, so that transforms apply.
     *
     * @throws IllegalArgumentException if a header name is too long
     */
    static BasicProperties properties(SinkRecord record, long nowMillis) {
        BasicProperties published = PublishedProperties.of(record.headers());
        var properties =
                new BasicProperties.Builder()
                        .deliveryMode(PERSISTENT)
                        .contentEncoding(published.getContentEncoding())
                        .messageId(published.getMessageId())
                        .type(published.getType())
                        .appId(published.getAppId())
                        .priority(published.getPriority())
                        .timestamp(published.getTimestamp());
        if (published.getTimestamp() == null && record.timestampMillis() >= 0) {
            properties.timestamp(seconds(Instant.ofEpochMilli(record.timestampMillis())));
        }
        Map<String, @Nullable Object> table = new HashMap<>();
        if (published.getUserId() != null) {
            table.put(USER_ID, published.getUserId());
        }
        for (Header header : MessageDeadline.without(record.headers())) {
            if (header.name().equals(HeaderNames.AMQP)) {
                continue;
            }
            String text = Texts.decode(header.value());
            if (NullHeaders.valueOf(header) == null) {
                table.put(fieldName(header.name()), null);
            } else if (text == null
                    || !Texts.isShort(text)
                    || !set(properties, header.name(), text)) {
                table.put(fieldName(header.name()), text == null ? header.value() : text);
            }
        }
        if (published.getHeaders() != null) {
            published
                    .getHeaders()
                    .forEach((name, value) -> restore(table, fieldName(escape(name)), value));
        }
        long deadline = MessageDeadline.of(record.headers());
        if (deadline != MessageDeadline.NONE) {
            properties.expiration(
                    Long.toString(Math.clamp(deadline - nowMillis, 0, MAX_EXPIRATION_MILLIS)));
        }
        return properties.headers(table.isEmpty() ? null : table).build();
    }

    /**
     * Gives a header its published type, unless a transform has changed or removed it. Tables and
     * arrays are not among a record's headers, so they are added.
     */
    private static void restore(
            Map<String, @Nullable Object> table, String name, @Nullable Object published) {
        Object current = table.get(name);
        if (published == null) {
            return;
        }
        if (current == null
                ? published instanceof Map || published instanceof List
                : Arrays.equals(FieldValues.bytes(current), FieldValues.bytes(published))) {
            table.put(name, published);
        }
    }

    /** Handles repeated header names, of which an AMQP table holds only the last. */
    static void checkRepeats(SinkRecord record, UnsupportedHeaders unsupported) {
        Set<String> names = new HashSet<>();
        for (Header header : record.headers()) {
            if (!names.add(header.name())) {
                unsupported.handle(header.name(), "is repeated");
            }
        }
    }

    /**
     * Sets the property that corresponds to a header. Returns false if there is no such property or
     * the value is invalid for it.
     */
    private static boolean set(BasicProperties.Builder to, String name, String text) {
        try {
            switch (name) {
                case HeaderNames.CONTENT_TYPE -> to.contentType(text);
                case HeaderNames.REPLY_TO -> to.replyTo(text);
                case HeaderNames.CORRELATION_ID -> to.correlationId(text);
                case CONTENT_ENCODING -> to.contentEncoding(text);
                case MESSAGE_ID -> to.messageId(text);
                case TYPE -> to.type(text);
                case APP_ID -> to.appId(text);
                case PRIORITY -> to.priority((int) number(text, MAX_PRIORITY));
                case EXPIRATION ->
                        to.expiration(Long.toString(number(text, MAX_EXPIRATION_MILLIS)));
                case TIMESTAMP -> to.timestamp(seconds(Instant.parse(text)));
                default -> {
                    return false;
                }
            }
            return true;
        } catch (IllegalArgumentException | DateTimeException invalid) {
            return false;
        }
    }

    private static long number(String text, long most) {
        long number = Long.parseLong(text);
        if (number < 0 || number > most) {
            throw new IllegalArgumentException("out of range");
        }
        return number;
    }

    private static Date seconds(Instant time) {
        return Date.from(Instant.ofEpochSecond(time.getEpochSecond()));
    }

    private static String fieldName(String header) {
        boolean escaped = header.startsWith(ESCAPE) && RESERVED_NAMES.matcher(header).matches();
        String name = escaped ? header.substring(ESCAPE.length()) : header;
        if (!Texts.isShort(name)) {
            throw new IllegalArgumentException("the name of a header has more than 255 bytes");
        }
        return ROUTING_HEADERS.contains(name) ? ESCAPE + name : name;
    }
}
