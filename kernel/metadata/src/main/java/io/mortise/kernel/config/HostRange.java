// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * The peer addresses that a rule or listener names: a single address, or a network written as
 * {@code ADDRESS/BITS}. An IPv4-mapped IPv6 address ({@code ::ffff:10.0.0.1}) is equivalent to the
 * IPv4 address. Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record HostRange(byte[] network, int bits) {
    private static final int MAPPED_BITS = 96;

    /**
     * Parses an address or a network.
     *
     * @return the range, or null if the text is neither
     */
    public static @Nullable HostRange parse(String text) {
        int slash = text.indexOf('/');
        byte[] address = address(slash < 0 ? text : text.substring(0, slash));
        if (address == null) {
            return null;
        }
        int all = address.length * Byte.SIZE;
        if (slash < 0) {
            return new HostRange(address, all);
        }
        int bits = bits(text.substring(slash + 1));
        if (address.length == 4 && text.indexOf(':') >= 0) {
            bits -= MAPPED_BITS;
        }
        return bits < 0 || bits > all ? null : new HostRange(address, bits);
    }

    private static int bits(String text) {
        boolean number = !text.isEmpty() && text.length() <= 3;
        return number && text.chars().allMatch(c -> c >= '0' && c <= '9')
                ? Integer.parseInt(text)
                : -1;
    }

    /** Parses an address into 4 or 16 bytes, ignoring a {@code %} zone. Returns null if invalid. */
    private static byte @Nullable [] address(String text) {
        int scope = text.indexOf('%');
        try {
            return InetAddress.ofLiteral(scope < 0 ? text : text.substring(0, scope)).getAddress();
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /**
     * Returns true if the address is in this range.
     *
     * @param host a peer's IP address as text
     */
    public boolean contains(String host) {
        byte[] address = address(host);
        if (address == null || address.length != network.length) {
            return false;
        }
        int whole = bits / Byte.SIZE;
        int mask = 0xFF00 >> bits % Byte.SIZE & 0xFF;
        return Arrays.equals(network, 0, whole, address, 0, whole)
                && (mask == 0 || ((network[whole] ^ address[whole]) & mask) == 0);
    }

    @Override
    public String toString() {
        return "HostRange[" + Arrays.toString(network) + ", " + bits + "]";
    }
}
