// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.feed.BacklogMerge;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Dispatches a queue's ready messages to its consumers. Active messages and dead letters have
 * separate dispatchers. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Dispatcher implements CatchUpRequests.Host {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    private static final long PAUSE_NANOS = 1_000_000;
    private static final int NOT_MERGING = -1;

    /** A request for one message waits about 3 s for a partition that may be opening. */
    private static final int MAX_PAUSES_FOR_PARTITION = 3_000;

    private final QueueState queue;
    private final Consumers consumers;

    private final PendingSources<MessageSource> waiting = new PendingSources<>();

    private final BacklogMerge merge;
    private final Consumer<ReadyQueue> addToMerge;
    private final DeathOrder deaths = new DeathOrder();

    /** The lowest priority of the ready queues that are in the merge. */
    private int mergedPriority = NOT_MERGING;

    /** Null until a message is skipped. */
    private @Nullable SkippedMessages skipped;

    private Scanner scans = Scanner.NONE;

    /** Null until the first request. */
    private @Nullable CatchUpRequests catchUps;

    private int pausesForPartition;
    private boolean retrying;
    private boolean scheduled;
    private boolean pausing;
    private boolean trimming;
    private boolean warnedOfDeathOrder;

    Dispatcher(QueueState queue, Consumers consumers) {
        this.queue = queue;
        this.consumers = consumers;
        this.merge =
                new BacklogMerge(
                        queue.executor().delivery(),
                        queue.owner(),
                        this::scheduleDispatch,
                        _ -> {});
        this.addToMerge = merge::add;
    }

    public Scanner scans() {
        return scans;
    }

    void setScans(Scanner scans) {
        this.scans = scans;
    }

    /** Returns true if a consumer or browser may want a message that has just become ready. */
    public boolean hasDemand() {
        return scans.isActive() || consumers.room();
    }

    /** See {@link CatchUpRequests#add}. */
    void catchUp(Attachment attachment, Runnable then) {
        if (queue.ended()) {
            then.run();
            return;
        }
        if (catchUps == null) {
            catchUps = new CatchUpRequests(queue.executor(), this);
        }
        catchUps.add(attachment, then);
    }

    @Override
    public void afterAppended(Runnable then) {
        queue.owner().afterAppended(then);
    }

    @Override
    public boolean lacksPartition() {
        return unavailablePartition() != null;
    }

    @Override
    public boolean hasInTransitExcept(Attachment asking) {
        return consumers.haveInTransitExcept(asking);
    }

    private boolean hasCatchUps() {
        return catchUps != null && !catchUps.isEmpty();
    }

    public Consumers consumers() {
        return consumers;
    }

    /** Returns true if this dispatcher has no consumers and no pending work. */
    boolean unused() {
        return isIdle() && !scheduled && consumers.none() && !scans.isActive() && !hasCatchUps();
    }

    /** Registers a source for dispatching if it has pending work. */
    public void waits(MessageSource source) {
        waiting.add(source);
        if (mergedPriority != NOT_MERGING) {
            source.collect(mergedPriority, addToMerge);
        }
    }

    /** Called when a source has lost a ready message. */
    void changed(MessageSource source) {
        waiting.changed(source);
    }

    /** Has the next run look at every source. */
    void allChanged() {
        waiting.all().forEach(waiting::changed);
    }

    private boolean isIdle() {
        return waiting.all().isEmpty();
    }

    /** Removes a source whose partition the queue no longer reads. */
    public void forget(MessageSource source) {
        scans.forgetAll(source);
        if (source.listed) {
            waiting.remove(source);
            source.collect(0, ReadyQueue::leaveMerge);
            scheduleDispatchIfWaiting();
        }
    }

    /**
     * Returns the source with the oldest ready message of the highest priority, or null if no
     * message is ready.
     */
    @Nullable MessageSource head() {
        int priority = highest();
        MessageSource oldest = null;
        long least = Long.MAX_VALUE;
        for (MessageSource each : waiting.all()) {
            long arrival = each.headArrival();
            if (arrival < least && each.top() >= priority) {
                least = arrival;
                oldest = each;
            }
        }
        return oldest;
    }

    /** Schedules a dispatch run if any source has pending work. */
    public void scheduleDispatchIfWaiting() {
        if (!isIdle() || hasCatchUps()) {
            scheduleDispatch();
        }
    }

    /** Schedules a dispatch run unless one is already scheduled. */
    @Override
    public void scheduleDispatch() {
        if (!scheduled && !queue.ended()) {
            scheduled = true;
            queue.executor().execute(this::pump);
        }
    }

    /** Schedules a dispatch run after a short pause. */
    public void resumeAfterPause() {
        if (!pausing) {
            pausing = true;
            queue.executor()
                    .later(
                            () -> {
                                pausing = false;
                                scheduleDispatch();
                            },
                            PAUSE_NANOS);
        }
    }

    /** Schedules a dispatch run after the retry delay of reads. */
    void retryLater() {
        if (!retrying) {
            retrying = true;
            queue.executor()
                    .delivery()
                    .later(
                            () -> {
                                retrying = false;
                                scheduleDispatch();
                            });
        }
    }

    private void pump() {
        scheduled = false;
        if (queue.ended()) {
            return;
        }
        if (skipped != null) {
            skipped.offerAgainIfRulesChanged();
        }
        queue.executor().delivery().beginBacklogRun(queue.owner());
        boolean more = queue.isFifo() ? dispatchInOrder() : dispatchInTurn();
        if (scans.isActive()) {
            more |= scans.run(lines());
        }
        queue.executor().delivery().endRun();
        if (catchUps != null) {
            catchUps.check();
        }
        if (more) {
            scheduleDispatch();
        } else if (consumers.awaitAnswer()) {
            answerTakes();
        }
    }

    /**
     * A queue must not appear empty while a partition that may hold its messages is unavailable.
     */
    private void answerTakes() {
        String partition = unavailablePartition();
        if (partition == null) {
            pausesForPartition = 0;
            if (nothingReady()) {
                consumers.answer(null);
            } else {
                consumers.answerExhaustedSelections();
            }
        } else if (pausesForPartition < MAX_PAUSES_FOR_PARTITION
                || waiting.all().stream().anyMatch(MessageSource::isReading)) {
            pausesForPartition += pausing ? 0 : 1;
            resumeAfterPause();
        } else {
            consumers.answer(
                    new Refusal(
                            Reason.STORAGE_UNAVAILABLE,
                            queue.owner()
                                    + " may have messages in "
                                    + partition
                                    + ", which is unavailable"));
        }
    }

    /** Names a partition of this node that may hold messages and is not open, or returns null. */
    private @Nullable String unavailablePartition() {
        List<PartitionKey> keys = new ArrayList<>();
        waiting.all().forEach(source -> keys.add(source.key()));
        queue.executor()
                .delivery()
                .feeds()
                .absent(queue.owner()::mayMatchIn, (_, key) -> keys.add(key));
        for (PartitionKey key : keys) {
            Topic topic = queue.executor().services().topics().find(key.topic());
            if (topic != null
                    && topic.partition(key.index()) == null
                    && topic.ledHere(key.index())
                    && queue.reads(key)) {
                return "topic '" + topic.name() + "' partition " + key.index();
            }
        }
        return null;
    }

    /** Lets each source search its log, expire messages and deliver them. */
    private boolean dispatchInTurn() {
        mergeFrom(NOT_MERGING);
        int highest = highest();
        return waiting.stepAll(
                next -> next.step(next.top() >= highest && consumers.room() && !queue.full()));
    }

    private void mergeFrom(int priority) {
        if (priority != mergedPriority) {
            mergedPriority = priority;
            merge.clear();
            if (priority != NOT_MERGING) {
                waiting.all().forEach(source -> source.collect(priority, addToMerge));
            }
        }
    }

    private boolean dispatchInOrder() {
        merge.reset();
        trimming =
                !isIdle()
                        && waiting.all().iterator().next().isActive()
                        && queue.limits().overflows();
        boolean searching = hasSeveralSources() && isSearching();
        int priority = highest();
        boolean more = false;
        if (!searching && (trimming || (consumers.room() && !queue.full()))) {
            mergeFrom(priority);
            more = deaths.first() == null ? merge.run() : dispatchDeaths();
        }
        long ready = queue.limits().ready();
        more |= waiting.stepUnfinished();
        return more
                || ready != queue.limits().ready()
                || (searching && !isSearching())
                || highest() != priority;
    }

    private boolean dispatchDeaths() {
        for (DeathOrder.Death next = deaths.first(); next != null; next = deaths.first()) {
            if (!next.line().step()) {
                return !next.equals(deaths.first());
            }
        }
        return true;
    }

    /** Returns the order of dead letters, which is empty for active messages. */
    public DeathOrder deaths() {
        return deaths;
    }

    /** Called before a dead letter is added to its ready queue. */
    public void died(ReadyQueue line, long offset, DeathReason reason) {
        if (!queue.isFifo() || deaths.add(line, offset, reason, !isIdle())) {
            return;
        }
        // Messages expire and overflow in append order anyway.
        if (reason != DeathReason.EXPIRED
                && reason != DeathReason.OVERFLOW
                && !warnedOfDeathOrder) {
            warnedOfDeathOrder = true;
            LOG.warn(
                    "Dead letters of {} leave in the order of publishing, not of their rejection,"
                        + " while more than {} wait or while they wait behind expired, retried or"
                        + " recovered ones",
                    queue.owner(),
                    DeathOrder.MAX_DEATHS);
        }
    }

    /** Returns the ready queues that have messages. */
    List<ReadyQueue> lines() {
        List<ReadyQueue> lines = new ArrayList<>();
        waiting.all().forEach(source -> source.collect(0, lines::add));
        return lines;
    }

    boolean hasSeveralSources() {
        return waiting.all().size() > 1;
    }

    /** Returns true if a partition may have earlier messages than those that are known. */
    public boolean isSearching() {
        return !isIdle() && waiting.anyUnfinished(MessageSource::isSearching);
    }

    /**
     * Returns true if messages are being read to be dropped, because the queue is over its limit.
     */
    public boolean isTrimming() {
        return trimming;
    }

    /** Returns true if no message of another ready queue must be delivered before this one. */
    boolean isNext(ReadyQueue line, RecordView record) {
        return !queue.isFifo() || merge.admits(line, record);
    }

    /**
     * Skips a message that no consumer accepts, and returns true if so. The message stays ready,
     * unless the queue drops such messages.
     */
    public boolean skip(ReadyQueue line, RecordView record) {
        if (dropIfUnreadable(line, record)) {
            return true;
        }
        if (!queue.isFifo() || !consumers.room()) {
            return false;
        }
        if (!consumers.nobodyAccepts(record) || !line.skip(record)) {
            consumers.answerBlockedBy(record);
            return false;
        }
        consumers.skipped(record);
        if (skipped == null) {
            skipped = new SkippedMessages(queue.executor(), queue.owner().toString(), queue::ended);
        }
        skipped.add(line, record);
        return true;
    }

    /** Drops a ready message that was denied after its arrival, and returns true if so. */
    boolean dropIfUnreadable(ReadyQueue line, RecordView record) {
        if (!queue.drops(record)) {
            return false;
        }
        line.remove(record.offset());
        line.source().done(record.offset());
        return true;
    }

    /** Returns true if the next run must offer the skipped messages before any later one. */
    boolean skippedComeFirst() {
        return skipped != null && skipped.isOutdated();
    }

    /** Called when a new consumer may accept the skipped messages. */
    void offerSkippedAgain() {
        if (skipped != null) {
            skipped.offerAgain();
        }
    }

    boolean hasSkipped() {
        return skipped != null && !skipped.isEmpty();
    }

    void firstMessageChanged() {
        scans.firstMessageChanged();
        merge.reset();
    }

    /**
     * Returns true if a dead letter must wait, because partitions expire messages independently.
     */
    public boolean mayHaveExpiredBefore(RecordView dead) {
        return queue.options().messageTtlMillis() >= 0
                && queue.isFifo()
                && (isSearching()
                        || lines().stream()
                                .anyMatch(line -> line.mayHaveExpiredBefore(dead.mergeKey())));
    }

    /** Returns true if no message can be delivered to the consumers without a selector. */
    boolean nothingReady() {
        for (MessageSource each : waiting.all()) {
            if (!each.isBlocked() && !hasOnlySkipped(each)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasOnlySkipped(MessageSource source) {
        if (skipped == null || source.isSearching()) {
            return false;
        }
        List<ReadyQueue> lines = new ArrayList<>();
        source.collect(0, lines::add);
        return !lines.isEmpty() && lines.stream().noneMatch(ReadyQueue::hasRecords);
    }

    /** Returns true if a message of the given source may be delivered now. */
    boolean handsOut(MessageSource source) {
        return source.top() >= highest() && consumers.room() && !queue.full();
    }

    private int highest() {
        int highest = 0;
        if (queue.options().maxPriority() > 0) {
            for (MessageSource each : waiting.all()) {
                highest = Math.max(highest, each.top());
            }
        }
        return highest;
    }

    /** Closes the consumers and drops pending work because the queue has ended. */
    void end(Refusal reason) {
        consumers.end(reason);
        scans.end(reason);
        if (catchUps != null) {
            catchUps.completeAll();
        }
        waiting.clear();
        mergeFrom(NOT_MERGING);
    }

    /**
     * Reads behind the queue's first message, for selectors and browsers. The defaults do nothing.
     */
    public interface Scanner {
        /** The scanner of a queue that has had neither. */
        Scanner NONE = new Scanner() {};

        /** Returns true if a browser or a consumer with a selector is attached. */
        default boolean isActive() {
            return false;
        }

        /** Returns true if {@link #forget} must be called for each message that leaves. */
        default boolean tracksMessages() {
            return false;
        }

        /** Runs each scan once, and returns true if another run should follow immediately. */
        default boolean run(List<ReadyQueue> lines) {
            return false;
        }

        /**
         * Called when a partition has a new first message, which reads in progress must not
         * overtake.
         */
        default void firstMessageChanged() {}

        /** Has the browsers look again at the messages that they passed as expired. */
        default void timeToLiveChanged() {}

        /** Called when a message has left the active messages. */
        default void forget(MessageSource source, long offset) {}

        /** Called when the queue no longer reads the partition of a source. */
        default void forgetAll(MessageSource source) {}

        /** Called when an active message was copied to another offset. */
        default void moved(MessageSource from, long offset, MessageSource to, long there) {}

        /** Stops all scans and closes the browsers, because the queue has ended. */
        default void end(Refusal reason) {}
    }
}
