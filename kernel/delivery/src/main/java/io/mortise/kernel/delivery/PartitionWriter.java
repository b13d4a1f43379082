// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;

/**
 * Joins what one loop appends to one partition within a turn into one batch, which gets its place
 * at the end of the turn. What a full partition refuses waits here, in order, until there is room,
 * and so does what follows a batch whose place is not known yet. Used on that loop only.
 */
public final class PartitionWriter {
    private static final int FULL_BYTES = 256 * 1024;
    private static final int FIRST_BYTES = 1024;

    private final LoopTurn turn;
    private final Topic topic;
    private final int index;
    private final int fullBytes;
    private final BatchBuilder builder = new BatchBuilder();
    private final ArrayDeque<PendingBatch> blocked = new ArrayDeque<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private final Runnable atEnd = this::flush;
    private final Runnable answered = this::answered;
    private final Placement placement = new Placement();
    private @Nullable PendingBatch open;
    private int expectedBytes = FIRST_BYTES;
    private boolean dirty;
    private long delayMillis;

    /** Writes to partition {@code index} of {@code topic}. */
    public PartitionWriter(LoopTurn turn, Topic topic, int index) {
        this.turn = turn;
        this.topic = topic;
        this.index = index;
        this.fullBytes = Math.min(FULL_BYTES, maxBatchBytes(topic));
        topicChanged();
    }

    /** Looks at the topic's configs again. */
    void topicChanged() {
        try {
            delayMillis = Long.parseLong(topic.config(HeldMessages.DELAY_CONFIG));
        } catch (IllegalArgumentException e) {
            delayMillis = 0; // of a topic that knows no such config
        }
    }

    /** How long the topic delays messages that name no time of their own. */
    long delayMillis() {
        return delayMillis;
    }

    Topic topic() {
        return topic;
    }

    private static int maxBatchBytes(Topic topic) {
        try {
            return Integer.parseInt(topic.config("max.message.bytes"));
        } catch (IllegalArgumentException e) {
            return FULL_BYTES; // the partition refuses what is too large for it
        }
    }

    /** Partition number. */
    public int index() {
        return index;
    }

    /** Whether appends wait for room; then do not bring more before {@link #whenOpen}. */
    public boolean blocked() {
        return !blocked.isEmpty();
    }

    /** Runs {@code task} once on the loop when nothing waits any more. */
    public void whenOpen(Runnable task) {
        waiting.add(task);
    }

    /** What was appended last is {@code who}'s. */
    void by(Publishing who) {
        if (open != null) {
            open.by(who);
        }
    }

    /** Whether something of {@code who} waits for room. */
    boolean holds(Publishing who) {
        for (PendingBatch batch : blocked) {
            if (batch.holds(who)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Appends a record; everything is borrowed and copied.
     *
     * @param level when {@code callback} is told: SEQUENCED or DURABLE
     * @param callback told once, on the loop, never before this returns
     * @param sequenced told of the record's place before {@code callback}
     */
    public void append(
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
        if (open != null && builder.sizeBytes() + most > fullBytes) {
            flush();
        }
        PendingBatch batch = open();
        int delta =
                builder.append(
                        timestampMillis, key, keyFrom, keyLength, value, headers, headerCount);
        batch.add(delta, level, callback, sequenced);
        turn.countMessage();
    }

    private PendingBatch open() {
        PendingBatch batch = open;
        if (batch == null) {
            batch = new PendingBatch(turn.buffers().directBuffer(expectedBytes));
            open = batch;
            builder.begin(batch.bytes);
            if (!dirty) {
                dirty = true;
                turn.atEnd(atEnd);
            }
        }
        return batch;
    }

    /** Gives what was appended its place, or queues it behind what waits. */
    void flush() {
        dirty = false;
        PendingBatch batch = open;
        if (batch == null) {
            return;
        }
        open = null;
        int size = builder.finish();
        expectedBytes = Math.clamp(2L * Integer.highestOneBit(size), FIRST_BYTES, FULL_BYTES);
        if (!blocked.isEmpty()) {
            blocked.add(batch);
        } else if (!submit(batch)) {
            blocked.add(batch);
            turn.blocked(this);
        }
    }

    /**
     * @return false if the batch must wait, for an answer or for room
     */
    private boolean submit(PendingBatch batch) {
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

    /** Does as the answer says; returns false if the partition is full. */
    private boolean settle(PendingBatch batch) {
        Refusal refusal = placement.refusal();
        if (refusal == null) {
            batch.sequenced(topic, index, placement.baseOffset());
        } else if (refusal.reason() == Reason.BUSY) {
            topic.onCapacity(index, turn.loop(), this::retry);
            return false;
        } else {
            batch.fail(turn.loop(), refusal);
        }
        return true;
    }

    /** The answer to the first batch that waits has come. */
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
            retry();
        }
    }

    private void retry() {
        while (!blocked.isEmpty()) {
            if (!submit(blocked.element())) {
                return;
            }
            blocked.remove();
        }
        turn.open(this);
        List<Runnable> tasks = List.copyOf(waiting);
        waiting.clear();
        for (Runnable task : tasks) {
            task.run();
        }
    }
}
