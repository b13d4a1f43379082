// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The compatibility tests for a processor. They compare its output after crashes, retries and
 * rejected records with that of an undisturbed run, so the keys and values that it emits must
 * depend only on its input.
 */
public abstract class ProcessorConnectorTck extends ConnectorTck {
    private static final int RECORDS = 12;
    private static final int BATCH = 4;
    private static final int UNFIT_INDEX = 7;

    @Override
    protected abstract ProcessorConnector connector();

    /** Returns the value of the input record with a number, which is also its key and offset. */
    protected byte[] value(long number) {
        return "{\"id\":%d,\"text\":\"record %d\"}".formatted(number, number).getBytes(UTF_8);
    }

    /** Returns a value that the processor rejects, or null if it accepts all. */
    protected byte @Nullable [] unfit() {
        return null;
    }

    /**
     * Returns true if the test implements {@link #away} and {@link #back}. The default is false.
     */
    @Override
    protected boolean hasExternalSystem() {
        return false;
    }

    @Override
    protected void away() throws Exception {}

    @Override
    protected void back() throws Exception {}

    @Override
    final ProcessorHarness harness(Map<String, String> settings) {
        var harness = new ProcessorHarness(connector(), name(), settings, "kit");
        harness.patience(patience());
        return harness;
    }

    @Override
    final void startOnce(TaskHarness harness) throws Exception {
        var processor = (ProcessorHarness) harness;
        try {
            processor.start();
            processor.put(records(processor).subList(0, 1));
        } finally {
            processor.closeTask();
        }
    }

    private ProcessorHarness withTolerance(String tolerance) throws Exception {
        var settings = new HashMap<>(settings());
        settings.put("errors.tolerance", tolerance);
        return harness(settings);
    }

    private List<SinkRecord> records(ProcessorHarness harness) {
        return LongStream.range(0, RECORDS)
                .mapToObj(it -> harness.record(it, Long.toString(it), value(it)))
                .toList();
    }

    private void assertAsUndisturbed(ProcessorHarness actual, List<SinkRecord> input)
            throws Exception {
        try (var expected = harness(settings())) {
            expected.start();
            expected.put(input);
            expected.endInput();
            actual.endInput();
            assertThat(expected.emitted()).as("output for the test's value()").isNotEmpty();
            assertThat(byKey(actual))
                    .as("output, compared with an undisturbed run")
                    .isEqualTo(byKey(expected));
        }
    }

    private static Map<String, List<String>> byKey(ProcessorHarness harness) {
        Map<String, List<String>> values = new TreeMap<>();
        for (SourceRecord record : harness.emitted()) {
            values.computeIfAbsent(
                            record.topic() + " " + text(record.key()), _ -> new ArrayList<>())
                    .add(text(record.value()));
        }
        return values;
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : "'" + new String(bytes, StandardCharsets.ISO_8859_1) + "'";
    }

    @Test
    final void declaresItsOutputs() throws Exception {
        Settings settings = complete(settings());
        assertThat(connector().outputs(settings)).as("outputs()").isNotEmpty();
        assertThat(connector().keepsPositions(settings)).as("keepsPositions()").isFalse();
    }

    @Test
    final void resumesFromItsStateAfterACrash() throws Exception {
        repeatEachBatch(true);
    }

    @Test
    final void discardsUncommittedWorkAtARetry() throws Exception {
        repeatEachBatch(false);
    }

    private void repeatEachBatch(boolean newTask) throws Exception {
        try (var harness = harness(settings())) {
            List<SinkRecord> records = records(harness);
            harness.start();
            for (int from = 0; from < RECORDS; from += BATCH) {
                harness.put(records.subList(from, RECORDS));
                if (newTask) {
                    harness.start();
                } else {
                    harness.retry();
                }
                harness.put(records.subList(from, from + BATCH));
                harness.commit(false);
            }
            assertAsUndisturbed(harness, records);
        }
    }

    private List<SinkRecord> withUnfit(ProcessorHarness harness) {
        assumeTrue(unfit() != null, "the processor accepts every value");
        List<SinkRecord> records = new ArrayList<>(records(harness));
        records.set(UNFIT_INDEX, harness.record(UNFIT_INDEX, "unfit", unfit()));
        return records;
    }

    @Test
    final void stopsExactlyAtARejectedRecord() throws Exception {
        try (var harness = withTolerance("none")) {
            List<SinkRecord> records = withUnfit(harness);
            harness.start();
            assertThatThrownBy(() -> harness.put(records))
                    .isInstanceOfSatisfying(
                            RejectedRecordException.class,
                            it ->
                                    assertThat(it.rejected().source())
                                            .isSameAs(records.get(UNFIT_INDEX)));
            harness.commit(false);
            harness.start();
            records.remove(UNFIT_INDEX);
            harness.put(records.subList(UNFIT_INDEX, records.size()));
            assertAsUndisturbed(harness, records);
        }
    }

    @Test
    final void toleratedRecordHasNoEffect() throws Exception {
        try (var harness = withTolerance("all")) {
            List<SinkRecord> records = withUnfit(harness);
            harness.start();
            harness.put(records);
            assertThat(harness.rejected())
                    .map(RejectedRecord::source)
                    .containsExactly(records.remove(UNFIT_INDEX));
            assertAsUndisturbed(harness, records);
        }
    }

    @Test
    final void noRecordFailsATolerantTask() throws Exception {
        try (var harness = withTolerance("all")) {
            harness.start();
            harness.put(
                    List.of(
                            harness.record(0, "tombstone", null),
                            harness.record(1, null, value(1)),
                            harness.record(2, "", new byte[0]),
                            harness.record(3, "binary", new byte[] {-1, 0, -2}),
                            harness.record(4, "array", "[null]".getBytes(UTF_8))));
            harness.commit(false);
            assertThat(harness.rejected()).allSatisfy(it -> assertThat(it.why()).isNotBlank());
        }
    }

    @Test
    final void outageIsRetriedAndRejectsNothing() throws Exception {
        assumeTrue(hasExternalSystem(), "the processor uses no external system");
        try (var harness = withTolerance("all")) {
            List<SinkRecord> records = records(harness);
            harness.start();
            away(harness);
            try {
                assertThatThrownBy(() -> harness.put(records))
                        .isInstanceOf(RetriableException.class);
            } finally {
                back(harness);
            }
            harness.retry();
            harness.put(records);
            assertThat(harness.rejected()).isEmpty();
            assertAsUndisturbed(harness, records);
        }
    }
}
