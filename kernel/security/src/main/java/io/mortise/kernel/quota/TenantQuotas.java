// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.kernel.security.QuotaKey;
import io.mortise.kernel.security.Tenants;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The quotas of all tenants on this node. It has an entry for each tenant that has a quota or a
 * client. Thread-safe.
 */
public final class TenantQuotas implements Quotas, Registration {
    /** The maximum delay of a response, which is below the 3 s that RocketMQ's producers wait. */
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Clock clock;
    private final Map<TenantId, TenantQuota> tenants = new ConcurrentHashMap<>();
    private final Metrics.Counter refusedConnections;
    private final Metrics.Counter refusedPublishes;
    private final Registration following;

    /** False until a quota of stored bytes is first set. Until then, publishes need no lookup. */
    private volatile boolean mayLimitStorage;

    /** Loads the stored quotas, and follows their changes until it is closed. */
    public TenantQuotas(Metadata metadata, Clock clock, Metrics metrics) {
        this.clock = clock;
        this.refusedConnections =
                metrics.counter(
                        "mortise_quota_refused_logins_total",
                        "Connections refused by a tenant's quota");
        this.refusedPublishes =
                metrics.counter(
                        "mortise_quota_refused_writes_total",
                        "Publishes refused by a tenant's quota");
        this.following = new Tenants(metadata).onQuotas(this::limit);
    }

    private void limit(TenantId id, Map<QuotaKey, Long> limits) {
        if (limits.containsKey(QuotaKey.STORED_BYTES)) {
            mayLimitStorage = true;
        }
        update(id, tenant -> tenant.limit(limits));
    }

    /** Changes a tenant's entry atomically with its creation and removal. */
    private @Nullable TenantQuota update(TenantId id, Consumer<TenantQuota> change) {
        return tenants.compute(
                id,
                (_, known) -> {
                    TenantQuota tenant = known == null ? new TenantQuota(id, clock) : known;
                    change.accept(tenant);
                    return tenant.isUnused() ? null : tenant;
                });
    }

    /** Returns a tenant's entry, which remains until it is passed to {@link #release}. */
    TenantQuota retain(TenantId id) {
        return requireNonNull(update(id, TenantQuota::retain));
    }

    void release(TenantQuota tenant) {
        update(tenant.id(), TenantQuota::release);
    }

    @Nullable TenantQuota find(TenantId id) {
        return tenants.get(id);
    }

    Collection<TenantQuota> all() {
        return tenants.values();
    }

    @Override
    public ClientQuota connect(TenantId id) {
        TenantQuota tenant = retain(id);
        Refusal refusal = tenant.connect();
        if (refusal != null) {
            release(tenant);
            refusedConnections.add(1);
            throw refusal.asException();
        }
        return new Handle(tenant, true).closeWithPlugin();
    }

    @Override
    public ClientQuota attach(TenantId id) {
        return new Handle(retain(id), false);
    }

    /** Returns a tenant's limit, or {@link Long#MAX_VALUE} if it is not set. */
    public long limitOf(TenantId id, QuotaKey key) {
        TenantQuota tenant = find(id);
        return tenant == null ? Long.MAX_VALUE : tenant.limitOf(key);
    }

    /** Returns true if a quota is set for any tenant. */
    public boolean isSetForAny(QuotaKey key) {
        return all().stream().anyMatch(it -> it.limitOf(key) != Long.MAX_VALUE);
    }

    /** Returns true if a tenant has reached its quota of stored bytes. */
    public boolean isFull(TenantId id) {
        TenantQuota tenant = find(id);
        return tenant != null && tenant.storageRefusal() != null;
    }

    /** Returns the tenants that have reached their quota of stored bytes. */
    public List<TenantId> fullTenants() {
        return tenants.keySet().stream().filter(this::isFull).toList();
    }

    /** See {@link ClientQuota#checkStorage}. */
    public @Nullable Refusal checkStorage(TenantId id) {
        TenantQuota tenant = mayLimitStorage ? find(id) : null;
        return tenant == null ? null : checkStorage(tenant);
    }

    private @Nullable Refusal checkStorage(TenantQuota tenant) {
        Refusal refusal = tenant.storageRefusal();
        if (refusal != null) {
            refusedPublishes.add(1);
        }
        return refusal;
    }

    @Override
    public void close() {
        following.close();
    }

    private final class Handle implements ClientQuota {
        private final TenantQuota tenant;
        private final boolean counted;
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile Registration tracking = PluginResources.UNTRACKED;

        /** Only saves lookups, so it needs no synchronization. */
        Handle(TenantQuota tenant, boolean counted) {
            this.tenant = tenant;
            this.counted = counted;
        }

        Handle closeWithPlugin() {
            tracking = PluginResources.ofCaller().track(Runnable::run, this);
            return this;
        }

        @Override
        public boolean isLimited() {
            return tenant.limitsMessages();
        }

        @Override
        public @Nullable Refusal checkStorage() {
            return TenantQuotas.this.checkStorage(tenant);
        }

        @Override
        public Rate publishing() {
            return tenant.publishing();
        }

        @Override
        public Rate consuming() {
            return tenant.consuming();
        }

        @Override
        public long admitPublish(long bytes) {
            Refusal full = checkStorage();
            if (full != null) {
                throw full.asException();
            }
            long delayNanos = publishing().charge(0);
            if (delayNanos > MAX_DELAY_NANOS) {
                refusedPublishes.add(1);
                throw new RefusedException(
                        Reason.BUSY,
                        "tenant '%s' has exceeded its quota 'publish.bytes.per.second' of %d; retry in %d s"
                                .formatted(
                                        tenant.id(),
                                        publishing().bytesPerSecond(),
                                        TimeUnit.NANOSECONDS.toSeconds(delayNanos)));
            }
            publishing().charge(bytes);
            return delayNanos;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                tracking.close();
                if (counted) {
                    tenant.disconnect();
                }
                release(tenant);
            }
        }
    }
}
