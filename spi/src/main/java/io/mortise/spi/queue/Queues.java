// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The queues of this node. Any thread; every call returns at once. Stages complete on the executor
 * that was given, or fail there with a {@link io.mortise.spi.RefusedException}.
 */
@ProviderType
public interface Queues {
    /**
     * Finds the queue of that name or makes it. One that is there stays as it is, whatever {@code
     * spec} and {@code filters} say: compare {@link Queue#spec} where that matters. Two who declare
     * at once get the same queue, and one of them made it.
     *
     * @param filters what it has from the beginning, as by {@link Queue#addFilter}; kill -9 leaves
     *     the queue with all of them, or no queue
     * @return completes once a durable queue outlives kill -9
     */
    CompletionStage<Declared> declare(
            QueueSpec spec, Collection<AddressFilter> filters, Executor executor);

    /** The same without filters. */
    default CompletionStage<Declared> declare(QueueSpec spec, Executor executor) {
        return declare(spec, List.of(), executor);
    }

    /** The queue of that name, or null; see {@link #ledHere}. */
    @Nullable Queue find(TenantId tenant, String name);

    /**
     * Whether it is this node that has the queue of that name, if there is one. Then all its
     * consumers are here, too; otherwise nothing is known of it here.
     */
    default boolean ledHere(TenantId tenant, String name) {
        return true; // of a broker with one node
    }

    /** All queues of a tenant that clients declared, in no order. */
    Collection<Queue> all(TenantId tenant);

    /** The queues over topics and partitions; null if the broker has none. Always the same. */
    default @Nullable TopicQueues topicQueues() {
        return null;
    }

    /**
     * What became of a declaration.
     *
     * @param created false if it was there
     */
    record Declared(Queue queue, boolean created) {}
}
