// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What every sink does, whatever it writes to. An author extends it and says how to reach the other
 * system. Records are numbered, and no two tests use the same numbers, so the other system may keep
 * what earlier tests wrote.
 */
public abstract class SinkConnectorTck extends ConnectorTck {
    private static final int FEW = 10;
    private static final int BATCH = 1_000;
    private static final long PAUSE_MILLIS = 20;
    private static final int TOO_MANY = 100_000;

    @Override
    protected abstract SinkConnector connector();

    /**
     * Numbers of the records that the other system has, each as often as it is there; whatever has
     * no number is left out.
     */
    protected abstract Collection<Long> arrived() throws Exception;

    /** The topic that records come from; the same in all tests. */
    protected String topic() {
        return "kit";
    }

    /** The value of a record with this number. */
    protected byte[] value(long number) {
        return ("{\"id\":" + number + ",\"text\":\"record " + number + "\"}").getBytes(UTF_8);
    }

    /** One that the other system can never take; null if it takes whatever there is. */
    protected byte @Nullable [] unfit(long number) {
        return ("{\"id\":" + number + ",").getBytes(UTF_8);
    }

    /**
     * Reads the fields of the record with a number from the other system, with a client of its own.
     */
    public interface SampleReader {
        ValueSample read(long number) throws Exception;
    }

    /** Override it to have values compared. By default they are not. */
    protected @Nullable SampleReader sampleReader() {
        return null;
    }

    @Override
    final SinkHarness harness(Map<String, String> settings) {
        var harness = new SinkHarness(connector(), name(), settings, topic());
        harness.patience(patience());
        return harness;
    }

    @Override
    final void startOnce(TaskHarness harness) throws Exception {
        try (SinkRun run = ((SinkHarness) harness).task()) {
            run.start();
        }
    }

    private SinkHarness tolerating(String tolerance) throws Exception {
        var settings = new HashMap<>(settings());
        settings.put("errors.tolerance", tolerance);
        return harness(settings);
    }

    /** Adds records with the numbers from..to-1 of this test. */
    private void append(SinkHarness harness, int from, int to) {
        for (long number = first() + from; number < first() + to; number++) {
            harness.append((int) (number % 2), number, Long.toString(number), value(number));
        }
    }

    private void appendUnfit(SinkHarness harness, int at) {
        long number = first() + at;
        harness.append((int) (number % 2), number, Long.toString(number), unfit(number));
    }

    private List<Long> numbers(int... which) {
        return Arrays.stream(which).mapToObj(it -> first() + it).toList();
    }

    private List<Long> range(int from, int to) {
        return LongStream.range(first() + from, first() + to).boxed().toList();
    }

    private List<Long> arrivedOfThisTest() throws Exception {
        return arrived().stream().filter(this::ofThisTest).sorted().toList();
    }

    /** Waits until they are there, and looks that there is nothing else, and nothing twice. */
    private void assertArrivedOnce(List<Long> numbers) throws Exception {
        awaitAll(numbers);
        assertThat(arrivedOfThisTest()).as("records that arrived").isEqualTo(numbers);
    }

    private void awaitAll(List<Long> numbers) throws Exception {
        long deadline = System.nanoTime() + patience().toNanos();
        while (!Set.copyOf(arrivedOfThisTest()).containsAll(numbers)
                && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        assertThat(arrivedOfThisTest()).as("records that arrived").containsAll(numbers);
    }

    /** As the connector declares for failures. */
    private void assertGuaranteed(List<Long> numbers) throws Exception {
        Guarantee guarantee = connector().guarantee(complete(settings()));
        if (guarantee != Guarantee.AT_MOST_ONCE) {
            awaitAll(numbers);
        }
        List<Long> arrived = arrivedOfThisTest();
        assertThat(numbers).as("what was sent").containsAll(arrived);
        if (guarantee != Guarantee.AT_LEAST_ONCE) {
            assertThat(arrived).as("%s: nothing comes twice", guarantee).doesNotHaveDuplicates();
        }
    }

    @Test
    final void carriesRecords() throws Exception {
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, 2 * BATCH);
            run.finish();
            assertArrivedOnce(range(0, 2 * BATCH));
        }
    }

    @Test
    final void startsAndStopsAgainAndAgain() throws Exception {
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            for (int i = 0; i < FEW; i++) {
                append(harness, i, i + 1);
                run.finish();
                run.stop();
            }
            run.stop(); // a second time does nothing
            assertArrivedOnce(range(0, FEW));
        }
    }

    @Test
    final void goesOnWhereItWas() throws Exception {
        try (SinkHarness harness = harness(settings())) {
            for (int i = 0; i < 3; i++) {
                append(harness, i * FEW, (i + 1) * FEW);
                try (SinkRun run = harness.task()) {
                    run.finish();
                }
            }
            assertArrivedOnce(range(0, 3 * FEW));
        }
    }

    @ParameterizedTest
    @EnumSource
    final void keepsItsGuaranteeWhenABrokerDies(Abandoned behind) throws Exception {
        try (SinkHarness harness = harness(settings())) {
            append(harness, 0, FEW);
            SinkRun dead = harness.task();
            try {
                dead.finish();
                append(harness, FEW, 2 * FEW);
                abandon(dead, behind);
                append(harness, 2 * FEW, 3 * FEW);
                try (SinkRun run = harness.task()) {
                    run.finish();
                    assertGuaranteed(range(0, 3 * FEW));
                }
            } finally {
                release(dead);
            }
        }
    }

    /** Gives back what the task of a dead broker holds here. */
    private static void release(SinkRun dead) {
        try {
            dead.close();
        } catch (Exception refused) {
            // a later task has taken over
        }
    }

    private static void abandon(SinkRun run, Abandoned behind) throws Exception {
        if (behind == Abandoned.START) {
            return;
        }
        run.put(FEW);
        if (behind != Abandoned.RECORDS) {
            run.flush();
        }
        if (behind == Abandoned.COMMIT) {
            run.commit();
        }
    }

    /** An earlier task that still runs writes nothing once a later one has started. */
    @Test
    final void refusesAnEarlierTask() throws Exception {
        assumeTrue(connector().keepsPositions(complete(settings())), "the broker keeps positions");
        try (SinkHarness harness = harness(settings());
                SinkRun earlier = harness.task();
                SinkRun later = harness.task()) {
            append(harness, 0, FEW);
            earlier.finish();
            later.start();
            append(harness, FEW, 2 * FEW);
            assertThat(catchException(() -> earlier.put(FEW)))
                    .as("put of a task that is not the last one")
                    .isNotNull();
            later.finish();
            earlier.stop();
            append(harness, 2 * FEW, 3 * FEW);
            assertThat(
                            catchException(
                                    () -> {
                                        earlier.start();
                                        earlier.put(FEW);
                                    }))
                    .as("start and put of a task that is not the last one")
                    .isNotNull();
            later.finish();
            assertArrivedOnce(range(0, 3 * FEW));
        }
    }

    @Test
    final void movesPositionsThatItKeeps() throws Exception {
        assumeTrue(connector().keepsPositions(complete(settings())), "the broker keeps positions");
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, FEW);
            run.finish();
            Map<SinkPartition, Long> back =
                    Map.of(
                            new SinkPartition(topic(), 0), first() + 2,
                            new SinkPartition(topic(), 1), first() + 2);
            harness.call(
                    "moveTo",
                    () -> {
                        run.task().moveTo(back);
                        return true;
                    });
            run.stop();
            assertThat(run.start()).as("positions after moveTo").containsAllEntriesOf(back);
        }
    }

    @Test
    final void stopsAtARecordThatDoesNotFit() throws Exception {
        assumeTrue(unfit(first()) != null, "it takes whatever there is");
        try (SinkHarness harness = tolerating("none");
                SinkRun run = harness.task()) {
            append(harness, 0, 1);
            appendUnfit(harness, 2);
            append(harness, 4, 5);
            run.start();
            assertThat(catchException(() -> run.put(FEW)))
                    .as("put of a record that does not fit")
                    .isInstanceOfSatisfying(
                            RejectedRecordException.class,
                            it ->
                                    assertThat(it.rejected().source().offset())
                                            .as("offset of the record that does not fit")
                                            .isEqualTo(first() + 2))
                    .message()
                    .isNotBlank();
            assertThat(run.rejected()).as("rejected").isEmpty();
            assertArrivedOnce(numbers(0));
        }
    }

    @Test
    final void goesOnBehindARecordThatDoesNotFit() throws Exception {
        assumeTrue(unfit(first()) != null, "it takes whatever there is");
        try (SinkHarness harness = tolerating("all");
                SinkRun run = harness.task()) {
            append(harness, 0, 2);
            appendUnfit(harness, 2);
            append(harness, 3, 5);
            run.finish();
            assertThat(run.rejected())
                    .as("rejected")
                    .singleElement()
                    .satisfies(it -> assertThat(it.source().offset()).isEqualTo(first() + 2))
                    .satisfies(it -> assertThat(it.why()).isNotBlank());
            assertArrivedOnce(numbers(0, 1, 3, 4));
        }
    }

    /** A record is given up only when somebody has it. */
    @Test
    final void doesNotPassARecordThatNobodyCouldKeep() throws Exception {
        assumeTrue(unfit(first()) != null, "it takes whatever there is");
        try (SinkHarness harness = tolerating("all");
                SinkRun run = harness.task()) {
            append(harness, 0, 1);
            appendUnfit(harness, 2);
            run.start();
            Exception failure =
                    catchException(
                            () ->
                                    run.put(
                                            FEW,
                                            records -> {
                                                throw new RefusedException(
                                                        Reason.NOT_READY, "not now");
                                            }));
            assertThat(failure).as("put when rejections are refused").isNotNull();
            assertThat(TaskHarness.retriable(failure))
                    .as("is to be tried again: %s", failure)
                    .isTrue();
            run.stop();
            run.finish();
            assertThat(run.rejected()).as("rejected").hasSize(1);
            assertGuaranteed(numbers(0));
        }
    }

    /** Tombstones, records without a key, values that are no objects: carried or rejected. */
    @Test
    final void anyRecordIsCarriedOrRejected() throws Exception {
        try (SinkHarness harness = tolerating("all");
                SinkRun run = harness.task()) {
            long offset = first();
            for (String key :
                    new @Nullable String[] {null, "", Long.toString(offset), "\u20ac /'"}) {
                for (String value :
                        new @Nullable String[] {null, "", "7", "\"a\"", "[1]", "{}", "null", "a"}) {
                    harness.append(0, offset++, key, value == null ? null : value.getBytes(UTF_8));
                }
            }
            append(harness, 100, 101);
            run.finish();
            awaitAll(numbers(100));
        }
    }

    @Test
    final void goesOnWhenTheOtherSystemIsBack() throws Exception {
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, FEW);
            run.finish();
            append(harness, FEW, 2 * FEW);
            away(harness);
            try {
                Exception failure =
                        catchException(
                                () -> {
                                    run.put(BATCH);
                                    run.flush();
                                });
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
            run.finish();
            assertGuaranteed(range(0, 2 * FEW));
        }
    }

    /** What cannot be written now is not gathered without end. */
    @Test
    final void holdsTheBrokerBack() throws Exception {
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, 1);
            run.finish();
            append(harness, 1, TOO_MANY);
            away(harness);
            try {
                Exception failure =
                        catchException(
                                () -> {
                                    while (run.put(BATCH)) {
                                        run.flush();
                                    }
                                });
                assertThat(failure != null || run.unsafe() == 0)
                        .as("put takes %s records while the other system is away", TOO_MANY)
                        .isTrue();
            } finally {
                back(harness);
            }
        }
    }

    @TestFactory
    final Stream<DynamicTest> valuesArriveExactlyOrAreRejected() {
        return Stream.ofNullable(sampleReader())
                .map(reader -> DynamicTest.dynamicTest("samples", () -> compareSamples(reader)));
    }

    private void compareSamples(SampleReader reader) throws Exception {
        try (SinkHarness harness = tolerating("all");
                SinkRun run = harness.task()) {
            Map<Long, ValueSample> expected = new HashMap<>();
            for (ValueSample sample :
                    Stream.concat(ValueSample.VALID.stream(), ValueSample.EXTREME.stream())
                            .toList()) {
                long number = first() + expected.size();
                harness.append(0, number, Long.toString(number), sample.toJson(number));
                expected.put(number, sample);
            }
            run.finish();
            run.rejected().forEach(it -> expected.remove(it.source().offset()));
            assertThat(expected).as("accepted samples").containsValue(ValueSample.ORDINARY);
            assertArrivedOnce(expected.keySet().stream().sorted().toList());
            for (var sample : expected.entrySet()) {
                assertThat(reader.read(sample.getKey())).isEqualTo(sample.getValue());
            }
        }
    }
}
