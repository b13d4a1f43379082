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
 * starts a new name.
 *
 * <p>That misses a recreated topic whose first records are delayed, aborted or filtered out. So a
 * name also contains the topic's id, except for the first topic of that name that the connector
 * sends: its producers keep the names that release 0.6.0 gave them. Not thread-safe.
 */
final class ProducerNames {
    private final String connector;
    private final Journal journal;
    private final Map<String, First> firsts = new HashMap<>();

    private final Journal topicJournal;

    /** The qualified topic that each partition's records were first sent from. */
    private final Map<String, String> firstTopics = new HashMap<>();

    private record First(long offset, long timestampMillis) {}

    /**
     * Reads the journals.
     *
     * @param journal has the entries "OFFSET TIMESTAMP PARTITION"
     * @param topicJournal has the entries "QUALIFIED_TOPIC\0PARTITION"
     */
    ProducerNames(String connector, Journal journal, Journal topicJournal) {
        this.connector = connector;
        this.journal = journal;
        this.topicJournal = topicJournal;
        topicJournal.read(
                entry -> {
                    String[] fields = new String(entry, UTF_8).split("\0", 2);
                    firstTopics.putIfAbsent(fields[1], fields[0]);
                });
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
     * @param qualifiedTopic the name of the record's topic with its id
     * @param branch the record's branch of the log, which may repeat the offsets of an earlier one
     */
    String of(SinkRecord record, String qualifiedTopic, String branch) {
        String origin = record.origin().equals(record.topic()) ? "" : record.origin() + "-";
        String partition = origin + record.topic() + "-" + record.partition();
        if (isRecreated(partition, qualifiedTopic)) {
            partition = origin + qualifiedTopic + "-" + record.partition();
        }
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

    private boolean isRecreated(String partition, String qualifiedTopic) {
        String firstTopic = firstTopics.get(partition);
        if (firstTopic == null) {
            topicJournal.append((qualifiedTopic + "\0" + partition).getBytes(UTF_8));
            firstTopics.put(partition, qualifiedTopic);
            return false;
        }
        return !firstTopic.equals(qualifiedTopic);
    }
}
