// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.connector.DeadLetterWriter.Place;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps an exactly-once sink from writing a second dead letter for a record that it reads again
 * after a restart. Confined to the task's thread. Methods block.
 *
 * <p>A dead letter is written before the position passes its record, and the two cannot be
 * committed together if the external system stores the position. Before the first such letter of a
 * partition, the task therefore stores a mark with the end of the dead-letter partition. A task
 * that finds a mark at its start reads the letters after it. The mark is deleted once the durable
 * position has passed all rejected records, so a later rewind writes new letters.
 */
final class UnsettledLetters {
    private final TaskGroup group;
    private final DeadLetterWriter letters;

    /** The name under which the marks are stored, each as {@code PARTITION OFFSET}. */
    private final String marks;

    /** The partitions that have a mark. */
    private final Map<SinkPartition, Marked> marked = new HashMap<>();

    /** Identifies a record. The hashes distinguish a record that reuses an offset. */
    private record Identity(long offset, int keyHash, int valueHash) {
        static Identity of(long offset, SinkRecord record) {
            return new Identity(
                    offset, Arrays.hashCode(record.key()), Arrays.hashCode(record.value()));
        }
    }

    private static final class Marked {
        /** The records whose letters were written before the task's last start. */
        final Set<Identity> recovered = new HashSet<>();

        /** The offset after the last rejected record. */
        long endOffset;
    }

    UnsettledLetters(TaskGroup group, DeadLetterWriter letters) {
        this.group = group;
        this.letters = letters;
        this.marks = group.definition().name() + "/letters";
    }

    /** Finds the letters of the records that new readers will read again. */
    void recover(List<SinkReader> readers)
            throws RetriableException, IOException, InterruptedException {
        marked.clear();
        group.backend().sync();
        Map<String, String> stored = group.backend().read(marks);
        for (SinkReader reader : readers) {
            String mark = stored.get(key(reader.name()));
            if (mark != null) {
                marked.put(reader.name(), read(mark, reader));
            }
        }
    }

    private Marked read(String mark, SinkReader input)
            throws RetriableException, IOException, InterruptedException {
        var found = new Marked();
        String[] fields = mark.split(" ", -1);
        List<Partition> partitions = letterPartitions();
        // The dead-letter topic may have been replaced by one with fewer partitions or records.
        Partition partition = partitions.get(Integer.parseInt(fields[0]) % partitions.size());
        long end = partition.lastStableOffset();
        long start = Math.max(Long.parseLong(fields[1]), partition.logStartOffset());
        if (start >= end) {
            return found;
        }
        var reader =
                new SinkReader(
                        partition,
                        true,
                        group.services().scheduler(),
                        LogPosition.at(start),
                        letters);
        while (reader.position().offset() < end && reader.needsRead()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            reader.read();
            while (reader.hasNext()) {
                SinkRecord letter = reader.next().record();
                Place place = letters.originalPlace(letter);
                if (place != null && isAhead(place, input)) {
                    found.recovered.add(Identity.of(place.offset(), letter));
                    found.endOffset = Math.max(found.endOffset, place.offset() + 1);
                }
            }
            reader.allSafe();
        }
        return found;
    }

    private static boolean isAhead(Place place, SinkReader input) {
        return input.name().equals(new SinkPartition(place.topic(), place.partition()))
                && place.offset() >= input.neededFrom();
    }

    private List<Partition> letterPartitions() throws InterruptedException {
        Topic topic = letters.topic();
        TaskGroup.await(topic.opened());
        return Replay.partitionsOf(topic);
    }

    /**
     * Returns true if a rejected record has no dead letter yet. The caller must then write one.
     *
     * @throws RefusedException if the mark cannot be stored
     */
    boolean needsLetter(SinkRecord record) {
        if (letters.originalPlace(record) != null) {
            return true; // The letter of a replayed letter does not name the offset that was read.
        }
        var partition = new SinkPartition(record.topic(), record.partition());
        Marked state = marked.computeIfAbsent(partition, it -> TaskGroup.unchecked(() -> mark(it)));
        state.endOffset = Math.max(state.endOffset, record.offset() + 1);
        return !state.recovered.contains(Identity.of(record.offset(), record));
    }

    private Marked mark(SinkPartition input) throws InterruptedException {
        List<Partition> partitions = letterPartitions();
        Partition partition = partitions.get(input.partition() % partitions.size());
        store(Map.of(key(input), partition.index() + " " + partition.highWatermark()));
        return new Marked();
    }

    /** Returns the marked partitions whose positions have passed all their rejected records. */
    List<SinkPartition> settled(List<SinkReader> readers) {
        return marked.isEmpty()
                ? List.of()
                : readers.stream().filter(this::isSettled).map(SinkReader::name).toList();
    }

    private boolean isSettled(SinkReader reader) {
        Marked state = marked.get(reader.name());
        return state != null && reader.neededFrom() >= state.endOffset;
    }

    /** Deletes the marks of {@link #settled} partitions, whose positions must be durable. */
    void unmark(List<SinkPartition> partitions) throws InterruptedException {
        Map<String, @Nullable String> removals = new HashMap<>();
        partitions.forEach(it -> removals.put(key(it), null));
        try {
            store(removals);
            partitions.forEach(marked::remove);
        } catch (RefusedException e) {
            // A full disk must not stop the export. The next batch repeats the deletion.
            if (e.refusal().remedy() != Remedy.RETRY_LATER) {
                throw e;
            }
        }
    }

    private void store(Map<String, ? extends @Nullable String> changes)
            throws InterruptedException {
        TaskGroup.await(group.backend().write(marks, group.backend().epoch(marks), changes));
    }

    private static String key(SinkPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }
}
