// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** The ability of {@link HeldMessages} to hold wills and dead letters, which no quota refuses. */
public interface ExemptHolding {
    /** Like {@link HeldMessages#hold}, without the quota of the topic's tenant. */
    CompletionStage<Long> holdExempt(String owner, Topic topic, int partition, HeldMessage message);

    /** Returns a refusal if a tenant has reached its quota, otherwise null. Does not block. */
    @Nullable Refusal checkQuota(TenantId tenant);
}
