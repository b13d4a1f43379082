// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The compatibility tests that every source connector must pass. Extend this class and implement
 * the methods that write to the external system. Entries are numbered and no two tests use the same
 * numbers, so the external system may keep data from earlier tests.
 */
public abstract class SourceConnectorTck extends ConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\"\\s*:\\s*\"?(\\d+)");
    private static final int FEW = 10;
    private static final int MANY = 12_000;
    private static final int MOST = 10_000;
    private static final int PATIENT_POLLS = 100;

    @Override
    protected abstract SourceConnector connector();

    /** Writes entries with the given numbers to the external system, in the given order. */
    protected abstract void give(List<Long> numbers) throws Exception;

    /**
     * Returns the number of the entry from which a record was created, or -1 if it has none. The
     * default implementation reads the first {@code "id"} field of the record's value.
     */
    protected long number(SourceRecord record) {
        byte[] value = record.value();
        Matcher id = ID.matcher(value == null ? "" : new String(value, UTF_8));
        return id.find() ? Long.parseLong(id.group(1)) : -1;
    }

    /** Writes a numbered entry with the fields of a sample to the external system. */
    public interface SampleWriter {
        void write(long number, ValueSample sample) throws Exception;
    }

    /**
     * Returns the writer that the kit uses to compare polled values with the values written. The
     * default is null, which disables the comparison.
     */
    protected @Nullable SampleWriter sampleWriter() {
        return null;
    }

    @Override
    final SourceHarness harness(Map<String, String> settings) {
        var harness = new SourceHarness(connector(), name(), settings);
        harness.patience(patience());
        return harness;
    }

    @Override
    final void startOnce(TaskHarness harness) throws Exception {
        try (SourceRun run = ((SourceHarness) harness).task()) {
            run.start();
            run.poll();
        }
    }

    private List<Long> range(int from, int to) {
        return LongStream.range(first() + from, first() + to).boxed().toList();
    }

    private List<Long> brought(List<SourceRecord> records) {
        return records.stream().map(this::number).filter(this::ofThisTest).toList();
    }

    private void bringAll(SourceRun run, List<Long> numbers) throws Exception {
        run.bring(records -> Set.copyOf(brought(records)).containsAll(numbers));
    }

    /**
     * Starts the task and completes one poll. This establishes the starting position of a source
     * that only sees entries written after it starts.
     */
    private static void begin(SourceRun run) throws Exception {
        run.start();
        List<SourceRecord> records = run.poll();
        run.commit(records);
        run.committed(records);
    }

    private void assertBroughtOnce(SourceHarness harness, List<Long> numbers) {
        assertThat(brought(harness.records()))
                .as("each record must be committed exactly once and in order")
                .isEqualTo(numbers);
    }

    private boolean declares(Guarantee guarantee) throws Exception {
        return connector().guarantee(complete(settings())) == guarantee;
    }

    private void assertGuaranteed(SourceHarness harness, List<Long> numbers) throws Exception {
        List<Long> brought = brought(harness.records());
        if (!declares(Guarantee.AT_LEAST_ONCE) && !declares(Guarantee.NONE)) {
            assertThat(brought)
                    .as("the declared guarantee does not allow duplicates")
                    .doesNotHaveDuplicates();
        }
        assertThat(numbers)
                .as("the entries written must include every record that was committed")
                .containsAll(brought);
    }

    @Test
    final void bringsRecordsInTheirOrder() throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            give(range(0, FEW));
            bringAll(run, range(0, FEW));
            give(range(FEW, 2 * FEW));
            bringAll(run, range(0, 2 * FEW));
            assertBroughtOnce(harness, range(0, 2 * FEW));
            assertThat(harness.records())
                    .as("committed records")
                    .allSatisfy(it -> assertThat(it.topic()).as("topic of a record").isNotBlank());
        }
    }

    /**
     * A large backlog must be returned in bounded batches. The broker polls again when it has
     * capacity.
     */
    @Test
    final void bringsMuchInParts() throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            give(range(0, MANY));
            bringAll(run, range(0, MANY));
            assertThat(run.mostAtOnce())
                    .as("maximum number of records returned by one poll()")
                    .isLessThanOrEqualTo(MOST);
            assertBroughtOnce(harness, range(0, MANY));
        }
    }

    @Test
    final void startsAndStopsAgainAndAgain() throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            for (int i = 0; i < FEW; i++) {
                give(range(i, i + 1));
                bringAll(run, range(0, i + 1));
                run.stop();
            }
            run.stop(); // A second stop must have no effect.
            assertBroughtOnce(harness, range(0, FEW));
        }
    }

    /**
     * A new task must resume at the committed position, and return the entries that were written
     * while no task was running.
     */
    @Test
    final void goesOnWhereItWas() throws Exception {
        try (SourceHarness harness = harness(settings())) {
            try (SourceRun run = harness.task()) {
                begin(run);
                give(range(0, FEW));
                bringAll(run, range(0, FEW));
            }
            give(range(FEW, 2 * FEW));
            try (SourceRun run = harness.task()) {
                bringAll(run, range(0, 2 * FEW));
            }
            assertBroughtOnce(harness, range(0, 2 * FEW));
        }
    }

    @ParameterizedTest
    @EnumSource
    final void keepsItsGuaranteeWhenABrokerDies(CrashPoint behind) throws Exception {
        try (SourceHarness harness = harness(settings())) {
            try (SourceRun dead = harness.task()) {
                begin(dead);
                give(range(0, FEW));
                bringAll(dead, range(0, FEW));
                give(range(FEW, 2 * FEW));
                abandon(dead, behind);
            }
            give(range(2 * FEW, 3 * FEW));
            try (SourceRun run = harness.task()) {
                if (declares(Guarantee.AT_MOST_ONCE) || declares(Guarantee.NONE)) {
                    bringAll(run, range(2 * FEW, 3 * FEW));
                } else {
                    bringAll(run, range(0, 3 * FEW));
                }
                assertGuaranteed(harness, range(0, 3 * FEW));
            }
        }
    }

    private void abandon(SourceRun run, CrashPoint behind) throws Exception {
        if (behind == CrashPoint.START) {
            return;
        }
        List<SourceRecord> records = List.of();
        for (int i = 0; i < PATIENT_POLLS && brought(records).isEmpty(); i++) {
            records = run.poll();
        }
        if (behind == CrashPoint.RECORDS) {
            return;
        }
        run.commit(records);
        if (behind == CrashPoint.COMMIT) {
            run.committed(records);
        }
    }

    @Test
    final void goesOnWhenTheOtherSystemIsBack() throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            give(range(0, FEW));
            bringAll(run, range(0, FEW));
            away(harness);
            try {
                Exception failure = catchException(() -> run.commit(run.poll()));
                assertThat(failure == null || TaskHarness.retriable(failure))
                        .as("a failure during an outage must be retriable: %s", failure)
                        .isTrue();
                run.stop();
                Exception second = catchException(run::start);
                assertThat(second == null || TaskHarness.retriable(second))
                        .as("a failure of start() during an outage must be retriable: %s", second)
                        .isTrue();
                run.stop();
            } finally {
                back(harness);
            }
            give(range(FEW, 2 * FEW));
            bringAll(run, range(0, 2 * FEW));
            assertGuaranteed(harness, range(0, 2 * FEW));
        }
    }

    @TestFactory
    final Stream<DynamicTest> valuesArriveExactly() {
        return Stream.ofNullable(sampleWriter())
                .map(writer -> DynamicTest.dynamicTest("samples", () -> compareSamples(writer)));
    }

    private void compareSamples(SampleWriter writer) throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            for (int i = 0; i < ValueSample.VALID.size(); i++) {
                writer.write(first() + i, ValueSample.VALID.get(i));
            }
            bringAll(run, range(0, ValueSample.VALID.size()));
            assertThat(harness.records())
                    .filteredOn(it -> ofThisTest(number(it)))
                    .map(it -> ValueSample.fromJson(it.value()))
                    .isEqualTo(ValueSample.VALID);
        }
    }
}
