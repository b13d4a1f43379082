// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * The peers that a rule or a listener names: one address, or all of a network, written {@code
 * ADDRESS/BITS}. Addresses of IPv4 are the same when they are written as IPv6 has them ({@code
 * ::ffff:10.0.0.1}). Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record HostRange(byte[] network, int bits) {
    private static final int MAPPED_BITS = 96;

    /**
     * @return null if it is neither an address nor a network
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

    /** 4 or 16 bytes; an interface after {@code %} says nothing of who it is. */
    private static byte @Nullable [] address(String text) {
        int scope = text.indexOf('%');
        try {
            return InetAddress.ofLiteral(scope < 0 ? text : text.substring(0, scope)).getAddress();
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /**
     * @param host a peer's address as text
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
