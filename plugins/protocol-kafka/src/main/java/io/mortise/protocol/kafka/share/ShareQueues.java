// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.queue.TopicQueues;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Manages the queues of one tenant's share groups. Thread-safe. Stages complete on the broker's
 * threads, or fail there with a {@link RefusedException}.
 */
public final class ShareQueues {
    private static final Executor DIRECT = Runnable::run;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ProtocolContext context;
    private final TenantId tenant;
    private final DeadLetters deadLetters;

    public ShareQueues(ProtocolContext context, TenantId tenant) {
        this.context = context;
        this.tenant = tenant;
        this.deadLetters = new DeadLetters(context);
    }

    /** Returns the groups' dead-letter topics. The owner of this object closes them. */
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Applies a group's settings to all of its queues, as soon as the broker's queues are open. */
    public void configure(String group, Supplier<ShareSettings> settings) {
        TopicQueues queues = context.queues().topicQueues();
        if (queues == null || !queues.ready()) {
            context.scheduler().schedule(() -> configure(group, settings), RETRY_NANOS);
            return;
        }
        for (TopicQueue queue : queues.all(tenant)) {
            var partition =
                    new PartitionId(
                            TopicIds.kafka(queue.source().topic()), queue.source().partition());
            if (queue.spec().name().equals(name(group, partition))) {
                configure(group, queue, settings.get());
            }
        }
    }

    /**
     * Applies a group's settings to one queue. Each fetch calls this, which retries a failed
     * change.
     */
    void configure(String group, TopicQueue queue, ShareSettings settings) {
        QueueOptions options = settings.options();
        if (!queue.spec().options().equals(options)) {
            queue.change(options, DIRECT);
        }
        if (queue.readsUncommitted() != settings.readsUncommitted()) {
            queue.readUncommitted(settings.readsUncommitted(), DIRECT);
        }
        if (settings.deadLetters() != null) {
            deadLetters.forward(group, queue);
        }
    }

    private static String name(String group, PartitionId partition) {
        // A group id may contain NUL, but a queue name may not.
        String spelled =
                group.indexOf(0) < 0
                        ? "/" + group
                        : "="
                                + Base64.getEncoder()
                                        .encodeToString(group.getBytes(StandardCharsets.UTF_8));
        return "kafka/" + partition.topicId() + "/" + partition.index() + spelled;
    }

    private TopicQueues queues() {
        TopicQueues queues = context.queues().topicQueues();
        if (queues == null || !queues.ready()) {
            throw new RefusedException(Reason.NOT_READY, "the broker's queues are not open yet");
        }
        return queues;
    }

    /** Runs a step, converting a synchronous exception into a failed stage. */
    private static <T> CompletionStage<T> attempt(Supplier<CompletionStage<T>> step) {
        return CompletableFuture.completedFuture(step).thenCompose(Supplier::get);
    }

    /** Returns the group's queue for a partition, or null if it has not been initialized. */
    @Nullable TopicQueue find(String group, PartitionId partition) {
        TopicQueues queues = context.queues().topicQueues();
        return queues == null ? null : queues.find(tenant, name(group, partition));
    }

    /**
     * Initializes the group's queue for a partition, unless it exists.
     *
     * @param offset as for {@link TopicQueue#seek}
     */
    public CompletionStage<?> begin(
            String group, PartitionId partition, long offset, ShareSettings settings) {
        // A new queue skips uncommitted records until it is configured, so it has to start over.
        return settings.readsUncommitted() && find(group, partition) == null
                ? reset(group, partition, offset, settings)
                : declare(group, partition, offset, settings);
    }

    private CompletionStage<TopicQueue> declare(
            String group, PartitionId partition, long offset, ShareSettings settings) {
        return attempt(
                () -> {
                    var spec =
                            new QueueSpec(
                                    tenant,
                                    name(group, partition),
                                    true,
                                    settings.options(),
                                    Map.of());
                    var source =
                            new QueueSource(
                                    TopicIds.mortise(partition.topicId()), partition.index());
                    return queues().declare(spec, source, _ -> offset, DIRECT);
                });
    }

    /** Restarts the group at an offset in a partition, discarding its acknowledgements. */
    public CompletionStage<Void> reset(
            String group, PartitionId partition, long offset, ShareSettings settings) {
        return declare(group, partition, offset, settings)
                .thenCompose(
                        queue -> {
                            configure(group, queue, settings);
                            return queue.seek(partition.index(), offset, DIRECT);
                        });
    }

    /** Deletes the group's queue for a partition, if it exists. */
    public CompletionStage<?> delete(String group, PartitionId partition) {
        return attempt(
                () -> {
                    TopicQueue queue = queues().find(tenant, name(group, partition));
                    return queue == null
                            ? CompletableFuture.completedFuture(0L)
                            : queue.delete(false, false, DIRECT);
                });
    }

    /** Returns the group's position in a partition, or empty if it has no queue there. */
    public CompletionStage<Optional<TopicQueue.Position>> position(
            String group, PartitionId partition) {
        return attempt(
                () -> {
                    TopicQueue queue = queues().find(tenant, name(group, partition));
                    return queue == null
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : queue.positions(DIRECT).thenApply(it -> it.stream().findFirst());
                });
    }

    /**
     * Returns the first offset whose timestamp is at or after the given one, or {@link
     * TopicQueue#LATEST} if there is none.
     */
    public CompletionStage<Long> offsetAt(PartitionId partition, long timestampMillis) {
        Partition log = log(partition);
        if (log == null) {
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.NOT_READY, "this node is not the leader of the partition"));
        }
        CompletableFuture<Long> found = new CompletableFuture<>();
        log.offsetForTimestamp(
                timestampMillis,
                context.scheduler()::execute,
                (offset, _, _, refusal) -> {
                    if (refusal == null) {
                        found.complete(offset < 0 ? TopicQueue.LATEST : offset);
                    } else {
                        found.completeExceptionally(new RefusedException(refusal));
                    }
                });
        return found;
    }

    /** Returns the partition, or null if this node does not lead it. */
    public @Nullable Partition log(PartitionId partition) {
        return log(
                context.broker().topics().find(TopicIds.mortise(partition.topicId())),
                partition.index());
    }

    /** Returns the partition by topic name, or null if this node does not lead it. */
    public @Nullable Partition log(TopicPartition partition) {
        return log(
                context.broker().topics().find(tenant, partition.topic()), partition.partition());
    }

    private static @Nullable Partition log(@Nullable Topic topic, int index) {
        return topic == null || index < 0 || index >= topic.partitionCount()
                ? null
                : topic.partition(index);
    }
}
