// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import io.mortise.spi.broker.Topic;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Encodes positions, which replace the commit log offsets by which RocketMQ clients identify stored
 * messages. A position has 22 bits that identify the partition and the low 40 bits of the offset.
 * Decoding needs no stored state. Partitions of two topics collide with a probability of about 1 in
 * 4 million.
 */
public final class MessageIds {
    private static final int OFFSET_BITS = 40;
    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
    private static final int PARTITION_MASK = (1 << 22) - 1;
    private static final long HELD = 1L << 62;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MessageIds() {}

    public static long position(Topic topic, int partition, long offset) {
        return (long) ((base(topic) + partition) & PARTITION_MASK) << OFFSET_BITS
                | (offset & OFFSET_MASK);
    }

    /** Returns the position of the held message with this id. */
    public static long held(long id) {
        return HELD | id;
    }

    /**
     * Returns the id that was passed to {@link #held}, or a negative value for any other position.
     */
    public static long heldId(long position) {
        return position < HELD ? -1 : position - HELD;
    }

    /** Returns the partition of {@code topic} that a position refers to, or -1 if there is none. */
    public static int partition(Topic topic, long position) {
        long bits = position >>> OFFSET_BITS;
        int partition = ((int) bits - base(topic)) & PARTITION_MASK;
        return bits <= PARTITION_MASK && partition < topic.partitionCount() ? partition : -1;
    }

    /**
     * Returns the highest offset up to {@code end} that matches a position, or a negative value if
     * there is none.
     */
    public static long offset(long position, long end) {
        return end - ((end - position) & OFFSET_MASK);
    }

    private static int base(Topic topic) {
        return (int) topic.id().uuid().getLeastSignificantBits();
    }

    /**
     * Returns RocketMQ's offset message id, which encodes the broker's address and the position.
     */
    public static String text(InetSocketAddress storeHost, long position) {
        byte[] address = storeHost.getAddress().getAddress();
        return HEX.formatHex(
                ByteBuffer.allocate(address.length + Integer.BYTES + Long.BYTES)
                        .put(address)
                        .putInt(storeHost.getPort())
                        .putLong(position)
                        .array());
    }

    /** Returns the position in an offset message id, or -1 if the id is malformed. */
    public static long position(String id) {
        boolean wellFormed =
                (id.length() == 32 || id.length() == 56)
                        && id.chars().allMatch(HexFormat::isHexDigit);
        return wellFormed ? HexFormat.fromHexDigitsToLong(id, id.length() - 16, id.length()) : -1;
    }
}
