// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.routing;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import java.util.concurrent.CompletionStage;

/**
 * Implemented by a registry of topics that enforces the tenants' quotas of partitions. Thread-safe.
 */
public interface PartitionQuota {
    /** Returns true if the tenant's quota has no room for a topic that is created on first use. */
    boolean isQuotaReached(TenantId tenant);

    /**
     * Creates a topic on its first use, for messages that the catch-all topic can take instead. It
     * is refused earlier than for a client that needs the topic itself.
     */
    CompletionStage<Topic> createUnlessCrowded(TenantId tenant, String name);

    /** Creates a tenant's catch-all topic, if it is missing, whatever the quota is. */
    CompletionStage<Topic> createCatchAllBeyondQuota(TenantId tenant);
}
