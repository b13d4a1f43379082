// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.TopicFigures;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolTransactions;
import io.mortise.spi.protocol.ProtocolTransactions.Owner;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** {@code /transactions}: the open transactions of each partition. */
final class TransactionRoutes {
    private static final long OWNERS_TIMEOUT_SECONDS = 3;

    private final Topics topics;
    private final OpenTransactions ages;
    private final RunningProtocols protocols;
    private final Clock clock;

    private record Open(Partition partition, Partition.Producer producer) {}

    private TransactionRoutes(
            Topics topics, OpenTransactions ages, RunningProtocols protocols, Clock clock) {
        this.topics = topics;
        this.ages = ages;
        this.protocols = protocols;
        this.clock = clock;
    }

    /** Adds the route. */
    static void add(
            AdminRouter router,
            Topics topics,
            OpenTransactions ages,
            RunningProtocols protocols,
            Clock clock) {
        var routes = new TransactionRoutes(topics, ages, protocols, clock);
        router.route("GET", "/transactions", Right.CHECKED_BY_HANDLER, routes::list);
    }

    private Object list(AdminCall call) {
        Page<Open> page = Page.of(call);
        for (Topic topic : topics.all(call.tenant())) {
            if (page.matches(topic.name())
                    && call.allows(Operation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                TopicFigures.partitions(topic)
                        .filter(it -> TopicFigures.hiddenIn(it) > 0)
                        .forEach(it -> offer(it, page));
            }
        }
        Map<Long, Owner> owners = owners(call);
        return page.answer("transactions", open -> row(open, owners.get(open.producer.id())));
    }

    /**
     * Returns the owners that the caller may see, by producer id. A client is shown only to callers
     * that may list clients.
     */
    private Map<Long, Owner> owners(AdminCall call) {
        Map<Long, Owner> owners = new HashMap<>();
        for (ProtocolTransactions protocol : protocols.with(ProtocolTransactions.class).values()) {
            owners.putAll(ownersOrNone(protocol, call));
        }
        owners.values()
                .removeIf(
                        it ->
                                !call.allows(
                                        Operation.DESCRIBE,
                                        ResourceType.TRANSACTION,
                                        it.transactionalId()));
        if (!call.seesClients()) {
            owners.replaceAll((_, it) -> new Owner(it.transactionalId(), null, null));
        }
        return owners;
    }

    /** A coordinator that is stuck must not keep an operator from seeing the open transactions. */
    private static Map<Long, Owner> ownersOrNone(ProtocolTransactions protocol, AdminCall call) {
        try {
            return protocol.transactionOwners(call.tenant())
                    .toCompletableFuture()
                    .get(OWNERS_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException unavailable) {
            return Map.of();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Map.of();
        }
    }

    private static void offer(Partition partition, Page<Open> page) {
        for (Partition.Producer producer : partition.producers()) {
            long start = producer.transactionStartOffset();
            if (start >= 0) {
                page.offer(
                        "%s %010d %019d"
                                .formatted(partition.topic().name(), partition.index(), start),
                        new Open(partition, producer));
            }
        }
    }

    private Object row(Open open, @Nullable Owner owner) {
        Partition partition = open.partition;
        long start = open.producer.transactionStartOffset();
        Duration age = ages.age(partition, start, clock.nanoTime());
        // The age begins anew at a restart, but the transaction is older than its last write.
        long idleSeconds =
                TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis() - open.producer.lastUseMillis());
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("topic", partition.topic().name());
        row.put("partition", partition.index());
        row.put("producerId", open.producer.id());
        row.put("producerEpoch", open.producer.epoch());
        row.put("transactionalId", owner == null ? null : owner.transactionalId());
        row.put("clientId", owner == null ? null : owner.clientId());
        row.put("clientHost", owner == null ? null : owner.host());
        row.put("firstOffset", start);
        row.put("hidden", Math.max(0, partition.highWatermark() - start));
        row.put("lastWrite", open.producer.lastUseMillis());
        row.put("openSeconds", age == null ? null : Math.max(age.toSeconds(), idleSeconds));
        return row;
    }
}
