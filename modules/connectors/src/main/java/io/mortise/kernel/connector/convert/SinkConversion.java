// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Converts and transforms records and passes them to a sink task. Not thread-safe. */
public final class SinkConversion {
    private final Conversion conversion;
    private final boolean tolerant;
    private final BufferedRecords buffered = new BufferedRecords();

    /**
     * Creates the conversion of one task.
     *
     * @param tolerant true if an invalid record is rejected and skipped instead of failing the task
     */
    public SinkConversion(Conversion conversion, boolean tolerant) {
        this.conversion = conversion;
        this.tolerant = tolerant;
    }

    /** Returns the earlier batches that {@link #put} lets the task finish if a conversion fails. */
    public BufferedRecords buffered() {
        return buffered;
    }

    /**
     * Converts records and calls {@link SinkTask#put}. Rejected records are reported in their
     * original form, so that they can be replayed.
     *
     * @throws RejectedRecordException if a record is invalid and all earlier ones are durable
     * @throws RefusedException if a record is invalid and only {@link SinkTask#flush} can determine
     *     which earlier ones are durable
     */
    public void put(SinkTask task, List<SinkRecord> records, StagedRejections rejections)
            throws Exception {
        if (conversion.leavesUnchanged(records)) {
            task.put(records, rejections);
            return;
        }
        List<SinkRecord> converted = new ArrayList<>(records.size());
        IdentityHashMap<SinkRecord, SinkRecord> originals = new IdentityHashMap<>();
        Map<Stage, List<RejectedRecord>> invalid = new EnumMap<>(Stage.class);
        RejectedRecord stopped = null;
        try {
            for (SinkRecord record : records) {
                try {
                    SinkRecord made = conversion.toSink(record);
                    if (made != null) {
                        converted.add(made);
                        originals.put(made, record);
                    }
                } catch (RecordConversionException e) {
                    var rejected = new RejectedRecord(record, String.valueOf(e.getMessage()));
                    if (!tolerant) {
                        stopped = rejected;
                        break;
                    }
                    invalid.computeIfAbsent(e.stage(), first -> new ArrayList<>()).add(rejected);
                }
            }
            invalid.forEach(rejections::add);
        } catch (
                RuntimeException
                        failure) { // A schema registry or the dead letters are unavailable.
            if (!buffered.isEmpty()) {
                buffered.finish(task);
            }
            throw failure;
        }
        if (!converted.isEmpty()) {
            put(task, converted, rejections, originals);
        }
        if (stopped != null) {
            stop(task, stopped);
        }
    }

    private static void put(
            SinkTask task,
            List<SinkRecord> converted,
            Rejections rejections,
            IdentityHashMap<SinkRecord, SinkRecord> originals)
            throws Exception {
        try {
            task.put(
                    converted,
                    rejected ->
                            rejections.add(
                                    rejected.stream().map(it -> original(it, originals)).toList()));
        } catch (RejectedRecordException e) {
            throw new RejectedRecordException(original(e.rejected(), originals));
        } catch (PartialWriteException e) {
            throw new PartialWriteException(
                    originals.getOrDefault(e.firstUnwritten(), e.firstUnwritten()), e);
        }
    }

    private static RejectedRecord original(
            RejectedRecord rejected, IdentityHashMap<SinkRecord, SinkRecord> originals) {
        SinkRecord source = originals.getOrDefault(rejected.source(), rejected.source());
        return new RejectedRecord(source, rejected.why());
    }

    private void stop(SinkTask task, RejectedRecord invalid) throws Exception {
        if (buffered.finish(task)) {
            throw new RejectedRecordException(invalid);
        }
        SinkRecord record = invalid.source();
        throw new RefusedException(
                Reason.INVALID_REQUEST,
                "record %s-%d offset %d: %s"
                        .formatted(
                                record.topic(),
                                record.partition(),
                                record.offset(),
                                invalid.why()));
    }

    /**
     * Returns {@link SinkTask#rowKey} of the converted record, or null if the task would not get
     * it.
     */
    public @Nullable Object rowKey(SinkTask task, SinkRecord record) {
        try {
            SinkRecord converted =
                    conversion.leavesUnchanged(List.of(record))
                            ? record
                            : conversion.toSink(record);
            return converted == null ? null : task.rowKey(converted);
        } catch (RecordConversionException e) {
            return null;
        }
    }
}
