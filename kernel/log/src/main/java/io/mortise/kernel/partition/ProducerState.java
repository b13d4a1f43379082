// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.partition.ProducerStates.DuplicateBatch;
import io.mortise.kernel.partition.ProducerStates.Verdict;
import io.mortise.spi.broker.Partition.Producer;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** One idempotent producer: its epoch and its last five batches, as in Apache Kafka. */
final class ProducerState {
    private static final int REMEMBERED = 5;

    static final int ENCODED_BYTES =
            Short.BYTES
                    + Integer.BYTES
                    + 2 * Long.BYTES
                    + Byte.BYTES
                    + REMEMBERED * (2 * Integer.BYTES + 2 * Long.BYTES);

    /** No transaction is open. */
    static final long NONE_OPEN = -1;

    /** Of a batch that carries none: the broker's own on behalf of a transaction. */
    private static final int NO_SEQUENCE = -1;

    /** Of a batch without records, which only says what comes next. */
    private static final int EMPTY = -1;

    /** Beside the count in its byte. */
    private static final int JOINED_LATE = 0x80;

    private short epoch;
    private int coordinatorEpoch = -1;
    private long openFrom = NONE_OPEN;
    private long lastUseMillis;

    /** Newest last. */
    private final int[] lastSequences = new int[REMEMBERED];

    private final int[] deltas = new int[REMEMBERED];
    private final long[] lastOffsets = new long[REMEMBERED];
    private final long[] appendTimes = new long[REMEMBERED];
    private int count;

    /**
     * The first batch known was not the producer's first: what it sent before may never have been
     * placed.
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

    /** First offset of the open transaction; {@link #NONE_OPEN} if there is none. */
    long openFrom() {
        return openFrom;
    }

    Producer describe(long id) {
        int lastSequence = count == 0 ? NO_SEQUENCE : lastSequences[count - 1];
        return new Producer(id, epoch, lastSequence, lastUseMillis, coordinatorEpoch, openFrom);
    }

    void open(long firstOffset) {
        openFrom = firstOffset;
    }

    /**
     * Last offset of its last batch below {@code end}; -1 if only markers are known, {@link
     * LastBatches#ANY} if all that is remembered lies past it.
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
     * Judges a marker.
     *
     * @param transactionVersion from 2 on each transaction has an epoch of its own, which its
     *     marker has raised (KIP-890)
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

    /** The transaction is over. */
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

    /** Whatever is sent again from before the first batch known is taken for lost, not placed. */
    void joinLate() {
        joinedLate = true;
    }

    /**
     * What to expect of this producer where all from {@code end} on is gone: the first batch that
     * is. Null if that is not known.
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

    /** Sequence numbers go from 2^31 - 1 to 0. */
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
