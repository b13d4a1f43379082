// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupSettings;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.core.Refusals;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueLease;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.queue.TopicQueues;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Manages the POP queues of all groups and opens each on its first request. Callers must check
 * authorization. Thread-safe; stages may complete on any thread.
 */
public final class PopQueues implements Registration {
    /**
     * The maximum number of invisible messages per group and topic. At this limit, polls receive no
     * more messages.
     */
    private static final int MAX_INVISIBLE = 250_000;

    private static final QueueOptions OPTIONS =
            QueueOptions.DEFAULT
                    .withOrderHeader(Properties.SHARDING_KEY)
                    .withKeepsDead(true)
                    .withMaxInFlight(MAX_INVISIBLE);

    private record Key(GroupId group, TopicId topic) {
        String queueName() {
            return prefix(group) + topic;
        }
    }

    private final Services services;
    private final TopicQueues kernel;
    private final Map<Key, CompletableFuture<PopQueue>> open = new ConcurrentHashMap<>();
    private final AtomicBoolean committing = new AtomicBoolean();
    private volatile boolean closed;

    public PopQueues(Services services) {
        this.services = services;
        this.kernel = Objects.requireNonNull(services.context().queues().topicQueues());
        services.groups().onDelete(this::delete);
    }

    private static String prefix(GroupId group) {
        return "rocketmq/" + group.name() + "/";
    }

    /**
     * Serves a poll. Must be called on the poll's event loop.
     *
     * @param earliest whether a group without offsets starts at the first message, regardless of
     *     its age
     */
    public void poll(GroupId group, Topic topic, boolean earliest, Poll poll) {
        poll.whenWithinRate(() -> serve(group, topic, earliest, poll));
    }

    private void serve(GroupId group, Topic topic, boolean earliest, Poll poll) {
        if (closed) {
            poll.complete(PopConsumer.STOPPING);
            return;
        }
        QueueOptions options = options(group);
        services.warnings().checkFilter(group, poll.filter);
        CompletableFuture<PopQueue> opening = queue(group, topic, earliest, poll.loop);
        PopQueue queue = opened(opening);
        if (queue != null) {
            queue.serve(poll, options);
            return;
        }
        opening.whenCompleteAsync(
                (_, failure) -> {
                    if (failure != null) {
                        poll.complete(Refusals.of(failure));
                    } else if (!poll.done()) {
                        serve(group, topic, earliest, poll);
                    }
                },
                poll.loop);
    }

    private static @Nullable PopQueue opened(@Nullable CompletableFuture<PopQueue> opening) {
        return opening == null || opening.state() != Future.State.SUCCESS
                ? null
                : opening.resultNow();
    }

    private QueueOptions options(GroupId group) {
        GroupSettings settings = services.groups().settings(group);
        return OPTIONS.withOrderedByKey(settings.consumeMessageOrderly())
                .withDeliveryLimit(Math.max(0, settings.retryMaxTimes()));
    }

    private CompletableFuture<PopQueue> queue(
            GroupId group, Topic topic, boolean earliest, EventExecutor loop) {
        return open.compute(
                new Key(group, topic.id()),
                (key, known) ->
                        known != null && usable(known) ? known : open(key, topic, earliest, loop));
    }

    private static boolean usable(CompletableFuture<PopQueue> opening) {
        return !opening.isDone()
                || (opening.state() == Future.State.SUCCESS && !opening.resultNow().gone());
    }

    private CompletableFuture<PopQueue> open(
            Key key, Topic topic, boolean earliest, EventExecutor loop) {
        var spec =
                new QueueSpec(
                        key.group.tenant(), key.queueName(), true, options(key.group), Map.of());
        if (committing.compareAndSet(false, true)) {
            services.context().scheduler().repeat(this::commit, TimeUnit.SECONDS.toNanos(1));
        }
        return topic.opened()
                .thenComposeAsync(
                        _ ->
                                kernel.declare(
                                        spec,
                                        new QueueSource(topic.id(), QueueSource.ALL),
                                        index -> start(key.group, topic, index, earliest),
                                        loop),
                        loop)
                .thenCompose(queue -> skipWhatWasPulled(key.group, topic, queue, loop))
                .thenApplyAsync(
                        queue -> new PopQueue(services, key.group, topic, queue, loop), loop)
                .toCompletableFuture();
    }

    private long start(GroupId group, Topic topic, int index, boolean earliest) {
        long committed = services.offsets().get(group, topic, index);
        if (committed >= 0) {
            return committed;
        }
        Partition partition = Catalog.partition(topic, index);
        if (earliest || Groups.young(partition)) {
            return TopicQueue.EARLIEST;
        }
        services.warnings().backlogSkipped(group, partition);
        // As in RocketMQ, the group starts with the last message.
        return Math.max(0, partition.lastStableOffset() - 1);
    }

    /** Skips the messages that the group has consumed by pulling since it last used POP. */
    private CompletionStage<TopicQueue> skipWhatWasPulled(
            GroupId group, Topic topic, TopicQueue queue, Executor loop) {
        Predicate<TopicQueue.Position> overtaken =
                at -> services.offsets().get(group, topic, at.partition()) > at.firstUnsettled();
        // A recovering queue only appears to be behind, and a seek would drop its leases. counts()
        // waits until recovery has caught up.
        return queue.positions(loop)
                .thenCompose(
                        all ->
                                all.stream().anyMatch(overtaken)
                                        ? queue.counts(loop).thenCompose(_ -> queue.positions(loop))
                                        : CompletableFuture.completedFuture(all))
                .thenCompose(
                        all ->
                                seekToCommitted(
                                        group, topic, all.stream().filter(overtaken).toList()))
                .thenApply(_ -> queue);
    }

    private CompletionStage<Void> seekToCommitted(
            GroupId group, Topic topic, List<TopicQueue.Position> positions) {
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (TopicQueue.Position at : positions) {
            long committed = services.offsets().get(group, topic, at.partition());
            done = done.thenCombine(seek(group, topic, at.partition(), committed), (_, _) -> null);
        }
        return done;
    }

    /**
     * Acknowledges a message, so that it is not delivered to the group again.
     *
     * @return true once the acknowledgement is durable; false if the receipt is invalid or the
     *     message has become visible again
     */
    public CompletionStage<Boolean> acknowledge(
            GroupId group, Topic topic, Receipt receipt, EventExecutor loop) {
        return with(
                group,
                topic,
                loop,
                queue -> queue.settle(receipt, QueueLease.Outcome.ACKNOWLEDGED, loop));
    }

    /** Like {@link #acknowledge}, but moves the message to the group's dead-letter topic. */
    public CompletionStage<Boolean> reject(
            GroupId group, Topic topic, Receipt receipt, EventExecutor loop) {
        return with(
                group,
                topic,
                loop,
                queue -> queue.settle(receipt, QueueLease.Outcome.REJECTED, loop));
    }

    /**
     * Makes the message visible again after {@code millis}. Earlier receipts of this delivery
     * remain valid.
     *
     * @return the new receipt, or null if the receipt is invalid or the message has become visible
     *     again
     */
    public CompletionStage<@Nullable Receipt> changeInvisibleTime(
            GroupId group, Topic topic, Receipt receipt, long millis, EventExecutor loop) {
        long now = Math.max(receipt.popMillis(), services.clock().wallMillis());
        return with(group, topic, loop, queue -> queue.changeInvisibleTime(receipt, millis, loop))
                .thenApply(
                        changed ->
                                changed
                                        ? new Receipt(
                                                receipt.partition(), receipt.offset(), now, millis)
                                        : null);
    }

    private CompletionStage<Boolean> with(
            GroupId group,
            Topic topic,
            EventExecutor loop,
            Function<PopQueue, CompletionStage<Boolean>> action) {
        return services.offsets().afterHold(group, loop, () -> withNow(group, topic, loop, action));
    }

    private CompletionStage<Boolean> withNow(
            GroupId group,
            Topic topic,
            EventExecutor loop,
            Function<PopQueue, CompletionStage<Boolean>> action) {
        var key = new Key(group, topic.id());
        PopQueue queue = opened(open.get(key));
        if (closed) {
            return CompletableFuture.failedFuture(PopConsumer.STOPPING.asException());
        } else if (queue != null && !queue.gone()) {
            return action.apply(queue);
        } else if (kernel.ready() && kernel.find(group.tenant(), key.queueName()) == null) {
            return CompletableFuture.completedFuture(false);
        }
        // The receipt was issued before a restart.
        return queue(group, topic, false, loop).thenCompose(action);
    }

    /**
     * Moves the group's POP queue for the topic, if there is one, to an offset. The stage completes
     * when the change is durable.
     */
    public CompletionStage<Void> seek(GroupId group, Topic topic, int partition, long offset) {
        TopicQueue queue = kernel.find(group.tenant(), new Key(group, topic.id()).queueName());
        if (queue == null) {
            return CompletableFuture.completedFuture(null);
        }
        return queue.seek(partition, offset, services.context().scheduler()::execute)
                .thenRun(
                        () -> {
                            PopQueue popped = opened(open.get(new Key(group, topic.id())));
                            if (popped != null) {
                                popped.moved(); // an earlier commit may have overtaken the seek
                            }
                        });
    }

    /**
     * A group's progress in one partition.
     *
     * @param offset the first unacknowledged offset, or -1 if the group has no offset
     * @param acknowledgedBeyond the number of later messages that the group has acknowledged
     */
    public record Standing(long offset, long acknowledgedBeyond) {}

    /**
     * Returns a group's progress in each partition of a topic, in POP or PULL mode. The committed
     * offset alone would count every message after an unacknowledged one as backlog.
     */
    public CompletionStage<Map<Integer, Standing>> standings(
            GroupId group, Topic topic, Executor executor) {
        Map<Integer, Standing> standings = new TreeMap<>();
        for (int i = 0; i < topic.partitionCount(); i++) {
            standings.put(i, new Standing(services.offsets().get(group, topic, i), 0));
        }
        TopicQueue queue = kernel.find(group.tenant(), new Key(group, topic.id()).queueName());
        if (queue == null) {
            return CompletableFuture.completedFuture(standings);
        }
        return queue.positions(executor)
                .handleAsync(
                        (all, _) -> {
                            if (all != null) { // The result is null if the queue was just deleted.
                                all.forEach(at -> addPopped(standings, at));
                            }
                            return standings;
                        },
                        executor);
    }

    /**
     * Applies the POP queue's position, unless the committed offset is higher, which means that the
     * group continued by pulling.
     */
    private static void addPopped(Map<Integer, Standing> standings, TopicQueue.Position at) {
        long acknowledged = Math.max(0, at.endOffset() - at.firstUnsettled() - at.unsettled());
        standings.computeIfPresent(
                at.partition(),
                (_, known) ->
                        known.offset <= at.firstUnsettled()
                                ? new Standing(at.firstUnsettled(), acknowledged)
                                : known);
    }

    private CompletionStage<Void> delete(GroupId group) {
        return delete(group, _ -> true, name -> name.startsWith(prefix(group)));
    }

    /** Deletes a group's progress in one topic, in POP and in PULL mode. */
    public CompletionStage<Void> delete(GroupId group, Topic topic) {
        return delete(group, topic.id()::equals, new Key(group, topic.id()).queueName()::equals);
    }

    private CompletionStage<Void> delete(
            GroupId group, Predicate<TopicId> topics, Predicate<String> queueNames) {
        open.forEach(
                (key, opening) -> {
                    if (key.group.equals(group)
                            && topics.test(key.topic)
                            && open.remove(key, opening)) {
                        opening.thenAccept(PopQueue::markDeleted);
                    }
                });
        // Only now, because a periodic commit would restore the offsets.
        CompletionStage<Void> forgotten = services.offsets().forget(group, topics);
        return CompletableFuture.allOf(
                        kernel.all(group.tenant()).stream()
                                .filter(queue -> queueNames.test(queue.spec().name()))
                                .map(
                                        queue ->
                                                queue.delete(
                                                                false,
                                                                false,
                                                                services.context().scheduler()
                                                                        ::execute)
                                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> forgotten);
    }

    private void commit() {
        open.forEach(
                (key, opening) -> {
                    PopQueue queue = opened(opening);
                    if (queue != null && !queue.gone()) {
                        queue.commitIfMoved();
                    } else if (opening.isDone()) {
                        open.remove(key, opening);
                    }
                });
    }

    /**
     * Prepares for shutdown: from now on, push consumers keep their leases when their connections
     * close.
     */
    public void beginStop() {
        open.values().forEach(opening -> opening.thenAccept(PopQueue::beginStop));
    }

    /** Closes all queues. Must be called while the plugin's event loops are still running. */
    @Override
    public void close() {
        closed = true;
        open.values().forEach(opening -> opening.thenAccept(PopQueue::close));
    }
}
