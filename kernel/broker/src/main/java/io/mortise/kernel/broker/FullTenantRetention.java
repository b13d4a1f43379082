// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Shrinks the partitions of tenants that have reached their quota of stored bytes. Retention frees
 * whole extents, and the extent of such a tenant would never fill, because its writes are refused.
 */
final class FullTenantRetention implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(FullTenantRetention.class);

    private final Topics topics;
    private final TenantQuotas quotas;
    private final BooleanSupplier holdsKnown;
    private final Registration passes;
    private volatile boolean closed;

    /**
     * Starts the periodic passes.
     *
     * @param holdsKnown true once the queues have registered the records that they need
     */
    FullTenantRetention(
            Topics topics,
            TenantQuotas quotas,
            BooleanSupplier holdsKnown,
            Scheduler scheduler,
            long periodNanos) {
        this.topics = topics;
        this.quotas = quotas;
        this.holdsKnown = holdsKnown;
        this.passes = scheduler.repeat(this::pass, periodNanos);
    }

    private void pass() {
        if (!holdsKnown.getAsBoolean()) {
            return;
        }
        for (TenantId tenant : quotas.fullTenants()) {
            for (Topic topic : topics.all(tenant)) {
                for (int i = 0; !closed && !topic.internal() && i < topic.partitionCount(); i++) {
                    if (topic.partition(i) instanceof ReclaimablePartition partition) {
                        shrink(partition);
                    }
                }
            }
        }
    }

    private void shrink(ReclaimablePartition partition) {
        try {
            partition.shrink();
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.warn("Cannot free the deleted records of {}; retrying", partition, e);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        passes.close();
    }
}
