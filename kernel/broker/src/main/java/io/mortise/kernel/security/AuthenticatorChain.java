// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.Registration;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The plugins' authenticators, in the order in which they are consulted. Thread-safe. */
final class AuthenticatorChain implements Iterable<ChainLink> {
    private final List<ChainLink> links = new CopyOnWriteArrayList<>();

    /**
     * Adds an authenticator after the existing ones, but before those for which {@link
     * Authenticator#judgesEveryone} is true. Closing the registration waits for its calls in
     * progress.
     */
    Registration add(String pluginId, Authenticator authenticator) {
        ChainLink link = new ChainLink(pluginId, authenticator);
        insert(link);
        return () -> {
            remove(link);
            link.close();
        };
    }

    private synchronized void insert(ChainLink link) {
        int place = 0;
        while (place < links.size()
                && (link.judgesEveryone() || !links.get(place).judgesEveryone())) {
            place++;
        }
        links.add(place, link);
    }

    private synchronized void remove(ChainLink link) {
        links.remove(link);
    }

    int size() {
        return links.size();
    }

    boolean acceptsTokens() {
        return links.stream().anyMatch(ChainLink::judgesTokens);
    }

    /** Returns the iteration count for new SCRAM keys, or 0 if no authenticator supports proofs. */
    int scramIterations() {
        return links.stream().mapToInt(ChainLink::scramIterations).max().orElse(0);
    }

    /** Iterates over a snapshot of the chain. */
    @Override
    public Iterator<ChainLink> iterator() {
        return links.iterator();
    }

    /**
     * Encodes a password with the first authenticator that stores passwords, or returns null if
     * none does. Slow.
     */
    @Nullable String encode(byte[] password) {
        return first(link -> link.encode(password));
    }

    /**
     * Returns a secret from the first authenticator that generates secrets, or null if none does.
     */
    @Nullable GeneratedSecret generate() {
        return first(ChainLink::generate);
    }

    private <T> @Nullable T first(Function<ChainLink, @Nullable T> made) {
        for (ChainLink link : links) {
            T it = made.apply(link);
            if (it != null) {
                return it;
            }
        }
        return null;
    }
}
