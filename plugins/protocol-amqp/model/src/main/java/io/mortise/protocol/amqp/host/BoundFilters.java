// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.protocol.amqp.routing.RoutingTable.Removed;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/**
 * Maintains the queue filters and topics that implement a virtual host's bindings, for the bindings
 * that are a {@linkplain Binding#isFilter filter} or a {@linkplain Binding#isPattern pattern}.
 * Thread-safe.
 */
final class BoundFilters {
    /**
     * The feature level from which all nodes read the selectors of patterns, and records are marked
     * as copies.
     */
    static final int PATTERNS_FEATURE_LEVEL = 23;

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
    private final IntSupplier featureLevel;

    BoundFilters(
            TenantId tenant,
            Topics topics,
            RoutingTable table,
            CopyMarks marks,
            IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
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
        QueueFilter filter = filter(source, binding, queue);
        if (source == null || queue == null || filter == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<Void> added =
                topicOf(source, executor)
                        .thenCompose(_ -> queue.queue().addFilter(filter, executor));
        // A cached route may still have a copy in place of the pattern's filter.
        return binding.isPattern() ? added.thenRun(table::outdate) : added;
    }

    /**
     * Returns the filter that implements a binding, or null if its messages are copied to the
     * queue.
     */
    private @Nullable QueueFilter filter(
            @Nullable Exchange source, Binding binding, @Nullable DeclaredQueue queue) {
        if (source == null || queue == null || queue.isStream()) {
            return null;
        } else if (binding.isFilter(source.matching())) {
            return queue.filter(Addresses.filter(source, binding.routingKey()));
        } else if (!binding.isPattern() || !supportsPatterns()) {
            return null;
        }
        QueueFilter wide = queue.filter(Addresses.filter(source, binding.routingKey()));
        String selector = Addresses.selector(source, binding.routingKey());
        return new QueueFilter(
                wide.addresses(),
                new Selector(
                        wide.selector() == null
                                ? selector
                                : selector + " AND (" + wide.selector().text() + ")"));
    }

    private @Nullable QueueFilter filter(Binding binding, DeclaredQueue queue) {
        return filter(table.exchange(binding.source()), binding, queue);
    }

    /** Returns true if the cluster has the feature level of patterns. */
    boolean supportsPatterns() {
        return featureLevel.getAsInt() >= PATTERNS_FEATURE_LEVEL;
    }

    /**
     * Returns true if a queue has the filters of its patterns. Those that were bound at a lower
     * feature level get copies until {@link #complete} has added them; later ones have their filter
     * from the beginning.
     */
    boolean readsPatterns(DeclaredQueue queue) {
        if (!queue.readsPatterns() && supportsPatterns()) {
            Set<QueueFilter> existing = new HashSet<>(queue.queue().filters());
            if (table.bindingsTo(queue.name()).stream()
                    .filter(Binding::isPattern)
                    .allMatch(it -> existing.contains(filter(it, queue)))) {
                queue.beginReadingPatterns();
            }
        }
        return queue.readsPatterns();
    }

    /**
     * Adds the filters of a queue's bindings that were not yet durable when the broker stopped, or
     * that an earlier release did not have. Removes those in which an earlier release has escaped a
     * key differently.
     */
    void complete(DeclaredQueue queue, Executor executor) {
        Set<QueueFilter> existing = new HashSet<>(queue.queue().filters());
        Set<QueueFilter> wanted =
                new HashSet<>(Set.of(queue.filter(Addresses.filterOfQueue(queue.name()))));
        boolean mayHaveOldEscapes = false;
        for (Binding binding : table.bindingsTo(queue.name())) {
            QueueFilter filter = filter(binding, queue);

            if (filter != null && wanted.add(filter) && !existing.contains(filter)) {
                add(binding, queue, executor);
                mayHaveOldEscapes |=
                        binding.source().equals(Exchange.AMQ_TOPIC) && !binding.isPattern();
            }
        }
        for (QueueFilter filter : existing) {
            String text = filter.addresses().text();
            if (mayHaveOldEscapes
                    && !wanted.contains(filter)
                    && text.contains("%")
                    && !text.startsWith("amq.")) {
                queue.queue().removeFilter(filter, executor);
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
        QueueFilter filter = filter(source, binding, queue);
        if (source == null || queue == null || filter == null) {
            return CompletableFuture.completedFuture(null);
        }
        // Otherwise only bindings with the same key have the same filter.
        boolean anyKey = source.matching() == ExchangeType.FANOUT || binding.isPattern();
        for (Binding other : table.bindingsTo(queue.name())) {
            if ((anyKey || other.routingKey().equals(binding.routingKey()))
                    && other.source().equals(binding.source())
                    && filter.equals(filter(source, other, queue))) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return queue.queue().removeFilter(filter, executor);
    }

    private @Nullable Exchange source(Binding binding, Removed removed) {
        for (Exchange exchange : removed.exchanges()) {
            if (exchange.name().equals(binding.source())) {
                return exchange;
            }
        }
        return table.exchange(binding.source());
    }

    /** Creates the topic of an exchange, if it has one and that does not exist. */
    CompletionStage<Void> topicOf(Exchange exchange, Executor executor) {
        String topic = Addresses.topic(exchange);
        return topic == null ? CompletableFuture.completedFuture(null) : topic(topic, executor);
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
