// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueCounts;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The queues that read a topic. An empty queue does not depend on it, because its bindings also
 * match a new topic of that name.
 */
public record QueueReaders(BrokerTopics topics, QueueRegistry queues, RunningProtocols protocols)
        implements TopicReaders {
    /** Asking several queues at once saves two thread switches for each. */
    private static final int QUEUES_AT_ONCE = 128;

    @Override
    public String noun() {
        return "queue";
    }

    @Override
    public boolean preventsDeletion() {
        return true;
    }

    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {
        record Asked(NamedQueue queue, LongSupplier pending) {}
        AdministeredQueue.all(queues, topic.tenant()).stream()
                .filter(it -> page.wants(key(it)) && page.matches(it.spec().name()))
                .filter(it -> AdministeredQueue.isVisible(call, it, protocols))
                .map(it -> new Asked(it, AdministeredQueue.pendingIn(it, topic)))
                .gather(Gatherers.windowFixed(QUEUES_AT_ONCE))
                .flatMap(List::stream)
                .forEach(
                        it -> {
                            Reader reader = reader(it.queue(), topic, it.pending().getAsLong());
                            if (reader != null) {
                                page.offer(key(it.queue()), reader);
                            }
                        });
    }

    private static String key(NamedQueue queue) {
        return "queue/" + queue.spec().name();
    }

    /** Returns null if the queue does not read the topic. */
    private @Nullable Reader reader(NamedQueue queue, Topic topic, long pending) {
        boolean stream = AdministeredQueue.isStreamOver(queue, topic, protocols);
        boolean reads = pending > 0 || stream || matches(queue, topic);
        QueueCounts counts = reads ? AdministeredQueue.counts(queue) : null;
        return counts == null
                ? null
                : new Reader(
                        "queue",
                        queue.spec().name(),
                        null,
                        null,
                        counts.consumers(),
                        stream ? null : pending);
    }

    private boolean matches(NamedQueue queue, Topic topic) {
        return queue.filters().stream()
                .anyMatch(it -> TopicReaders.matches(topics, it.addresses(), topic));
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        return AdministeredQueue.all(queues, topic.tenant()).stream()
                .flatMap(queue -> Stream.ofNullable(dependent(queue, topic)))
                .limit(limit);
    }

    private @Nullable Dependent dependent(NamedQueue queue, Topic topic) {
        long pending = AdministeredQueue.pendingIn(queue, topic).getAsLong();
        if (pending > 0) {
            return new Dependent(queue.spec().name(), pending + " pending");
        }
        if (TopicFigures.unavailablePartitions(topic) > 0 && matches(queue, topic)) {
            return new Dependent(
                    queue.spec().name(), "it cannot count those of unavailable partitions");
        }
        return AdministeredQueue.isStreamOver(queue, topic, protocols)
                ? new Dependent(queue.spec().name(), "a stream")
                : null;
    }

    /** Finds none, because queues hold the messages that they need. */
    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        return true;
    }
}
