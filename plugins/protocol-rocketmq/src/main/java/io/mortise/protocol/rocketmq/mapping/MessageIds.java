// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import io.mortise.spi.broker.Topic;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * What stands in for RocketMQ's offset in its commit log, by which clients name a stored message:
 * 22 bits that stand for the partition, and the low 40 bits of the offset there. Nothing is kept to
 * read one back; partitions of two topics have the same bits about once in 4 million.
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

    /** The position of a message that is held aside, by its id there. */
    public static long held(long id) {
        return HELD | id;
    }

    /** The id of {@link #held}; negative for another position. */
    public static long heldId(long position) {
        return position < HELD ? -1 : position - HELD;
    }

    /** The partition of {@code topic} that a position is in, or -1. */
    public static int partition(Topic topic, long position) {
        long bits = position >>> OFFSET_BITS;
        int partition = ((int) bits - base(topic)) & PARTITION_MASK;
        return bits <= PARTITION_MASK && partition < topic.partitionCount() ? partition : -1;
    }

    /** The last offset up to {@code end} that a position can mean; negative if there is none. */
    public static long offset(long position, long end) {
        return end - ((end - position) & OFFSET_MASK);
    }

    private static int base(Topic topic) {
        return (int) topic.id().uuid().getLeastSignificantBits();
    }

    /** RocketMQ's offset message id: where to ask, and for what. */
    public static String text(InetSocketAddress storeHost, long position) {
        byte[] address = storeHost.getAddress().getAddress();
        return HEX.formatHex(
                ByteBuffer.allocate(address.length + Integer.BYTES + Long.BYTES)
                        .put(address)
                        .putInt(storeHost.getPort())
                        .putLong(position)
                        .array());
    }

    /** The position in such an id; -1 if it is none. */
    public static long position(String id) {
        boolean wellFormed =
                (id.length() == 32 || id.length() == 56)
                        && id.chars().allMatch(HexFormat::isHexDigit);
        return wellFormed ? HexFormat.fromHexDigitsToLong(id, id.length() - 16, id.length()) : -1;
    }
}
