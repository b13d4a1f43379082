// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.SinkRecord;

import java.util.HashMap;
import java.util.Map;

/**
 * Assigns names to producers that use record offsets as sequence numbers. A recreated topic reuses
 * offsets, so Pulsar would drop its records as duplicates. A name therefore contains the offset and
 * timestamp of the first record sent under it, and a different record at or before that offset
 * starts a new name. Not thread-safe.
 */
final class ProducerNames {
    private final String connector;
    private final Journal journal;
    private final Map<String, First> firsts = new HashMap<>();

    private record First(long offset, long timestampMillis) {}

    /** Reads the journal, whose entries are "OFFSET TIMESTAMP PARTITION". */
    ProducerNames(String connector, Journal journal) {
        this.connector = connector;
        this.journal = journal;
        journal.read(
                entry -> {
                    String text = new String(entry, UTF_8);
                    String[] fields = text.split(" ", 3);
                    firsts.put(
                            fields[2],
                            new First(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
                });
    }

    /**
     * Returns the producer name for a record. A new name is durable before it is returned.
     *
     * @param branch the record's branch of the log, which may repeat the offsets of an earlier one
     */
    String of(SinkRecord record, String branch) {
        String origin = record.origin().equals(record.topic()) ? "" : record.origin() + "-";
        String partition = origin + record.topic() + "-" + record.partition();
        First first = firsts.get(partition);
        var here = new First(record.offset(), record.timestampMillis());
        if (first == null || (here.offset() <= first.offset() && !here.equals(first))) {
            first = here;
            journal.append(
                    (first.offset() + " " + first.timestampMillis() + " " + partition)
                            .getBytes(UTF_8));
            firsts.put(partition, first);
        }
        return "mortise-"
                + connector
                + "-"
                + partition
                + "-"
                + first.offset()
                + "-"
                + first.timestampMillis()
                + (branch.isEmpty() ? "" : "-" + branch);
    }
}
