// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.queue.QueueCounts;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Converts queues to their JSON representation in the API. */
final class QueueRows {
    private static final long IDLE_AFTER_MILLIS = 5_000;

    private final ManagementContext inside;
    private final Rates rates;
    private final Rates flows;

    QueueRows(ManagementContext inside) {
        this.inside = inside;
        this.rates = new Rates(inside.context().clock());
        this.flows = new Rates(inside.context().clock());
    }

    /** Completes with a supplier of the row, or with null if the queue was deleted meanwhile. */
    CompletableFuture<@Nullable Supplier<Map<String, @Nullable Object>>> of(
            DeclaredQueue queue, TenantId tenant) {
        return Totals.countsWithHeadTimestamp(queue, inside.hosts().of(tenant))
                .thenApply(counts -> counts == null ? null : () -> row(queue, tenant, counts));
    }

    private Map<String, @Nullable Object> row(
            DeclaredQueue queue, TenantId tenant, QueueCounts counts) {
        VirtualHost host = inside.hosts().of(tenant);
        QueueType type = queue.flowType();
        Map<String, @Nullable Object> row =
                ManagementJson.object(
                        "name", queue.name(),
                        "vhost", VirtualHosts.name(tenant),
                        "type", type.name().toLowerCase(Locale.ROOT),
                        "durable", queue.durable(),
                        "auto_delete", queue.autoDelete(),
                        "exclusive", queue.owner() != null,
                        "arguments", Tables.json(queue.arguments()),
                        "node", inside.nodeName(),
                        "state", "running",
                        "consumers", counts.consumers());
        if (type != QueueType.CLASSIC) { // RabbitMQ replicates these types
            row.put("leader", inside.nodeName());
            ReplicaSet replicas = inside.broker().replicas();
            row.put("members", ManagementContext.nodeNames(replicas.all()));
            row.put("online", ManagementContext.nodeNames(replicas.inSync()));
        }
        if (type == QueueType.QUORUM) {
            int limit = queue.settings().options().deliveryLimit();
            row.put("delivery_limit", limit < 0 ? "unlimited" : limit);
        }
        addPolicies(row, host.policies().ofQueue(queue));
        long ready = counts.ready() + counts.delayed();
        Map<String, Long> messages = new LinkedHashMap<>();
        messages.put("messages", ready + counts.inFlight() + counts.dead());
        messages.put("messages_ready", ready);
        messages.put("messages_unacknowledged", counts.inFlight());
        rates.add(queue, row, messages);
        row.put("messages_dlx", counts.dead());
        row.put("messages_persistent", messages.get("messages")); // every message is in the log
        addBytes(row, counts);
        if (counts.oldestMillis() >= 0) {
            row.put("head_message_timestamp", counts.oldestMillis() / 1000);
        }
        addIdleSince(row, queue, counts);
        Map<String, Long> stats = new LinkedHashMap<>();
        stats.put("publish", counts.arrived());
        stats.putAll(MessageStats.outgoing(queue.flowSoFar()::of));
        row.put("message_stats", flows.add(queue, new LinkedHashMap<>(), stats));
        return row;
    }

    private static void addPolicies(
            Map<String, @Nullable Object> row, Policies.Effective effective) {
        row.put("policy", name(effective.policy()));
        row.put("operator_policy", name(effective.operatorPolicy()));
        row.put("effective_policy_definition", effective.definition());
    }

    private static @Nullable String name(@Nullable Policy policy) {
        return policy == null ? null : policy.name();
    }

    /**
     * Adds the byte counts. They are estimated from the mean size unless the queue has a byte
     * limit.
     */
    private static void addBytes(Map<String, @Nullable Object> row, QueueCounts counts) {
        long mean = counts.meanBytes();
        long waiting = counts.ready() + counts.delayed();
        if (mean < 0 && waiting + counts.inFlight() > 0) {
            return; // the mean message size is unknown
        }
        long ready = counts.readyBytes() >= 0 ? counts.readyBytes() : waiting * mean;
        long unacknowledged = counts.inFlight() * mean;
        row.put("message_bytes", Math.max(0, ready) + Math.max(0, unacknowledged));
        row.put("message_bytes_ready", Math.max(0, ready));
        row.put("message_bytes_unacknowledged", Math.max(0, unacknowledged));
        row.put("message_bytes_persistent", Math.max(0, ready) + Math.max(0, unacknowledged));
    }

    /** Adds the time of the last publish, delivery or client request, unless the queue is busy. */
    private void addIdleSince(
            Map<String, @Nullable Object> row, DeclaredQueue queue, QueueCounts counts) {
        long now = inside.context().clock().wallMillis();
        long nanos = inside.context().clock().nanoTime() - queue.usedNanos();
        long active = Math.max(now - TimeUnit.NANOSECONDS.toMillis(nanos), counts.newestMillis());
        if (now - active >= IDLE_AFTER_MILLIS) {
            row.put("idle_since", Instant.ofEpochMilli(active).toString());
        }
    }
}
