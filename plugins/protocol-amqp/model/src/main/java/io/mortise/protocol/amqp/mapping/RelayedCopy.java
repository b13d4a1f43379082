// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored form of another protocol's message that is copied to a queue or stream. The copy names
 * its original in {@link HeaderNames#RELAYED_FROM}, so consumers and access rules see the same
 * message as through a direct binding. All messages are borrowed.
 */
public final class RelayedCopy {
    private static final char RELAYED_FROM = HeaderNames.RELAYED_FROM.charAt(2);
    private static final Header COPY = new Header(HeaderNames.COPY, new byte[0]);
    private static final Header UTF8_PAYLOAD = new Header(HeaderNames.UTF8_PAYLOAD, new byte[0]);

    private RelayedCopy() {}

    /** Returns the log headers for a copy of a message. One of AMQP keeps its own origin. */
    public static List<Header> headers(StoredMessage original) {
        if (original.reserved(HeaderNames.AMQP.charAt(2)) != null) {
            List<Header> headers = new ArrayList<>(ReplayedLetter.unchangedHeaders(original));
            headers.add(COPY);
            return headers;
        }
        List<Header> headers = new ArrayList<>(original.headers().size() + 3);
        for (Header header : original.headers()) {
            // A Kafka producer may use a reserved name, which the broker would trust in the copy.
            headers.add(
                    header.name().startsWith(HeaderNames.RESERVED_PREFIX)
                            ? new Header(HeaderName.toLog(header.name()), header.value())
                            : header);
        }
        if (original.utf8Payload()) {
            headers.add(UTF8_PAYLOAD);
        }
        byte[] address = originalAddress(original).getBytes(UTF_8);
        byte[] source =
                ByteBuffer.allocate(Long.BYTES + address.length)
                        .putLong(originalTimestampMillis(original))
                        .put(address)
                        .array();
        headers.add(new Header(HeaderNames.RELAYED_FROM, source));
        headers.add(COPY);
        return headers;
    }

    /** Returns the address of a message, or of its original if it is a copy. */
    static String originalAddress(StoredMessage message) {
        ByteBuf source = message.reserved(RELAYED_FROM);
        return source == null
                ? message.address().toString()
                : source.toString(
                        source.readerIndex() + Long.BYTES,
                        source.readableBytes() - Long.BYTES,
                        UTF_8);
    }

    /** Returns the timestamp of a message, or of its original if it is a copy. */
    public static long originalTimestampMillis(StoredMessage message) {
        ByteBuf source = message.reserved(RELAYED_FROM);
        return source == null ? message.timestampMillis() : source.getLong(source.readerIndex());
    }
}
