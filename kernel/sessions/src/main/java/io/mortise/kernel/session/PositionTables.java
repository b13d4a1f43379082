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
 * Creates, stores and deletes {@link PositionTable}s. They are stored in an internal topic that is
 * created with the first table. The heap holds each tenant's newest table and a few recently read
 * ones. Sessions may use a table only once it is durable. Thread-safe.
 */
final class PositionTables implements SharedTables {
    private static final Logger LOG = LoggerFactory.getLogger(PositionTables.class);
    private static final String TOPIC = "__mortise_position_tables";

    /** A table of this age is replaced when a session finds that logs have grown since. */
    static final long RENEW_MILLIS = 60_000;

    /**
     * The number of positions that a session may have ahead of its table before they count towards
     * a renewal.
     */
    static final int FREE_POSITIONS = 16;

    static final int MAX_CACHED = 32;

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

    StateLog<?> log() {
        return log;
    }

    /** Loads the locations of the tables stored by earlier runs. */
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
    @Override
    public synchronized PositionTable newest(TenantId tenant) {
        return of(tenant).table;
    }

    /**
     * Reports that a session has saved positions ahead of its table. Renews the table if it is old,
     * or if sessions have stored about as much data as a new table needs.
     *
     * @param stored the number of explicit positions that a current table would have avoided
     * @param lasting false if the session is about to save its positions again
     */
    @Override
    public synchronized void outdated(
            TenantId tenant, PositionTable table, int stored, boolean lasting) {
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

    /**
     * Finishes a renewal. If it failed ({@code table} is null), sessions keep storing explicit
     * positions and request it again.
     */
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
     * Loads a table. The future fails with a {@link RefusedException} if the table cannot be read
     * now.
     */
    @Override
    public CompletableFuture<PositionTable> load(TenantId tenant, long id) {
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
                                    "the position tables of sessions are being reloaded; try"
                                            + " again"))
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
     * Deletes the tables that were unused in both this sweep and the previous one. Waiting for a
     * second sweep gives the event that moved a session to another table time to become durable.
     * May block.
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
                                key,
                                _ -> null,
                                Runnable::run,
                                _ -> {}); // Retried by the next sweep.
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
        public boolean isSnapshot(ByteBuf event) {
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
