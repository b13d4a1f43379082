// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Polls the groups of connected users from their {@link GroupSource}, and removes the memberships
 * of users who have neither a connection nor a session. It runs on the active node, for the clients
 * of all nodes.
 */
public final class GroupUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupUpkeep.class);

    static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(15);
    static final long SWEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Far below the capacity of the metadata's command queue, which logins need too. */
    private static final int MAX_REMOVALS_PER_POLL = 2_000;

    private record Lookup(Principal user, Membership membership, ChainLink source) {}

    private final Memberships memberships;
    private final AuthenticatorChain chain;
    private final Scheduler scheduler;
    private final Clock clock;
    private final RefusalLog log;
    private final Consumer<Consumer<Principal>> connected;
    private final Predicate<Consumer<Principal>> sessionOwners;
    private final AtomicInteger workers = new AtomicInteger();
    private final Registration running;
    private volatile boolean closed;

    // Used only by the repeated task.
    private final Set<Principal> unusedSinceSweep = new HashSet<>();
    private long sweptNanos;

    /**
     * Starts the polling.
     *
     * @param connected visits the users with a connection or a console login; may block
     * @param sessionOwners visits the users of stored sessions and wills, and returns false if it
     *     may have missed some; may block
     */
    public GroupUpkeep(
            BrokerSecurity security,
            Scheduler scheduler,
            Clock clock,
            Consumer<Consumer<Principal>> connected,
            Predicate<Consumer<Principal>> sessionOwners) {
        this.memberships = security.memberships();
        this.chain = security.chain();
        this.scheduler = scheduler;
        this.clock = clock;
        this.log = new RefusalLog(clock);
        this.connected = connected;
        this.sessionOwners = sessionOwners;
        this.sweptNanos = clock.nanoTime();
        this.running = scheduler.repeat(this::poll, POLL_NANOS);
    }

    private void poll() {
        if (memberships.externalCount() == 0) {
            unusedSinceSweep.clear();
            return;
        }
        Set<Principal> online = new HashSet<>();
        connected.accept(online::add);
        Queue<Lookup> lookups = new ConcurrentLinkedQueue<>();
        Map<Principal, Membership> unused = new HashMap<>();
        memberships.eachExternal(
                (user, membership, used) -> {
                    ChainLink source = chain.groupSource(membership.source());
                    if (!used && !online.contains(user)) {
                        unused.put(user, membership);
                    } else if (source != null && !membership.revoked()) {
                        lookups.add(new Lookup(user, membership, source));
                    }
                });
        startLookups(lookups);
        unusedSinceSweep.retainAll(unused.keySet());
        if (clock.nanoTime() - sweptNanos >= SWEEP_NANOS) {
            sweep(unused);
        }
    }

    /** Does nothing while the lookups of an earlier poll are running. */
    private void startLookups(Queue<Lookup> lookups) {
        int count = Math.min(lookups.size(), GroupSource.MAX_CONCURRENT_CALLS);
        if (workers.compareAndSet(0, count)) {
            for (int i = 0; i < count; i++) {
                scheduler.execute(() -> work(lookups));
            }
        }
    }

    private void work(Queue<Lookup> lookups) {
        try {
            for (Lookup next = lookups.poll(); next != null && !closed; next = lookups.poll()) {
                lookUp(next);
            }
        } finally {
            workers.decrementAndGet();
        }
    }

    private void lookUp(Lookup lookup) {
        String source = lookup.membership.source();
        Membership current;
        try {
            current = membership(lookup.source.groups(lookup.user), lookup);
        } catch (IOException | RuntimeException | LinkageError failed) {
            log.warn(
                    source,
                    "{} cannot look up the groups of user '{}', who keeps the last known ones: {}."
                            + " Further failures are not logged for a minute.",
                    source,
                    lookup.user.name(),
                    failed.toString());
            return;
        }
        if (!current.equals(lookup.membership)) {
            // If the change fails, the next poll repeats it.
            var _ = memberships.replace(lookup.user, lookup.membership, current);
        }
    }

    private static Membership membership(@Nullable Set<String> groups, Lookup lookup) {
        String source = lookup.membership.source();
        try {
            if (groups != null) {
                return Membership.of(GroupNames.copyOf(groups), source);
            }
        } catch (IllegalArgumentException invalid) {
            LOG.warn(
                    "User '{}' loses its rights, because {} reports invalid groups: {}",
                    lookup.user.name(),
                    source,
                    invalid.getMessage());
        }
        return new Membership(List.of(), source, true);
    }

    /** Removes the memberships that have been unused since the last sweep. */
    private void sweep(Map<Principal, Membership> unused) {
        if (!unused.isEmpty() && !sessionOwners.test(unused::remove)) {
            return;
        }
        unusedSinceSweep.retainAll(unused.keySet());
        List<Principal> expired = unusedSinceSweep.stream().limit(MAX_REMOVALS_PER_POLL).toList();
        for (Principal user : expired) {
            unusedSinceSweep.remove(user);
            var _ = memberships.replace(user, requireNonNull(unused.remove(user)), null);
        }
        if (unusedSinceSweep.isEmpty()) {
            unusedSinceSweep.addAll(unused.keySet());
            sweptNanos = clock.nanoTime();
        }
    }

    @Override
    public void close() {
        closed = true;
        running.close();
    }
}
