// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.spi.broker.AddressFilter;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The hidden queue that collects messages for the streams and exchanges that are bound to {@code
 * amq.topic}. Other protocols publish without AMQP's routing, so a {@link RelayConsumer} routes
 * their messages afterwards. The queue has the filters of these bindings, and selects every shared
 * address if {@code amq.topic} has an alternate exchange. It exists while it has a filter or a
 * message.
 *
 * <p>The queue also reads each delayed exchange, whose messages are routed when they are due. Those
 * that reach a delayed exchange through another exchange wait at {@link Addresses#DEFERRED}.
 *
 * <p>The state is confined to the lane of the publisher. Methods may be called from any thread
 * unless they say otherwise.
 */
final class RelayQueue implements RelayConsumer.Events {
    private static final Logger LOG = LoggerFactory.getLogger(RelayQueue.class);
    private static final String NAME = QueueSpec.HIDDEN_PREFIX + "amq.topic";
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final QueueFilter DEFERRED =
            new QueueFilter(new AddressFilter(Addresses.DEFERRED.toString()));

    /** Stands for the alternate exchange, which may get any message. It is in no routing table. */
    private static final Binding ALTERNATE =
            new Binding(Exchange.AMQ_TOPIC, false, Exchange.DEFAULT, "#", FieldTable.EMPTY);

    /**
     * Two versions of the plugin consume during an upgrade, and only one at a time keeps the order.
     */
    private static final QueueOptions OPTIONS =
            QueueOptions.DEFAULT.withDeliveryLimit(-1).withSingleActiveConsumer(true);

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final ProtocolContext context;
    private final RelayMetrics metrics;
    private final Map<QueueFilter, Set<Binding>> bindingsByFilter = new HashMap<>();
    private final Map<String, Exchange> delayedExchanges = new HashMap<>();

    /** The delayed exchanges whose filters the queue has. May be read by any thread. */
    private final Set<String> readExchanges = ConcurrentHashMap.newKeySet();

    /** Completes when all requested changes of the broker's queue have ended. It never fails. */
    private CompletionStage<Void> changes = CompletableFuture.completedFuture(null);

    private @Nullable RelayConsumer consumer;

    /**
     * True from the first {@link #adopt} on the node that leads the queues until {@link #close}.
     */
    private volatile boolean running;

    private boolean retryScheduled;
    private boolean sampleScheduled;
    private long routedCount;

    // Guarded by this object.
    private boolean hasAlternate;
    private CompletionStage<Void> alternateFollowed = CompletableFuture.completedFuture(null);

    RelayQueue(
            VirtualHost host,
            InternalPublisher publisher,
            ProtocolContext context,
            RelayMetrics metrics) {
        this.host = host;
        this.publisher = publisher;
        this.context = context;
        this.metrics = metrics;
        host.table().onBindingChange(this::changed);
        host.table().onExchangeChange(this::exchangeChanged);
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
        if (exists(ALTERNATE)) {
            track(ALTERNATE);
        }
        Set<QueueFilter> filters = new HashSet<>(bindingsByFilter.keySet());
        Queue stored = stored();
        Set<QueueFilter> existing = stored == null ? Set.of() : Set.copyOf(stored.filters());
        if (stored != null) {
            filters.addAll(existing);
            enqueue(() -> open().thenApply(_ -> null));
        }
        for (Exchange exchange : host.table().exchanges()) {
            if (isDelayed(exchange)) {
                followExchange(exchange.name());
                if (existing.contains(filter(exchange)) && existing.contains(DEFERRED)) {
                    readExchanges.add(exchange.name());
                }
            }
        }
        filters.forEach(this::update);
    }

    private @Nullable Queue stored() {
        return context.queues().find(host.tenant(), NAME);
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
     * Completes when the messages that were acknowledged before this call have been routed, so that
     * a change of an exchange or of its bindings does not apply to them. See {@link RelayDrain}.
     */
    CompletionStage<Void> drained(String exchange, Executor executor) {
        Queue stored = running ? stored() : null;
        return stored == null || !routesThrough(exchange)
                ? CompletableFuture.completedFuture(null)
                : drain(stored).whenCompleteAsync((_, _) -> {}, executor);
    }

    private boolean routesThrough(String exchange) {
        return Stream.concat(Stream.of(Exchange.AMQ_TOPIC), readExchanges.stream())
                .anyMatch(source -> host.table().reaches(source, exchange));
    }

    /** Like {@link #drained(String, Executor)}, for a change that may concern any exchange. */
    CompletionStage<Void> drained() {
        Queue stored = running ? stored() : null;
        return stored == null ? CompletableFuture.completedFuture(null) : drain(stored);
    }

    private CompletionStage<Void> drain(Queue queue) {
        return new RelayDrain(queue, () -> routedCount, this::heldCount, context, publisher.lane())
                .start();
    }

    private long heldCount() {
        return consumer == null ? 0 : consumer.heldCount();
    }

    /** Called when a binding may have entered or left the routing table. */
    void changed(Binding binding) {
        if (binding.selectsSharedAddresses()) {
            publisher.lane().execute(() -> follow(binding));
        }
    }

    /**
     * Called when the alternate exchanges may have changed.
     *
     * @return a stage that completes when the queue has followed the change. It never fails
     */
    synchronized CompletionStage<Void> alternatesChanged() {
        if (hasAlternate != exists(ALTERNATE)) {
            hasAlternate = !hasAlternate;
            alternateFollowed = afterChanges(() -> follow(ALTERNATE));
        }
        return alternateFollowed;
    }

    /**
     * Returns a view of the delayed exchanges whose messages the relay routes when they are due.
     */
    Set<String> readExchanges() {
        return readExchanges;
    }

    /** Completes when a new exchange may be used. It never fails. */
    CompletionStage<Void> prepare(Exchange exchange, Executor executor) {
        return isDelayed(exchange)
                ? afterChanges(() -> followExchange(exchange.name()))
                        .thenApplyAsync(it -> it, executor)
                : CompletableFuture.completedFuture(null);
    }

    private void exchangeChanged(Exchange exchange) {
        if (isDelayed(exchange)) {
            publisher.lane().execute(() -> followExchange(exchange.name()));
        }
    }

    private void followExchange(String name) {
        if (!running) {
            return;
        }
        Exchange current = host.table().exchange(name);
        Exchange former = delayedExchanges.get(name);
        if (former != null && !former.equals(current)) {
            delayedExchanges.remove(name);
            readExchanges.remove(name);
            untrack(allOf(former), filter(former));
            untrack(allOf(former), DEFERRED);
        }
        if (current != null && isDelayed(current) && !readExchanges.contains(name)) {
            delayedExchanges.put(name, current);
            track(allOf(current), filter(current));
            track(allOf(current), DEFERRED);
            enqueue(() -> read(current));
        }
    }

    private CompletionStage<Void> read(Exchange exchange) {
        if (!exchange.equals(delayedExchanges.get(exchange.name()))) {
            return CompletableFuture.completedFuture(null);
        }
        Executor lane = publisher.lane();
        return host.createTopic(exchange, lane)
                .thenCompose(_ -> host.createTopic(VirtualHost.DEFAULT_EXCHANGE, lane))
                .thenComposeAsync(_ -> apply(filter(exchange)), lane)
                .thenComposeAsync(_ -> apply(DEFERRED), lane)
                .thenRunAsync(
                        () -> {
                            if (exchange.equals(delayedExchanges.get(exchange.name()))) {
                                readExchanges.add(exchange.name());
                            }
                        },
                        lane);
    }

    private static boolean isDelayed(Exchange exchange) {
        return exchange.type() == ExchangeType.DELAYED_MESSAGE;
    }

    /** Returns the binding that stands for all those of an exchange. It is in no routing table. */
    private static Binding allOf(Exchange exchange) {
        return new Binding(exchange.name(), false, Exchange.DEFAULT, "#", FieldTable.EMPTY);
    }

    private static QueueFilter filter(Exchange delayed) {
        return new QueueFilter(Addresses.filterOfExchange(delayed));
    }

    /** Runs a task on the lane, and completes when the changes that it requests have ended. */
    private CompletionStage<Void> afterChanges(Runnable task) {
        if (!running) {
            publisher.lane().execute(task); // The adoption may be running.
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.supplyAsync(
                        () -> {
                            task.run();
                            return changes;
                        },
                        publisher.lane())
                .thenCompose(it -> it);
    }

    private boolean exists(Binding binding) {
        return binding.equals(ALTERNATE)
                ? host.table().alternateOf(Exchange.AMQ_TOPIC) != null
                : host.table().has(binding);
    }

    private void follow(Binding binding) {
        if (!running) {
            return;
        }
        QueueFilter filter = filter(binding);
        if (!exists(binding)) {
            untrack(binding, filter);
        } else if (isRelayed(binding)) {
            boolean isNew = !bindingsByFilter.containsKey(filter);
            track(binding);
            if (isNew) {
                update(filter);
            }
        }
    }

    private void untrack(Binding binding, QueueFilter filter) {
        Set<Binding> tracked = bindingsByFilter.get(filter);
        if (tracked != null && tracked.remove(binding) && tracked.isEmpty()) {
            bindingsByFilter.remove(filter);
            update(filter);
        }
    }

    private boolean isRelayed(Binding binding) {
        return binding.selectsSharedAddresses()
                && !(binding.toQueue() && host.reads(binding.destination()));
    }

    private QueueFilter track(Binding binding) {
        return track(binding, filter(binding));
    }

    private QueueFilter track(Binding binding, QueueFilter filter) {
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
        return enqueue(() -> apply(filter).thenCompose(_ -> deleteIfUnused()));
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

    /** Deletes the queue if no binding needs it and all its messages have been copied. */
    private CompletionStage<Void> deleteIfUnused() {
        Queue stored = stored();
        if (stored == null || !bindingsByFilter.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Executor lane = publisher.lane();
        return stored.counts(lane)
                .thenComposeAsync(
                        counts -> {
                            if (counts.ready() + counts.inFlight() + counts.delayed() > 0) {
                                return CompletableFuture.completedFuture(null);
                            }
                            consumer = null;
                            return stored.delete(false, false, lane).thenApply(_ -> null);
                        },
                        lane);
    }

    private CompletionStage<Void> apply(QueueFilter filter) {
        if (!bindingsByFilter.containsKey(filter) && stored() == null) {
            return CompletableFuture.completedFuture(null);
        }
        Executor lane = publisher.lane();
        return open().thenComposeAsync(
                        queue ->
                                bindingsByFilter.containsKey(filter)
                                        ? queue.addFilter(filter, lane)
                                        : queue.removeFilter(filter, lane),
                        lane)
                .thenApplyAsync(it -> it, lane);
    }

    /** Declares the queue, and consumes it unless the relay has stopped. */
    private CompletionStage<Queue> open() {
        Executor lane = publisher.lane();
        return context.queues()
                .declare(new QueueSpec(host.tenant(), NAME, true, OPTIONS, Map.of()), lane)
                .thenApplyAsync(
                        declared -> {
                            Queue queue = declared.queue();
                            if (consumer == null && running) {
                                consumer = new RelayConsumer(host, queue, publisher, context, this);
                                scheduleSample();
                            }
                            return queue;
                        },
                        lane);
    }

    private void scheduleSample() {
        if (!sampleScheduled) {
            sampleScheduled = true;
            context.scheduler()
                    .schedule(() -> publisher.lane().execute(this::sample), SAMPLE_NANOS);
        }
    }

    /** Updates the metrics, and deletes a queue that has been kept only for its last messages. */
    private void sample() {
        Queue stored = running ? stored() : null;
        if (stored == null) {
            sampleScheduled = false;
            metrics.forget(this);
            return;
        }
        CompletionStage<Void> cleaned =
                bindingsByFilter.isEmpty() ? enqueue(this::deleteIfUnused) : changes;
        Executor lane = publisher.lane();
        var _ =
                cleaned.thenCompose(_ -> stored.counts(lane))
                        .whenCompleteAsync(
                                (counts, failure) -> {
                                    if (failure == null) {
                                        metrics.sampled(this, counts, heldCount());
                                    }
                                    sampleScheduled = false;
                                    scheduleSample();
                                },
                                lane);
    }

    @Override
    public void routed() {
        routedCount++;
    }

    @Override
    public void refused() {
        metrics.refused();
    }

    @Override
    public void unblocked(RelayConsumer closed) {
        if (closed.equals(consumer)) {
            consumer = null;
            enqueue(() -> open().thenApply(_ -> null));
        }
    }

    @Override
    public void ended(RelayConsumer ended, Throwable reason) {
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
        metrics.forget(this);
        RelayConsumer current = consumer;
        consumer = null;
        return current == null ? changes : current.close().thenCombine(changes, (_, _) -> null);
    }
}
