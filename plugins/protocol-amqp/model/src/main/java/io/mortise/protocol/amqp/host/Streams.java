// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.Queues;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Manages the logs of stream queues. Each stream has its own topic with one partition, so an offset
 * identifies a message. Thread-safe; stages complete on the metadata thread.
 */
public final class Streams {
    private final TenantId tenant;
    private final Topics topics;
    private final Queues queues;

    /**
     * The names of all streams. Null until first use, when all stored queues have been recovered.
     */
    private volatile @Nullable Set<String> names;

    Streams(TenantId tenant, Topics topics, Queues queues) {
        this.tenant = tenant;
        this.topics = topics;
        this.queues = queues;
    }

    /** Returns true if the queue with that name is a stream. */
    boolean contains(String queue) {
        return names().contains(queue);
    }

    private Set<String> names() {
        Set<String> known = names;
        return known == null ? load() : known;
    }

    private synchronized Set<String> load() {
        Set<String> known = names;
        if (known == null) {
            known = ConcurrentHashMap.newKeySet();
            for (Queue queue : queues.all(tenant)) {
                if (StreamArguments.isStream(DeclaredQueue.arguments(queue))) {
                    known.add(DeclaredQueue.clientsName(queue.spec().name()));
                }
            }
            names = known;
        }
        return known;
    }

    /**
     * Creates the log of a new stream, after deleting any log left by an earlier one of that name.
     */
    CompletionStage<Void> create(DeclaredQueue.Request wanted, Map<String, Object> policies) {
        TopicSpec spec =
                new TopicSpec(
                        tenant,
                        Addresses.topicOfStream(wanted.name()),
                        1,
                        StreamArguments.configs(wanted.arguments(), policies),
                        false);
        return delete(wanted.name())
                .thenCompose(_ -> topics.create(spec))
                .thenAccept(_ -> names().add(wanted.name()));
    }

    /** Updates the retention of a stream's log from its arguments and the policies. */
    CompletionStage<Void> configure(DeclaredQueue queue, Map<String, Object> policies) {
        Topic topic = topics.find(tenant, Addresses.topicOfStream(queue.name()));
        Map<String, String> configs = StreamArguments.configs(queue.arguments(), policies);
        return topic == null || topic.configs().entrySet().containsAll(configs.entrySet())
                ? CompletableFuture.completedFuture(null)
                : topics.alterConfig(topic.id(), configs);
    }

    /** Deletes the log of a queue, if it has one. */
    CompletionStage<Void> delete(String queue) {
        names().remove(queue);
        Topic topic = topics.find(tenant, Addresses.topicOfStream(queue));
        return topic == null ? CompletableFuture.completedFuture(null) : topics.delete(topic.id());
    }

    /** Returns the number of messages in a stream's log. */
    public long size(DeclaredQueue queue) {
        Partition log = log(queue);
        return log == null ? 0 : Math.max(0, log.highWatermark() - log.logStartOffset());
    }

    /**
     * Returns the counts of a stream. Message counts come from its log, because its queue is empty.
     *
     * @param ofQueue the queue's counts, which supply the number of consumers
     */
    public QueueCounts counts(DeclaredQueue queue, QueueCounts ofQueue) {
        Partition log = log(queue);
        long arrived = log == null ? 0 : log.highWatermark();
        return new QueueCounts(size(queue), -1, -1, 0, 0, 0, ofQueue.consumers(), arrived, -1, -1);
    }

    /** The log of a queue; null while this node does not lead it. */
    public @Nullable Partition log(DeclaredQueue queue) {
        return log(queue.name());
    }

    /** Returns true if declaring a new stream would replace a topic that has messages. */
    public boolean wouldReplaceMessages(String queue) {
        Partition log = log(queue);
        return log != null && log.highWatermark() > log.logStartOffset();
    }

    private @Nullable Partition log(String queue) {
        Topic topic = topics.find(tenant, Addresses.topicOfStream(queue));
        return topic == null ? null : topic.partition(0);
    }
}
