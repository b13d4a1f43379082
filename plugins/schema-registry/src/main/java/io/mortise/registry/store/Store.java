// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Keeps the catalogs of all tenants, and stores their changes one at a time. Thread-safe. */
public final class Store implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 10;

    private final Definitions definitions;
    private final long maxBytesPerTenant;
    private final IntSupplier lostEpoch;
    private final Catalogs catalogs;
    private final Map<TenantId, ReentrantLock> locks = new ConcurrentHashMap<>();

    /**
     * Loads the stored definitions.
     *
     * @param lostEpoch returns a number that grows with each restore or recovery of the broker
     */
    public Store(Definitions definitions, long maxBytesPerTenant, IntSupplier lostEpoch) {
        this.definitions = definitions;
        this.maxBytesPerTenant = maxBytesPerTenant;
        this.lostEpoch = lostEpoch;
        this.catalogs = new Catalogs(definitions);
    }

    public Catalog catalog(TenantId tenant) {
        return catalogs.of(tenant);
    }

    /**
     * Decides and stores a change. Blocks. The change is repeated if another writer has come
     * between, such as the plugin's other version during an upgrade.
     */
    public <T> T change(TenantId tenant, Function<Change, T> change) {
        ReentrantLock lock = locks.computeIfAbsent(tenant, _ -> new ReentrantLock());
        lock.lock();
        try {
            for (int i = 0; i < MAX_ATTEMPTS; i++) {
                try {
                    return change.apply(new Change(tenant, catalog(tenant), null));
                } catch (Outdated _) {
                    // The catalog has the other writer's change now.
                }
            }
            throw new RegistryException(
                    RegistryException.UNAVAILABLE, "The registry is changing; try again");
        } finally {
            lock.unlock();
        }
    }

    /** Removes all definitions of a tenant, the subjects before their schemas. Blocks. */
    public void clear(TenantId tenant) {
        change(
                tenant,
                change -> {
                    List<String> names = List.copyOf(change.catalog().definitionNames());
                    names.stream()
                            .filter(it -> it.startsWith(Catalog.SUBJECT))
                            .forEach(it -> change.put(it, null));
                    names.stream()
                            .filter(it -> !it.equals(Catalog.NEXT_ID))
                            .forEach(it -> change.put(it, null));
                    return names;
                });
    }

    @Override
    public void close() {
        catalogs.close();
    }

    private static final class Outdated extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A definition to store, or to remove if its text is null. */
    record Write(String name, @Nullable String text) {}

    /** One attempt to change a catalog. */
    public final class Change {
        private final TenantId tenant;
        private final Catalog catalog;

        /** Null unless this is a {@link #trial}. */
        private final @Nullable List<Write> writes;

        private final Map<String, @Nullable String> expected = new HashMap<>();
        private boolean hasSnapshot;

        private Change(TenantId tenant, Catalog catalog, @Nullable List<Write> writes) {
            this.tenant = tenant;
            this.catalog = catalog;
            this.writes = writes;
        }

        /**
         * Returns a change of a copy of the catalog, which only collects its writes. This change
         * then watches all definitions, including those that do not exist.
         */
        Change trial(List<Write> collected) {
            Catalog copy = catalog.copy();
            copy.definitionNames().forEach(it -> expected.putIfAbsent(it, copy.definition(it)));
            hasSnapshot = true;
            return new Change(tenant, copy, collected);
        }

        Catalog catalog() {
            return catalog;
        }

        int lostEpoch() {
            return lostEpoch.getAsInt();
        }

        /** Reads a definition. A later {@link #put} repeats the attempt if it has changed since. */
        @Nullable String watch(String name) {
            if (!hasSnapshot && !expected.containsKey(name)) {
                expected.put(name, catalog().definition(name));
            }
            return expected.get(name);
        }

        /** Refuses a definition that would exceed the tenant's limit. */
        void requireRoom(String name, @Nullable String text) {
            long growth = Catalog.sizeOf(name, text) - Catalog.sizeOf(name, watch(name));
            if (growth > 0 && catalog().bytes() + growth > maxBytesPerTenant) {
                throw new RegistryException(
                        RegistryException.TOO_LARGE,
                        "The tenant's schemas would exceed %d bytes. Delete some permanently, or raise maxBytesPerTenant"
                                .formatted(maxBytesPerTenant));
            }
        }

        /** Stores or removes a definition, and returns when that is durable. */
        void put(String name, @Nullable String text) {
            if (writes != null) {
                writes.add(new Write(name, text));
                catalog.apply(name, text);
                expected.put(name, text);
                return;
            }
            try {
                if (!definitions
                        .replace(tenant.name() + "/" + name, watch(name), text)
                        .toCompletableFuture()
                        .join()) {
                    throw new Outdated();
                }
                expected.put(name, text);
            } catch (CompletionException e) {
                throw new RegistryException(
                        RegistryException.UNAVAILABLE,
                        "The change may not be stored: "
                                + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
    }
}
