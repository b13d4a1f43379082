// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Tests which of ten records are written and rejected if a target refuses without a reason. */
final class RecordWriterTest implements RecordTarget {
    private static final List<Long> ALL = LongStream.range(0, 10).boxed().toList();

    private final List<Long> written = new ArrayList<>();
    private final List<Long> rejected = new ArrayList<>();
    private Predicate<List<Long>> refuses = _ -> false;
    private int requestSize = 10;
    private int requests;
    private int position;

    @Override
    public byte[] encode(SinkRecord record) {
        return new byte[1];
    }

    @Override
    public boolean isFull(long bytes) {
        return bytes >= requestSize;
    }

    @Override
    public @Nullable Refusal send(List<Part> parts) {
        requests++;
        List<Long> offsets = parts.stream().map(it -> it.record().offset()).toList();
        if (refuses.test(offsets)) {
            return new Refusal("error 17", false);
        }
        written.addAll(offsets);
        return null;
    }

    @Override
    public boolean allowsProbes() {
        return requestSize == 1;
    }

    /** Makes up to 50 attempts, as the broker would. */
    private void run(String tolerance) throws Exception {
        var writer = new RecordWriter(new Settings(Map.of("errors.tolerance", tolerance)), this);
        List<SinkRecord> records =
                ALL.stream()
                        .map(it -> new SinkRecord("t", "t", 0, it, 0, null, null, List.of()))
                        .toList();
        for (int i = 0; i < 50 && position < records.size(); i++) {
            try {
                writer.write(
                        records.subList(position, records.size()),
                        all -> all.forEach(it -> rejected.add(it.source().offset())));
                position = records.size();
            } catch (RetriableException e) {
                if (e instanceof PartialWriteException partial) {
                    position = (int) partial.firstUnwritten().offset();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 10})
    void anyRefusedRecordsAreRejectedAndTheOthersWrittenOnce(int size) throws Exception {
        requestSize = size;
        for (int mask = 0; mask < 1 << 9; mask++) {
            int bits = mask;
            List<Long> invalid = ALL.stream().filter(it -> (bits >> it & 1) == 1).toList();
            refuses = offsets -> offsets.stream().anyMatch(invalid::contains);
            written.clear();
            rejected.clear();
            position = 0;
            run("all");
            assertThat(rejected).isEqualTo(invalid);
            assertThat(written)
                    .isEqualTo(ALL.stream().filter(it -> !invalid.contains(it)).toList());
        }
    }

    @Test
    void theLastRecordIsRejectedIfTheRestOfItsRequestIsAccepted() throws Exception {
        refuses = offsets -> offsets.contains(9L);
        run("all");
        assertThat(rejected).containsExactly(9L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void withoutToleranceItFailsAtTheRecordAndWritesNoLaterOne(int size) {
        requestSize = size;
        refuses = offsets -> offsets.contains(5L);
        assertThatThrownBy(() -> run("none"))
                .isInstanceOfSatisfying(
                        RejectedRecordException.class,
                        it -> assertThat(it.rejected().source().offset()).isEqualTo(5))
                .hasMessageContaining("error 17");
        assertThat(written).containsOnly(0L, 1L, 2L, 3L, 4L);
    }

    @ParameterizedTest
    @CsvSource({"all, 1", "all, 4", "all, 10", "none, 1", "none, 4", "none, 10"})
    void anOutageRejectsNothingWheneverItBeginsAndEnds(String tolerance, int size)
            throws Exception {
        requestSize = size;
        for (int begin = 0; begin < 10; begin++) {
            for (int length = 1; length < 40; length++) {
                int from = begin;
                int to = begin + length;
                refuses = _ -> requests > from && requests <= to;
                written.clear();
                requests = 0;
                position = 0;
                run(tolerance);
                assertThat(rejected).isEmpty();
                assertThat(written.reversed().stream().distinct().toList().reversed())
                        .isEqualTo(ALL);
            }
        }
    }

    @Test
    void aTargetThatFailsHalfOfItsRequestsRejectsNothing() throws Exception {
        var random = new Random(1);
        refuses = _ -> random.nextBoolean();
        for (int i = 0; i < 200; i++) {
            requestSize = 1 + i % 10;
            position = 0;
            run("all");
            assertThat(position).isEqualTo(10);
        }
        assertThat(rejected).isEmpty();
    }
}
