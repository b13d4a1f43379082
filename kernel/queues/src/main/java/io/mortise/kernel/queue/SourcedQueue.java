// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.Leases;
import io.mortise.kernel.queue.backlog.Stragglers;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.kernel.queue.store.StoredQueue;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueLease;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.TopicQueue;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The thread-safe handle of a queue over a topic or over one of its partitions. */
final class SourcedQueue extends NamedQueue implements TopicQueue {
    private final QueueSource source;

    SourcedQueue(QueueReader reader, QueueSource source) {
        super(reader);
        this.source = source;
    }

    /** Starts a new queue at the given offsets, by partition index. */
    void begin(Topic topic, Map<Integer, Long> starts, QueueStateWriter.Confirmation then) {
        var everything =
                new AddressFilter(
                        TopicNames.keyIsAddress(topic.name()) ? "#" : topic.name() + "/#");
        state().executor().execute(() -> reader().begin(everything, starts, then));
    }

    @Override
    public QueueSource source() {
        return source;
    }

    /**
     * Also deletes the queue if its topic was deleted, and drops the messages that retention
     * removed.
     */
    @Override
    void tidy() {
        QueueExecutor executor = state().executor();
        if (executor.services().topics().find(source.topic()) == null) {
            delete(false, false, executor::execute);
        } else {
            executor.execute(this::forgetDeleted);
            super.tidy();
        }
    }

    private void forgetDeleted() {
        for (Backlog each : reader().backlogs().busy()) {
            Feed feed = each.progress().feed();
            if (feed != null && !state().ended()) {
                each.active().lines().remove(0, feed.partition().logStartOffset());
            }
        }
    }

    @Override
    public CompletionStage<List<Position>> positions(Executor executor) {
        return ask(
                executor,
                reply -> {
                    forgetDeleted();
                    reply.complete(
                            feeds().stream()
                                    .map(this::position)
                                    .sorted(Comparator.comparingInt(Position::partition))
                                    .toList());
                });
    }

    private List<Feed> feeds() {
        return reader().filters().feeds().stream().filter(it -> state().reads(it.key())).toList();
    }

    private Position position(Feed feed) {
        Backlog backlog = reader().backlog(feed.key());
        Partition log = feed.partition();
        long end = log.highWatermark();
        long unread = Math.max(backlog.progress().looked(), log.logStartOffset());
        long unsettled = backlog.active().size();
        long first = new Stragglers(backlog).nextAlive(0);
        Offsets done = backlog.progress().doneBefore();
        for (long at = done.next(unread); at >= 0 && at < end; at = done.next(at + 1)) {
            if (at == unread) {
                unread++;
            } else {
                unsettled--;
            }
        }
        unread = Math.min(unread, end);
        long open = log.lastStableOffset(); // An open transaction may still commit here.
        if (open >= state().uncommittedFrom()) {
            open = end;
        }
        long toCome = Math.min(Math.max(open, backlog.progress().first()), unread);
        return new Position(
                log.index(),
                first < 0 ? toCome : Math.min(first, toCome),
                unsettled + end - unread,
                end);
    }

    @Override
    public CompletionStage<Void> seek(int partition, long offset, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> {
                    for (Feed feed : feeds()) {
                        if (feed.key().index() == partition) {
                            reader().seek(feed, offset);
                            reader().writer().writeSnapshot();
                            reader().writer().whenDurable(it -> complete(reply, null, it));
                            return;
                        }
                    }
                    reply.refuse(
                            Reason.NOT_READY,
                            "queue '" + spec().name() + "' does not read partition " + partition);
                });
    }

    @Override
    public boolean readsUncommitted() {
        return state().readsUncommitted();
    }

    @Override
    public CompletionStage<Void> readUncommitted(boolean enabled, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> {
                    if (source.partition() < 0) {
                        reply.refuse(
                                Reason.UNSUPPORTED,
                                "queue '"
                                        + spec().name()
                                        + "' reads more than one partition, so it cannot read"
                                        + " uncommitted records");
                        return;
                    }
                    if (enabled != readsUncommitted()) {
                        Backlog backlog =
                                reader().backlog(
                                                new PartitionKey(
                                                        source.topic(), source.partition()));
                        state().readUncommittedFrom(
                                        enabled
                                                ? backlog.progress().looked()
                                                : StoredQueue.COMMITTED_ONLY);
                        reader().writer().writeSnapshot();
                    }
                    reader().writer().whenDurable(it -> complete(reply, null, it));
                });
    }

    @Override
    public CompletionStage<QueueLease.Result> renewLease(
            QueueLease lease, long millis, Executor executor) {
        return changeLease(lease, leases -> leases.renew(lease.offset(), millis), executor);
    }

    @Override
    public CompletionStage<QueueLease.Result> endLease(
            QueueLease lease, QueueLease.Outcome outcome, Executor executor) {
        return changeLease(lease, leases -> leases.end(lease.offset(), outcome), executor);
    }

    private CompletionStage<QueueLease.Result> changeLease(
            QueueLease lease, Consumer<Leases> change, Executor executor) {
        return ask(
                executor,
                reply -> {
                    QueueLease.Result result = apply(lease, change);
                    reader().writer().whenDurable(it -> complete(reply, result, it));
                });
    }

    private QueueLease.Result apply(QueueLease lease, Consumer<Leases> change) {
        long offset = lease.offset();
        Backlog backlog =
                reader().backlogs().get(new PartitionKey(source.topic(), lease.partition()));
        if (backlog == null || offset < 0) {
            return QueueLease.Result.EXPIRED;
        }
        Leases leases = backlog.active().leases();
        if (leases != null && leases.contains(lease)) {
            change.accept(leases);
            state().dispatcher().scheduleDispatchIfWaiting();
            return QueueLease.Result.APPLIED;
        }
        boolean read = offset < backlog.progress().looked() || backlog.doneBefore(offset);
        return read && new Stragglers(backlog).nextAlive(offset) != offset
                ? QueueLease.Result.ALREADY_SETTLED
                : QueueLease.Result.EXPIRED;
    }

    @Override
    public void interruptLeases() {
        state().executor()
                .execute(() -> reader().backlogs().busy().forEach(SourcedQueue::interrupt));
    }

    private static void interrupt(Backlog backlog) {
        Leases leases = backlog.active().leases();
        if (leases != null) {
            leases.interrupt();
        }
    }

    @Override
    public CompletionStage<Void> addFilter(QueueFilter filter, Executor executor) {
        return refuseFilter(executor);
    }

    @Override
    public CompletionStage<Void> removeFilter(QueueFilter filter, Executor executor) {
        return refuseFilter(executor);
    }

    private CompletionStage<Void> refuseFilter(Executor executor) {
        RepliedStage<Void> reply = new RepliedStage<>(executor);
        reply.refuse(
                Reason.UNSUPPORTED,
                "queue '"
                        + spec().name()
                        + "' receives all messages of its topic and does not support filters");
        return reply.stage();
    }
}
