// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.held.HeldRecords.Envelope;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/** The index of held messages, compared with a plain map. */
final class HeldIndexTest {
    private final HeldIndex index = new HeldIndex(_ -> TenantId.DEFAULT);
    private final TreeMap<Long, Envelope> model = new TreeMap<>();

    private static Envelope envelope(int topic, int partition, long dueMillis) {
        var key = new PartitionKey(new TopicId(new UUID(1, topic)), partition);
        return new Envelope("owner", key, 0, dueMillis, false);
    }

    private Entry find(long id) {
        return Objects.requireNonNull(index.find(id));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void agreesWithAModelWhileItGrowsAndShrinks(long seed) {
        var random = new Random(seed);
        long id = 0;
        for (int round = 0; round < 8; round++) {
            for (int i = 0; i < 4_000; i++) {
                id += random.nextInt(3_000) == 0 ? 3_000_000_000L : 1 + random.nextInt(2);
                var added = envelope(random.nextInt(2), random.nextInt(2), random.nextInt(300));
                index.add(id, added, 100);
                model.put(id, added);
            }
            List<Long> ids = new ArrayList<>(model.keySet());
            Collections.shuffle(ids, random);
            for (long removed : ids.subList(0, random.nextInt(ids.size()))) {
                index.remove(find(removed));
                model.remove(removed);
                assertThat(index.find(removed)).isNull();
            }
            assertThat(index.size(TenantId.DEFAULT)).isEqualTo(model.size());
            assertThat(index.firstId(-1)).isEqualTo(model.firstKey());
            drainInOrder(envelope(round % 2, 0, 0).partition());
        }
        model.keySet().forEach(left -> index.remove(find(left)));
        assertThat(index.topics()).isEmpty();
        assertThat(index.heapBytes()).isZero();
    }

    private void drainInOrder(PartitionKey partition) {
        List<Long> ofTopic = new ArrayList<>(model.keySet());
        ofTopic.removeIf(id -> !modelled(id).partition().topic().equals(partition.topic()));
        ofTopic.sort(Comparator.comparingLong(id -> modelled(id).dueMillis()));
        int from = ofTopic.size() / 2;
        long after = ofTopic.get(from);
        assertThat(index.delayedAfter(partition.topic(), modelled(after).dueMillis(), after, 20))
                .extracting(Entry::id)
                .isEqualTo(ofTopic.stream().skip(from + 1).limit(20).toList());

        List<Long> drained = new ArrayList<>();
        for (Entry it = index.firstDue(partition); it != null; it = index.firstDue(partition)) {
            index.markLeaving(it);
            drained.add(it.id());
        }
        ofTopic.removeIf(id -> !modelled(id).partition().equals(partition));
        assertThat(drained).isEqualTo(ofTopic);
        for (long id : drained) {
            index.remove(find(id));
            model.remove(id);
        }
    }

    private Envelope modelled(long id) {
        return Objects.requireNonNull(model.get(id));
    }

    @Test
    void aMessageCostsAFewBytesEvenWhenItsNeighboursHaveLeft() {
        for (int id = 0; id < 200_000; id++) {
            index.add(id, envelope(0, id % 4, id), 100);
        }
        assertThat(index.heapBytes()).isLessThan(13 * index.size());
        for (int id = 0; id < 200_000; id++) {
            if (id % 101 != 0) {
                index.remove(find(id));
            }
        }
        assertThat(index.heapBytes()).isLessThan(20 * index.size());
    }

    @Test
    void sizesAreRoundedUpByAtMostAQuarter() {
        for (int bytes = 50; bytes < 200_000_000; bytes += bytes / 7) {
            index.add(bytes, envelope(0, 0, 0), bytes);
            assertThat(find(bytes).bytes()).isBetween((long) bytes, bytes + bytes / 4L);
        }
    }
}
