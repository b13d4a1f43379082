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

/** What a source's task gave and the broker has not committed yet, up to a transaction's end. */
final class PolledRecords {
    /** Of a connector's own transaction; it is held in memory until it ends. */
    private static final int MAX_OPEN = 200_000;

    private final List<Polled> open = new ArrayList<>();
    private final List<Polled> ready = new ArrayList<>();

    /**
     * A record as the task gave it.
     *
     * @param record for the topic; null if it was dropped on the way
     * @param position behind it; null if it has none
     */
    record Polled(
            org.apache.kafka.connect.source.SourceRecord given,
            @Nullable SourceRecord record,
            @Nullable SourcePosition position) {}

    void add(Polled polled) {
        open.add(polled);
        if (open.size() > MAX_OPEN) {
            throw new ConnectException(
                    "a transaction of the connector's has more than "
                            + MAX_OPEN
                            + " records: set transaction.boundary to poll");
        }
    }

    /** What was added so far belongs together and is complete. */
    void commit() {
        ready.addAll(open);
        open.clear();
    }

    /** What was added since the last commit is to be forgotten. */
    void abort() {
        open.clear();
    }

    void clear() {
        open.clear();
        ready.clear();
    }

    /** All that is complete. */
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
     * Those for topics. Behind the last one of each partition is the position of what was dropped
     * after it, so that a restart does not ask for that again.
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
