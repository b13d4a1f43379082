// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.spi.protocol.Detector;
import io.netty.buffer.ByteBuf;

/**
 * Detects the remoting protocol. A frame starts with its length, a serialisation type and a header
 * length that fits within the frame.
 */
final class RemotingDetector implements Detector {
    private static final int MAX_FIRST_FRAME_BYTES = 1 << 24;
    private static final int MIN_BINARY_HEADER_BYTES = 21;

    @Override
    public Detection detect(ByteBuf bytes) {
        int at = bytes.readerIndex();
        if (bytes.readableBytes() <= Long.BYTES) {
            return bytes.isReadable() && bytes.getByte(at) != 0
                    ? Detection.NO_MATCH
                    : Detection.NEED_MORE;
        }
        int length = bytes.getInt(at);
        int header = bytes.getUnsignedMedium(at + 5);
        boolean serialised =
                switch (bytes.getByte(at + 4)) {
                    case 0 -> bytes.getByte(at + Long.BYTES) == '{';
                    case 1 -> header >= MIN_BINARY_HEADER_BYTES;
                    default -> false;
                };
        return serialised && header < length && length < MAX_FIRST_FRAME_BYTES
                ? Detection.MATCH
                : Detection.NO_MATCH;
    }
}
