// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicListener;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.ProtocolContext;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One transaction coordinator per tenant. It starts with the tenant's first transactional producer,
 * and with the plugin if there has been one before: what is open has to time out. Any thread.
 */
public final class TransactionCoordinators implements AutoCloseable {
    /** Kafka's own name. */
    public static final String STATE_TOPIC = "__transaction_state";

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinators.class);
    private static final Map<String, String> CONFIGS =
            Map.of("durability", "DISK", "cleanup.policy", "compact");

    private final ProtocolContext context;
    private final TransactionSettings settings;
    private final GroupCoordinators groups;
    private final ProducerIds producerIds;
    private final TransactionDelays delays;
    private final TransactionMetrics metrics;
    private final Map<TenantId, CompletableFuture<Transactions>> serving =
            new ConcurrentHashMap<>();

    /** Those that are still recovering, too. */
    private final Map<TenantId, Transactions> running = new ConcurrentHashMap<>();

    private final Registration topics;
    private boolean closed;

    public TransactionCoordinators(
            ProtocolContext context, TransactionSettings settings, GroupCoordinators groups) {
        this.context = context;
        this.settings = settings;
        this.groups = groups;
        this.producerIds = new ProducerIds(context.broker());
        this.delays = new TransactionDelays(context.broker(), context.clock());
        this.metrics =
                new TransactionMetrics(
                        context.metrics(),
                        () -> running.values().stream().flatMap(Transactions::census));
        this.topics = context.broker().topics().onChange(Runnable::run, new StateTopics());
    }

    private final class StateTopics implements TopicListener {
        @Override
        public void changed(Topic topic) {
            if (topic.name().equals(STATE_TOPIC)) {
                var _ = of(topic.tenant());
            }
        }

        @Override
        public void deleted(Topic topic) {
            if (topic.name().equals(STATE_TOPIC)) {
                serving.remove(topic.tenant());
                Transactions gone = running.remove(topic.tenant());
                if (gone != null) {
                    context.scheduler().execute(gone::close);
                }
            }
        }
    }

    /** For idempotent producers, too. */
    public ProducerIds producerIds() {
        return producerIds;
    }

    /** Of all tenants. */
    public TransactionDelays delays() {
        return delays;
    }

    /** Whether the tenant has ever had a transactional producer. */
    public boolean exists(TenantId tenant) {
        return context.broker().topics().find(tenant, STATE_TOPIC) != null;
    }

    /**
     * The tenant's coordinator, once it serves. Fails with COORDINATOR_NOT_AVAILABLE if it cannot
     * be started; the next call tries again.
     */
    public CompletableFuture<Transactions> of(TenantId tenant) {
        CompletableFuture<Transactions> known = serving.get(tenant);
        if (known != null) {
            return known;
        }
        var started = new CompletableFuture<Transactions>();
        known = serving.putIfAbsent(tenant, started);
        if (known != null) {
            return known;
        }
        context.scheduler().execute(() -> start(tenant, started));
        return started;
    }

    private void start(TenantId tenant, CompletableFuture<Transactions> started) {
        try {
            boolean earlier = exists(tenant);
            Transactions transactions = run(stateTopic(tenant));
            var _ =
                    (earlier ? transactions.recover() : CompletableFuture.completedFuture(null))
                            .whenComplete(
                                    (_, thrown) -> serve(tenant, transactions, started, thrown));
        } catch (RuntimeException e) {
            LOG.warn(
                    "no transactions for tenant {} yet: {}",
                    tenant,
                    String.valueOf(Errors.maybeUnwrapException(e)));
            serving.remove(tenant, started);
            started.completeExceptionally(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
    }

    private static void serve(
            TenantId tenant,
            Transactions transactions,
            CompletableFuture<Transactions> started,
            @Nullable Throwable failure) {
        if (failure != null) {
            LOG.warn(
                    "tenant {}: not all partitions could be looked at for hanging transactions: {}",
                    tenant,
                    Errors.forException(failure));
        }
        transactions.startSweeps();
        started.complete(transactions);
    }

    private Topic stateTopic(TenantId tenant) {
        Topics all = context.broker().topics();
        Topic topic = all.find(tenant, STATE_TOPIC);
        if (topic == null) {
            var spec = new TopicSpec(tenant, STATE_TOPIC, settings.partitions(), CONFIGS, true);
            topic = all.create(spec).toCompletableFuture().join();
        }
        topic.opened().toCompletableFuture().join();
        return topic;
    }

    private synchronized Transactions run(Topic log) {
        if (closed) {
            throw new IllegalStateException("the plugin stops");
        }
        var transactions =
                new Transactions(context, log, settings, groups, producerIds, delays, metrics);
        running.put(log.tenant(), transactions);
        return transactions;
    }

    @Override
    public synchronized void close() {
        closed = true;
        topics.close();
        running.values().forEach(Transactions::close);
        running.clear();
    }
}
