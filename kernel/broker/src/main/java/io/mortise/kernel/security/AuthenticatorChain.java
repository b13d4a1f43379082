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

/** The authenticators of plugins, in the order in which they are asked. Any thread. */
final class AuthenticatorChain implements Iterable<ChainLink> {
    private final List<ChainLink> links = new CopyOnWriteArrayList<>();

    /**
     * Adds one behind those that are there, but before those that judge everyone; closing waits for
     * the calls under way in it.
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

    /** Of new SCRAM keys; 0 if no authenticator lets users in by a proof. */
    int scramIterations() {
        return links.stream().mapToInt(ChainLink::scramIterations).max().orElse(0);
    }

    /** Those that are there now. */
    @Override
    public Iterator<ChainLink> iterator() {
        return links.iterator();
    }

    /** The password as the first one that keeps passwords encodes it, or null; slow. */
    @Nullable String encode(byte[] password) {
        return first(link -> link.encode(password));
    }

    /** A secret of the first one that makes any, or null. */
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
