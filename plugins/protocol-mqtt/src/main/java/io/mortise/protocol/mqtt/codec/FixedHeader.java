// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

import io.netty.buffer.ByteBuf;

/** Finds frame boundaries in a stream (MQTT 5.0, 2.1), reading at most five bytes per frame. */
public final class FixedHeader {
    /** The Remaining Length has not been received completely. */
    public static final int INCOMPLETE = 0;

    /** The Remaining Length is longer than four bytes. */
    public static final int MALFORMED = -1;

    /** The packet exceeds the maximum size. */
    public static final int TOO_LARGE = -2;

    private FixedHeader() {}

    /**
     * Returns the length of the frame at the reader index, without moving the index.
     *
     * @param maxPacketBytes the maximum packet size, including the fixed header; checked first, so
     *     that an oversized packet is rejected without waiting for its body
     * @return the length (at least 2), or one of this class's constants; the rest of the frame need
     *     not have arrived
     */
    public static int frameLength(ByteBuf in, int maxPacketBytes) {
        int start = in.readerIndex() + 1;
        int readable = in.writerIndex() - start;
        int remaining = 0;
        for (int i = 0; i < 4; i++) {
            if (i >= readable) {
                return INCOMPLETE;
            }
            int next = in.getByte(start + i);
            remaining |= (next & 0x7F) << 7 * i;
            if (next >= 0) {
                int length = 2 + i + remaining;
                return length > maxPacketBytes ? TOO_LARGE : length;
            }
        }
        return MALFORMED;
    }
}
