// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Converts between RocketMQ messages and records. Properties become headers for consumers of other
 * protocols. For RocketMQ consumers, the reserved header {@code m.m} holds the whole message except
 * its body.
 */
public final class MessageMapping {
    /** The letter of the reserved header that holds the message's metadata. */
    static final char LETTER = 'm';

    /** The letter of the reserved header that holds {@link RocketMessage#compressed}. */
    static final char COMPRESSED_LETTER = 'z';

    // Field offsets in the reserved header. The address is followed by a four-byte port and the
    // encoded properties.
    static final int SYSTEM_FLAG = 0;
    static final int FLAG = 1;
    static final int RECONSUME_TIMES = 5;
    static final int BORN_MILLIS = 9;
    static final int ADDRESS_BYTES = 17;
    static final int ADDRESS = 18;

    private static final String HEADER = HeaderNames.RESERVED_PREFIX + LETTER;
    private static final String COMPRESSED_HEADER = HeaderNames.RESERVED_PREFIX + COMPRESSED_LETTER;
    private static final int COMMITTED = 8;
    private static final String ESCAPE = "user.";
    private static final String RECORD_KEY = "record-key";
    private static final InetSocketAddress NOWHERE = new InetSocketAddress(address(new byte[4]), 0);

    /** Properties that RocketMQ's client sets for itself; they do not become headers. */
    private static final Set<String> CLIENT_PROPERTIES =
            Set.of("WAIT", "MIN_OFFSET", "MAX_OFFSET", "CONSUME_START_TIME");

    private MessageMapping() {}

    /**
     * Returns the record key: the message group if present, otherwise the first message key,
     * otherwise null.
     */
    public static byte @Nullable [] key(RocketMessage message) {
        String group = message.properties().get(Properties.SHARDING_KEY);
        String keys = message.properties().getOrDefault(Properties.KEYS, "").strip();
        int blank = keys.indexOf(' ');
        String key = group != null ? group : blank < 0 ? keys : keys.substring(0, blank);
        return key.isEmpty() ? null : key.getBytes(UTF_8);
    }

    /** Returns the record headers for a message. */
    public static List<Header> headers(RocketMessage message) {
        List<Header> headers = new ArrayList<>(message.properties().size() + 1);
        headers.add(new Header(HEADER, reserved(message)));
        if (message.compressed() != null) {
            headers.add(new Header(COMPRESSED_HEADER, message.compressed()));
        }
        for (Map.Entry<String, String> each : message.properties().entrySet()) {
            if (!CLIENT_PROPERTIES.contains(each.getKey())) {
                headers.add(new Header(headerName(each.getKey()), each.getValue().getBytes(UTF_8)));
            }
        }
        return headers;
    }

    private static String headerName(String property) {
        if (property.equals(Properties.CORRELATION_ID)) {
            return HeaderNames.CORRELATION_ID;
        }
        return reservedBehindEscapes(property) ? ESCAPE + property : property;
    }

    private static boolean reservedBehindEscapes(String name) {
        int at = 0;
        while (name.startsWith(ESCAPE, at)) {
            at += ESCAPE.length();
        }
        return name.startsWith(HeaderNames.RESERVED_PREFIX, at);
    }

    /** Encodes the value of the reserved header. */
    static byte[] reserved(RocketMessage message) {
        byte[] address = message.bornHost().getAddress().getAddress();
        byte[] properties = Properties.text(message.properties()).getBytes(UTF_8);
        return ByteBuffer.allocate(ADDRESS + address.length + Integer.BYTES + properties.length)
                .put((byte) (message.transactional() ? COMMITTED : 0))
                .putInt(message.flag())
                .putInt(message.reconsumeTimes())
                .putLong(message.bornMillis())
                .put((byte) address.length)
                .put(address)
                .putInt(message.bornHost().getPort())
                .put(properties)
                .array();
    }

    /** Returns the index at which the properties begin in the value of the reserved header. */
    static int propertiesIndex(ByteBuf reserved) {
        return ADDRESS + reserved.getByte(ADDRESS_BYTES) + Integer.BYTES;
    }

    /**
     * Converts a stored message of any protocol for RocketMQ clients. Keeps no reference to {@code
     * stored}.
     */
    public static RocketMessage message(StoredMessage stored) {
        byte[] body = ByteBufUtil.getBytes(stored.payload());
        ByteBuf own = stored.reserved(LETTER);
        if (own == null) {
            return new RocketMessage(
                    foreignProperties(stored), body, 0, stored.timestampMillis(), NOWHERE, 0);
        }
        ByteBuf compressed = stored.reserved(COMPRESSED_LETTER);
        return message(own, body, compressed == null ? null : ByteBufUtil.getBytes(compressed));
    }

    /** Converts a message to the form in which the kernel holds it. */
    public static HeldMessage held(RocketMessage message, long dueMillis) {
        return HeldMessage.of(key(message), message.body(), headers(message), dueMillis);
    }

    /** Restores the message that was passed to {@link #held}. */
    public static RocketMessage message(HeldMessage held) {
        return message(
                Unpooled.wrappedBuffer(Objects.requireNonNull(header(held, HEADER))),
                Objects.requireNonNullElse(held.value(), new byte[0]),
                header(held, COMPRESSED_HEADER));
    }

    private static byte @Nullable [] header(HeldMessage held, String name) {
        return held.headers().stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .map(it -> it.value())
                .orElse(null);
    }

    private static RocketMessage message(ByteBuf own, byte[] body, byte @Nullable [] compressed) {
        byte[] address = ByteBufUtil.getBytes(own, ADDRESS, own.getByte(ADDRESS_BYTES));
        var host = new InetSocketAddress(address(address), own.getInt(ADDRESS + address.length));
        return new RocketMessage(
                properties(own),
                body,
                own.getInt(FLAG),
                own.getLong(BORN_MILLIS),
                host,
                own.getInt(RECONSUME_TIMES),
                compressed);
    }

    /** Returns only the properties of the message that {@link #message} would return. */
    public static Map<String, String> properties(StoredMessage stored) {
        ByteBuf own = stored.reserved(LETTER);
        return own == null ? foreignProperties(stored) : properties(own);
    }

    private static Map<String, String> properties(ByteBuf reserved) {
        int from = propertiesIndex(reserved);
        return Properties.parse(reserved.toString(from, reserved.writerIndex() - from, UTF_8));
    }

    /** Builds a reserved header value for a message of another protocol. */
    static ByteBuf reservedOfForeign(StoredMessage stored) {
        return Unpooled.wrappedBuffer(
                reserved(
                        new RocketMessage(
                                foreignProperties(stored),
                                new byte[0],
                                0,
                                stored.timestampMillis(),
                                NOWHERE,
                                0)));
    }

    private static Map<String, String> foreignProperties(StoredMessage stored) {
        Map<String, String> properties = new LinkedHashMap<>();
        List<Header> headers = new ArrayList<>(stored.headers());
        String address = stored.address().toString();
        int slash = address.indexOf('/');
        if (slash >= 0) {
            headers.add(new Header(RECORD_KEY, address.substring(slash + 1).getBytes(UTF_8)));
        }
        int room = Properties.MAX_BYTES;
        for (Header header : headers) {
            String name = propertyName(header.name());
            int bytes = ByteBufUtil.utf8Bytes(name) + header.value().length + 2;
            String value = bytes <= room ? text(header.value()) : "";
            if (!value.isEmpty()
                    && Properties.expressible(name, value)
                    && properties.putIfAbsent(name, value) == null) {
                room -= bytes;
            }
        }
        return properties;
    }

    private static String propertyName(String header) {
        return switch (header) {
            case HeaderNames.CORRELATION_ID -> Properties.CORRELATION_ID;
            case RECORD_KEY -> Properties.KEYS;
            default ->
                    header.startsWith(ESCAPE) && reservedBehindEscapes(header)
                            ? header.substring(ESCAPE.length())
                            : header;
        };
    }

    /** Decodes a UTF-8 value, or returns an empty string if it is not valid UTF-8. */
    private static String text(byte[] value) {
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(value), UTF_8)
                ? new String(value, UTF_8)
                : "";
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(
                    "invalid IP address length of " + bytes.length + " bytes", wrongLength);
        }
    }
}
