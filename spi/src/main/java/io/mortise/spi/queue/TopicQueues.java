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
 * The {@link TopicQueue}s of this node, from {@link Queues#topicQueues}. Their names are apart from
 * those of other queues and shared by all plugins: begin them with the protocol's name. Threading
 * as for {@link Queues}.
 */
@ProviderType
public interface TopicQueues {
    /** Whether those that were kept are known; until then none is found, and none is made. */
    boolean ready();

    /**
     * Finds the queue of that name or makes it. One that is there stays as it is, whatever it
     * reads: put the topic's id into the name where a topic may be deleted and made again.
     *
     * @param start the first offset for each partition's index, as for {@link TopicQueue#seek};
     *     asked before this returns
     * @return completes once a durable queue outlives kill -9. Refused as {@code UNKNOWN_TOPIC} if
     *     the tenant has no such topic or partition or the topic is internal, as {@code NOT_READY}
     *     while a partition is not led here
     */
    CompletionStage<TopicQueue> declare(
            QueueSpec spec, QueueSource source, IntToLongFunction start, Executor executor);

    /** The queue of that name, or null. */
    @Nullable TopicQueue find(TenantId tenant, String name);

    /** All of a tenant, in no order. */
    Collection<TopicQueue> all(TenantId tenant);
}
