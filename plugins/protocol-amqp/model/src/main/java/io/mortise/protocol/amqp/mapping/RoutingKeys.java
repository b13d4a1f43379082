// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All routing keys of a message: the key of basic.publish and the keys in its headers (RabbitMQ's
 * sender-selected distribution), or the keys with which it was dead-lettered.
 *
 * @param all all keys, starting with the key of basic.publish
 * @param hidden the keys that consumers must not see
 * @param died whether the message is a dead letter, so that its death headers were written by the
 *     broker
 */
public record RoutingKeys(List<String> all, List<String> hidden, boolean died) {
    static final String CC = "CC";
    private static final String BCC = "BCC";
    private static final String KEYS = "keys";
    private static final String HIDDEN = "hidden";
    private static final String LONG_KEY = "key";

    /**
     * Returns the routing keys of a published message.
     *
     * @throws AmqpException if the CC or BCC header is not a list
     */
    public static RoutingKeys of(String key, FieldTable headers) {
        if (headers.isEmpty()) {
            return new RoutingKeys(List.of(key), List.of(), false);
        }
        List<String> hidden = texts(headers, BCC);
        List<String> all = new ArrayList<>();
        all.add(key);
        all.addAll(texts(headers, CC));
        all.addAll(hidden);
        return new RoutingKeys(all, hidden, false);
    }

    /**
     * Returns the routing keys of a stored message.
     *
     * @param own value of {@link HeaderNames#AMQP_KEYS}, or null; borrowed
     */
    static RoutingKeys read(String key, FieldTable headers, @Nullable ByteBuf own) {
        FieldTable kept = own == null ? FieldTable.EMPTY : FieldTable.read(own.duplicate());
        List<String> hidden = texts(kept, HIDDEN);
        if (kept.get(KEYS) != null) {
            return new RoutingKeys(texts(kept, KEYS), hidden, true);
        }
        List<String> all = new ArrayList<>();
        all.add(key);
        FieldValue copies = headers.get(CC);
        if (copies != null && copies.type() == 'A') { // other protocols have such headers too
            all.addAll(texts(headers, CC));
        }
        all.addAll(hidden);
        return new RoutingKeys(all, hidden, false);
    }

    /** Returns all keys except the first. */
    public List<String> more() {
        return all.subList(1, all.size());
    }

    /** Returns the keys that consumers may see. */
    List<String> visible() {
        List<String> visible = new ArrayList<>(all);
        hidden.forEach(visible::remove);
        return visible;
    }

    /**
     * Returns the log headers, with these keys added if they cannot be derived from the message.
     */
    public List<Header> addTo(List<Header> headers) {
        if (hidden.isEmpty() && !died) {
            return headers;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        if (died) {
            kept.put(KEYS, all);
        } else if (!ShortStrings.fits(all.getFirst())) {
            kept.put(LONG_KEY, List.of(all.getFirst()));
        }
        if (!hidden.isEmpty()) {
            kept.put(HIDDEN, hidden);
        }
        return with(kept, headers);
    }

    /** Returns the log headers with a key of over 255 bytes, unless they have the keys already. */
    static List<Header> addLongKey(String key, List<Header> headers) {
        return headers.stream().anyMatch(RoutingKeys::holdsKeys)
                ? headers
                : with(Map.of(LONG_KEY, List.of(key)), headers);
    }

    /**
     * Returns the whole first routing key of a stored message.
     *
     * @param key the key in {@link HeaderNames#AMQP}, which may be truncated
     * @param own value of {@link HeaderNames#AMQP_KEYS}, or null; borrowed
     */
    static String wholeKey(String key, @Nullable ByteBuf own) {
        if (own == null) {
            return key;
        }
        FieldTable kept = FieldTable.read(own.duplicate());
        List<String> keys = texts(kept, kept.get(KEYS) == null ? LONG_KEY : KEYS);
        return keys.isEmpty() ? key : keys.getFirst();
    }

    private static List<Header> with(Map<String, Object> kept, List<Header> headers) {
        ByteBuf out = Unpooled.buffer();
        FieldTable.of(kept).write(out);
        List<Header> more = new ArrayList<>(headers);
        more.removeIf(RoutingKeys::holdsKeys);
        more.add(new Header(HeaderNames.AMQP_KEYS, ByteBufUtil.getBytes(out)));
        return more;
    }

    private static boolean holdsKeys(Header header) {
        return header.name().equals(HeaderNames.AMQP_KEYS);
    }

    /** Returns the properties without the BCC header, which consumers must not see. */
    public static BasicProperties hide(BasicProperties properties) {
        if (!properties.has(Property.HEADERS) || properties.headers().get(BCC) == null) {
            return properties;
        }
        FieldTable headers = properties.headers().without(BCC);
        return properties.change().headers(headers).build();
    }

    /** Returns the strings of an array in a field table, or none if it has no such entry. */
    public static List<String> texts(FieldTable headers, String name) {
        FieldValue value = headers.get(name);
        if (value == null) {
            return List.of();
        }
        if (!(value.value() instanceof List<?> list)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "invalid message: {unacceptable_type_in_header," + name + "}");
        }
        List<String> texts = new ArrayList<>();
        for (Object element : list) {
            if (element instanceof FieldValue key && key.value() instanceof String text) {
                texts.add(text);
            }
        }
        return texts;
    }
}
