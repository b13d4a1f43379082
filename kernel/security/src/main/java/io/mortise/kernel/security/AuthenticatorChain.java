// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.runtime.CallFailures;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The plugins' authenticators, in the order in which they are consulted. Thread-safe. */
final class AuthenticatorChain implements Iterable<ChainLink> {
    private final List<ChainLink> links = new CopyOnWriteArrayList<>();
    private final Scheduler scheduler;
    private final Clock clock;
    private volatile BooleanSupplier incomplete = () -> false;

    AuthenticatorChain(Scheduler scheduler, Clock clock) {
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * Adds an authenticator after the existing ones of its {@linkplain ChainLink#rank rank}.
     * Closing the registration waits for its calls in progress.
     */
    Registration add(String pluginId, Authenticator authenticator, CallFailures calls) {
        ChainLink link = new ChainLink(pluginId, authenticator, calls, scheduler, clock);
        insert(link);
        return () -> {
            remove(link);
            link.close();
        };
    }

    private synchronized void insert(ChainLink link) {
        int place = 0;
        while (place < links.size() && links.get(place).rank() <= link.rank()) {
            place++;
        }
        links.add(place, link);
    }

    private synchronized void remove(ChainLink link) {
        links.remove(link);
    }

    void incompleteWhile(BooleanSupplier condition) {
        incomplete = condition;
    }

    /** Returns true if an authenticator that should be in the chain has failed to start. */
    boolean isIncomplete() {
        return incomplete.getAsBoolean();
    }

    int size() {
        return links.size();
    }

    /** Returns the link of a plugin if it can look up groups, otherwise null. */
    @Nullable ChainLink groupSource(String pluginId) {
        for (ChainLink link : links) {
            if (link.isGroupSource() && link.pluginId().equals(pluginId)) {
                return link;
            }
        }
        return null;
    }

    /** Discards the cached acceptances of these users by external authenticators. */
    void forget(Set<Principal> users) {
        for (ChainLink link : links) {
            ExternalCalls calls = link.externalCalls();
            if (calls != null) {
                calls.forget(users);
            }
        }
    }

    List<String> outages() {
        return links.stream().flatMap(link -> link.outages().stream()).toList();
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

    /** Returns true if an authenticator finds that a hash was made from a password. Slow. */
    boolean isPasswordOf(byte[] password, String hash) {
        return links.stream().anyMatch(link -> link.isPasswordOf(password, hash));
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
