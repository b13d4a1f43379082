// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.codec.RecordSlices;
import io.mortise.protocol.kafka.session.EmptyRanges;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Tracing;

import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/**
 * One partition of a fetch: what was asked, what was found so far, and in a session what the client
 * was told before. Keeps nothing of the request: a session outlives it. Event loop.
 */
final class FetchSlot {
    private static final int ANY_EPOCH = -1;
    private static final long UNKNOWN = -1;

    private record Watch(Partition log, Visibility sees, Registration registration) {}

    private final FetchedTopic topic;
    private final int index;

    // asked
    private int currentLeaderEpoch;
    private int lastFetchedEpoch;
    private long fetchOffset;
    private int maxBytes;

    // found
    private @Nullable Partition partition;
    private Errors error = Errors.NONE;
    private @Nullable EpochEndOffset diverging;
    private @Nullable RecordSlices records;
    private long recordsEnd;
    private EmptyRanges.@Nullable Range skipped;
    private Visibility sees = Visibility.COMMITTED;
    private long seenEnd;
    private int seenEpoch;

    private @Nullable Watch watch;

    // told
    private long toldHighWatermark = UNKNOWN;
    private long toldLogStart = UNKNOWN;
    private Errors toldError = Errors.NONE;

    FetchSlot(FetchedTopic topic, FetchPartition asked) {
        this.topic = topic;
        this.index = asked.partition();
        ask(asked);
    }

    /** The client asks for something else of the same partition. */
    void ask(FetchPartition asked) {
        currentLeaderEpoch = asked.currentLeaderEpoch();
        lastFetchedEpoch = asked.lastFetchedEpoch();
        fetchOffset = asked.fetchOffset();
        maxBytes = asked.partitionMaxBytes();
        toldError = Errors.NONE;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** Returns the fetch offset, or the end of the empty batches that begin there. */
    long readOffset() {
        return skipped == null ? fetchOffset : skipped.end();
    }

    /** Skips empty batches at the fetch offset. Null skips nothing. */
    void skip(EmptyRanges.@Nullable Range range) {
        skipped = range;
    }

    int maxBytes() {
        return maxBytes;
    }

    void fail(Errors found) {
        error = found;
    }

    /** Null if there is nothing to read or wait for: an error, or a log that went another way. */
    @Nullable Partition readable() {
        return error == Errors.NONE && diverging == null ? partition : null;
    }

    /** Whether to answer at once, whatever the bytes: an error that was not told yet. */
    boolean settled() {
        return diverging != null || error != toldError;
    }

    /** Looks at topic, epochs and bounds before a read. */
    void check(Visibility visibility) {
        sees = visibility;
        skipped = null;
        diverging = null;
        partition = null;
        error = topic.error();
        Topic found = topic.topic();
        if (found == null) {
            return;
        }
        if (index < 0 || index >= found.partitionCount()) {
            error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            return;
        }
        Partition log = found.partition(index);
        partition = log;
        if (log == null) {
            error = Errors.NOT_LEADER_OR_FOLLOWER;
        } else {
            check(log);
        }
    }

    private void check(Partition log) {
        seenEnd = end(log);
        seenEpoch = log.leaderEpoch();
        error = PartitionLookup.epochError(log, currentLeaderEpoch);
        if (error == Errors.NONE && !checkDivergence(log)) {
            if (fetchOffset < log.logStartOffset() || fetchOffset > log.logEndOffset()) {
                error = Errors.OFFSET_OUT_OF_RANGE;
            }
        }
    }

    /** KIP-595: the client's last batch may be of a history that was cut off. */
    private boolean checkDivergence(Partition log) {
        if (lastFetchedEpoch == ANY_EPOCH) {
            return false;
        }
        Partition.EpochEnd end = log.endOffsetOf(lastFetchedEpoch);
        if (end.leaderEpoch() < lastFetchedEpoch || end.endOffset() < fetchOffset) {
            diverging =
                    new EpochEndOffset().setEpoch(end.leaderEpoch()).setEndOffset(end.endOffset());
        }
        return diverging != null;
    }

    /** Whether something became visible, or the leadership changed, since {@link #check}. */
    boolean moved() {
        Partition log = readable();
        return log != null && (end(log) != seenEnd || log.leaderEpoch() != seenEpoch);
    }

    /** Tells {@code targets} when the log that {@link #check} found moves, unless it does so. */
    void watch(Executor loop, FetchTargets targets) {
        Partition log = readable();
        if (watch != null && watch.log().equals(log) && watch.sees() == sees) {
            return;
        }
        unwatch();
        if (log != null) {
            watch = new Watch(log, sees, log.onAdvance(sees, loop, _ -> targets.advanced(this)));
        }
    }

    void unwatch() {
        if (watch != null) {
            watch.registration().close();
            watch = null;
        }
    }

    /** What was found is not handed out if the topic may not be read any more. */
    void mindTopic() {
        if (topic.error() != Errors.NONE) {
            error = topic.error();
            releaseRecords();
        }
    }

    /** One past the last offset that the client may see. */
    long end(Partition log) {
        return sees == Visibility.STABLE ? log.lastStableOffset() : log.highWatermark();
    }

    /**
     * @param end one past the last offset of what was found
     */
    void take(RecordSlices found, long end) {
        records = found;
        recordsEnd = end;
    }

    /** How many offsets the records that were found span, from the one that was asked for. */
    long offsetsFound() {
        return records == null ? 0 : recordsEnd - readOffset();
    }

    void releaseRecords() {
        RecordSlices held = records;
        records = null;
        if (held != null) {
            held.release();
        }
    }

    /** Whether an incremental answer tells of it (KIP-227): records, errors, moved bounds. */
    boolean isNews() {
        Partition log = partition;
        return records != null
                || skipped != null
                || diverging != null
                || error != Errors.NONE
                || log == null
                || log.highWatermark() != toldHighWatermark
                || log.logStartOffset() != toldLogStart;
    }

    /** Tells of the records that {@link #answer} will hand over. */
    void trace(Tracing tracing, Tracing.Peer peer) {
        Topic known = topic.topic();
        if (records != null && known != null) {
            tracing.fetched(peer, known.name(), index, records.lease(), fetchOffset);
        }
    }

    /**
     * Adds the partition to the response, which takes the records.
     *
     * @param acceptsEmptyBatch whether an empty batch may be sent by itself, so that the client
     *     advances past the skipped offsets
     */
    void answer(FetchResponseData response, boolean acceptsEmptyBatch) {
        Partition log = error == Errors.NONE ? partition : null;
        toldError = error;
        toldHighWatermark = log == null ? UNKNOWN : log.highWatermark();
        toldLogStart = log == null ? UNKNOWN : log.logStartOffset();
        PartitionData data =
                new PartitionData()
                        .setPartitionIndex(index)
                        .setErrorCode(error.code())
                        .setHighWatermark(toldHighWatermark)
                        .setLastStableOffset(log == null ? UNKNOWN : log.lastStableOffset())
                        .setLogStartOffset(toldLogStart)
                        .setRecords(records == null ? MemoryRecords.EMPTY : records);
        if (records == null && skipped != null && log != null && acceptsEmptyBatch) {
            data.setRecords(MemoryRecords.readableRecords(skipped.lastBatch().duplicate()));
        }
        if (diverging != null) {
            data.setDivergingEpoch(diverging);
        }
        if (sees == Visibility.STABLE) {
            data.setAbortedTransactions(log == null || records == null ? List.of() : aborted(log));
        }
        records = null;
        topic.answerIn(response).partitions().add(data);
    }

    /** Whose records the client is to pass over. */
    private List<AbortedTransaction> aborted(Partition log) {
        return log.abortedTransactions(readOffset(), recordsEnd).stream()
                .map(
                        it ->
                                new AbortedTransaction()
                                        .setProducerId(it.producerId())
                                        .setFirstOffset(it.firstOffset()))
                .toList();
    }
}
