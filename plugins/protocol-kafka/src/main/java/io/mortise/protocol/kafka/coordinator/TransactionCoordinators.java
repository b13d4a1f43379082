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
import io.mortise.spi.protocol.ProtocolTransactions.Owner;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Manages one transaction coordinator per tenant. A coordinator starts for the tenant's first
 * transactional producer, or with the plugin if its state topic exists, so that open transactions
 * time out. Thread-safe.
 */
public final class TransactionCoordinators implements AutoCloseable {
    /** The name of the topic, which is the same as in Kafka. */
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

    /** All started coordinators, including those that are still recovering. */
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

    /** Returns the producer id allocator, which idempotent producers also use. */
    public ProducerIds producerIds() {
        return producerIds;
    }

    /** Returns the delayed transactional records of all tenants. */
    public TransactionDelays delays() {
        return delays;
    }

    /** Returns true if the tenant has ever had a transactional producer. */
    public boolean exists(TenantId tenant) {
        return context.broker().topics().find(tenant, STATE_TOPIC) != null;
    }

    /** Deletes a tenant's state topic, which stops its coordinator. Blocks. */
    public void remove(TenantId tenant) {
        Topics all = context.broker().topics();
        Topic topic = all.find(tenant, STATE_TOPIC);
        if (topic != null) {
            all.delete(topic.id()).toCompletableFuture().join();
        }
    }

    /** Returns the owners of a tenant's unfinished transactions. The future never fails. */
    public CompletableFuture<Map<Long, Owner>> owners(TenantId tenant) {
        Transactions transactions = running.get(tenant);
        return transactions == null
                ? CompletableFuture.completedFuture(Map.of())
                : transactions.owners().exceptionally(_ -> Map.of()); // It is loading or stopping.
    }

    /**
     * Returns the tenant's coordinator once it is ready. The future fails with
     * COORDINATOR_NOT_AVAILABLE if the coordinator cannot start; the next call retries.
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
                    "Cannot start the transaction coordinator of tenant {}; the next "
                            + "transactional request retries: {}",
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
                    "Cannot check all partitions of tenant {} for hanging transactions; "
                            + "some may remain open: {}",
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
            throw new IllegalStateException("the Kafka plugin is stopping");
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
