// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.session.LookupFrames.FindNewestTable;
import io.mortise.kernel.session.LookupFrames.LoadTable;
import io.mortise.kernel.session.LookupFrames.Table;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A broker node's copies of the active node's position tables. */
final class RemoteTables implements SharedTables {
    private static final int CURRENT = -1;

    private static final class Newest {
        PositionTable table = PositionTable.NONE;

        /** The sum of what sessions have reported as outdated since the last request. */
        int stored = CURRENT;

        boolean asking;
    }

    private final Uplink.Lane lane;

    // Guarded by this.
    private final Map<TenantId, Newest> newest = new HashMap<>();
    private final LinkedHashMap<Long, CompletableFuture<PositionTable>> cache =
            new LinkedHashMap<>(16, 0.75f, true);

    RemoteTables(Uplink uplink) {
        this.lane = uplink.lane(8);
    }

    private Newest of(TenantId tenant) {
        return newest.computeIfAbsent(tenant, _ -> new Newest());
    }

    @Override
    public synchronized PositionTable newest(TenantId tenant) {
        return of(tenant).table;
    }

    @Override
    public synchronized void outdated(
            TenantId tenant, PositionTable table, int stored, boolean lasting) {
        Newest current = of(tenant);
        if (current.table.id() == table.id()) {
            current.stored =
                    Math.max(current.stored, PositionTables.FREE_POSITIONS)
                            + (lasting ? Math.max(0, stored - PositionTables.FREE_POSITIONS) : 0);
            if (current.stored > PositionTables.FREE_POSITIONS) {
                ask(tenant, current);
            }
        }
    }

    @Override
    public synchronized CompletableFuture<PositionTable> load(TenantId tenant, long id) {
        CompletableFuture<PositionTable> table =
                id == PositionTable.NONE.id()
                        ? CompletableFuture.completedFuture(PositionTable.NONE)
                        : cache.get(id);
        if (table == null || table.isCompletedExceptionally()) {
            table =
                    lane.call(new LoadTable(tenant, id))
                            .thenApply(
                                    body ->
                                            loaded(
                                                    tenant,
                                                    requireNonNull(Table.read(body).table())));
            cache.put(id, table);
            if (cache.size() > PositionTables.MAX_CACHED) {
                cache.pollFirstEntry();
            }
        }
        return table;
    }

    private synchronized PositionTable loaded(TenantId tenant, PositionTable table) {
        if (table.id() > newest(tenant).id()) {
            of(tenant).table = table;
        }
        return table;
    }

    /** Asks for newer tables. Called periodically, because the active node deletes old ones. */
    synchronized void refresh() {
        newest.forEach(this::ask);
    }

    private void ask(TenantId tenant, Newest current) {
        if (!current.asking) {
            current.asking = true;
            lane.call(
                    new FindNewestTable(tenant, current.table.id(), current.stored),
                    (body, _) -> answered(current, Table.read(body).table()));
            current.stored = CURRENT;
        }
    }

    private synchronized void answered(Newest current, @Nullable PositionTable newer) {
        current.asking = false;
        if (newer != null) {
            current.table = newer;
            current.stored = CURRENT;
        }
    }
}
