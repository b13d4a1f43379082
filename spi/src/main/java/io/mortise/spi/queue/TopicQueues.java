// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntToLongFunction;

/**
 * The {@link TopicQueue}s of this node, obtained from {@link Queues#topicQueues}. Their namespace
 * is separate from that of other queues but shared by all plugins, so prefix each name with the
 * protocol's name. The threading rules are those of {@link Queues}.
 */
@ProviderType
public interface TopicQueues {
    /**
     * Returns true once the stored queues have been loaded. Until then, no queue can be found or
     * created.
     */
    boolean ready();

    /**
     * Returns the queue with the given name, creating it if it does not exist. An existing queue is
     * left unchanged, regardless of its source. Include the topic's id in the name if the topic may
     * be deleted and created again.
     *
     * @param start maps a partition index to its first offset, as for {@link TopicQueue#seek}. It
     *     is called before this method returns
     * @return a stage that, for a durable queue, completes once the queue would survive a broker
     *     crash. It fails with {@code UNKNOWN_TOPIC} if the tenant has no such topic or partition
     *     or the topic is internal, and with {@code NOT_READY} while this node does not lead one of
     *     the partitions
     */
    CompletionStage<TopicQueue> declare(
            QueueSpec spec, QueueSource source, IntToLongFunction start, Executor executor);

    /** Returns the queue with the given name, or null if there is none. */
    @Nullable TopicQueue find(TenantId tenant, String name);

    /** Returns all topic queues of a tenant, in no particular order. */
    Collection<TopicQueue> all(TenantId tenant);
}
