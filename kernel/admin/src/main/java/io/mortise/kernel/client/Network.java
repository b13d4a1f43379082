// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.config.HostRange;
import io.netty.util.NetUtil;

import java.nio.ByteBuffer;

/**
 * An IP network whose host bits are zero, so that equal networks are equal keys.
 *
 * @param address 4 or 16 bytes
 */
record Network(ByteBuffer address, int prefixBits) {
    /** Parses an address or {@code ADDRESS/BITS}, or throws an IllegalArgumentException. */
    static Network parse(String text) {
        HostRange range = HostRange.parse(text);
        if (range == null) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither an IP address nor a network such as 10.0.0.0/8");
        }
        return containing(range.network(), range.bits());
    }

    /** Returns the network with the given prefix length that contains an address. */
    static Network containing(byte[] address, int prefixBits) {
        byte[] masked = address.clone();
        for (int i = prefixBits / Byte.SIZE; i < masked.length; i++) {
            masked[i] &= (byte) (0xFF00 >> Math.max(0, prefixBits - i * Byte.SIZE));
        }
        return new Network(ByteBuffer.wrap(masked), prefixBits);
    }

    @Override
    public String toString() {
        byte[] bytes = new byte[address.remaining()];
        address.get(0, bytes);
        String text = NetUtil.bytesToIpAddress(bytes);
        return prefixBits == bytes.length * Byte.SIZE ? text : text + "/" + prefixBits;
    }
}
