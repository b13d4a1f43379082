// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupSettings;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.core.Refusals;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.queue.TopicQueues;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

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

/**
 * The POP queues of all groups, each opened by the first poll. Whether a client may read is the
 * caller's to ask. Any thread; stages complete on any.
 */
public final class PopQueues implements Registration {
    /** Of one group and topic; while so many are invisible, polls get no more. */
    private static final int MOST_INVISIBLE = 250_000;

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
     * Has a poll answered. On its loop.
     *
     * @param earliest whether a group without offsets begins at the first message however old
     */
    public void poll(GroupId group, Topic topic, boolean earliest, Poll poll) {
        if (closed) {
            poll.complete(Taker.STOPPING);
            return;
        }
        GroupSettings settings = services.groups().settings(group);
        QueueOptions options =
                QueueOptions.DEFAULT
                        .withOrderedByKey(settings.consumeMessageOrderly())
                        .withDeliveryLimit(Math.max(0, settings.retryMaxTimes()))
                        .withKeepsDead(true)
                        .withMaxInFlight(MOST_INVISIBLE);
        CompletableFuture<PopQueue> opening =
                open.compute(
                        new Key(group, topic.id()),
                        (key, known) ->
                                known != null && (!known.isDone() || fits(opened(known), options))
                                        ? known
                                        : open(key, topic, options, earliest, poll.loop));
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
                        poll(group, topic, earliest, poll);
                    }
                },
                poll.loop);
    }

    private static @Nullable PopQueue opened(@Nullable CompletableFuture<PopQueue> opening) {
        return opening == null || opening.state() != Future.State.SUCCESS
                ? null
                : opening.resultNow();
    }

    private static boolean fits(@Nullable PopQueue queue, QueueOptions options) {
        return queue != null && !queue.gone() && queue.ordered() == options.orderedByKey();
    }

    private CompletableFuture<PopQueue> open(
            Key key, Topic topic, QueueOptions options, boolean earliest, EventExecutor loop) {
        var spec = new QueueSpec(key.group.tenant(), key.queueName(), true, options, Map.of());
        if (committing.compareAndSet(false, true)) {
            services.context().scheduler().repeat(this::commit, TimeUnit.SECONDS.toNanos(1));
        }
        return topic.opened()
                .thenComposeAsync(_ -> dropIfOtherOrder(key.group, topic, spec, loop), loop)
                .thenCompose(
                        _ ->
                                kernel.declare(
                                        spec,
                                        new QueueSource(topic.id(), QueueSource.ALL),
                                        index -> start(key.group, topic, index, earliest),
                                        loop))
                .thenCompose(queue -> skipWhatWasPulled(key.group, topic, queue, loop))
                .thenApplyAsync(
                        queue -> new PopQueue(services, key.group, topic, queue, loop), loop)
                .toCompletableFuture();
    }

    /**
     * Whether a queue is ordered never changes, so a group that changes it gets a new one at the
     * same offsets.
     */
    private CompletionStage<?> dropIfOtherOrder(
            GroupId group, Topic topic, QueueSpec spec, Executor loop) {
        TopicQueue old = kernel.find(spec.tenant(), spec.name());
        if (old == null || old.spec().options().orderedByKey() == spec.options().orderedByKey()) {
            return CompletableFuture.completedFuture(null);
        }
        return old.positions(loop)
                .thenCompose(
                        all -> {
                            all.forEach(
                                    at ->
                                            services.offsets()
                                                    .commit(
                                                            group,
                                                            topic,
                                                            at.partition(),
                                                            at.firstUnsettled()));
                            return services.offsets().durable();
                        })
                .thenCompose(_ -> old.delete(false, false, loop));
    }

    private long start(GroupId group, Topic topic, int index, boolean earliest) {
        long committed = services.offsets().get(group, topic, index);
        if (committed >= 0) {
            return committed;
        }
        boolean young = Groups.young(Catalog.partition(topic, index));
        return earliest || young ? TopicQueue.EARLIEST : TopicQueue.LATEST;
    }

    /** The group may have read on by pulling since it last popped. */
    private CompletionStage<TopicQueue> skipWhatWasPulled(
            GroupId group, Topic topic, TopicQueue queue, Executor loop) {
        return queue.positions(loop)
                .thenCompose(
                        all -> {
                            CompletionStage<TopicQueue> done =
                                    CompletableFuture.completedFuture(queue);
                            for (TopicQueue.Position at : all) {
                                long committed =
                                        services.offsets().get(group, topic, at.partition());
                                if (committed > at.firstUnsettled()) {
                                    done =
                                            done.thenCombine(
                                                    queue.seek(at.partition(), committed, loop),
                                                    (same, _) -> same);
                                }
                            }
                            return done;
                        });
    }

    /**
     * The message is never delivered to the group again.
     *
     * @return true once that outlives kill -9; false if the receipt is none, or the message became
     *     visible again
     */
    public CompletionStage<Boolean> acknowledge(GroupId group, Topic topic, Receipt receipt) {
        return with(group, topic, queue -> queue.settle(receipt, false));
    }

    /** As {@link #acknowledge}, and the message goes to the group's dead letters. */
    public CompletionStage<Boolean> reject(GroupId group, Topic topic, Receipt receipt) {
        return with(group, topic, queue -> queue.settle(receipt, true));
    }

    /**
     * The message is visible again in {@code millis}. Earlier receipts of this delivery stay good.
     *
     * @return its new receipt; null where {@link #acknowledge} says false
     */
    public CompletionStage<@Nullable Receipt> changeInvisibleTime(
            GroupId group, Topic topic, Receipt receipt, long millis) {
        long now = Math.max(receipt.popMillis(), services.clock().wallMillis());
        return with(group, topic, queue -> queue.changeInvisibleTime(receipt, millis))
                .thenApply(
                        changed ->
                                changed
                                        ? new Receipt(
                                                receipt.partition(), receipt.offset(), now, millis)
                                        : null);
    }

    private CompletionStage<Boolean> with(
            GroupId group, Topic topic, Function<PopQueue, CompletionStage<Boolean>> action) {
        PopQueue queue = opened(open.get(new Key(group, topic.id())));
        return queue == null ? CompletableFuture.completedFuture(false) : action.apply(queue);
    }

    /**
     * If the group pops that topic, it begins anew at that offset; completes once that is durable.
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
                                popped.moved(); // a commit from before may have passed the seek
                            }
                        });
    }

    /**
     * How far a group is in one partition.
     *
     * @param offset the first message that it has not acknowledged; -1 if it has no offset
     * @param acknowledgedBeyond the number of later messages that it has acknowledged
     */
    public record Standing(long offset, long acknowledgedBeyond) {}

    /**
     * Returns how far a group is in each partition of a topic, whether it pops or pulls. The
     * committed offset alone would count everything behind one unacknowledged message as backlog.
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
                            if (all != null) { // otherwise the queue was just deleted
                                all.forEach(at -> addPopped(standings, at));
                            }
                            return standings;
                        },
                        executor);
    }

    /** A committed offset beyond the queue's means that the group has gone on by pulling. */
    private static void addPopped(Map<Integer, Standing> standings, TopicQueue.Position at) {
        long acknowledged = Math.max(0, at.endOffset() - at.firstUnsettled() - at.unsettled());
        standings.computeIfPresent(
                at.partition(),
                (_, known) ->
                        known.offset <= at.firstUnsettled()
                                ? new Standing(at.firstUnsettled(), acknowledged)
                                : known);
    }

    private CompletionStage<?> delete(GroupId group) {
        open.keySet().removeIf(key -> key.group.equals(group));
        return CompletableFuture.allOf(
                kernel.all(group.tenant()).stream()
                        .filter(queue -> queue.spec().name().startsWith(prefix(group)))
                        .map(
                                queue ->
                                        queue.delete(
                                                        false,
                                                        false,
                                                        services.context().scheduler()::execute)
                                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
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

    /** Call it while the plugin's loops still run. */
    @Override
    public void close() {
        closed = true;
        open.values().forEach(opening -> opening.thenAccept(PopQueue::close));
    }
}
