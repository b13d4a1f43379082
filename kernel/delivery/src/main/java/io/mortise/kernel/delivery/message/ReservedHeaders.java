// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.kernel.record.HeaderCursor;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/**
 * The decoded values of the broker's reserved headers of a record ({@link
 * io.mortise.spi.record.HeaderNames}). An instance is reused for successive records. Not
 * thread-safe.
 */
final class ReservedHeaders {
    static final int NONE = -1;

    private static final int PREFIX = 'm' << Byte.SIZE | '.';
    private static final long MILLIS_PER_SECOND = 1000;

    private static final ByteBuf DEADLINE =
            Unpooled.wrappedBuffer(HeaderNames.DEADLINE.getBytes(US_ASCII));

    /** The number of reserved headers, including those that this class does not decode. */
    int count;

    /** A bit for the letter of each reserved header, modulo 64. */
    private long letters;

    int qos;
    boolean retained;
    boolean utf8;
    boolean refused;
    boolean copy;

    /** The lifetime, or -1 if the message never expires. */
    long lifetimeMillis;

    /** The value of {@link HeaderNames#DEADLINE}, or {@link MessageDeadline#NONE}. */
    long deadlineMillis;

    /** The due time, or 0 if the message is due immediately. */
    long dueMillis;

    /** The priority, or -1 if the message has none. */
    int priority = -1;

    /** The buffer index of the publisher's client id. */
    int originIndex;

    /** The length of the publisher's client id, or -1 if there is none. */
    int originLength;

    /** Resets the values to those of a record without reserved headers. */
    void clear() {
        count = 0;
        letters = 0;
        qos = 1;
        retained = false;
        utf8 = false;
        refused = false;
        copy = false;
        lifetimeMillis = -1;
        deadlineMillis = MessageDeadline.NONE;
        dueMillis = 0;
        priority = -1;
        originLength = -1;
    }

    /**
     * Returns the letter of the reserved header at the cursor, or {@link #NONE} for another header.
     * The result is only meaningful for batches that the broker built.
     */
    static int letter(HeaderCursor header) {
        if (header.nameLength() != 3) {
            return NONE;
        }
        int name = header.buffer().getUnsignedMedium(header.nameIndex());
        return name >>> Byte.SIZE == PREFIX ? name & 0xFF : NONE;
    }

    /** Returns false if the record certainly lacks the reserved header with this letter. */
    boolean mayHave(char letter) {
        return (letters & 1L << letter) != 0;
    }

    /** Returns the expiry time of a record with this timestamp, or {@link Long#MAX_VALUE}. */
    long expiresAtMillis(long timestampMillis) {
        long at = Math.max(timestampMillis, dueMillis) + lifetimeMillis;
        return Math.min(deadlineMillis, lifetimeMillis < 0 || at < 0 ? Long.MAX_VALUE : at);
    }

    /**
     * Decodes the reserved headers and the deadline among the cursor's remaining headers.
     *
     * @param brokerBuilt false to treat the reserved names as those of the client's own headers
     */
    void load(HeaderCursor headers, boolean brokerBuilt, long timestampMillis) {
        while (headers.next()) {
            int letter = brokerBuilt ? letter(headers) : NONE;
            if (letter != NONE) {
                count++;
                letters |= 1L << letter;
                load(headers, (char) letter);
            } else if (isDeadline(headers)) {
                deadlineMillis =
                        MessageDeadline.parse(
                                ByteBufUtil.getBytes(
                                        headers.buffer(),
                                        headers.valueIndex(),
                                        Math.max(0, headers.valueLength())));
            }
        }
        if (hasDeadline()) {
            long startMillis = Math.max(timestampMillis, dueMillis);
            lifetimeMillis = Math.max(expiresAtMillis(timestampMillis), startMillis) - startMillis;
        }
    }

    boolean hasDeadline() {
        return deadlineMillis != MessageDeadline.NONE;
    }

    private static boolean isDeadline(HeaderCursor header) {
        int length = DEADLINE.capacity();
        return header.nameLength() == length
                && ByteBufUtil.equals(header.buffer(), header.nameIndex(), DEADLINE, 0, length);
    }

    private void load(HeaderCursor header, char kind) {
        ByteBuf buffer = header.buffer();
        int at = header.valueIndex();
        int length = header.valueLength();
        switch (kind) {
            case 'q' -> qos = length == 1 ? buffer.getByte(at) & 3 : 1;
            case 'r' -> retained = true;
            case 'n' -> refused = true;
            case 'C' -> copy = true;
            case 'u' -> utf8 = true;
            case 'x' -> lifetimeMillis = lifetimeMillis(buffer, at, length);
            case 'd' -> dueMillis = length == Long.BYTES ? buffer.getLong(at) : 0;
            case 'p' -> priority = length == 1 ? buffer.getUnsignedByte(at) : -1;
            case 'o' -> {
                originIndex = at;
                originLength = length;
            }
            default -> {
                // Other components decode this header.
            }
        }
    }

    private static long lifetimeMillis(ByteBuf buffer, int at, int length) {
        return switch (length) {
            case Integer.BYTES -> MILLIS_PER_SECOND * buffer.getUnsignedInt(at);
            case Long.BYTES -> Math.max(-1, buffer.getLong(at));
            default -> -1;
        };
    }
}
