// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The queues of this node. Methods may be called from any thread and return immediately. Stages
 * complete on the given executor, or fail there with a {@link io.mortise.spi.RefusedException}.
 *
 * <p>Queues check no access rules. The caller must authorize each request of a client.
 */
@ProviderType
public interface Queues {
    /**
     * Returns the queue with the given name, creating it if it does not exist. An existing queue is
     * left unchanged, regardless of {@code spec} and {@code filters}; compare {@link Queue#spec} if
     * that matters. Concurrent declarations return the same queue, and one of them reports that it
     * created the queue.
     *
     * @param filters the initial filters, as for {@link Queue#addFilter}. After a crash, the queue
     *     either has all of them or does not exist
     * @return a stage that, for a durable queue, completes once the queue would survive a broker
     *     crash
     */
    CompletionStage<Declared> declare(
            QueueSpec spec, Collection<AddressFilter> filters, Executor executor);

    /**
     * Like {@link #declare(QueueSpec, Collection, Executor)}, with filters that may have selectors.
     * The stage fails with {@code INVALID_REQUEST} if one of them is invalid. The filters of an
     * existing queue are not changed.
     */
    CompletionStage<Declared> declareSelecting(
            QueueSpec spec, Collection<QueueFilter> filters, Executor executor);

    /**
     * Checks the syntax of a selector.
     *
     * @throws RefusedException with {@code INVALID_REQUEST} and a message that gives the problem
     *     and its position
     */
    void validate(Selector selector);

    /** Declares a queue without filters. See {@link #declare(QueueSpec, Collection, Executor)}. */
    default CompletionStage<Declared> declare(QueueSpec spec, Executor executor) {
        return declare(spec, List.of(), executor);
    }

    /**
     * Returns the queue with the given name, or null if this node has no such queue. See {@link
     * #ledHere}.
     */
    @Nullable Queue find(TenantId tenant, String name);

    /**
     * Returns true if this node is responsible for the queue with the given name, whether or not
     * the queue exists. If so, all its consumers are on this node too. Otherwise this node has no
     * information about the queue.
     */
    boolean ledHere(TenantId tenant, String name);

    /** Returns all queues of a tenant that clients have declared, in no particular order. */
    Collection<Queue> all(TenantId tenant);

    /**
     * Returns the registry of queues that read whole topics or partitions, or null if the broker
     * does not support them. The result is the same on every call.
     */
    @Nullable TopicQueues topicQueues();

    /**
     * The result of a declaration.
     *
     * @param created false if the queue already existed
     */
    record Declared(Queue queue, boolean created) {}
}
