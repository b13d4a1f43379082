// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.simulation.SentBatch.Content;
import io.mortise.simulation.SentBatch.Kind;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.record.BatchHeader;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The expected log of a replicated partition, built only from what clients can observe.
 *
 * <p>It is the log of the leader with the highest epoch. A new leader may cut off the end of it,
 * but never below an offset that was acknowledged or that any node has shown as committed. Appends
 * of a deposed leader do not enter it, so acknowledging or serving one is a violation. {@link
 * PartitionHistory} cannot express this, because it assumes one leader at a time.
 */
final class PartitionModel {
    /** A batch and the offsets that a leader has assigned to it. */
    record Placed(long base, long end, int epoch, long orderStamp, SentBatch batch) {}

    private final String name;
    private final TopicModel.Policy policy;
    private final NavigableMap<Long, Placed> log = new TreeMap<>();

    /** The base offsets of the batches that a thinning may delete. */
    private final Set<Long> thinned = new HashSet<>();

    private int epoch = -1;
    private long end;
    private long committedEnd;

    /** The start offset that the cluster is known to have committed. */
    private long committedStart;

    private long requestedStart;

    /** Records below this offset may be in a memory engine, which a replica loses at a restart. */
    private long volatileEnd;

    PartitionModel(String name, TopicModel.Policy policy) {
        this.name = name;
        this.policy = policy;
    }

    boolean isCompacted() {
        return policy == TopicModel.Policy.COMPACTED;
    }

    long committedEnd() {
        return committedEnd;
    }

    long volatileEnd() {
        return volatileEnd;
    }

    /** Returns the batches that begin at or after an offset. */
    Collection<Placed> from(long offset) {
        return log.tailMap(offset, true).values();
    }

    /** Returns the base offset of the batch that contains an offset, or the end of the log. */
    long batchStart(long offset) {
        return offset >= end ? end : log.floorKey(offset);
    }

    /** Returns the offset below which replicas may have lost the state of producers. */
    long forgettableEnd() {
        long retained = policy == TopicModel.Policy.RETAINED ? committedEnd : 0;
        return Math.max(volatileEnd, Math.max(requestedStart, retained));
    }

    /** Checks the offsets of a leader. Must be called before each append. */
    void observeLeader(Partition leader) {
        if (leader.leaderEpoch() > epoch) {
            long found = leader.logEndOffset();
            require(found >= committedEnd, "a new leader lacks committed records", found);
            require(found == end || log.containsKey(found), "a new leader has a wrong end", found);
            epoch = leader.leaderEpoch();
            log.tailMap(found).clear();
            end = found;
        }
        long start = leader.logStartOffset();
        if (leader.leaderEpoch() == epoch) {
            require(start >= committedStart, "the start offset went back", start);
            if (start > volatileEnd) {
                committedStart = start;
            }
        }
        observeReplica(leader);
    }

    /** Checks the offsets of any replica. */
    void observeReplica(Partition replica) {
        long highWatermark = replica.highWatermark();
        require(highWatermark <= end, "a replica has committed unknown records", highWatermark);
        committedEnd = Math.max(committedEnd, highWatermark);
        long start = replica.logStartOffset();
        require(start <= forgettableEnd(), "records were deleted without a request", start);
    }

    /**
     * Records an append that a leader has accepted.
     *
     * @param durable true if no replica can store the batch in a memory engine
     */
    Placed appended(
            Partition leader, SentBatch batch, AppendResult result, long stamp, boolean durable) {
        long base = result.baseOffset();
        var placed = new Placed(base, result.endOffset(), leader.leaderEpoch(), stamp, batch);
        Placed original = log.get(base);
        if (result.duplicate() && original != null && original.batch() == batch) {
            return original;
        }
        if (leader.leaderEpoch() != epoch) {
            return placed;
        }
        require(!result.duplicate(), "a retry received the offset of another batch", base);
        require(base == end, "the offsets are not consecutive", base);
        require(batch.isMarker() || !holds(batch, forgettableEnd()), "a retry is duplicated", base);
        boolean ascending = log.isEmpty() || log.lastEntry().getValue().orderStamp() < stamp;
        require(ascending, "the order stamp went back", base);
        log.put(base, placed);
        end = placed.end();
        if (!durable) {
            volatileEnd = Math.max(volatileEnd, end);
        }
        return placed;
    }

    /** Returns true if the log has the batch at or after an offset. */
    boolean holds(SentBatch batch, long offset) {
        return from(offset).stream().anyMatch(it -> it.batch() == batch);
    }

    void acknowledged(Placed placed) {
        require(
                placed.equals(log.get(placed.base())),
                "an acknowledged batch is lost",
                placed.base());
        committedEnd = Math.max(committedEnd, placed.end());
    }

    void startRequested(long offset) {
        requestedStart = Math.max(requestedStart, offset);
    }

    void startAcknowledged(long offset) {
        // A leader that has lost records in memory acknowledges their deletion without an entry.
        if (offset > volatileEnd) {
            committedStart = Math.max(committedStart, offset);
        }
    }

    void thinningRequested(long from, long to, List<Long> needed) {
        for (Placed placed : log.subMap(from, to).values()) {
            if (placed.batch().kind == Kind.PLAIN
                    && needed.stream().noneMatch(it -> it >= placed.base() && it < placed.end())) {
                thinned.add(placed.base());
            }
        }
    }

    /**
     * Checks a batch that a replica has served as committed.
     *
     * @return its records by offset; none for a marker
     */
    Map<Long, Content> checkServed(ByteBuffer batch) {
        long base = BatchHeader.baseOffset(batch, 0);
        require(Batches.crc(batch, 0) == BatchHeader.crc(batch, 0), "a batch is corrupt", base);
        Placed placed = log.get(base);
        if (placed == null || placed.epoch() != BatchHeader.leaderEpoch(batch, 0)) {
            throw violation("a replica serves a batch that is not in the log", base);
        }
        boolean control = (BatchHeader.attributes(batch, 0) & BatchHeader.CONTROL) != 0;
        require(control == placed.batch().isMarker(), "an offset has changed its record", base);
        Map<Long, Content> records = control ? Map.of() : SentBatch.decode(batch);
        records.forEach(
                (offset, content) ->
                        require(
                                content.equals(recordAt(offset)),
                                "an offset has changed its record",
                                offset));
        return records;
    }

    private @Nullable Content recordAt(long offset) {
        Placed placed = log.floorEntry(offset).getValue();
        List<Content> records = placed.batch().records;
        long index = offset - placed.base();
        return index < records.size() ? records.get((int) index) : null;
    }

    /** Checks that a replica may lack the records in a range, which a read has skipped. */
    void checkSkipped(long from, long to, long localStart) {
        for (long offset = Math.max(from, volatileEnd); offset < to; offset++) {
            Placed placed = log.floorEntry(offset).getValue();
            require(
                    thinned.contains(placed.base())
                            || (offset < localStart && outcome(placed) == Kind.ABORT)
                            || (isCompacted() && isObsolete(placed, offset)),
                    "a replica lacks a committed record",
                    offset);
        }
    }

    private boolean isObsolete(Placed placed, long offset) {
        Content content = recordAt(offset);
        if (content == null || content.valueHash() == null || outcome(placed) == Kind.ABORT) {
            return true;
        }

        for (long later = offset + 1; later < committedEnd; later++) {
            Content other = recordAt(later);
            if (other != null
                    && other.key() == content.key()
                    && outcome(log.floorEntry(later).getValue()) == Kind.COMMIT) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns {@code COMMIT} if readers of committed transactions see the batch, {@code ABORT} if
     * they skip it, and null while its transaction is open.
     */
    @Nullable Kind outcome(Placed placed) {
        if (placed.batch().kind != Kind.TRANSACTIONAL) {
            return Kind.COMMIT;
        }
        for (Placed later : from(placed.end())) {
            if (later.batch().isMarker() && later.batch().producerId == placed.batch().producerId) {
                return later.batch().kind;
            }
        }
        return null;
    }

    void require(boolean holds, String otherwise, long offset) {
        if (!holds) {
            throw violation(otherwise, offset);
        }
    }

    private Violation violation(String what, long offset) {
        return new Violation(
                "%s: %s, offset %d (epoch %d, start %d, volatile %d, committed %d, end %d)"
                        .formatted(
                                what,
                                name,
                                offset,
                                epoch,
                                committedStart,
                                volatileEnd,
                                committedEnd,
                                end));
    }

    @Override
    public String toString() {
        return name;
    }
}
