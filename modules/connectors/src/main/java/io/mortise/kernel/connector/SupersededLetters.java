// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import io.mortise.kernel.connector.DeadLetterWriter.Place;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the dead letters in one batch that would overwrite a newer record of the same row. It reads
 * their original topics from the oldest letter on, so nothing has to be stored for each row.
 * Blocks.
 */
final class SupersededLetters {
    private final TaskGroup group;
    private final SinkSelection selection;
    private final Function<SinkRecord, @Nullable Object> rowKey;
    private final List<Letter> letters = new ArrayList<>();

    /** The last position in the batch of the letter for each original record. */
    private final Map<Place, Integer> indexes = new HashMap<>();

    private final Map<Place, Original> originals = new HashMap<>();
    private final Map<Integer, String> reasons = new HashMap<>();

    private record Letter(int index, Place place, Object row) {}

    /** The timestamp and the {@link OrderedRecord#order} of a letter's original record. */
    private record Original(long timestampMillis, long order) {}

    SupersededLetters(TaskGroup group, Function<SinkRecord, @Nullable Object> rowKey) {
        this.group = group;
        this.rowKey = rowKey;
        this.selection = new SinkSelection(group);
    }

    /** Rejects the superseded letters among the records, and returns the other records. */
    List<SinkRecord> reject(
            List<SinkRecord> records, DeadLetterWriter deadLetters, Rejections rejections)
            throws RetriableException, IOException, InterruptedException {
        for (int i = 0; i < records.size(); i++) {
            Place place = deadLetters.originalPlace(records.get(i));
            Object row = place == null ? null : rowKey.apply(records.get(i));
            if (place != null && row != null) {
                letters.add(new Letter(i, place, row));
                indexes.put(place, i);
            }
        }
        for (var topic : letters.stream().collect(groupingBy(it -> it.place.topic())).entrySet()) {
            check(partitions(topic.getKey()), topic.getValue());
        }
        List<SinkRecord> remaining = new ArrayList<>();
        List<RejectedRecord> rejected = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            String reason = reasons.get(i);
            if (reason == null) {
                remaining.add(records.get(i));
            } else {
                rejected.add(new RejectedRecord(records.get(i), reason));
            }
        }
        if (!rejected.isEmpty()) {
            rejections.add(rejected);
        }
        return remaining;
    }

    private List<Partition> partitions(String name) {
        Topic topic = group.sinkTopics().find(name);
        return topic == null ? List.of() : Replay.partitionsOf(topic);
    }

    private void check(List<Partition> partitions, List<Letter> ofTopic)
            throws RetriableException, IOException, InterruptedException {
        originals.clear();
        for (Partition partition : partitions) {
            LongSummaryStatistics offsets = offsets(partition, ofTopic);
            scan(
                    partition,
                    offsets.getMin(),
                    offsets.getMax() + 1,
                    next -> {
                        SinkRecord record = next.record();
                        if (indexes.containsKey(place(record))) {
                            originals.put(
                                    place(record),
                                    new Original(record.timestampMillis(), next.order()));
                        }
                    });
        }
        for (Letter letter : ofTopic) {
            if (!originals.containsKey(letter.place)) {
                reasons.put(
                        letter.index,
                        "not replayed: the original is no longer in topic "
                                + letter.place.topic()
                                + ", so the row may be newer; publish the record again to write"
                                + " it");
            }
        }
        if (originals.isEmpty()) {
            return;
        }
        long oldest =
                originals.values().stream()
                        .mapToLong(Original::timestampMillis)
                        .min()
                        .orElseThrow();
        Map<Object, List<Letter>> byRow =
                ofTopic.stream()
                        .collect(
                                groupingBy(
                                        Letter::row, HashMap::new, toCollection(ArrayList::new)));
        for (Partition partition : partitions) {
            long from = Math.min(offsets(partition, ofTopic).getMin(), offsetAt(partition, oldest));
            scan(
                    partition,
                    from,
                    Long.MAX_VALUE,
                    next -> {
                        List<Letter> ofRow = byRow.get(rowKey.apply(next.record()));
                        if (ofRow != null) {
                            ofRow.removeIf(letter -> markIfSuperseded(letter, next));
                        }
                    });
        }
    }

    private boolean markIfSuperseded(Letter letter, OrderedRecord next) {
        SinkRecord other = next.record();
        Original original = originals.get(letter.place);
        boolean newer =
                other.partition() == letter.place.partition()
                        ? other.offset() > letter.place.offset()
                        : original != null && next.order() > original.order;
        boolean replayedAfterIt = indexes.getOrDefault(place(other), -1) > letter.index;
        if (!newer || replayedAfterIt) {
            return false;
        }
        reasons.put(
                letter.index,
                "not replayed: %s-%d offset %d is a newer record for the same row"
                        .formatted(other.topic(), other.partition(), other.offset()));
        return true;
    }

    private static Place place(SinkRecord record) {
        return new Place(record.topic(), record.partition(), record.offset());
    }

    private static LongSummaryStatistics offsets(Partition partition, List<Letter> ofTopic) {
        return ofTopic.stream()
                .map(Letter::place)
                .filter(it -> it.partition() == partition.index())
                .mapToLong(Place::offset)
                .summaryStatistics();
    }

    private static long offsetAt(Partition partition, long timestampMillis)
            throws InterruptedException {
        var found = new CompletableFuture<Long>();
        partition.offsetForTimestamp(
                Math.max(0, timestampMillis),
                Runnable::run,
                (offset, _, _, refusal) -> {
                    if (refusal != null) {
                        found.completeExceptionally(refusal.asException());
                    } else {
                        found.complete(offset < 0 ? Long.MAX_VALUE : offset);
                    }
                });
        return TaskGroup.await(found);
    }

    /** Visits at least the committed records from {@code from} up to, but excluding, {@code to}. */
    private void scan(Partition partition, long from, long to, Consumer<OrderedRecord> visitor)
            throws RetriableException, IOException, InterruptedException {
        long start = Math.max(from, partition.logStartOffset());
        long end = Math.min(to, partition.lastStableOffset());
        if (start >= end) {
            return;
        }
        var reader =
                new SinkReader(
                        partition,
                        true,
                        group.services().scheduler(),
                        LogPosition.at(start),
                        null,
                        selection,
                        group.readGuard(),
                        SinkReader.FETCH_BYTES);
        while (reader.position().offset() < end && reader.needsRead()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            reader.read();
            while (reader.hasNext()) {
                visitor.accept(reader.next());
            }
            reader.allSafe();
        }
    }
}
