// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;

import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Buffers the records that a source task has returned and the broker has not yet committed. */
final class PolledRecords {
    /** The maximum number of records in an open transaction, which is held in memory. */
    private static final int MAX_OPEN = 200_000;

    private final List<Polled> open = new ArrayList<>();
    private final List<Polled> ready = new ArrayList<>();

    /**
     * A record that the task returned, with the result of its conversion.
     *
     * @param record the record to write, or null if it was dropped or skipped
     * @param position the position after the record, or null if it has none
     */
    record Polled(
            org.apache.kafka.connect.source.SourceRecord given,
            @Nullable SourceRecord record,
            @Nullable SourcePosition position) {}

    void add(Polled polled) {
        open.add(polled);
        if (open.size() > MAX_OPEN) {
            throw new ConnectException(
                    "a transaction of the connector has more than "
                            + MAX_OPEN
                            + " records: set transaction.boundary to poll");
        }
    }

    /** Completes the open transaction, so that its records are ready to be written. */
    void commit() {
        ready.addAll(open);
        open.clear();
    }

    /** Discards the records that were added since the last commit. */
    void abort() {
        open.clear();
    }

    void clear() {
        open.clear();
        ready.clear();
    }

    /** Returns the records of all completed transactions. */
    List<Polled> ready() {
        return ready;
    }

    /** The last position of each partition. */
    List<SourcePosition> last() {
        Map<String, SourcePosition> last = new HashMap<>();
        for (Polled polled : ready) {
            if (polled.position() != null) {
                last.put(polled.position().partition(), polled.position());
            }
        }
        return List.copyOf(last.values());
    }

    /**
     * Returns the records to write. If dropped records follow a record of the same source
     * partition, that record takes their position, so that they are not read again after a restart.
     */
    List<SourceRecord> records() {
        List<SourceRecord> records = new ArrayList<>(ready.size());
        Map<String, Integer> last = new HashMap<>();
        for (Polled polled : ready) {
            SourcePosition position = polled.position();
            if (polled.record() != null) {
                records.add(polled.record());
                if (position != null) {
                    last.put(position.partition(), records.size() - 1);
                }
            } else if (position != null && last.containsKey(position.partition())) {
                int at = last.get(position.partition());
                records.set(at, behind(records.get(at), position));
            }
        }
        return records;
    }

    private static SourceRecord behind(SourceRecord record, SourcePosition position) {
        return new SourceRecord(
                record.topic(),
                record.partition(),
                record.timestampMillis(),
                record.key(),
                record.value(),
                record.headers(),
                position);
    }
}
