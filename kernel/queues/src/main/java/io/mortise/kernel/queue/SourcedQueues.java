// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.queue.TopicQueues;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntToLongFunction;

/** The topic queues of a {@link QueueRegistry}. Thread-safe. */
final class SourcedQueues implements TopicQueues {
    /** The prefix of the names under which topic queues are registered. */
    private static final String PREFIX = "$topic/";

    private final QueueRegistry registry;
    private final Topics topics;

    SourcedQueues(QueueRegistry registry, Topics topics) {
        this.registry = registry;
        this.topics = topics;
    }

    @Override
    public boolean ready() {
        return registry.open();
    }

    @Override
    public CompletionStage<TopicQueue> declare(
            QueueSpec spec, QueueSource source, IntToLongFunction start, Executor executor) {
        Topic topic = topics.find(source.topic());
        if (topic == null
                || topic.internal()
                || !topic.tenant().equals(spec.tenant())
                || source.partition() >= topic.partitionCount()) {
            return refused(spec, Reason.UNKNOWN_TOPIC, "no such topic or partition", executor);
        }
        Map<Integer, Long> starts = new HashMap<>();
        for (int index = 0; index < topic.partitionCount(); index++) {
            if (!source.includes(index)) {
                continue;
            }
            if (topic.partition(index) == null) {
                String why = "partition " + topic.name() + "-" + index + " is not led by this node";
                return refused(spec, Reason.NOT_READY, why, executor);
            }
            starts.put(index, start.applyAsLong(index));
        }
        return registry.declare(
                        PREFIX + spec.name(),
                        spec,
                        source,
                        (made, then) -> ((SourcedQueue) made).begin(topic, starts, then),
                        executor)
                .thenApply(declared -> (TopicQueue) declared.queue());
    }

    private static CompletionStage<TopicQueue> refused(
            QueueSpec spec, Reason reason, String why, Executor executor) {
        RepliedStage<TopicQueue> reply = new RepliedStage<>(executor);
        reply.refuse(reason, "queue '" + spec.name() + "': " + why);
        return reply.stage();
    }

    @Override
    public @Nullable TopicQueue find(TenantId tenant, String name) {
        return registry.find(tenant, PREFIX + name) instanceof TopicQueue found ? found : null;
    }

    @Override
    public Collection<TopicQueue> all(TenantId tenant) {
        return registry.every().stream()
                .filter(it -> it instanceof TopicQueue && it.spec().tenant().equals(tenant))
                .map(TopicQueue.class::cast)
                .toList();
    }
}
