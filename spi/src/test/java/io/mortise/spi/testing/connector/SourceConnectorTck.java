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
 * What every source does, whatever it reads. An author extends it and says how to put something
 * into the other system. Entries are numbered, and no two tests use the same numbers, so the other
 * system may keep what earlier tests put there.
 */
public abstract class SourceConnectorTck extends ConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\"\\s*:\\s*\"?(\\d+)");
    private static final int FEW = 10;
    private static final int MANY = 12_000;
    private static final int MOST = 10_000;
    private static final int PATIENT_POLLS = 100;

    @Override
    protected abstract SourceConnector connector();

    /** Puts entries with these numbers into the other system, in this order. */
    protected abstract void give(List<Long> numbers) throws Exception;

    /**
     * The number of the entry that a record is made of, -1 if it has none; by default the first
     * {@code "id"} in its value.
     */
    protected long number(SourceRecord record) {
        byte[] value = record.value();
        Matcher id = ID.matcher(value == null ? "" : new String(value, UTF_8));
        return id.find() ? Long.parseLong(id.group(1)) : -1;
    }

    /** Puts an entry with a number and the fields of a sample into the other system. */
    public interface SampleWriter {
        void write(long number, ValueSample sample) throws Exception;
    }

    /** Override it to have values compared. By default they are not. */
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

    /** Begins where a source begins that only sees what comes after it. */
    private static void begin(SourceRun run) throws Exception {
        run.start();
        List<SourceRecord> records = run.poll();
        run.commit(records);
        run.committed(records);
    }

    private void assertBroughtOnce(SourceHarness harness, List<Long> numbers) {
        assertThat(brought(harness.records())).as("records in their order").isEqualTo(numbers);
    }

    private void assertGuaranteed(SourceHarness harness, List<Long> numbers) throws Exception {
        List<Long> brought = brought(harness.records());
        if (connector().guarantee(complete(settings())) != Guarantee.AT_LEAST_ONCE) {
            assertThat(brought).as("nothing comes twice").doesNotHaveDuplicates();
        }
        assertThat(numbers).as("what was there").containsAll(brought);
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
                    .as("records")
                    .allSatisfy(it -> assertThat(it.topic()).as("topic").isNotBlank());
        }
    }

    /** The broker asks again when it has room; until then nothing may pile up in an answer. */
    @Test
    final void bringsMuchInParts() throws Exception {
        try (SourceHarness harness = harness(settings());
                SourceRun run = harness.task()) {
            begin(run);
            give(range(0, MANY));
            bringAll(run, range(0, MANY));
            assertThat(run.mostAtOnce()).as("records of one poll").isLessThanOrEqualTo(MOST);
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
            run.stop(); // a second time does nothing
            assertBroughtOnce(harness, range(0, FEW));
        }
    }

    /** With what came while no task was there. */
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
    final void keepsItsGuaranteeWhenABrokerDies(Abandoned behind) throws Exception {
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
                if (connector().guarantee(complete(settings())) == Guarantee.AT_MOST_ONCE) {
                    bringAll(run, range(2 * FEW, 3 * FEW));
                } else {
                    bringAll(run, range(0, 3 * FEW));
                }
                assertGuaranteed(harness, range(0, 3 * FEW));
            }
        }
    }

    private void abandon(SourceRun run, Abandoned behind) throws Exception {
        if (behind == Abandoned.START) {
            return;
        }
        List<SourceRecord> records = List.of();
        for (int i = 0; i < PATIENT_POLLS && brought(records).isEmpty(); i++) {
            records = run.poll();
        }
        if (behind == Abandoned.RECORDS) {
            return;
        }
        run.commit(records);
        if (behind == Abandoned.COMMIT) {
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
                        .as("is to be tried again: %s", failure)
                        .isTrue();
                run.stop();
                Exception second = catchException(run::start);
                assertThat(second == null || TaskHarness.retriable(second))
                        .as("start is to be tried again: %s", second)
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
