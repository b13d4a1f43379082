// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The hidden queue that collects messages for the streams and exchanges that are bound to {@code
 * amq.topic}. Other protocols publish without AMQP's routing, so a {@link RelayConsumer} routes
 * their messages afterwards. The queue has the filters of these bindings, and exists only while
 * there is one.
 *
 * <p>The state is confined to the lane of the publisher. Methods may be called from any thread
 * unless they say otherwise.
 */
final class RelayQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RelayQueue.class);
    private static final String NAME = QueueSpec.HIDDEN_PREFIX + "amq.topic";
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Two versions of the plugin consume during an upgrade, and only one at a time keeps the order.
     */
    private static final QueueOptions OPTIONS =
            QueueOptions.DEFAULT.withDeliveryLimit(-1).withSingleActiveConsumer(true);

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final ProtocolContext context;
    private final Map<QueueFilter, Set<Binding>> bindingsByFilter = new HashMap<>();

    /** Completes when all requested changes of the broker's queue have ended. It never fails. */
    private CompletionStage<Void> changes = CompletableFuture.completedFuture(null);

    private volatile @Nullable RelayConsumer consumer;

    /**
     * True from the first {@link #adopt} on the node that leads the queues until {@link #close}.
     */
    private volatile boolean running;

    private boolean retryScheduled;

    RelayQueue(VirtualHost host, InternalPublisher publisher, ProtocolContext context) {
        this.host = host;
        this.publisher = publisher;
        this.context = context;
        host.table().onBindingChange(this::changed);
    }

    /**
     * Makes the stored queue agree with the routing table. Called on the lane, after the recovery.
     */
    void adopt() {
        running =
                publisher.isOpen()
                        && context.broker().featureLevel() >= BoundFilters.PATTERNS_FEATURE_LEVEL
                        && context.queues().ledHere(host.tenant(), NAME);
        if (!running) {
            return;
        }
        host.table().bindings().stream().filter(this::isRelayed).forEach(this::track);
        Set<QueueFilter> filters = new HashSet<>(bindingsByFilter.keySet());
        Queue stored = context.queues().find(host.tenant(), NAME);
        if (stored != null) {
            filters.addAll(stored.filters());
        }
        if (bindingsByFilter.isEmpty()) {
            enqueue(this::deleteQueue);
        } else {
            filters.forEach(this::update);
        }
    }

    /**
     * Prepares a binding that is being created. Call {@link #changed} if it is not created after
     * all.
     *
     * @param filter completes when the destination has its own filter, if it needs one
     * @return a stage that completes when the binding may be used for routing
     */
    CompletionStage<Void> prepare(
            Binding binding, CompletionStage<Void> filter, Executor executor) {
        // The relay skips a queue with a direct binding, whose filter does not select earlier
        // messages.
        CompletionStage<Void> drained =
                filter.thenCompose(_ -> drained(binding.source(), executor));
        if (!running || !isRelayed(binding)) {
            return drained;
        }
        return drained.thenComposeAsync(_ -> update(track(binding)), publisher.lane())
                .whenCompleteAsync((_, _) -> {}, executor);
    }

    /**
     * Completes when the messages that were acknowledged before this call have been routed, or
     * after a timeout, so that a change of an exchange or of its bindings does not apply to them.
     */
    CompletionStage<Void> drained(String exchange, Executor executor) {
        RelayConsumer current = consumer;
        return current == null || !host.table().reaches(Exchange.AMQ_TOPIC, exchange)
                ? CompletableFuture.completedFuture(null)
                : current.drained().thenApplyAsync(it -> it, executor);
    }

    /** Called when a binding may have entered or left the routing table. */
    void changed(Binding binding) {
        if (binding.selectsSharedAddresses()) {
            publisher.lane().execute(() -> follow(binding));
        }
    }

    private void follow(Binding binding) {
        if (!running) {
            return;
        }
        QueueFilter filter = filter(binding);
        Set<Binding> tracked = bindingsByFilter.get(filter);
        if (host.table().has(binding)) {
            if (isRelayed(binding)) {
                track(binding);
                if (tracked == null) {
                    update(filter);
                }
            }
        } else if (tracked != null && tracked.remove(binding) && tracked.isEmpty()) {
            bindingsByFilter.remove(filter);
            update(filter);
        }
    }

    private boolean isRelayed(Binding binding) {
        return binding.selectsSharedAddresses()
                && !(binding.toQueue() && host.reads(binding.destination()));
    }

    private QueueFilter track(Binding binding) {
        QueueFilter filter = filter(binding);
        bindingsByFilter.computeIfAbsent(filter, _ -> HashSet.newHashSet(1)).add(binding);
        return filter;
    }

    private QueueFilter filter(Binding binding) {
        Exchange source = Objects.requireNonNull(host.table().exchange(Exchange.AMQ_TOPIC));
        String key = binding.routingKey();
        return new QueueFilter(
                Addresses.filter(source, key),
                binding.isFilterPattern() ? null : new Selector(Addresses.selector(source, key)));
    }

    /** Adds or removes a filter after the earlier changes, as the bindings then require. */
    private CompletionStage<Void> update(QueueFilter filter) {
        return enqueue(() -> bindingsByFilter.isEmpty() ? deleteQueue() : apply(filter));
    }

    private CompletionStage<Void> enqueue(Supplier<CompletionStage<Void>> change) {
        CompletionStage<Void> updated =
                changes.thenComposeAsync(_ -> change.get(), publisher.lane());
        changes =
                updated.exceptionallyAsync(
                        failure -> {
                            retry(failure);
                            return null;
                        },
                        publisher.lane());
        return updated;
    }

    private CompletionStage<Void> deleteQueue() {
        Queue stored = context.queues().find(host.tenant(), NAME);
        consumer = null;
        return stored == null
                ? CompletableFuture.completedFuture(null)
                : stored.delete(false, false, publisher.lane()).thenApply(_ -> null);
    }

    private CompletionStage<Void> apply(QueueFilter filter) {
        Executor lane = publisher.lane();
        return context.queues()
                .declare(new QueueSpec(host.tenant(), NAME, true, OPTIONS, Map.of()), lane)
                .thenComposeAsync(
                        declared -> {
                            Queue queue = declared.queue();
                            if (consumer == null && running) {
                                consumer =
                                        new RelayConsumer(
                                                host, queue, publisher, context, this::ended);
                            }
                            return bindingsByFilter.containsKey(filter)
                                    ? queue.addFilter(filter, lane)
                                    : queue.removeFilter(filter, lane);
                        },
                        lane);
    }

    private void ended(RelayConsumer ended, Throwable reason) {
        if (ended.equals(consumer)) {
            consumer = null;
            retry(reason);
        }
    }

    private void retry(Throwable reason) {
        if (!running || retryScheduled) {
            return;
        }
        LOG.debug("The relay queue of vhost '{}' is unavailable; retrying", host.name(), reason);
        retryScheduled = true;
        Runnable task =
                () -> {
                    retryScheduled = false;
                    if (running) {
                        adopt();
                    }
                };
        context.scheduler().schedule(() -> publisher.lane().execute(task), RETRY_NANOS);
    }

    /** Resumes when the publisher accepts messages again. Called on the lane. */
    void resume() {
        RelayConsumer current = consumer;
        if (current != null) {
            current.resume();
        }
    }

    /**
     * Stops relaying. Called on the lane.
     *
     * @return a stage that completes when a restart would repeat no message. It never fails
     */
    CompletionStage<Void> close() {
        running = false;
        RelayConsumer current = consumer;
        consumer = null;
        return current == null ? changes : current.close().thenCombine(changes, (_, _) -> null);
    }
}
