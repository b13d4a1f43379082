// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The retained messages that one session has received ahead of its position in their partition. The
 * records of such an address up to the retained one are not delivered to that subscription, because
 * its value would go back. Confined to the session's event loop.
 */
final class SupersededRecords {
    private static final int MAX_ADDRESSES = 10_000;

    /**
     * A retained message that was sent.
     *
     * @param anyQos true if it was published before a new subscription was confirmed, so that
     *     earlier records are not owed to it. Otherwise only deliveries at QoS 0 may be left out.
     */
    private record Sent(RetainedMessage message, Subscription subscription, boolean anyQos) {}

    /** The messages of one partition, by address. */
    private static final class OfPartition {
        final Map<String, Sent> byAddress = new HashMap<>();
        long lastOffset;
    }

    private final Map<PartitionKey, OfPartition> partitions = new HashMap<>();
    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    /** See {@link Sent}. */
    void add(RetainedMessage message, Subscription subscription, boolean anyQos) {
        if (size < MAX_ADDRESSES) {
            OfPartition known =
                    partitions.computeIfAbsent(message.partition(), _ -> new OfPartition());
            Sent before =
                    known.byAddress.put(message.address(), new Sent(message, subscription, anyQos));
            size += before == null ? 1 : 0;
            known.lastOffset = Math.max(known.lastOffset, message.offset());
        }
    }

    /**
     * Returns the target without a subscription that has a newer value, or null if none is left.
     */
    @Nullable Target filter(Target target, Feed feed, RecordView record) {
        OfPartition known = partitions.get(feed.key());
        if (known == null) {
            return target;
        }
        if (record.visibleAt() > known.lastOffset) {
            partitions.remove(feed.key());
            size -= known.byAddress.size();
            return target;
        }
        Sent sent = known.byAddress.get(record.address().toString());
        // A log that failed reuses its offsets in the next epoch.
        if (sent == null
                || record.visibleAt() > sent.message().offset()
                || sent.message().epoch() != feed.partition().leaderEpoch()) {
            return target;
        }
        if (sent.anyQos()
                || Math.min(record.publishedQos(), sent.subscription().maximumQos()) == 0) {
            return target.restrictedTo(it -> !it.equals(sent.subscription()));
        }
        // This older value must be delivered, so the newer ones must follow it again.
        known.byAddress.remove(sent.message().address());
        size--;
        return target;
    }
}
