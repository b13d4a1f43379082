// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.client.ClientEvents.Event;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.append.AppendRound;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.routing.Murmur2;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Creates each tenant's topic of client events, and appends to it. The methods block. */
final class EventTopic implements ClientEvents.Store {
    /** Seven days or 1 GiB for each partition, whatever {@code topics.defaults} says. */
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "cleanup.policy",
                    "delete",
                    "retention.ms",
                    "604800000",
                    "retention.bytes",
                    "1073741824");

    private final DeliveryServices services;
    private final Executor loop;

    EventTopic(DeliveryServices services) {
        this.services = services;
        this.loop = new SerialExecutor(services.scheduler()::execute);
    }

    /** Returns the topic of a tenant, and creates it first if necessary. */
    Topic findOrCreate(TenantId tenant) {
        Topics topics = services.topics();
        Topic topic = topics.find(tenant, TopicNames.CLIENT_EVENTS);
        if (topic == null) {
            try {
                var spec = new TopicSpec(tenant, TopicNames.CLIENT_EVENTS, -1, CONFIGS, false);
                topic = topics.createFromReserve(spec).toCompletableFuture().join();
            } catch (CompletionException failed) {
                topic = topics.find(tenant, TopicNames.CLIENT_EVENTS); // created concurrently
                if (topic == null) {
                    throw failed;
                }
            }
        }
        return topic;
    }

    @Override
    public List<@Nullable Refusal> append(TenantId tenant, List<Event> events) {
        Topic topic = findOrCreate(tenant);
        // The append reports a failed opening.
        topic.opened().toCompletableFuture().exceptionally(_ -> null).join();
        List<@Nullable Refusal> outcomes = new ArrayList<>();
        CompletableFuture.supplyAsync(() -> startAppends(topic, events), loop)
                .join()
                .forEach(it -> outcomes.add(it.join()));
        return outcomes;
    }

    private List<CompletableFuture<@Nullable Refusal>> startAppends(
            Topic topic, List<Event> events) {
        var round = new AppendRound(new LoopTurn(loop, services.buffers()), services.order());
        var sequence = new PublishSequence();
        int partitions = topic.partitionCount();
        Map<Integer, PartitionWriter> writers = new HashMap<>();
        List<CompletableFuture<@Nullable Refusal>> outcomes = new ArrayList<>();
        for (Event event : events) {
            byte[] key = event.key();
            var outcome = new CompletableFuture<@Nullable Refusal>();
            outcomes.add(outcome);
            writers.computeIfAbsent(
                            Murmur2.partition(key, 0, key.length, partitions),
                            index -> new PartitionWriter(round, topic, index))
                    .append(
                            sequence,
                            event.timeMillis(),
                            key,
                            0,
                            key.length,
                            Unpooled.wrappedBuffer(event.json()),
                            Unpooled.EMPTY_BUFFER,
                            0,
                            AckLevel.DURABLE,
                            outcome::complete,
                            null);
        }
        return outcomes;
    }
}
