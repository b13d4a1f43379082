// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLimits;
import io.mortise.kernel.security.QuotaKey;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Measures on the active node what tenants use. Thread-safe. */
public final class QuotaUsage implements Registration {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TenantQuotas quotas;
    private final Metadata metadata;
    private final Topics topics;
    private final State state;
    private final Registration sampling;

    /**
     * Measures the state that a tenant has outside its topics.
     *
     * @param sessions counts anew, and the quota then applies to the result. Blocks
     */
    public record State(
            ToLongFunction<TenantId> sessions,
            ToLongFunction<TenantId> retainedMessages,
            ToLongFunction<TenantId> retainedBytes,
            ToLongFunction<TenantId> delayedBytes) {}

    /** Takes the first samples, so that a full tenant is refused from the start. Blocks. */
    public QuotaUsage(
            TenantQuotas quotas,
            Metadata metadata,
            Topics topics,
            State state,
            Scheduler scheduler) {
        this.quotas = quotas;
        this.metadata = metadata;
        this.topics = topics;
        this.state = state;
        sampleAll();
        this.sampling = scheduler.repeat(this::sampleAll, SAMPLE_NANOS);
    }

    private void sampleAll() {
        for (TenantQuota tenant : quotas.all()) {
            tenant.publishing().sample();
            tenant.consuming().sample();
            sampleStorage(tenant.id());
        }
    }

    /** Applies a tenant's changed quotas to its current use. Blocks. */
    public void quotasChanged(TenantId id) {
        sampleStorage(id);
        if (quotas.limitOf(id, QuotaKey.SESSIONS) != Long.MAX_VALUE) {
            var _ = state.sessions.applyAsLong(id);
        }
    }

    private void sampleStorage(TenantId id) {
        TenantQuota tenant = quotas.find(id);
        if (tenant != null && tenant.limitsStorage()) {
            tenant.storedBytes(storedBytes(id));
        }
    }

    private long storedBytes(TenantId id) {
        long bytes = 0;
        for (Topic topic : topics.all(id)) {
            for (int i = 0; !topic.internal() && i < topic.partitionCount(); i++) {
                Partition partition = topic.partition(i);
                bytes += partition == null ? 0 : partition.sizeInBytes();
            }
        }
        return bytes;
    }

    /** Returns a tenant's use of a quota, or null for a rate that has no limit. Blocks. */
    public @Nullable Long used(TenantId id, QuotaKey key) {
        TenantQuota tenant = quotas.find(id);
        return switch (key) {
            case PUBLISH_RATE -> tenant == null ? null : used(tenant.publishing());
            case CONSUME_RATE -> tenant == null ? null : used(tenant.consuming());
            case CONNECTIONS -> Long.valueOf(tenant == null ? 0 : tenant.connections());
            case PARTITIONS -> Long.valueOf(MetadataLimits.partitionsOf(metadata.image(), id));
            case STORED_BYTES -> Long.valueOf(storedBytes(id));
            case SESSIONS -> Long.valueOf(state.sessions.applyAsLong(id));
            case RETAINED_MESSAGES -> Long.valueOf(state.retainedMessages.applyAsLong(id));
            case RETAINED_BYTES -> Long.valueOf(state.retainedBytes.applyAsLong(id));
            case DELAYED_BYTES -> Long.valueOf(state.delayedBytes.applyAsLong(id));
        };
    }

    private static @Nullable Long used(TokenBucket rate) {
        return rate.bytesPerSecond() == 0 ? null : rate.usedBytesPerSecond();
    }

    @Override
    public void close() {
        sampling.close();
    }
}
