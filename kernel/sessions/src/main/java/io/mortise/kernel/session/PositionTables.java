// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.state.StateCodec;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates, stores and deletes {@link PositionTable}s. They are in an internal topic that is created
 * with the first table; the heap holds each tenant's newest table and a few that were read last. A
 * table is offered to sessions only when it is durable. Any thread.
 */
final class PositionTables {
    private static final Logger LOG = LoggerFactory.getLogger(PositionTables.class);
    private static final String TOPIC = "__mortise_position_tables";

    /** A table of this age is replaced when a session finds that logs have grown since. */
    static final long RENEW_MILLIS = 60_000;

    /** A session may have this many positions ahead of its table without asking for a new one. */
    private static final int FREE_POSITIONS = 16;

    private static final int MAX_CACHED = 32;

    private final DeliveryServices services;
    private final StateLog<Location> log;
    private final AtomicLong lastId = new AtomicLong();

    // Guarded by this.
    private final Map<TenantId, Newest> newest = new HashMap<>();
    private final LinkedHashMap<Long, PositionTable> cache = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable CompletableFuture<Void> opened;

    /** The keys of the tables that the last sweep found unused. */
    private volatile Set<String> unused = Set.of();

    private static final class Location {
        long offset;
    }

    private static final class Newest {
        PositionTable table = PositionTable.NONE;

        /** Positions that sessions have stored because they were ahead of the table. */
        long avoidablePositions;

        boolean renewing;
    }

    PositionTables(DeliveryServices services, StateCounters counters) {
        this.services = services;
        this.log = new StateLog<>(TOPIC, new Codec(), services, counters);
    }

    /** Finds the tables of earlier runs. */
    CompletionStage<Void> start() {
        return services.topics().find(TenantId.DEFAULT, TOPIC) == null
                ? CompletableFuture.completedFuture(null)
                : open();
    }

    private synchronized CompletableFuture<Void> open() {
        if (opened == null || opened.isCompletedExceptionally()) {
            opened =
                    CompletableFuture.supplyAsync(log::open, services.scheduler()::execute)
                            .thenCompose(stage -> stage);
        }
        return opened;
    }

    private static String key(TenantId tenant, long id) {
        return StateLog.key(tenant, Long.toString(id));
    }

    private static long id(String key) {
        return Long.parseLong(StateLog.id(key));
    }

    private Newest of(TenantId tenant) {
        return newest.computeIfAbsent(tenant, _ -> new Newest());
    }

    /** Returns a table that is at least as new as any that was loaded for the tenant. */
    synchronized PositionTable newest(TenantId tenant) {
        return of(tenant).table;
    }

    /**
     * Reports that a session has saved its positions, and renews the table if that pays: when it is
     * old, or when sessions have stored about as much as a new table takes.
     *
     * @param stored how many of its explicit positions a current table would have spared it
     * @param lasting false if the session is about to save them again anyway
     */
    synchronized void outdated(TenantId tenant, PositionTable table, int stored, boolean lasting) {
        Newest current = of(tenant);
        if (current.renewing || current.table.id() != table.id()) {
            return;
        }
        current.avoidablePositions += lasting ? Math.max(0, stored - FREE_POSITIONS) : 0;
        if (current.avoidablePositions > table.partitionCount() / 2
                || services.clock().wallMillis() - table.id() > RENEW_MILLIS) {
            current.renewing = true;
            var _ =
                    open().whenCompleteAsync(
                                    (_, failure) -> {
                                        if (failure == null) {
                                            create(tenant);
                                        } else {
                                            created(tenant, null);
                                        }
                                    },
                                    services.scheduler()::execute);
        }
    }

    private void create(TenantId tenant) {
        long now = services.clock().wallMillis();
        long id = lastId.updateAndGet(last -> Math.max(last + 1, now));
        PositionTable table = PositionTable.of(id, services.topics().all(tenant));
        ByteBuf encoded = table.encode();
        Refusal refusal =
                log.change(
                        key(tenant, id),
                        _ -> encoded,
                        services.scheduler()::execute,
                        failure -> created(tenant, failure == null ? table : null));
        if (refusal != null) {
            created(tenant, null);
        }
    }

    /** Without a new table, sessions keep storing explicit positions and ask again. */
    private synchronized void created(TenantId tenant, @Nullable PositionTable table) {
        of(tenant).renewing = false;
        if (table != null) {
            remember(tenant, table);
        }
    }

    private synchronized void remember(TenantId tenant, PositionTable table) {
        Newest current = of(tenant);
        if (table.id() > current.table.id()) {
            current.table = table;
            current.avoidablePositions = 0;
        }
        cache.put(table.id(), table);
        if (cache.size() > MAX_CACHED) {
            cache.pollFirstEntry();
        }
    }

    /** Returns a table if it is in memory, else null. */
    synchronized @Nullable PositionTable cached(long id) {
        return id == PositionTable.NONE.id() ? PositionTable.NONE : cache.get(id);
    }

    /**
     * Reads a table. The future fails with a {@link RefusedException} if that is not possible now.
     */
    CompletableFuture<PositionTable> load(TenantId tenant, long id) {
        PositionTable cached = cached(id);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        String key = key(tenant, id);
        Long offset = log.with(key, location -> location == null ? null : location.offset);
        if (offset == null) {
            boolean reloading =
                    !log.readable(key) && services.topics().find(TenantId.DEFAULT, TOPIC) != null;
            return reloading
                    ? CompletableFuture.failedFuture(
                            new RefusedException(
                                    Reason.NOT_READY,
                                    "the positions of sessions are being read again"))
                    : CompletableFuture.completedFuture(lost(id));
        }
        CompletableFuture<PositionTable> loaded = new CompletableFuture<>();
        log.read(
                key,
                offset,
                (bytes, failure) -> {
                    if (failure != null) {
                        loaded.completeExceptionally(failure.asException());
                    } else if (bytes == null) {
                        loaded.complete(lost(id));
                    } else {
                        PositionTable table =
                                PositionTable.decode(id, Unpooled.wrappedBuffer(bytes));
                        remember(tenant, table);
                        loaded.complete(table);
                    }
                });
        return loaded;
    }

    private static PositionTable lost(long id) {
        LOG.error(
                "Table {} in topic {} is damaged or missing. Sessions that used it read their"
                    + " topics from the beginning and may receive old messages; have them connect"
                    + " with Clean Start to avoid that",
                id,
                TOPIC);
        return PositionTable.empty(id);
    }

    /**
     * Deletes the tables that no session used in this sweep or in the one before. The second sweep
     * gives the event with which a session left a table time to become durable. May block.
     */
    void sweep(StateLog<StoredSession> sessions) {
        Set<Long> used = new HashSet<>();
        List<String> keys = new ArrayList<>();
        log.eachKey(keys::add);
        synchronized (this) {
            newest.values().forEach(current -> used.add(current.table.id()));
        }
        keys.removeIf(key -> used.contains(id(key)));
        if (keys.isEmpty() || !sessions.eachState((_, session) -> used.add(session.tableId))) {
            unused = Set.of();
            return;
        }
        keys.removeIf(key -> used.contains(id(key)));
        for (String key : keys) {
            if (unused.contains(key)) {
                var _ =
                        log.change(
                                key, _ -> null, Runnable::run, _ -> {}); // else at the next sweep
            }
        }
        unused = Set.copyOf(keys);
    }

    /** Returns how many tables are stored. */
    int count() {
        return log.inMemory();
    }

    private final class Codec implements StateCodec<Location> {
        @Override
        public @Nullable Location apply(
                String key, @Nullable Location current, @Nullable ByteBuf event) {
            lastId.accumulateAndGet(id(key), Math::max);
            return event == null ? null : new Location();
        }

        @Override
        public void located(Location location, long offset) {
            location.offset = offset;
        }

        @Override
        public boolean whole(ByteBuf event) {
            return true;
        }

        @Override
        public String afterDamage() {
            return "Sessions with wildcard filters may receive old messages again";
        }

        @Override
        public boolean encode(String key, Location location, ByteBuf out) {
            return false; // a table never changes, so it is never written again
        }
    }
}
