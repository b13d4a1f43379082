// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.QueueCounts;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Message counts of single queues, and their sums over virtual hosts. */
public final class Totals {
    private Totals() {}

    /** Completes with the counts of a queue, or with null if it was deleted meanwhile. */
    public static CompletableFuture<@Nullable QueueCounts> counts(
            DeclaredQueue queue, VirtualHost host) {
        return queue.queue()
                .counts(Runnable::run)
                .handle(
                        (counts, _) ->
                                counts != null && queue.isStream()
                                        ? host.streams().counts(queue, counts)
                                        : counts)
                .toCompletableFuture();
    }

    /**
     * Like {@link #counts}, but {@code oldestMillis} is the timestamp property of the oldest ready
     * message if it has one. This reads the message.
     */
    public static CompletableFuture<@Nullable QueueCounts> countsWithHeadTimestamp(
            DeclaredQueue queue, VirtualHost host) {
        return counts(queue, host)
                .thenCompose(
                        counts -> {
                            if (counts == null || counts.oldestMillis() < 0) {
                                return CompletableFuture.<@Nullable QueueCounts>completedFuture(
                                        counts);
                            }
                            return queue.queue()
                                    .peek(Totals::timestampSeconds, Runnable::run)
                                    .thenApply(seconds -> withOldest(counts, seconds.orElse(-1L)))
                                    .exceptionally(_ -> counts); // the queue was deleted meanwhile
                        });
    }

    private static long timestampSeconds(StoredMessage message) {
        OutboundMapping mapping = new OutboundMapping();
        mapping.load(message);
        return BasicProperties.read(mapping.properties()).number(Property.TIMESTAMP, -1);
    }

    private static QueueCounts withOldest(QueueCounts counts, long seconds) {
        return new QueueCounts(
                counts.ready(),
                counts.readyBytes(),
                seconds < 0 ? counts.oldestMillis() : TimeUnit.SECONDS.toMillis(seconds),
                counts.delayed(),
                counts.inFlight(),
                counts.dead(),
                counts.consumers(),
                counts.arrived(),
                counts.meanBytes(),
                counts.newestMillis());
    }

    /** Returns the total, ready and unacknowledged message counts of the virtual hosts. Blocks. */
    static Map<String, Long> messages(VirtualHosts hosts, List<TenantId> tenants) {
        List<CompletableFuture<@Nullable QueueCounts>> counts = new ArrayList<>();
        for (TenantId tenant : tenants) {
            VirtualHost host = hosts.of(tenant);
            for (DeclaredQueue queue : QueueRoutes.all(host)) {
                counts.add(counts(queue, host));
            }
        }
        long ready = 0;
        long unacknowledged = 0;
        long dead = 0;
        for (CompletableFuture<@Nullable QueueCounts> each : counts) {
            QueueCounts queue = each.join();
            ready += queue == null ? 0 : queue.ready() + queue.delayed();
            unacknowledged += queue == null ? 0 : queue.inFlight();
            dead += queue == null ? 0 : queue.dead();
        }
        Map<String, Long> messages = new LinkedHashMap<>();
        messages.put("messages", ready + unacknowledged + dead);
        messages.put("messages_ready", ready);
        messages.put("messages_unacknowledged", unacknowledged);
        return messages;
    }
}
