// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.client;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Blocks webhook requests to denied networks. This prevents a user who may create connectors from
 * reaching services that are meant only for the broker's machine.
 */
public final class AddressGuard {
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    /** The link-local networks, and two cloud metadata addresses outside them. */
    private static final String METADATA_SERVICES =
            "169.254.0.0/16, fe80::/10, fd00:ec2::254, 100.100.100.200";

    private record Network(byte[] address, int bits) {
        boolean contains(byte[] other) {
            if (other.length != address.length) {
                return false;
            }
            for (int i = 0; i < bits; i++) {
                int mask = 0x80 >> (i % 8);
                if (((address[i / 8] ^ other[i / 8]) & mask) != 0) {
                    return false;
                }
            }
            return true;
        }
    }

    private final List<Network> denied = new ArrayList<>();

    /**
     * Creates a guard.
     *
     * @param networks the denied networks, such as {@code 10.0.0.0/8, ::1}, or null to deny the
     *     cloud metadata services
     * @throws IllegalArgumentException if an entry is not a valid network
     */
    public AddressGuard(@Nullable String networks) {
        String all = networks == null ? METADATA_SERVICES : networks;
        for (String network : all.split(",", -1)) {
            if (!network.isBlank()) {
                denied.add(parsed(network.strip()));
            }
        }
    }

    private static Network parsed(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        try {
            if (LITERAL.matcher(address).matches()) { // avoids a DNS lookup of host names
                byte[] bytes = InetAddress.getByName(address).getAddress();
                int most = bytes.length * 8;
                int bits = slash < 0 ? most : Integer.parseInt(text.substring(slash + 1));
                if (bits >= 0 && bits <= most) {
                    return new Network(bytes, bits);
                }
            }
        } catch (UnknownHostException | NumberFormatException wrong) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "plugins.connector-http.deniedAddresses in mortise.yaml: '"
                        + text
                        + "' is not a network such as 10.0.0.0/8");
    }

    /**
     * Resolves a host name and checks its addresses. The JVM caches the result for 30 seconds, so a
     * request that follows immediately uses the checked addresses.
     *
     * @throws DeniedAddressException if an address is the wildcard address or in a denied network
     */
    public void check(String host) throws UnknownHostException, DeniedAddressException {
        for (InetAddress address : InetAddress.getAllByName(host)) {
            byte[] bytes = address.getAddress();
            if (address.isAnyLocalAddress() || denied.stream().anyMatch(it -> it.contains(bytes))) {
                throw new DeniedAddressException(
                        host
                                + " resolves to "
                                + address.getHostAddress()
                                + ", which webhooks are not allowed to reach"
                                + " (plugins.connector-http.deniedAddresses in"
                                + " mortise.yaml)");
            }
        }
    }

    /** Thrown if a request is addressed to a denied network. */
    public static final class DeniedAddressException extends Exception {
        private static final long serialVersionUID = 1L;

        DeniedAddressException(String message) {
            super(message);
        }
    }
}
