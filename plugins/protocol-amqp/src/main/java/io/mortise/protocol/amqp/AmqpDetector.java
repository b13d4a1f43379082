// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.spi.protocol.Detector;
import io.netty.buffer.ByteBuf;

/**
 * Recognises the protocol headers of AMQP.
 *
 * @param amqp10 false to leave the header of AMQP 1.0 to another plugin
 */
record AmqpDetector(boolean amqp10) implements Detector {
    private static final byte[] NAME = {'A', 'M', 'Q', 'P'};
    private static final int MAJOR = 6;

    @Override
    public Detection detect(ByteBuf bytes) {
        int start = bytes.readerIndex();
        int readable = bytes.readableBytes();
        for (int i = 0; i < Math.min(readable, NAME.length); i++) {
            if (bytes.getByte(start + i) != NAME[i]) {
                return Detection.NO_MATCH;
            }
        }
        if (readable <= MAJOR) {
            return Detection.NEED_MORE;
        }
        return amqp10 || !isAmqp10(bytes) ? Detection.MATCH : Detection.NO_MATCH;
    }

    /** Returns true if a header asks for AMQP 1.0. */
    static boolean isAmqp10(ByteBuf header) {
        int start = header.readerIndex();
        // 0-9-1 is written 0 0 9 1, 0-9 is 1 1 0 9, and 1.0 is 0 1 0 0 or 3 1 0 0.
        return header.getByte(start + 5) == 1 && header.getByte(start + 4) != 1;
    }
}
