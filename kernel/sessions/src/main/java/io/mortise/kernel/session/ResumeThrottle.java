// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits how many sessions with filters over many partitions resume concurrently. Such a session
 * needs a reader for each changed partition until it has searched that partition, so many clients
 * reconnecting together would exhaust the heap. Sessions that have to wait share a {@link
 * ResumeSearch}, after which most of them read so few partitions that they need no permit.
 * Thread-safe.
 */
final class ResumeThrottle {
    /**
     * The maximum total number of partitions of all permit holders. A single session may exceed it.
     */
    static final int MAX_PARTITIONS = 16_384;

    /** A session returns its permit when it is behind in at most this many partitions. */
    static final int FREE_PARTITIONS = 8;

    /** After this time a slow client's readers count as ordinary state in the memory budget. */
    private static final long PERMIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The maximum wait for a permit. Shorter than the listener's timeout for a client to connect.
     */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final Refusal BUSY =
            new Refusal(
                    Reason.BUSY,
                    "too many sessions with filters over many topics are resuming; connect again");

    private final DeliveryServices services;
    private final SharedTables tables;
    private final Map<TenantId, ResumeSearch> searches = new ConcurrentHashMap<>();

    // Guarded by this.
    private final SequencedSet<Permit> waiting = new LinkedHashSet<>();
    private final SequencedSet<Permit> held = new LinkedHashSet<>();
    private long heldPartitions;

    ResumeThrottle(DeliveryServices services, SharedTables tables) {
        this.services = services;
        this.tables = tables;
    }

    /** Returns the index of the tenant's recent records, or null if no sessions had to wait. */
    @Nullable LevelIndex index(TenantId tenant) {
        ResumeSearch search = searches.get(tenant);
        return search == null ? null : search.index();
    }

    /**
     * Requests a permit, or returns null if the session needs none.
     *
     * @param callback called once on any thread, possibly before this returns: with null when the
     *     permit is granted, else with a refusal
     */
    @Nullable Registration request(
            TenantId tenant, ResumedState session, Consumer<@Nullable Refusal> callback) {
        int partitions = partitions(tenant, session);
        if (partitions <= PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE) {
            return null;
        }
        Permit permit = new Permit(partitions, callback);
        synchronized (this) {
            waiting.add(permit);
        }
        advance();
        synchronized (this) {
            if (waiting.contains(permit) && session.hasImplicitPositions()) {
                permit.search =
                        searches.computeIfAbsent(
                                        tenant, _ -> new ResumeSearch(tenant, services, tables))
                                .request(session, left -> searched(permit, left));
            }
        }
        return permit;
    }

    /** Lowers a waiting session's demand to the partitions that the search has left for it. */
    private void searched(Permit permit, int partitions) {
        boolean free = partitions <= PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE;
        synchronized (this) {
            if (!waiting.contains(permit)) {
                return;
            }
            permit.partitions = Math.min(permit.partitions, partitions);
            if (free) {
                waiting.remove(permit);
            }
        }
        if (free) {
            permit.callback.accept(null);
        } else {
            advance();
        }
    }

    /** Frees the indexes that are no longer used. */
    void tidy() {
        searches.values().removeIf(ResumeSearch::isIdle);
    }

    /** Returns an upper bound for the partitions in which a session may be behind. */
    private int partitions(TenantId tenant, ResumedState session) {
        return session.hasImplicitPositions()
                ? services.topics().all(tenant).stream()
                        .filter(topic -> !topic.internal())
                        .mapToInt(Topic::partitionCount)
                        .sum()
                : session.positions().explicit().size();
    }

    /**
     * Expires old permits, grants those that fit, and refuses requests that waited too long. Also
     * called periodically.
     */
    void advance() {
        List<Permit> granted = new ArrayList<>();
        List<Permit> refused = new ArrayList<>();
        synchronized (this) {
            long now = services.clock().nanoTime();
            while (!held.isEmpty()
                    && now - held.getFirst().sinceNanos > PERMIT_NANOS
                    && !services.memory().isFull()) {
                heldPartitions -= held.removeFirst().partitions;
            }
            while (!waiting.isEmpty()
                    && (held.isEmpty()
                            || heldPartitions + waiting.getFirst().partitions <= MAX_PARTITIONS)) {
                Permit next = waiting.removeFirst();
                next.sinceNanos = now;
                heldPartitions += next.partitions;
                held.add(next);
                granted.add(next);
            }
            while (!waiting.isEmpty() && now - waiting.getFirst().sinceNanos > MAX_WAIT_NANOS) {
                refused.add(waiting.removeFirst());
            }
        }
        granted.forEach(permit -> permit.decide(null));
        refused.forEach(permit -> permit.decide(BUSY));
    }

    private final class Permit implements Registration {
        int partitions;
        volatile ResumeSearch.@Nullable Request search;
        final Consumer<@Nullable Refusal> callback;

        /**
         * The time at which the permit was requested or, once it is granted, the time of the grant.
         */
        long sinceNanos = services.clock().nanoTime();

        Permit(int partitions, Consumer<@Nullable Refusal> callback) {
            this.partitions = partitions;
            this.callback = callback;
        }

        void decide(@Nullable Refusal refusal) {
            ResumeSearch.Request request = search;
            if (request != null) {
                request.cancel();
            }
            callback.accept(refusal);
        }

        @Override
        public void close() {
            synchronized (ResumeThrottle.this) {
                if (!held.remove(this)) {
                    return;
                }
                heldPartitions -= partitions;
                if (waiting.isEmpty()) {
                    return;
                }
            }
            // Advance asynchronously, because a callback may close its own permit immediately.
            services.scheduler().execute(ResumeThrottle.this::advance);
        }
    }
}
