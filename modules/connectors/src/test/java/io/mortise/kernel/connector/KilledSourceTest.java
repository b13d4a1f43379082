// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** A node dies with the power again and again while a source counts. */
@Tag("no-rerun")
class KilledSourceTest {
    private static final int KILLS = 20;
    private static final int NUMBERS = 7 * 10 * KILLS;

    private final Random random = new Random(4);
    private VolatileFileLayer files = new VolatileFileLayer();

    @Test
    void eachNumberArrivesOnceAndInOrder() throws Exception {
        List<String> texts =
                countThrough(
                        1, (system, row, number) -> system.record("t", row, number, "" + number));
        assertThat(texts)
                .isEqualTo(IntStream.range(0, NUMBERS).mapToObj(Integer::toString).toList());
    }

    /** Each transaction of each task writes to several partitions. */
    @Test
    void eachNumberArrivesOnceFromSeveralTasksInSeveralPartitions() throws Exception {
        try (var node = ConnectorNode.after(files)) {
            node.topic("t", 3);
            files = node.crashed();
        }
        List<String> texts =
                countThrough(
                        2,
                        (system, row, number) ->
                                system.record("t", number % 3, row, number, row + " " + number));
        for (int row = 0; row < 2; row++) {
            String prefix = row + " ";
            List<String> expected = new ArrayList<>();
            for (int partition = 0; partition < 3; partition++) {
                for (int number = partition; number < NUMBERS; number += 3) {
                    expected.add(prefix + number);
                }
            }
            assertThat(texts.stream().filter(it -> it.startsWith(prefix)).toList())
                    .isEqualTo(expected);
        }
    }

    /** Makes a record of a number. */
    private interface Maker {
        SourceRecord make(CountingSystem system, int row, int number);
    }

    /** Answers what is in the topic at the end. */
    private List<String> countThrough(int rows, Maker maker) throws Exception {
        for (int kill = 0; ; kill++) {
            int kills = kill;
            var system = new CountingSystem();
            system.end = NUMBERS;
            system.rows = rows;
            system.maker = (row, number) -> maker.make(system, row, number);
            try (var node = ConnectorNode.after(files)) {
                node.install(system);
                if (kill == 0) {
                    node.connector("c", List.of("t"), Map.of("tasks.max", "" + rows));
                }
                int polls = 1 + random.nextInt(8);
                Await.until(
                        "it works",
                        () ->
                                isThrough(node, rows)
                                        || kills < KILLS
                                                && system.acknowledged.size() >= 7 * polls);
                if (kills == KILLS) {
                    return node.texts("t");
                }
                LockSupport.parkNanos(random.nextInt(3_000_000));
                files = node.crashed();
            }
        }
    }

    private static boolean isThrough(ConnectorNode node, int rows) {
        try {
            return IntStream.range(0, rows)
                    .allMatch(row -> node.next("c", "row " + row) == NUMBERS);
        } catch (RefusedException notReadYet) {
            return false;
        }
    }
}
