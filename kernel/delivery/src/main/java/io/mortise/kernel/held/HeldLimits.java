// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.function.ToLongFunction;

/**
 * The limits on held messages. No limit lets one topic exhaust the capacity that others need.
 *
 * @param heapBytes the index size at which topics with many held messages are refused. Other topics
 *     may use 10 % more.
 * @param quotaBytes returns a tenant's quota {@code delayed.bytes}, or {@link Long#MAX_VALUE}
 */
public record HeldLimits(
        long maxPerTopic, long maxPerTenant, long heapBytes, ToLongFunction<TenantId> quotaBytes) {
    /** Limits undecided messages, because owners keep their own state for each of them. */
    static final int MAX_UNDECIDED_PER_TOPIC = 1_000_000;

    /** Up to this number of held messages, a topic may use the reserve of the index. */
    private static final int FEW_MESSAGES = 100_000;

    /** Creates limits without quotas of tenants. */
    public HeldLimits(long maxPerTopic, long maxPerTenant, long heapBytes) {
        this(maxPerTopic, maxPerTenant, heapBytes, _ -> Long.MAX_VALUE);
    }

    /** Returns a refusal if a tenant has reached its quota, otherwise null. */
    @Nullable Refusal quotaRefusal(long bytes, TenantId tenant) {
        long limit = quotaBytes.applyAsLong(tenant);

        return bytes < limit
                ? null
                : new Refusal(
                        Reason.QUOTA_EXCEEDED,
                        "tenant '%s' has %d bytes of delayed messages, and its quota 'delayed.bytes' is %d. Cancel some, or wait until they are due"
                                .formatted(tenant, bytes, limit));
    }

    /** Returns true for a topic that is among the first to be refused when memory is short. */
    static boolean hasMany(HeldIndex index, Topic topic) {
        return index.size(topic.id()) >= FEW_MESSAGES;
    }

    /** Returns a refusal if a topic cannot hold {@code added} more messages, otherwise null. */
    @Nullable Refusal refusal(HeldIndex index, Topic topic, int added, long addedUndecided) {
        long held = index.size(topic.id());
        if (held + added > maxPerTopic) {
            return exceeded(
                    "topic '" + topic.name() + "'", held, maxPerTopic, "heldMessages.maxPerTopic");
        }
        long ofTenant = index.size(topic.tenant());
        if (ofTenant + added > maxPerTenant) {
            return exceeded(
                    "the tenant of topic '" + topic.name() + "'",
                    ofTenant,
                    maxPerTenant,
                    "heldMessages.maxPerTenant");
        }
        long undecided = index.undecidedCount(topic.id());
        if (addedUndecided > 0 && undecided + addedUndecided > MAX_UNDECIDED_PER_TOPIC) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    ("topic '%s' has %s messages that wait for their transactions, and the limit"
                                    + " is %s; commit or roll back the open transactions")
                            .formatted(topic.name(), undecided, MAX_UNDECIDED_PER_TOPIC));
        }
        if (index.heapBytes() > heapBytes + (hasMany(index, topic) ? 0 : heapBytes / 10)) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    ("topic '%s' cannot hold more delayed messages: the broker's %s held messages"
                                    + " have reached their limit of %s MB of heap; cancel delayed"
                                    + " messages or give the broker a larger heap")
                            .formatted(topic.name(), index.size(), heapBytes >> 20));
        }
        return null;
    }

    private static Refusal exceeded(String holder, long held, long limit, String setting) {
        return new Refusal(
                Reason.QUOTA_EXCEEDED,
                ("%s has %s messages that wait until they are due or committed, and the limit is"
                                + " %s; cancel delayed messages or raise %s")
                        .formatted(holder, held, limit, setting));
    }
}
