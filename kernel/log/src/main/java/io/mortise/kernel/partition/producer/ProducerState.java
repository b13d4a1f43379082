// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.partition.producer.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.producer.ProducerStates.Verdict;
import io.mortise.spi.broker.Partition.Producer;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** The state of one idempotent producer: its epoch and last five batches, as in Apache Kafka. */
public final class ProducerState {
    private static final int REMEMBERED = 5;

    static final int ENCODED_BYTES =
            Short.BYTES
                    + Integer.BYTES
                    + 2 * Long.BYTES
                    + Byte.BYTES
                    + REMEMBERED * (2 * Integer.BYTES + 2 * Long.BYTES);

    /** Indicates that the producer has no open transaction. */
    static final long NONE_OPEN = -1;

    /** The sequence number of a batch that has none, which the broker writes for a transaction. */
    private static final int NO_SEQUENCE = -1;

    /** The offset delta of a placeholder entry that only sets the next expected sequence number. */
    private static final int EMPTY = -1;

    /** The flag for {@link #joinedLate}, which is encoded in the same byte as the batch count. */
    private static final int JOINED_LATE = 0x80;

    private short epoch;
    private int coordinatorEpoch = -1;
    private long openFrom = NONE_OPEN;
    private long lastUseMillis;

    /** The last sequence number of each remembered batch, oldest first. */
    private final int[] lastSequences = new int[REMEMBERED];

    private final int[] deltas = new int[REMEMBERED];
    private final long[] lastOffsets = new long[REMEMBERED];
    private final long[] appendTimes = new long[REMEMBERED];
    private int count;

    /**
     * True if the first known batch was not the producer's first, so its earlier batches may never
     * have been appended.
     */
    private boolean joinedLate;

    ProducerState(short epoch) {
        this.epoch = epoch;
    }

    long lastUseMillis() {
        return lastUseMillis;
    }

    short epoch() {
        return epoch;
    }

    /** Returns the first offset of the open transaction, or {@link #NONE_OPEN} if there is none. */
    long openFrom() {
        return openFrom;
    }

    Producer describe(long id) {
        int lastSequence = count == 0 ? NO_SEQUENCE : lastSequences[count - 1];
        return new Producer(id, epoch, lastSequence, lastUseMillis, coordinatorEpoch, openFrom);
    }

    public void open(long firstOffset) {
        openFrom = firstOffset;
    }

    /**
     * Returns the last offset of the producer's latest batch below {@code end}. Returns -1 if only
     * markers are known, and {@link LastBatches#ANY} if no remembered batch is below {@code end}.
     */
    long lastOffsetBelow(long end) {
        for (int i = count - 1; i >= 0; i--) {
            if (lastOffsets[i] < end) {
                return lastOffsets[i];
            }
        }
        return count == 0 ? -1 : LastBatches.ANY;
    }

    /**
     * Validates the epochs of a transaction marker.
     *
     * @param transactionVersion the transaction protocol version; from version 2, each marker
     *     increments the producer epoch, so every transaction has its own epoch (KIP-890)
     */
    Verdict judge(short markerEpoch, int coordinator, int transactionVersion) {
        boolean raises = transactionVersion >= 2;
        boolean again = raises && markerEpoch == epoch && openFrom == NONE_OPEN;
        boolean last = raises && markerEpoch == epoch && markerEpoch == Short.MAX_VALUE;
        if (raises ? markerEpoch <= epoch && !again && !last : markerEpoch < epoch) {
            return Verdict.FENCED;
        }
        return coordinator < coordinatorEpoch ? Verdict.COORDINATOR_FENCED : Verdict.IN_ORDER;
    }

    /** Ends the open transaction and adopts the epochs of its marker. */
    void end(short markerEpoch, int coordinator, long nowMillis) {
        enter(markerEpoch);
        coordinatorEpoch = coordinator;
        openFrom = NONE_OPEN;
        lastUseMillis = nowMillis;
    }

    private void enter(short newEpoch) {
        if (newEpoch != epoch) {
            epoch = newEpoch;
            count = 0;
            joinedLate = false;
        }
    }

    /**
     * Marks the producer's earlier history as unknown. A retry of a batch older than those
     * remembered is then treated as lost instead of as a duplicate.
     */
    void joinLate() {
        joinedLate = true;
    }

    /**
     * Returns the state to use after all batches from {@code end} onwards were lost, which expects
     * the first lost batch next. Returns null if no remembered batch was lost.
     */
    @Nullable ProducerState withoutBatchesFrom(long end) {
        for (int i = 0; i < count; i++) {
            if (lastOffsets[i] >= end && lastSequences[i] != NO_SEQUENCE) {
                int first = sequenceAfter(lastSequences[i], -deltas[i]);
                var state = new ProducerState(epoch);
                state.lastSequences[0] = first - 1;
                state.deltas[0] = EMPTY;
                state.lastOffsets[0] = -1;
                state.count = 1;
                state.joinedLate = first > 0;
                state.lastUseMillis = lastUseMillis;
                return state;
            }
        }
        return null;
    }

    Verdict judge(short batchEpoch, int firstSequence, int delta, DuplicateBatch duplicate) {
        if (batchEpoch < epoch) {
            return Verdict.FENCED;
        }
        if (firstSequence == NO_SEQUENCE) {
            boolean tooEarly = batchEpoch > epoch && openFrom != NONE_OPEN;
            return tooEarly ? Verdict.NOT_TRANSACTIONAL : Verdict.IN_ORDER;
        }
        if (batchEpoch > epoch || count == 0) {
            return firstSequence == 0 ? Verdict.IN_ORDER : Verdict.OUT_OF_ORDER;
        }
        int lastSequence = sequenceAfter(firstSequence, delta);
        for (int i = 0; i < count; i++) {
            if (lastSequences[i] == lastSequence && deltas[i] == delta) {
                duplicate.baseOffset = lastOffsets[i] - delta;
                duplicate.endOffset = lastOffsets[i] + 1;
                duplicate.logAppendTimeMillis = appendTimes[i];
                return Verdict.DUPLICATE;
            }
        }
        return judgeNew(firstSequence, lastSequence);
    }

    private Verdict judgeNew(int firstSequence, int lastSequence) {
        int newest = lastSequences[count - 1];
        if (firstSequence == sequenceAfter(newest, 1)) {
            return Verdict.IN_ORDER;
        }
        int firstRemembered = sequenceAfter(lastSequences[0], -deltas[0]);
        int behind = (firstRemembered - lastSequence) & Integer.MAX_VALUE;
        if (behind == 0 || behind >= 1 << 30) {
            return Verdict.OUT_OF_ORDER;
        }
        return joinedLate ? Verdict.UNKNOWN : Verdict.FORGOTTEN_DUPLICATE;
    }

    /** Adds to a sequence number, wrapping from 2^31 - 1 to 0. */
    private static int sequenceAfter(int sequence, int steps) {
        return (sequence + steps) & Integer.MAX_VALUE;
    }

    void remember(
            short batchEpoch,
            int firstSequence,
            int delta,
            long lastOffset,
            long appendTimeMillis,
            long nowMillis) {
        enter(batchEpoch);
        if (count == REMEMBERED) {
            forgetOldest();
        }
        lastSequences[count] =
                firstSequence == NO_SEQUENCE ? NO_SEQUENCE : sequenceAfter(firstSequence, delta);
        deltas[count] = delta;
        lastOffsets[count] = lastOffset;
        appendTimes[count] = appendTimeMillis;
        count++;
        lastUseMillis = nowMillis;
    }

    private void forgetOldest() {
        count--;
        System.arraycopy(lastSequences, 1, lastSequences, 0, count);
        System.arraycopy(deltas, 1, deltas, 0, count);
        System.arraycopy(lastOffsets, 1, lastOffsets, 0, count);
        System.arraycopy(appendTimes, 1, appendTimes, 0, count);
    }

    void encode(ByteBuffer target) {
        target.putShort(epoch).putInt(coordinatorEpoch).putLong(openFrom);
        target.putLong(lastUseMillis).put((byte) (joinedLate ? count | JOINED_LATE : count));
        for (int i = 0; i < REMEMBERED; i++) {
            target.putInt(lastSequences[i]).putInt(deltas[i]);
            target.putLong(lastOffsets[i]).putLong(appendTimes[i]);
        }
    }

    static ProducerState decode(ByteBuffer source) {
        var state = new ProducerState(source.getShort());
        state.coordinatorEpoch = source.getInt();
        state.openFrom = source.getLong();
        state.lastUseMillis = source.getLong();
        int countAndFlag = source.get();
        state.count = countAndFlag & ~JOINED_LATE & 0xFF;
        state.joinedLate = (countAndFlag & JOINED_LATE) != 0;
        for (int i = 0; i < REMEMBERED; i++) {
            state.lastSequences[i] = source.getInt();
            state.deltas[i] = source.getInt();
            state.lastOffsets[i] = source.getLong();
            state.appendTimes[i] = source.getLong();
        }
        return state;
    }
}
