// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the recent failed logins of each address. IPv6 addresses are grouped by their /64 network,
 * because a client can use any address in it. The count delays only refusals, and gives priority to
 * addresses without failures, so other devices behind the same router can still log in.
 * Thread-safe.
 */
final class FailedLogins {
    private static final int MAX_ADDRESSES = 10_000;

    /** The time after which the count of an address drops by one. */
    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(6);

    /**
     * The number of failures that are answered without delay, so that typing errors and test suites
     * are not slowed down.
     */
    private static final int FREE = 10;

    private static final int MOST = 30;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The maximum delay, which is shorter than the timeout of any known client. */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Clock clock;

    /**
     * When the count of each network reaches zero. The least recently seen network is evicted
     * first.
     */
    private final Map<Long, Long> forgottenAt = new LinkedHashMap<>(16, 0.75f, true);

    FailedLogins(Clock clock) {
        this.clock = clock;
    }

    /** Returns the number of recent failures of the client's network. */
    synchronized int recent(InetSocketAddress client) {
        Long network = network(client.getAddress());
        Long until = forgottenAt.get(network);
        if (until == null) {
            return 0;
        }
        long left = until - clock.nanoTime();
        if (left <= 0) {
            forgottenAt.remove(network);
            return 0;
        }
        return (int) ((left + FORGET_NANOS - 1) / FORGET_NANOS);
    }

    /**
     * Records a failed login.
     *
     * @return the delay of the response in nanoseconds
     */
    synchronized long refused(InetSocketAddress client) {
        int count = Math.min(recent(client) + 1, MOST);
        forgottenAt.put(network(client.getAddress()), clock.nanoTime() + count * FORGET_NANOS);
        if (forgottenAt.size() > MAX_ADDRESSES) {
            forgottenAt.remove(forgottenAt.keySet().iterator().next());
        }
        return Math.clamp((count - FREE) * STEP_NANOS, 0, LONGEST_NANOS);
    }

    /**
     * Returns the key of an address: the /64 prefix for IPv6, and for IPv4 a number below all IPv6
     * prefixes in use.
     */
    static long network(@Nullable InetAddress address) {
        if (address == null) {
            return -1;
        }
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet6Address
                ? bytes.getLong()
                : 1L << Integer.SIZE | Integer.toUnsignedLong(bytes.getInt());
    }
}
