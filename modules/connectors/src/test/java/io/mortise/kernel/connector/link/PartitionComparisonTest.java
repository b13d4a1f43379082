// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class PartitionComparisonTest {
    private static final long END = 1_000;

    /** A side with records of the form "OFFSET KEY VALUE", where a missing value is a tombstone. */
    private record Log(long start, List<SinkRecord> records) implements PartitionComparison.Side {
        static Log of(String... records) {
            return new Log(0, Stream.of(records).map(PartitionComparisonTest::record).toList());
        }

        @Override
        public Callable<@Nullable SinkRecord> read(long from, long to) {
            var found =
                    records.stream()
                            .filter(it -> it.offset() >= from && it.offset() < to)
                            .iterator();
            return () -> found.hasNext() ? found.next() : null;
        }

        @Override
        public long end() {
            return 2 * END;
        }
    }

    private static SinkRecord record(String text) {
        String[] parts = text.split(" ", 3);
        byte[] value = parts.length < 3 ? null : parts[2].getBytes(StandardCharsets.UTF_8);
        return new SinkRecord(
                "t",
                "t",
                0,
                Long.parseLong(parts[0]),
                1,
                parts[1].getBytes(StandardCharsets.UTF_8),
                value,
                List.of());
    }

    private static String compare(Log source, Log copy, boolean compacted) throws Exception {
        var comparison =
                new PartitionComparison(source, copy, END, compacted, it -> it.offset() < 2, 4);
        try {
            comparison.run();
            return comparison.equal() + " equal, " + comparison.deleted() + " deleted";
        } catch (PartitionComparison.DifferenceException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void namesTheFirstDifference() throws Exception {
        Log source = Log.of("0 a 1", "2 a 2", "3 b 3");

        assertThat(compare(source, source, false)).isEqualTo("3 equal, 0 deleted");
        assertThat(compare(source, Log.of("0 a 1", "2 a", "3 c 3"), false))
                .isEqualTo("offset 2: the values differ");
        assertThat(compare(source, Log.of("0 a 1", "2 a 2", "3 c 3"), false))
                .isEqualTo("offset 3: the keys differ");
        assertThat(compare(source, Log.of("2 a 2", "3 b 3"), false))
                .isEqualTo("offset 0: only the source has a record");
        assertThat(compare(source, Log.of("0 a 1", "1 a 2"), false))
                .isEqualTo("offset 1: only the copy has a record");
    }

    @Test
    void comparesHeadersAndTimestamps() throws Exception {
        Log source = single(1, null);

        assertThat(compare(source, single(1, new byte[0]), false)).endsWith("the headers differ");
        assertThat(compare(source, single(2, null), false)).endsWith("the timestamps differ");
    }

    private static Log single(long timestamp, byte @Nullable [] header) {
        return new Log(
                0,
                List.of(
                        new SinkRecord(
                                "t",
                                "t",
                                0,
                                0,
                                timestamp,
                                null,
                                null,
                                List.of(NullHeaders.of("h", header)))));
    }

    @Test
    void aLaterStartOfTheCopyNeedsAnExplanation() throws Exception {
        Log all = Log.of("0 a 1", "1 a 2", "2 a 3", "3 a 4");

        assertThat(compare(new Log(3, all.records.subList(3, 4)), all, false))
                .isEqualTo("1 equal, 0 deleted");
        assertThat(compare(all, new Log(2, all.records.subList(2, 4)), false))
                .isEqualTo("2 equal, 2 deleted");
        assertThat(compare(all, new Log(3, all.records.subList(3, 4)), false))
                .startsWith("offset 2: only the source");
    }

    @Test
    void compactionMayRemoveAllButTheLastValues() throws Exception {
        Log all = Log.of("0 a 1", "1 b 1", "2 a 2", "3 b", "4 c 1");

        assertThat(compare(all, Log.of("2 a 2", "4 c 1"), true)).startsWith("2 equal");
        assertThat(compare(Log.of("2 a 2", "1005 c 2"), all, true)).startsWith("1 equal");
        assertThat(compare(all, Log.of("0 a 1", "4 c 1"), true))
                .isEqualTo("offset 2: only the source has a record");
        assertThat(compare(all, Log.of("1 b 1", "2 a 2", "4 c 1"), true))
                .isEqualTo("offset 3: only the source has a record");
    }

    @Test
    void moreSuspectsThanFitAreComparedInShares() throws Exception {
        List<SinkRecord> all =
                IntStream.range(0, 200).mapToObj(i -> record(i + " k" + i % 100 + " v")).toList();

        assertThat(compare(new Log(0, all), new Log(0, all.subList(100, 200)), true))
                .startsWith("100 equal");
        for (int lost = 100; lost < 200; lost += 7) {
            List<SinkRecord> copy = new ArrayList<>(all.subList(100, 200));
            copy.remove(all.get(lost));
            assertThat(compare(new Log(0, all), new Log(0, copy), true))
                    .startsWith("offset " + lost + ":");
        }
    }
}
