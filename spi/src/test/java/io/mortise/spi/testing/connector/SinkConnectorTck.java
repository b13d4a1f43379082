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
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask.Rejections;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The compatibility tests that every sink connector must pass. Extend this class and implement the
 * methods that access the external system. Records are numbered and no two tests use the same
 * numbers, so the external system may keep data from earlier tests.
 */
public abstract class SinkConnectorTck extends ConnectorTck {
    private static final int FEW = 10;
    private static final int BATCH = 1_000;
    private static final long PAUSE_MILLIS = 20;
    private static final int TOO_MANY = 100_000;

    @Override
    protected abstract SinkConnector connector();

    /**
     * Returns the numbers of the records in the external system. A record that was written several
     * times must be listed that many times. Entries without a number are omitted.
     */
    protected abstract Collection<Long> arrived() throws Exception;

    /** Returns the topic that the records come from. It must be the same in all tests. */
    protected String topic() {
        return "kit";
    }

    /** Returns the value of the record with the given number. */
    protected byte[] value(long number) {
        return ("{\"id\":" + number + ",\"text\":\"record " + number + "\"}").getBytes(UTF_8);
    }

    /**
     * Returns a record value that the external system can never accept, or null if it accepts every
     * value.
     */
    protected byte @Nullable [] unfit(long number) {
        return ("{\"id\":" + number + ",").getBytes(UTF_8);
    }

    /**
     * Reads the fields of a numbered record from the external system, using a client that is
     * independent of the connector.
     */
    public interface SampleReader {
        ValueSample read(long number) throws Exception;
    }

    /**
     * Returns the reader that the kit uses to compare stored values with the values sent. The
     * default is null, which disables the comparison.
     */
    protected @Nullable SampleReader sampleReader() {
        return null;
    }

    /** Saves the state of the external system, so that the kit can make it lose later commits. */
    public interface Savepoints {
        /** Saves the current records and positions. */
        Savepoint create() throws Exception;
    }

    /** A saved state of the external system. */
    public interface Savepoint {
        /**
         * Returns the external system to this state, as a crash or failover can, and leaves it
         * available. The test is stricter if connections stay open.
         */
        void rollBack() throws Exception;
    }

    /**
     * Returns the means to undo commits, for a sink that stores its positions in the external
     * system. The default is null, which disables that test.
     */
    protected @Nullable Savepoints savepoints() {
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

    /** Appends this test's records with the relative numbers {@code from} to {@code to - 1}. */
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

    /** Waits until the records have arrived, then checks that there are no others or duplicates. */
    private void assertArrivedOnce(List<Long> numbers) throws Exception {
        awaitAll(numbers);
        assertThat(arrivedOfThisTest())
                .as("each record must arrive exactly once")
                .isEqualTo(numbers);
    }

    private void awaitAll(List<Long> numbers) throws Exception {
        long deadline = System.nanoTime() + patience().toNanos();
        while (!Set.copyOf(arrivedOfThisTest()).containsAll(numbers)
                && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        assertThat(arrivedOfThisTest()).as("records in the external system").containsAll(numbers);
    }

    /**
     * Checks the records that arrived after a failure against the connector's declared guarantee.
     */
    private void assertGuaranteed(List<Long> numbers) throws Exception {
        Guarantee guarantee = connector().guarantee(complete(settings()));
        if (guarantee != Guarantee.AT_MOST_ONCE && guarantee != Guarantee.NONE) {
            awaitAll(numbers);
        }
        List<Long> arrived = arrivedOfThisTest();
        assertThat(numbers)
                .as("the records sent must include every record that arrived")
                .containsAll(arrived);
        if (guarantee != Guarantee.AT_LEAST_ONCE && guarantee != Guarantee.NONE) {
            assertThat(arrived)
                    .as("guarantee %s does not allow duplicates", guarantee)
                    .doesNotHaveDuplicates();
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
            run.stop(); // A second stop must have no effect.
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
    final void keepsItsGuaranteeWhenABrokerDies(CrashPoint behind) throws Exception {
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

    /** Closes the task of a crashed broker to release the resources that it holds in this JVM. */
    private static void release(SinkRun dead) {
        try {
            dead.close();
        } catch (Exception refused) {
            // Closing may fail because a newer task has taken over.
        }
    }

    private static void abandon(SinkRun run, CrashPoint behind) throws Exception {
        if (behind == CrashPoint.START) {
            return;
        }
        run.put(FEW);
        if (behind != CrashPoint.RECORDS) {
            run.flush();
        }
        if (behind == CrashPoint.COMMIT) {
            run.commit();
        }
    }

    /** A running task must not move a position past records that the external system has lost. */
    @TestFactory
    final Stream<DynamicTest> rewritesACommitThatTheTargetLost() {
        return Stream.ofNullable(savepoints())
                .map(it -> DynamicTest.dynamicTest("last commit", () -> loseLastCommit(it)));
    }

    private void loseLastCommit(Savepoints savepoints) throws Exception {
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, FEW);
            run.finish();
            assertArrivedOnce(range(0, FEW));
            Savepoint savepoint = savepoints.create();
            append(harness, FEW, 2 * FEW);
            run.finish();
            savepoint.rollBack();
            assertThat(arrivedOfThisTest()).as("records after rollBack()").isEqualTo(range(0, FEW));
            append(harness, 2 * FEW, 3 * FEW);
            run.finish();
            assertGuaranteed(range(0, 3 * FEW));
        }
    }

    /** An older task that is still running must be fenced once a newer task has started. */
    @Test
    final void refusesAnEarlierTask() throws Exception {
        assumeTrue(
                connector().keepsPositions(complete(settings())),
                "the connector does not store positions itself");
        try (SinkHarness harness = harness(settings());
                SinkRun earlier = harness.task();
                SinkRun later = harness.task()) {
            append(harness, 0, FEW);
            earlier.finish();
            later.start();
            append(harness, FEW, 2 * FEW);
            assertThat(catchException(() -> earlier.put(FEW)))
                    .as("put() of an older task must fail after a newer task has started")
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
                    .as(
                            "start() or put() of an older task must fail after a newer task has"
                                    + " started")
                    .isNotNull();
            later.finish();
            assertArrivedOnce(range(0, 3 * FEW));
        }
    }

    /**
     * A task must not wait for the locks of a predecessor whose node hangs. The predecessor is held
     * where it reports a rejected record, which is typically just before its commit.
     */
    @TestFactory
    final Stream<DynamicTest> takesOverFromATaskThatHangs() throws Exception {
        return connector().keepsPositions(complete(settings())) && unfit(first()) != null
                ? Stream.of(DynamicTest.dynamicTest("before its commit", this::takeOver))
                : Stream.empty();
    }

    private void takeOver() throws Exception {
        var hanging = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        Rejections hang =
                _ -> {
                    hanging.complete(true);
                    released.join();
                };
        try (SinkHarness harness = tolerating("all");
                SinkRun earlier = harness.task();
                SinkRun later = harness.task()) {
            append(harness, 0, 1);
            appendUnfit(harness, 2);
            earlier.start();
            var records =
                    List.copyOf(harness.records(new SinkPartition(topic(), (int) (first() % 2))));
            var failure =
                    CompletableFuture.supplyAsync(
                            () -> catchException(() -> earlier.task().put(records, hang)),
                            Thread::startVirtualThread);
            try {
                harness.await(hanging::isDone, () -> "the invalid record was not rejected");
                append(harness, 4, 5);
                later.finish();
            } finally {
                released.complete(true);
            }
            assertThat(failure.get(patience().toMillis(), TimeUnit.MILLISECONDS))
                    .as("put() of the older task must fail when it continues")
                    .isNotNull();
            assertGuaranteed(numbers(0, 4));
        }
    }

    @Test
    final void movesPositionsThatItKeeps() throws Exception {
        assumeTrue(
                connector().keepsPositions(complete(settings())),
                "the connector does not store positions itself");
        try (SinkHarness harness = harness(settings());
                SinkRun run = harness.task()) {
            append(harness, 0, FEW);
            run.finish();
            Map<SinkPartition, Long> back = moveBothPartitions(harness, run, first() + 2);
            assertThat(run.start())
                    .as("positions returned by start() after moveTo()")
                    .containsAllEntriesOf(back);
        }
    }

    /**
     * After the log has lost exported records, new ones must neither be dropped nor replace them.
     */
    @TestFactory
    final Stream<DynamicTest> resumesWhereTheLogDiverged() throws Exception {
        Settings settings = complete(settings());
        return connector().keepsPositions(settings) && connector().acceptsReusedOffsets(settings)
                ? Stream.of(DynamicTest.dynamicTest("reused offsets", this::writeAtReusedOffsets))
                : Stream.empty();
    }

    private void writeAtReusedOffsets() throws Exception {
        try (SinkHarness harness = harness(settings())) {
            append(harness, 0, 2 * FEW);
            try (SinkRun run = harness.task()) {
                run.finish();
            }
            long diverged = first() + FEW;
            harness.truncate(diverged);
            for (long number : range(2 * FEW, 4 * FEW)) {
                harness.append(
                        (int) (number % 2), number - FEW, Long.toString(number), value(number));
            }
            try (SinkRun run = harness.task()) {
                run.start();
                moveBothPartitions(harness, run, diverged);
                run.finish();
                assertArrivedOnce(range(0, 4 * FEW));
            }
        }
    }

    /** Moves the positions of a started task, stops it, and returns the new positions. */
    private Map<SinkPartition, Long> moveBothPartitions(
            SinkHarness harness, SinkRun run, long offset) throws Exception {
        Map<SinkPartition, Long> positions =
                Map.of(
                        new SinkPartition(topic(), 0),
                        offset,
                        new SinkPartition(topic(), 1),
                        offset);
        harness.call(
                "moveTo",
                () -> {
                    run.task().moveTo(positions);
                    return true;
                });
        run.stop();
        return positions;
    }

    @Test
    final void stopsAtARecordThatDoesNotFit() throws Exception {
        assumeTrue(unfit(first()) != null, "the external system accepts every value");
        try (SinkHarness harness = tolerating("none");
                SinkRun run = harness.task()) {
            append(harness, 0, 1);
            appendUnfit(harness, 2);
            append(harness, 4, 5);
            run.start();
            assertThat(catchException(() -> run.put(FEW)))
                    .as("exception from put() for an invalid record")
                    .isInstanceOfSatisfying(
                            RejectedRecordException.class,
                            it ->
                                    assertThat(it.rejected().source().offset())
                                            .as("offset of the rejected record")
                                            .isEqualTo(first() + 2))
                    .message()
                    .isNotBlank();
            assertThat(run.rejected())
                    .as("records passed to Rejections with errors.tolerance=none")
                    .isEmpty();
            assertArrivedOnce(numbers(0));
        }
    }

    @Test
    final void goesOnBehindARecordThatDoesNotFit() throws Exception {
        assumeTrue(unfit(first()) != null, "the external system accepts every value");
        try (SinkHarness harness = tolerating("all");
                SinkRun run = harness.task()) {
            append(harness, 0, 2);
            appendUnfit(harness, 2);
            append(harness, 3, 5);
            run.finish();
            assertThat(run.rejected())
                    .as("records passed to Rejections with errors.tolerance=all")
                    .singleElement()
                    .satisfies(it -> assertThat(it.source().offset()).isEqualTo(first() + 2))
                    .satisfies(it -> assertThat(it.why()).isNotBlank());
            assertArrivedOnce(numbers(0, 1, 3, 4));
        }
    }

    /** A sink may skip an invalid record only after the broker has accepted the rejection. */
    @Test
    final void doesNotPassARecordThatNobodyCouldKeep() throws Exception {
        assumeTrue(unfit(first()) != null, "the external system accepts every value");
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
                                                        Reason.NOT_READY,
                                                        "dead letters cannot be stored now");
                                            }));
            assertThat(failure).as("put() must throw if Rejections.add() fails").isNotNull();
            assertThat(TaskHarness.retriable(failure))
                    .as("the failure must be retriable: %s", failure)
                    .isTrue();
            run.stop();
            run.finish();
            assertThat(run.rejected()).as("records rejected after the retry").hasSize(1);
            assertGuaranteed(numbers(0));
        }
    }

    /**
     * Tombstones, records without a key and values that are not JSON objects must be either written
     * or rejected, without failing the task.
     */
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
            run.finish();
            assertGuaranteed(range(0, 2 * FEW));
        }
    }

    /** A sink must apply backpressure during an outage instead of buffering without limit. */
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
                        .as("put() must not buffer all %s records during an outage", TOO_MANY)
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
            assertThat(expected)
                    .as("the sink must accept the ordinary sample")
                    .containsValue(ValueSample.ORDINARY);
            assertArrivedOnce(expected.keySet().stream().sorted().toList());
            for (var sample : expected.entrySet()) {
                assertThat(reader.read(sample.getKey())).isEqualTo(sample.getValue());
            }
        }
    }
}
