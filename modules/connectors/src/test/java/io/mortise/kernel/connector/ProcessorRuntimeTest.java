// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.ConnectorNode.done;
import static io.mortise.kernel.connector.SummingProcessor.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.Transaction;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

@Tag("no-rerun")
class ProcessorRuntimeTest {
    private static final Map<String, String> STATEFUL = Map.of("signature", "a");

    private final SummingProcessor processor = new SummingProcessor();
    private ConnectorNode node;

    @BeforeEach
    void start() throws IOException {
        node = new ConnectorNode();
        node.install(processor);
        node.topic("in", 2);
        node.topic("out", 1, Map.of("max.message.bytes", "1024"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private void create(Map<String, String> settings) {
        node.connector("p", List.of("in"), settings);
    }

    private void update(String setting, String value) {
        done(node.runtime.update("p", null, Map.of(setting, value), it -> it, ConnectorNode.OWNER));
    }

    private void awaitPosition(String partition, int next) {
        Await.until(partition + " is at " + next, () -> node.next("p", partition) == next);
    }

    private void crash() throws IOException {
        var files = node.crashed();
        node.close();
        node = ConnectorNode.after(files);
        node.install(processor);
    }

    private String failure() {
        return node.await("p", State.FAILED).lastError();
    }

    private static String[] numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
    }

    /** Gives each partition 300 numbers, and cuts the power ten times while they are processed. */
    private List<String> runThroughCrashes() throws IOException {
        var random = new Random(7);
        for (int from = 0; from < 600; from += 60) {
            int target = processor.processed.get() + 1 + random.nextInt(50);
            node.append("in", 0, numbers(from, from + 30));
            node.append("in", 1, numbers(from + 30, from + 60));
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (processor.processed.get() < target && System.nanoTime() < deadline) {
                LockSupport.parkNanos(50_000); // Await polls too slowly to hit a commit.
            }
            crash();
        }
        awaitPosition("in-0", 300);
        awaitPosition("in-1", 300);
        return node.texts("out");
    }

    @Test
    void countersAddUpAllTasksAndIgnoreAFailedAttempt() {
        var failed = new AtomicBoolean();
        processor.beforeRecord =
                (_, output) -> {
                    output.increment("seen");
                    if (!failed.getAndSet(true)) {
                        throw new RetriableException("once", null);
                    }
                };
        node.append("in", 0, "1", "2");
        node.append("in", 1, "3", "4");
        create(Map.of("tasks.max", "2"));
        Await.until("all is written", () -> node.runtime.status("p").written() == 4);
        assertThat(node.runtime.status("p").counters())
                .isEqualTo(Map.of("seen", 4L, "emitted_records", 4L));
        assertThat(node.brokerMetrics.text())
                .contains(
                        "mortise_connector_events_total{connector=\"p\",event=\"seen\",task=\"1\"}"
                                + " 2.0");
    }

    @ParameterizedTest
    @CsvSource({
        "cleanup.policy, delete, true",
        "cleanup.policy, compact, false",
        "retention.ms, -1, false",
        "retention.ms, 9000000000000, false",
        "message.timestamp.type, LogAppendTime, false"
    })
    void warnsOfResultsThatRetentionWillDelete(String config, String value, boolean warns) {
        node.topic("history", 1, Map.of(config, value));
        var old = new SourceRecord("history", -1, 1_000, new byte[1], new byte[1], List.of(), null);
        processor.beforeRecord = (_, output) -> output.emit(old);
        node.append("in", 0, "1");
        create(Map.of("to", "history"));
        Await.until("all is written", () -> node.runtime.status("p").written() == 1);
        String notice = node.await("p", State.RUNNING).lastError();
        if (warns) {
            assertThat(notice).contains("1970-01-01T00:00:01Z", "retention.ms of topic history");
        } else {
            assertThat(notice).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, -1, -1",
        "retention.ms, 9000000000, 9000000000",
        "retention.ms, 1000, 604800000",
        "cleanup.policy, compact, -1"
    })
    void aNewOutputAdoptsALongerRetentionOfItsInputs(String config, String value, String adopted) {
        node.topic("ledger", 1, Map.of(config, value));
        node.append("in", 0, "1");
        node.connector("p", List.of("in", "ledger"), Map.of("to", "results"));
        awaitPosition("in-0", 1);
        assertThat(node.partition("results", 0).topic().config("retention.ms")).isEqualTo(adopted);
    }

    @Test
    void theLagOfAPartitionIsKnownOnceItsBacklogIsReceived() {
        List<List<Integer>> known = new CopyOnWriteArrayList<>();
        processor.onFlush =
                output ->
                        known.add(
                                Stream.of(0, 1)
                                        .filter(
                                                it ->
                                                        output.lagNanos(new SinkPartition("in", it))
                                                                < Long.MAX_VALUE)
                                        .toList());
        node.appendAt(1, "in", 0, "1", "2");
        node.appendAt(2, "in", 1, "3", "4");
        create(Map.of("signature", "a", "batch.max.records", "1"));
        awaitPosition("in-1", 2);
        assertThat(List.copyOf(known).subList(0, 4))
                .isEqualTo(List.of(List.of(), List.of(0), List.of(0), List.of(0, 1)));
    }

    @Test
    void aPreferredPartitionOvertakesTheMergeUntilItIsEmpty() {
        processor.onFlush = output -> output.prefer(List.of(new SinkPartition("in", 1)));
        node.appendAt(1, "in", 0, "1", "2");
        node.appendAt(2, "in", 1, "3", "4");
        create(Map.of("batch.max.records", "1"));
        awaitPosition("in-0", 2);
        awaitPosition("in-1", 2);
        assertThat(node.texts("out")).containsExactly("1", "3", "4", "2");
    }

    @Test
    void anUndeclaredCounterFailsTheTask() {
        processor.beforeRecord = (_, output) -> output.increment("other");
        node.append("in", 0, "1");
        create(Map.of());
        assertThat(failure()).contains("other is not among the processor's counters");
    }

    @Test
    void stateAndOutputAgreeAfterPowerCuts() throws IOException {
        create(Map.of("signature", "a", "batch.max.records", "3"));
        List<String> seen = new ArrayList<>();
        long sum = 0;
        for (String text : runThroughCrashes()) {
            String number = text.substring(0, text.indexOf('='));
            sum += Long.parseLong(number);
            assertThat(text).isEqualTo(number + "=" + sum);
            seen.add(number);
        }
        assertThat(seen).containsExactlyInAnyOrder(numbers(0, 600));
    }

    @Test
    void severalTasksEmitEachRecordOnceAcrossPowerCuts() throws IOException {
        create(Map.of("tasks.max", "2", "batch.max.records", "3"));
        List<String> texts = runThroughCrashes();
        assertThat(texts).containsExactlyInAnyOrder(numbers(0, 600));
        assertThat(texts.stream().map(Integer::valueOf).filter(it -> it % 60 < 30)).isSorted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryRepeatsNoEffect(boolean partial) {
        var failed = new AtomicBoolean();
        processor.beforeRecord =
                (record, output) -> {
                    if (record.offset() == 3 && !failed.getAndSet(true)) {
                        output.setState("sum", "1000");
                        var away = new RetriableException("away", null);
                        throw partial ? new PartialWriteException(record, away) : away;
                    }
                };
        node.append("in", 0, "1", "x", "2", "3");
        create(Map.of("signature", "a", "errors.tolerance", "all"));
        awaitPosition("in-0", 4);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "3=6");
        assertThat(processor.processed).hasValue(partial ? 3 : 5);
        assertThat(node.runtime.status("p").written()).isEqualTo(3);
        assertThat(node.runtime.status("p").rejected()).isEqualTo(1);
    }

    @Test
    void commitsExactlyTheRecordsBeforeARejectedOne() {
        node.appendAt(1, "in", 1, "1");
        node.appendAt(2, "in", 0, "2", "x", "3");
        node.appendAt(3, "in", 1, "4");
        create(STATEFUL);
        assertThat(failure()).contains("in-0 offset 1");
        assertThat(node.texts("out")).containsExactly("1=1", "2=3");

        update("errors.tolerance", "all");
        awaitPosition("in-1", 2);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "3=6", "4=10");
    }

    @Test
    void oversizedOutputMakesADeadLetterThatIsReplayedOnce() {
        String large = "0".repeat(2_000) + "5";
        node.append("in", 0, "1", large, "2");
        create(
                Map.of(
                        "signature",
                        "a",
                        "errors.tolerance",
                        "all",
                        "errors.deadletterqueue.topic.name",
                        "dead"));
        awaitPosition("in-0", 3);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3");
        assertThat(node.texts("dead")).containsExactly(large);

        node.delete("out");
        node.topic("out", 1);
        node.runtime.replay("p");
        Await.until("the replay", () -> !node.texts("out").isEmpty());
        node.runtime.restart("p");
        node.runtime.replay("p");
        node.append("in", 0, "3");
        awaitPosition("in-0", 4);
        assertThat(node.texts("out")).containsExactly(large + "=8", "3=11");
    }

    @Test
    void oneTaskMergesAllTopicsByTime() {
        node.topic("other", 1);
        for (int i = 1; i <= 6; i++) {
            node.appendAt(i, i % 3 == 0 ? "other" : "in", i % 3 / 2, "" + i);
        }
        node.connector("p", List.of("in", "other"), Map.of("signature", "a", "tasks.max", "3"));
        awaitPosition("other-0", 2);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "3=6", "4=10", "5=15", "6=21");
    }

    @Test
    void isCaughtUpOnlyAfterTheBacklogAndOpenTransactions() throws Exception {
        var flushes = new AtomicInteger();
        var idle = new AtomicInteger();
        processor.onFlush =
                output -> {
                    if (output.caughtUp() && idle.incrementAndGet() == 2) {
                        output.emit(record("out", "idle"));
                    }
                    flushes.incrementAndGet();
                };
        long epoch = done(node.positions.begin(TenantId.DEFAULT, "writer"));
        Transaction open =
                done(node.transactions.producer(TenantId.DEFAULT, "writer", epoch).begin());
        done(open.enlist(List.of(PartitionKey.of(node.partition("in", 0)))));
        try (var appends = new SourceAppends(node.appendsIn(open), 1)) {
            appends.add(node.partition("in", 0), record("in", "1"));
            appends.finish(Map.of());
        }
        node.append("in", 0, "2", "3");
        create(Map.of("signature", "a", "batch.max.records", "1"));
        Await.until("idle flushes", () -> flushes.get() >= 2);
        assertThat(idle).hasValue(0);

        done(open.commit(Map.of()));
        Await.until("the idle output is committed", () -> idle.get() > 2);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "3=6", "idle");
    }

    @Test
    void changedSignatureAndMovedPositionsNeedAReset() {
        node.append("in", 0, "1", "2");
        create(STATEFUL);
        awaitPosition("in-0", 2);
        update("signature", "b");
        assertThat(failure()).contains("other settings", "positions p --reset");
        done(node.runtime.pause("p", true));
        assertThatThrownBy(() -> node.runtime.moveTo("p", Map.of("in-0", "1")))
                .hasMessageContaining("--reset");
        assertThat(node.runtime.positions("p")).isEqualTo(Map.of("in-0", "2"));

        node.runtime.reset("p");
        assertThat(node.runtime.positions("p")).isEqualTo(Map.of("in-0", "0"));
        node.runtime.moveTo("p", Map.of("in-0", "1"));
        done(node.runtime.pause("p", false));
        awaitPosition("in-0", 2);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "2=2");
    }

    @Test
    void positionMovesForwardWithTheState() {
        node.append("in", 0, "1", "2");
        create(STATEFUL);
        awaitPosition("in-0", 2);
        done(node.runtime.pause("p", true));
        node.append("in", 0, "100", "4");

        node.runtime.moveTo("p", Map.of("in-0", "3"));
        done(node.runtime.pause("p", false));

        awaitPosition("in-0", 4);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "4=7");
    }

    @Test
    void stateSurvivesUpToItsLimitAndNothingIsCommittedBeyond() throws IOException {
        String odd = "a-1 \ud800 \ud83d\ude00 \uffff0041 \udc00";
        String large = "x".repeat(Output.MAX_STATE_BYTES - 1_000);
        processor.beforeRecord =
                (record, output) -> {
                    output.setState(odd, odd);
                    output.setState(
                            "k" + record.offset(),
                            record.offset() == 0 ? large : "y".repeat(1_000));
                };
        node.append("in", 0, "1");
        create(STATEFUL);
        awaitPosition("in-0", 1);
        crash();
        node.append("in", 0, "2");
        assertThat(failure()).contains("the limit is 8388608");
        assertThat(processor.loaded.keySet()).containsExactlyInAnyOrder("sum", "k0", odd);
        assertThat(processor.loaded.get(odd)).isEqualTo(odd);
        assertThat(processor.loaded.get("k0").length()).isEqualTo(large.length());
        assertThat(node.texts("out")).containsExactly("1=1");
        assertThat(node.next("p", "in-0")).isEqualTo(1);
    }

    @Test
    void endlessOutputFailsTheTask() {
        SourceRecord repeated = record("out", "x".repeat(1_000));
        processor.onFlush = output -> Stream.generate(() -> repeated).forEach(output::emit);
        create(Map.of());
        assertThat(failure()).contains("batch.max.records");
        assertThat(node.texts("out")).isEmpty();
    }

    @Test
    void undeclaredOutputFailsEvenATolerantTask() {
        processor.beforeRecord = (_, output) -> output.emit(record("other", "1"));
        node.append("in", 0, "1");
        create(Map.of("errors.tolerance", "all"));
        assertThat(failure()).contains("not among the processor's outputs");
        assertThat(node.topics.find(TenantId.DEFAULT, "other")).isNull();
    }

    @Test
    void waitsForAnUnwritableOutputWithoutRejectingRecords() {
        node.append("in", 0, "1");
        create(Map.of("to", "__mortise_positions", "errors.tolerance", "all"));
        Await.until("the error", () -> node.runtime.status("p").lastError().contains("internal"));
        update("to", "out");
        awaitPosition("in-0", 1);
        assertThat(node.texts("out")).containsExactly("1");
    }

    @Test
    void anAcceptedStateTakesTheNewSignature() {
        node.append("in", 0, "1", "-1");
        create(STATEFUL);
        awaitPosition("in-0", 2);

        update("signature", "b");
        node.runtime.restart("p"); // Otherwise the old task may still process the next record.
        node.append("in", 0, "5");
        awaitPosition("in-0", 3);
        update("batch.max.records", "7");
        node.append("in", 0, "1");
        awaitPosition("in-0", 4);

        assertThat(node.texts("out")).containsExactly("1=1", "-1=0", "5=5", "1=6");
        update("signature", "a");
        assertThat(failure()).contains("other settings");
    }

    @Test
    void refusesToCloseALoopWithoutAFilter() {
        create(Map.of());
        node.connector("q", List.of(), Map.of("topics.regex", "ou.", "to", "far"));

        assertThatThrownBy(() -> node.connector("r", List.of("far"), Map.of("to", "in")))
                .hasMessageContaining(
                        "returns to its input through p, q, and none of them filters");

        node.connector("r", List.of("far"), Map.of("to", "in", "topics.filter", "far/again"));
        Map<String, @Nullable String> unfiltered = Collections.singletonMap("topics.filter", null);
        assertThatThrownBy(
                        () ->
                                node.runtime.update(
                                        "r", null, unfiltered, it -> it, ConnectorNode.OWNER))
                .hasMessageContaining("through p, q");
    }

    @Test
    void anExistingEndlessLoopCanBeEdited() {
        create(Map.of());
        done(node.runtime.pause("p", true));
        node.connector("back", List.of("out"), Map.of("to", "in"));
        done(node.runtime.pause("p", false));

        update("batch.max.records", "7");

        assertThat(node.runtime.all().getLast().settings()).containsEntry("batch.max.records", "7");
    }

    @Test
    void refusesInvalidOutputs() {
        assertThatThrownBy(() -> create(Map.of("to", "in"))).hasMessageContaining("also an input");
        assertThatThrownBy(() -> node.connector("p", List.of(), Map.of("topics.regex", "o.*")))
                .hasMessageContaining("also an input");
        assertThatThrownBy(() -> create(Map.of("to", "o*")))
                .hasMessageContaining("not a valid topic");
        var letters = Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "out");
        assertThatThrownBy(() -> create(letters)).hasMessageContaining("dead-letter topic");
    }

    @Test
    void trialRunShowsTheOutputAndStoresNothing() {
        processor.onFlush =
                output -> {
                    if (output.endOfInput()) {
                        output.emit(record("new", "end"));
                    }
                };
        node.append("in", 0, "1", "x", "2");
        var definition =
                ConnectorNode.definition("p", List.of("in"), Map.of("signature", "a", "to", "new"));
        assertThat(node.runtime.trial(definition, null, 5).records())
                .map(
                        it ->
                                String.join(
                                                " ",
                                                "" + it.offset(),
                                                it.action(),
                                                it.target(),
                                                it.content())
                                        .strip())
                .containsExactly("0 emit new 1=1", "1 reject", "2 emit new 2=3", "2 emit new end");
        assertThat(node.topics.find(TenantId.DEFAULT, "new")).isNull();
        assertThat(node.positions.read(TenantId.DEFAULT, "p")).isEmpty();
    }
}
