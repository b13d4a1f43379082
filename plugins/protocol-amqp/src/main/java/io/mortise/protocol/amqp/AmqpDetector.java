// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.spi.protocol.Detector;
import io.netty.buffer.ByteBuf;

/**
 * Recognises the protocol headers of AMQP 0-9 and 0-9-1. The AMQP 1.0 header is left to another
 * plugin.
 */
final class AmqpDetector implements Detector {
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
        // 0-9-1 is written 0 0 9 1, 0-9 is 1 1 0 9, and 1.0 is 0 1 0 0 or 3 1 0 0.
        boolean one = bytes.getByte(start + 5) == 1 && bytes.getByte(start + 4) != 1;
        return one ? Detection.NO_MATCH : Detection.MATCH;
    }
}
