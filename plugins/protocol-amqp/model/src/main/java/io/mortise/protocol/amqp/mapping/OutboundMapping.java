// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.protocol.amqp.mapping.Addresses.Origin;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Presents a stored message as an AMQP message. One instance is reused for consecutive deliveries
 * and is confined to one event loop.
 */
public final class OutboundMapping {
    private static final int PERSISTENT = 2;

    private final ShortStrings strings = new ShortStrings();

    /**
     * The encoded exchange and routing key, cached because the next message usually has the same.
     */
    private final ByteBuf origin = Unpooled.buffer();

    private String exchange = "";
    private String routingKey = "";
    private ByteBuf properties = Unpooled.EMPTY_BUFFER;
    private boolean foreignRequest;

    /**
     * Loads a message. The accessors return its values until the next call.
     *
     * @param message borrowed, for as long as {@link #properties} is used
     */
    public void load(StoredMessage message) {
        ByteBuf own = message.reserved(HeaderNames.AMQP.charAt(2));
        if (own == null) {
            loadForeign(message);
            return;
        }
        foreignRequest = false;
        int length = origin.readableBytes();
        int start = own.readerIndex();
        if (own.readableBytes() > length
                && length > 0
                && ByteBufUtil.equals(origin, 0, own, start, length)) {
            own.skipBytes(length);
        } else {
            exchange = strings.read(own);
            int keyBytes = own.getUnsignedByte(own.readerIndex());
            routingKey = strings.read(own);
            origin.clear();
            if (ShortStrings.mayBeTruncated(keyBytes)) {
                // Different keys can have this beginning, so it is not cached.
                ByteBuf keys = message.reserved(HeaderNames.AMQP_KEYS.charAt(2));
                routingKey = RoutingKeys.wholeKey(routingKey, keys);
            } else {
                origin.writeBytes(own, start, own.readerIndex() - start);
            }
        }
        properties = own;
    }

    /** The exchange that it was published to. */
    public String exchange() {
        return exchange;
    }

    /** Returns the whole routing key, which can exceed the 255 bytes of a short string. */
    public String routingKey() {
        return routingKey;
    }

    /** Returns all routing keys of the loaded message, which is passed again. */
    public RoutingKeys keys(StoredMessage message) {
        return RoutingKeys.read(
                routingKey,
                BasicProperties.read(properties.duplicate()).headers(),
                message.reserved(HeaderNames.AMQP_KEYS.charAt(2)));
    }

    /** Returns the encoded property flags and values. The buffer is borrowed. */
    public ByteBuf properties() {
        return properties;
    }

    /** Returns true for a message from another protocol that has a reply address. */
    public boolean isForeignRequest() {
        return foreignRequest;
    }

    /** Adds the {@link AddedAnnotations} of the loaded message as headers. */
    public void addAnnotations(QueueDelivery delivery) {
        if (delivery.note() != null) {
            properties =
                    AddedAnnotations.addTo(
                                    BasicProperties.read(properties.duplicate()),
                                    AddedAnnotations.of(delivery))
                            .asBuffer();
        }
    }

    /** Adds a numeric header, such as RabbitMQ's delivery count. */
    public void addHeader(String name, long value) {
        BasicProperties read = BasicProperties.read(properties.duplicate());
        FieldTable headers = read.headers().with(name, value);
        properties = read.change().headers(headers).build().asBuffer();
    }

    /** Loads a message from another protocol, and derives the AMQP properties from it. */
    private void loadForeign(StoredMessage message) {
        Origin told = Addresses.origin(RelayedCopy.originalAddress(message));
        exchange = told.exchange();
        routingKey = told.routingKey();
        origin.clear();
        BasicProperties.Builder builder = BasicProperties.NONE.change();
        builder.number(Property.DELIVERY_MODE, PERSISTENT);
        builder.number(Property.TIMESTAMP, RelayedCopy.originalTimestampMillis(message) / 1000);
        if (message.remainingExpirySeconds() >= 0) {
            long millis = message.remainingExpirySeconds() * 1000;
            builder.text(Property.EXPIRATION, Long.toString(millis));
        }
        Map<String, Object> headers = new LinkedHashMap<>();
        for (Header header : message.headers()) {
            foreignHeader(header, builder, headers);
        }
        BasicProperties derived = builder.headers(FieldTable.of(headers)).build();
        foreignRequest = derived.has(Property.REPLY_TO);
        properties = derived.asBuffer();
    }

    private static void foreignHeader(
            Header header, BasicProperties.Builder builder, Map<String, Object> headers) {
        Property property =
                switch (header.name()) {
                    case HeaderNames.CONTENT_TYPE -> Property.CONTENT_TYPE;
                    case HeaderNames.REPLY_TO -> Property.REPLY_TO;
                    case HeaderNames.CORRELATION_ID -> Property.CORRELATION_ID;
                    default -> null;
                };
        String text = new String(header.value(), UTF_8);
        if (property != null && header.value().length <= 255 && text.indexOf('\uFFFD') < 0) {
            builder.text(property, text);
        } else if (header.name().getBytes(UTF_8).length <= 255) {
            // Valid UTF-8 becomes a string field, anything else a binary field.
            boolean binary = text.indexOf('\uFFFD') >= 0;
            headers.put(HeaderName.fromLog(header.name()), binary ? header.value() : text);
        }
    }

    /**
     * Returns the properties of the loaded message, with the log headers that a copy of it must
     * keep.
     */
    public BasicProperties propertiesForCopy(StoredMessage message) {
        BasicProperties read = BasicProperties.read(properties.duplicate());
        if (message.reserved(HeaderNames.AMQP_SECTIONS.charAt(2)) == null) {
            return read;
        }
        List<Header> kept = new ArrayList<>();
        for (String name :
                List.of(
                        HeaderNames.AMQP_SECTIONS,
                        HeaderNames.SELECTOR_VALUES,
                        HeaderNames.UTF8_PAYLOAD)) {
            ByteBuf value = message.reserved(name.charAt(2));
            if (value != null) {
                kept.add(new Header(name, ByteBufUtil.getBytes(value)));
            }
        }
        return read.withLogHeaders(kept);
    }
}
