// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ProcessorMemory.Reservation;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.TopicSchemas;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Keeps the rows of one table up to date with its topic. Each partition is read in offset order, as
 * compaction does. The partitions are merged by time, because a key has records in two of them
 * after partitions were added. Used by one thread at a time; methods block.
 */
final class LookupTable {
    /** The bytes that are read ahead, divided among the partitions. */
    private static final int READ_AHEAD_BYTES = 1 << 20;

    private static final int MIN_FETCH_BYTES = 16 << 10;

    private final TaskGroup group;
    private final String name;
    private final Supplier<TableRows> emptyRows;
    private final GapPolicy gaps;
    private final Reservation memory;
    private final List<Cursor> cursors = new ArrayList<>();
    private TableRows rows;

    /** The subject by which the rows were decoded, or null if the topic names none. */
    private @Nullable String subject;

    private long readAheadBytes;

    /** The next batch must see the records with lower stamps. */
    private long inputStamp = OrderStamp.NONE;

    /** The progress in one partition. */
    private static final class Cursor {
        private final SinkReader reader;
        private final PartitionOrder order;
        private final int leaderEpoch;
        private final long startOffset;

        /** The offset up to which the next batch must see the records. */
        private long targetOffset;

        /** True if records that precede the input are not committed, so the target is too low. */
        private boolean awaitsCommit;

        private long bufferedBytes;

        Cursor(SinkReader reader, PartitionOrder order, long inputStamp) {
            this.reader = reader;
            this.order = order;
            this.leaderEpoch = reader.partition().leaderEpoch();
            this.startOffset = reader.position().offset();
            markEnd(inputStamp);
        }

        /**
         * Asks for the pending stamp first, so that a batch that commits in between is not missed.
         */
        void markEnd(long inputStamp) {
            awaitsCommit = order.firstPending(Visibility.COMMITTED) < inputStamp;
            targetOffset = reader.partition().highWatermark();
        }

        /** Returns false if records that were read may have been truncated or deleted. */
        boolean isValidFor(@Nullable Partition current) {
            Partition partition = reader.partition();
            return partition.equals(current)
                    && partition.leaderEpoch() == leaderEpoch
                    && partition.logStartOffset() == startOffset;
        }

        boolean isBehind() {
            return reader.afterHanded().offset() < targetOffset;
        }
    }

    LookupTable(TaskGroup group, String name, Supplier<TableRows> emptyRows, GapPolicy gaps) {
        this.gaps = gaps;
        this.group = group;
        this.name = name;
        this.emptyRows = emptyRows;
        this.rows = emptyRows.get();
        this.memory =
                group.services()
                        .memory()
                        .reserve("table " + name, "Use a table with fewer or smaller rows");
    }

    /** Returns why a topic cannot be a table, or null if it can. */
    static @Nullable String fault(Topic topic) {
        if (topic.internal()) {
            return "table " + topic.name() + " is internal to the broker";
        }
        String policy = topic.config("cleanup.policy");
        return policy.contains("compact") && !policy.contains("delete")
                ? null
                : ("table %s has cleanup.policy=%s, so retention would delete rows. Run"
                                + " 'mortise topic config %s --set cleanup.policy=compact'")
                        .formatted(topic.name(), policy, topic.name());
    }

    byte @Nullable [] get(String key) {
        return rows.get(key);
    }

    /**
     * Makes {@link #read} aim for the records that are stored now, and for those that were appended
     * before a stamp but are not committed yet.
     */
    void markEnd(long stamp) {
        inputStamp = stamp;
        cursors.forEach(it -> it.markEnd(stamp));
    }

    /**
     * Finds the topic's current partitions, and discards the rows if those read so far have
     * changed.
     *
     * @return why the table is unavailable, or an empty string
     * @throws RefusedException if the topic cannot be a table
     */
    String open() {
        BrokerTopic topic = group.services().topics().find(group.definition().tenant(), name);
        if (topic == null) {
            unload();
            return "table "
                    + name
                    + " does not exist (yet): create the topic with cleanup.policy=compact";
        }
        String fault = fault(topic);
        if (fault != null) {
            throw new RefusedException(Reason.INVALID_CONFIG, fault);
        }
        int count = topic.partitionCount();
        if (count < cursors.size()
                || !Objects.equals(subject, TopicSchemas.subjectOf(topic))
                || !IntStream.range(0, cursors.size())
                        .allMatch(i -> cursors.get(i).isValidFor(topic.partition(i)))) {
            unload();
        }
        subject = TopicSchemas.subjectOf(topic);
        int fetchBytes = Math.max(MIN_FETCH_BYTES, READ_AHEAD_BYTES / count);
        for (int i = cursors.size(); i < count; i++) {
            Partition partition = topic.partition(i);
            if (partition == null) {
                return "partition " + i + " of table " + name + " is not open (yet)";
            }
            var start = LogPosition.at(partition.logStartOffset());
            var reader =
                    new SinkReader(
                            partition,
                            true,
                            group.services().scheduler(),
                            start,
                            null,
                            null,
                            group.readGuard(),
                            fetchBytes);
            reader.checkGaps(gap -> pass(partition, gap));
            cursors.add(new Cursor(reader, group.services().order().of(topic, i), inputStamp));
        }
        return "";
    }

    /** Deleted records are no gap, because a table does not have their rows any more. */
    private void pass(Partition partition, SinkReader.Gap gap) {
        if (gap.damaged()) {
            gaps.pass(
                    new InputGap(
                            "offsets %d to %d of table %s-%d are damaged, so rows may be missing or outdated"
                                    .formatted(gap.from(), gap.to() - 1, name, partition.index()),
                            gap.to() - gap.from(),
                            "Delete the table's topic, create and fill it again, and restart the"
                                    + " connector"));
        }
    }

    /**
     * Applies the committed records up to the marked end.
     *
     * @return a description of the uncommitted records that precede that end, or an empty string
     * @throws RefusedException if the rows do not fit into memory
     * @throws InputGapException if records are damaged, and errors are not tolerated
     */
    String read(BooleanSupplier cancelled) throws RetriableException, IOException {
        for (Cursor cursor : cursors) {
            if (cursor.awaitsCommit) {
                cursor.markEnd(inputStamp);
            }
        }
        var merge =
                new PriorityQueue<Cursor>(
                        Comparator.comparingLong(it -> it.reader.peek().mergeKey()));
        for (Cursor cursor : cursors) {
            if (fill(cursor)) {
                merge.add(cursor);
            }
        }
        while (!merge.isEmpty() && !cancelled.getAsBoolean()) {
            Cursor cursor = merge.remove();
            SinkRecord row;
            try {
                row = decoded(cursor.reader.peek().record());
            } catch (RefusedException unavailable) {
                throw new RetriableException(
                        "cannot decode table " + name + ": " + unavailable.refusal().message(),
                        unavailable);
            }
            cursor.reader.next();
            rows.apply(row);
            if (fill(cursor)) {
                merge.add(cursor);
            }
        }
        if (cursors.stream().anyMatch(it -> it.awaitsCommit)) {
            return "waiting for earlier records of table " + name + " to become durable";
        }
        return cursors.stream().anyMatch(Cursor::isBehind)
                ? "waiting for an open transaction in table " + name
                : "";
    }

    /**
     * Returns a record whose key and value are JSON if they name versions of the topic's subjects.
     */
    private SinkRecord decoded(SinkRecord record) {
        return subject == null
                ? record
                : new SinkRecord(
                        record.origin(),
                        record.topic(),
                        record.partition(),
                        record.offset(),
                        record.timestampMillis(),
                        decoded(name + "-key", record.key(), record, "__key_schema_id"),
                        decoded(subject, record.value(), record, ValueCheck.SCHEMA_HEADER),
                        record.headers());
    }

    private byte @Nullable [] decoded(
            String bySubject, byte @Nullable [] bytes, SinkRecord record, String header) {
        if (bytes == null) {
            return null;
        }
        try {
            return Objects.requireNonNullElse(
                    group.decode(bySubject, bytes, record.headers(), header), bytes);
        } catch (IllegalArgumentException _) {
            return bytes; // Like any row that is not JSON, it fails only the look-ups of its key.
        }
    }

    /** Returns true if the cursor has a decoded record. Also updates the reserved memory. */
    private boolean fill(Cursor cursor) throws RetriableException, IOException {
        SinkReader reader = cursor.reader;
        while (reader.needsRead() && cursor.isBehind()) {
            reader.read();
        }
        readAheadBytes += reader.waitingBytes() - cursor.bufferedBytes;
        cursor.bufferedBytes = reader.waitingBytes();
        memory.resize(rows.heapBytes() + readAheadBytes);
        return reader.hasNext();
    }

    /** Discards the rows and releases their memory. */
    void unload() {
        cursors.clear();
        rows = emptyRows.get();
        readAheadBytes = 0;
        memory.release();
    }
}
