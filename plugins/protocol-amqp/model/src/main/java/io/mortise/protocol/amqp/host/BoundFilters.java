// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.protocol.amqp.routing.RoutingTable.Removed;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.QueueFilter;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Maintains the queue filters and topics that implement a virtual host's bindings, for the bindings
 * that can be expressed as an address filter. Thread-safe.
 */
final class BoundFilters {
    private static final int ONE_FOR_ORDER = 1;
    private static final int DEFAULT_PARTITIONS = -1;

    /**
     * Topic configs that free the disk space of acknowledged messages, unless the topic has other
     * readers.
     */
    private static final Map<String, String> CONFIGS = Map.of("retention.mode", "auto");

    private final TenantId tenant;
    private final Topics topics;
    private final RoutingTable table;
    private final CopyMarks marks;

    BoundFilters(TenantId tenant, Topics topics, RoutingTable table, CopyMarks marks) {
        this.tenant = tenant;
        this.topics = topics;
        this.table = table;
        this.marks = marks;
    }

    /**
     * Adds the queue filter for a binding that is being created.
     *
     * @param queue the destination, or null if it is an exchange or was deleted
     */
    CompletionStage<Void> add(Binding binding, @Nullable DeclaredQueue queue, Executor executor) {
        Exchange source = table.exchange(binding.source());
        if (source == null || queue == null || !filters(source, binding, queue)) {
            return CompletableFuture.completedFuture(null);
        }
        AddressFilter filter = Addresses.filter(source, binding.routingKey());
        String topic = Addresses.topic(source);
        CompletionStage<Void> ready =
                topic == null ? CompletableFuture.completedFuture(null) : topic(topic, executor);
        return ready.thenCompose(_ -> queue.queue().addFilter(queue.filter(filter), executor));
    }

    private static boolean filters(Exchange source, Binding binding, DeclaredQueue queue) {
        return !queue.isStream() && binding.isFilter(source.matching());
    }

    /** Adds the filters of a queue's bindings that were not yet durable when the broker stopped. */
    void complete(DeclaredQueue queue, Executor executor) {
        Set<QueueFilter> existing = new HashSet<>(queue.queue().filters());
        for (Binding binding : table.bindingsTo(queue.name())) {
            Exchange source = table.exchange(binding.source());
            if (source != null
                    && filters(source, binding, queue)
                    && !existing.contains(
                            queue.filter(Addresses.filter(source, binding.routingKey())))) {
                add(binding, queue, executor);
            }
        }
    }

    /**
     * Removes the filter of a removed binding, unless another binding needs the same filter.
     *
     * @param queue as for {@link #add}
     */
    CompletionStage<Void> remove(
            Binding binding, Removed removed, @Nullable DeclaredQueue queue, Executor executor) {
        Exchange source = source(binding, removed);
        if (source == null || queue == null || !binding.isFilter(source.matching())) {
            return CompletableFuture.completedFuture(null);
        }
        AddressFilter filter = Addresses.filter(source, binding.routingKey());
        for (Binding other : table.bindingsTo(queue.name())) {
            if (other.source().equals(binding.source())
                    && other.isFilter(source.matching())
                    && Addresses.filter(source, other.routingKey()).equals(filter)) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return queue.queue().removeFilter(queue.filter(filter), executor);
    }

    private @Nullable Exchange source(Binding binding, Removed removed) {
        for (Exchange exchange : removed.exchanges()) {
            if (exchange.name().equals(binding.source())) {
                return exchange;
            }
        }
        return table.exchange(binding.source());
    }

    /** Creates the topic of the default exchange if it does not exist. */
    CompletionStage<Void> defaultTopic(Executor executor) {
        return topic(Addresses.DEFAULT_TOPIC, executor);
    }

    /** Returns the settings of a new topic for the messages of an exchange. */
    static TopicSpec topicSpec(TenantId tenant, String topic) {
        int partitions = topic.equals(Addresses.DEFAULT_TOPIC) ? DEFAULT_PARTITIONS : ONE_FOR_ORDER;
        return new TopicSpec(tenant, topic, partitions, CONFIGS, false);
    }

    private CompletionStage<Void> topic(String topic, Executor executor) {
        if (topics.find(tenant, topic) != null) {
            return CompletableFuture.completedFuture(null);
        }
        return topics.create(topicSpec(tenant, topic))
                .thenCompose(_ -> marks.created(new CopyMarks.Key(tenant, topic)))
                .handleAsync(
                        (_, failure) -> {
                            if (failure != null && !isThere(failure)) {
                                throw new CompletionException(failure);
                            }
                            return null;
                        },
                        executor);
    }

    private static boolean isThere(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RefusedException refused
                && refused.refusal().reason() == Reason.TOPIC_EXISTS;
    }
}
