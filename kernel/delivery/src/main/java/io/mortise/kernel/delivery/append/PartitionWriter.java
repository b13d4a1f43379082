// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.PublisherIdentity;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;

/**
 * Combines the records that one event loop appends to one partition in an {@link AppendRound} into
 * one batch. Batches are queued here in order while the partition applies backpressure, the
 * previous append has no result yet, or another loop has a waiting batch with an earlier stamp.
 * Confined to that event loop.
 *
 * <p>If a batch is refused for a reason that may pass, so are all batches that were begun before
 * its publishers have learned of it. They can then retry their messages in the original order.
 */
public final class PartitionWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionWriter.class);
    private static final int FULL_BYTES = 256 * 1024;
    private static final int FIRST_BYTES = 1024;

    private final LoopTurn turn;
    private final AppendRound round;
    private final PartitionOrder order;
    private final Topic topic;
    private final int index;
    private final int fullBytes;
    private final BatchBuilder builder = new BatchBuilder();
    private final ArrayDeque<PendingBatch> blocked = new ArrayDeque<>();
    private final List<Runnable> waiting = new ArrayList<>();

    private final Runnable answered = this::answered;
    private final Placement placement = new Placement();
    private @Nullable PendingBatch open;

    /** A temporary refusal whose callbacks have not run yet, or null. */
    private @Nullable Refusal unreported;

    private int expectedBytes = FIRST_BYTES;
    private int rank;
    private boolean awaitsPartition;
    private long delayMillis;
    private boolean storesPublisher;

    /** Creates a writer for partition {@code index} of {@code topic}. */
    public PartitionWriter(AppendRound round, Topic topic, int index) {
        this.turn = round.turn();
        this.round = round;
        this.order = round.order().of(topic, index);
        this.topic = topic;
        this.index = index;
        this.fullBytes = Math.min(FULL_BYTES, maxBatchBytes(topic));
        topicChanged();
    }

    /** Reloads the topic's settings that apply to each message. */
    public void topicChanged() {
        try {
            delayMillis = Long.parseLong(topic.config(HeldMessages.DELAY_CONFIG));
            storesPublisher = PublisherIdentity.isStoredBy(topic);
        } catch (IllegalArgumentException e) {
            delayMillis = 0; // the topic does not support these configs
        }
    }

    /** Returns the topic's delay for messages that have no due time of their own. */
    public long delayMillis() {
        return delayMillis;
    }

    /** Returns true if the topic stores the publisher of each message. */
    public boolean storesPublisher() {
        return storesPublisher;
    }

    public Topic topic() {
        return topic;
    }

    private static int maxBatchBytes(Topic topic) {
        try {
            return Integer.parseInt(topic.config("max.message.bytes"));
        } catch (IllegalArgumentException e) {
            return FULL_BYTES; // the partition itself refuses oversized batches
        }
    }

    /** Returns the partition number. */
    public int index() {
        return index;
    }

    /**
     * Returns true if batches are waiting. The caller should then pause until {@link #whenOpen}
     * calls back.
     */
    public boolean blocked() {
        return !blocked.isEmpty();
    }

    /** Runs {@code task} once on the event loop when no batch is waiting any more. */
    public void whenOpen(Runnable task) {
        waiting.add(task);
    }

    /** Records {@code who} as the publisher of the last appended record. */
    public void by(PublishingClient who) {
        if (open != null) {
            open.by(who);
        }
    }

    /** Returns true if a waiting batch contains a record published by {@code who}. */
    boolean holds(PublishingClient who) {
        for (PendingBatch batch : blocked) {
            if (batch.holds(who)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Appends a record. All buffers are borrowed and copied.
     *
     * @param level the level at which {@code callback} is called: SEQUENCED or DURABLE
     * @param callback called once on the event loop, never before this method returns
     * @param sequenced notified of the record's offset before {@code callback} is called
     */
    public void append(
            PublishSequence sequence,
            long timestampMillis,
            byte[] key,
            int keyFrom,
            int keyLength,
            @Nullable ByteBuf value,
            ByteBuf headers,
            int headerCount,
            AckLevel level,
            @Nullable PublishCallback callback,
            @Nullable SequencedListener sequenced) {
        int valueLength = value == null ? 0 : value.readableBytes();
        int most =
                BatchBuilder.maxRecordBytes(
                        Math.max(0, keyLength), valueLength, headers.readableBytes());
        while ((open != null && builder.sizeBytes() + most > fullBytes)
                || !round.reserveRank(sequence.nextRank(round.number(), this))) {
            round.flush();
        }
        rank = Math.max(rank, sequence.nextRank(round.number(), this));
        sequence.appended(round.number(), this, rank);
        PendingBatch batch = open();
        builder.rank(rank);
        int delta =
                builder.append(
                        timestampMillis, key, keyFrom, keyLength, value, headers, headerCount);
        batch.add(delta, level, callback, sequenced);
        if (level == AckLevel.SEQUENCED) {
            round.addQos0();
        }
        turn.countMessage();
    }

    private PendingBatch open() {
        PendingBatch batch = open;
        if (batch == null) {
            batch =
                    new PendingBatch(
                            turn.buffers().directBuffer(expectedBytes), order.new Ticket(rank));
            open = batch;
            builder.begin(batch.bytes);
            round.add(this, batch.ticket);
        }
        return batch;
    }

    /** Stamps the open batch and appends it, or queues it behind those that wait. */
    void submitOpenBatch(long stamp) {
        PendingBatch batch = Objects.requireNonNull(open);
        open = null;
        rank = 0;
        int size = builder.finishStamped(stamp);
        expectedBytes = Math.clamp(2L * Integer.highestOneBit(size), FIRST_BYTES, FULL_BYTES);
        if (!blocked.isEmpty()) {
            blocked.add(batch);
            batch.ticket.park(retryOn(batch.ticket));
        } else if (!submit(batch)) {
            blocked.add(batch);
            turn.blocked(this);
        }
    }

    /**
     * Tries to append a batch. Returns false if it must wait for an earlier batch, for the append
     * result or for capacity.
     */
    private boolean submit(PendingBatch batch) {
        Runnable retry = retryOn(batch.ticket);
        if (!batch.ticket.awaitTurn(retry)) {
            return false;
        }
        try {
            awaitsPartition = !tryAppend(batch);
        } catch (RuntimeException | OutOfMemoryError e) {
            // Other loops wait until the ticket leaves its queue.
            String message = "cannot append to topic '" + topic.name() + "' partition " + index;
            fail(batch, new Refusal(Reason.INTERNAL_ERROR, message));
            LOG.error("Publishes are refused: {}", message, e);
        }
        if (awaitsPartition) {
            batch.ticket.park(retry);
        }
        return !awaitsPartition;
    }

    private Runnable retryOn(PartitionOrder.Ticket ticket) {
        return () -> executeOrLeave(this::retry, ticket);
    }

    /**
     * Runs a task on the event loop, or removes the ticket if the loop has terminated, so that
     * other loops can still append. Thread-safe.
     */
    private void executeOrLeave(Runnable task, PartitionOrder.Ticket ticket) {
        if (!turn.execute(task)) {
            ticket.leave();
        }
    }

    private boolean tryAppend(PendingBatch batch) {
        Refusal earlier = batch.inherited == null ? unreported : batch.inherited;
        if (earlier != null) {
            fail(batch, earlier, () -> {});
            return true;
        }
        Lock placing = batch.placing();
        if (placing == null) {
            return ask(batch) && settle(batch);
        }
        placing.lock();
        try {
            if (!ask(batch)) {
                return false;
            }
            batch.placed(topic, index, placement);
        } finally {
            placing.unlock();
        }
        return settle(batch);
    }

    private boolean ask(PendingBatch batch) {
        return topic.append(
                index,
                batch.bytes,
                Partition.Origin.BROKER,
                batch.wantsDurable() ? AckLevel.DURABLE : AckLevel.SEQUENCED,
                turn.loop(),
                batch.wantsDurable() ? batch : null,
                placement,
                answered);
    }

    /** Handles the append result, and returns false if the partition has no capacity. */
    private boolean settle(PendingBatch batch) {
        Refusal refusal = placement.refusal();
        if (refusal == null) {
            long baseOffset = placement.baseOffset();
            batch.ticket.appended(placement.endOffset());
            round.addCallback(() -> batch.sequenced(topic, index, baseOffset));
        } else if (refusal.reason() == Reason.BUSY) {
            topic.onCapacity(index, task -> executeOrLeave(task, batch.ticket), this::resume);
            return false;
        } else {
            fail(batch, refusal);
        }
        return true;
    }

    private void fail(PendingBatch batch, Refusal refusal) {
        if (refusal.reason().remedy() == Remedy.FIX_REQUEST) {
            fail(batch, refusal, () -> {});
        } else {
            unreported = refusal;
            fail(batch, refusal, this::passOnRefusal);
        }
    }

    private void fail(PendingBatch batch, Refusal refusal, Runnable beforeCallbacks) {
        batch.ticket.leave();
        round.addCallback(() -> batch.fail(turn.loop(), refusal, beforeCallbacks));
    }

    /** Limits the unreported refusal to the batches that exist now. */
    private void passOnRefusal() {
        for (PendingBatch batch : blocked) {
            batch.inherited = unreported;
        }
        if (open != null) {
            open.inherited = unreported;
        }
        unreported = null;
    }

    /** Called when the append result of the first waiting batch arrives. */
    private void answered() {
        PendingBatch batch = blocked.element();
        Lock placing = batch.placing();
        if (placing != null) {
            placing.lock();
            try {
                batch.placed(topic, index, placement);
            } finally {
                placing.unlock();
            }
        }
        if (settle(batch)) {
            blocked.remove();
            resume();
        }
    }

    private void retry() {
        if (blocked() && !awaitsPartition) {
            resume();
        }
    }

    private void resume() {
        awaitsPartition = false;
        while (blocked() && submit(blocked.element())) {
            blocked.remove();
        }
        List<Runnable> tasks = List.of();
        if (!blocked()) {
            turn.open(this);
            tasks = List.copyOf(waiting);
            waiting.clear();
        }
        round.runCallbacks();
        // Not run as round callbacks, because those can run in the middle of a publish.
        tasks.forEach(Runnable::run);
    }
}
