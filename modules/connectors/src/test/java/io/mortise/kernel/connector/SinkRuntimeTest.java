// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.MemorySystem.Moment;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Sinks of a plugin on a node with real topics. */
class SinkRuntimeTest {
    private final ConnectorNode node = new ConnectorNode();
    private final MemorySystem system = new MemorySystem();

    SinkRuntimeTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private void awaitTexts(String... texts) {
        Await.until(
                "there is " + List.of(texts) + ", not " + system.arrived,
                () -> system.arrived.size() >= texts.length);
        assertThat(system.arrived).containsExactlyInAnyOrder(texts);
    }

    @Test
    void carriesWhatIsThereAndWhatComes() {
        node.topic("t", 2);
        node.append("t", 0, "a", "b");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b");
        node.append("t", 1, "c");
        awaitTexts("a", "b", "c");
        ConnectorStatus status = node.await("c", State.RUNNING);
        Await.until("all is counted", () -> node.runtime.status("c").written() == 3);
        assertThat(status.tasks()).hasSize(1);
    }

    @Test
    void carriesTopicsThatExistAndSaysWhichDoNot() {
        node.install(system);
        node.connector("c", List.of("t", "u"), Map.of());
        Await.until("it looked", () -> !node.runtime.status("c").lastError().isEmpty());
        assertThat(node.runtime.status("c").lastError())
                .isEqualTo("topic t, u does not exist (yet)");
        node.topic("u", 1);
        node.append("u", 0, "a");
        awaitTexts("a");
        assertThat(node.await("c", State.RUNNING).lastError())
                .isEqualTo("topic t does not exist (yet)");
        node.topic("t", 1);
        node.append("t", 0, "b");
        awaitTexts("a", "b");
        Await.until("all exist", () -> node.runtime.status("c").lastError().isEmpty());
    }

    @Test
    void dividesPartitionsAmongTasksAndTakesThoseThatCome() {
        node.topic("t", 3);
        node.topic("u", 1);
        node.install(system);
        node.connector("c", List.of("t", "u"), Map.of("tasks.max", "2"));
        Await.until("two tasks", () -> system.shares.size() == 2);
        assertThat(system.shares.get(0)).extracting("partition").containsExactly(0, 2);
        assertThat(system.shares.get(1)).extracting("topic").containsExactly("t", "u");
        assertThat(system.epochs).hasSize(2).containsOnly(system.epochs.getFirst());
        node.append("t", 1, "one");
        node.append("u", 0, "two");
        awaitTexts("one", "two");
        node.grow("t", 5);
        node.append("t", 4, "three");
        node.append("t", 3, "four");
        awaitTexts("one", "two", "three", "four");
        assertThat(node.runtime.status("c").tasks()).hasSize(2);
        assertThat(node.runtime.status("c").lag()).hasSize(6);
    }

    @Test
    void givesNoMoreAtOnceThanAskedFor() {
        node.topic("t", 1);
        node.append("t", 0, "a", "b", "c", "d", "e");
        node.install(system);
        node.connector("c", List.of("t"), Map.of("batch.max.records", "2"));
        awaitTexts("a", "b", "c", "d", "e");
        assertThat(system.puts).containsExactly(2, 2, 1);
    }

    @Test
    void holdsSomeMegabytesAtOnceHoweverLargeRecordsAre() {
        node.topic("t", 3);
        String[] texts = new String[30];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = i + "-".repeat(900_000);
            node.append("t", i % 3, texts[i]);
        }
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts(texts);
        assertThat(system.puts).allMatch(records -> records <= 10);
    }

    @Test
    void waitsForMoreIfItShall() {
        node.topic("t", 2);
        node.install(system);
        var settings = Map.of("batch.max.records", "3", "batch.linger.ms", "60000");
        node.connector("c", List.of("t"), settings);
        node.append("t", 0, "a");
        node.append("t", 1, "b");
        node.append("t", 0, "c");
        awaitTexts("a", "b", "c");
        assertThat(system.puts).containsExactly(3);
    }

    @Test
    void goesOnWhereItWasAndForgetsThatWithTheConnector() {
        node.topic("t", 1);
        node.append("t", 0, "a", "b");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b");
        ConnectorNode.done(node.runtime.pause("c", true));
        node.await("c", State.PAUSED);
        node.append("t", 0, "c");
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitTexts("a", "b", "c");
        node.runtime.restart("c");
        node.append("t", 0, "d");
        awaitTexts("a", "b", "c", "d");
        ConnectorNode.done(node.runtime.remove("c"));
        system.arrived.clear();
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b", "c", "d");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void goesOnWhereItIsTold(boolean keptThere) {
        system.keepsPositions = keptThere;
        node.topic("t", 2);
        node.append("t", 0, "a", "b", "c");
        node.append("t", 1, "d");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b", "c", "d");
        node.await("c", State.RUNNING); // A task may write before the status shows it.
        Await.until("all is known", () -> node.runtime.positions("c").get("t-0").equals("3"));
        assertThatThrownBy(() -> node.runtime.moveTo("c", Map.of("t-0", "1")))
                .hasMessageContaining("connector c is not paused");
        ConnectorNode.done(node.runtime.pause("c", true));
        assertThatThrownBy(() -> node.runtime.moveTo("c", Map.of("t-2", "1")))
                .hasMessageContaining("'t-2' is not a partition that connector c reads");
        assertThatThrownBy(() -> node.runtime.moveTo("c", Map.of("t-0", "4")))
                .hasMessageContaining("'4' is not a valid position of t-0; allowed: 0 to 3");
        assertThat(node.runtime.positions("c")).isEqualTo(Map.of("t-0", "3", "t-1", "1"));
        node.runtime.moveTo("c", Map.of("t-0", "1", "t-1", "earliest"));
        assertThat(node.runtime.positions("c")).isEqualTo(Map.of("t-0", "1", "t-1", "0"));
        system.arrived.clear();
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitTexts("b", "c", "d");
    }

    @Test
    void deadLettersAreTriedAgainByOneTaskAndCounted() {
        node.topic("t", 2);
        node.topic("dead", 2);
        node.append("t", 0, "a", "bad");
        node.append("t", 1, "bad", "b");
        node.install(system);
        var settings =
                Map.of(
                        "tasks.max",
                        "2",
                        "errors.tolerance",
                        "all",
                        "errors.deadletterqueue.topic.name",
                        "dead");
        node.connector("c", List.of("t"), settings);
        awaitTexts("a", "b");
        Await.until("both are rejected", () -> node.runtime.status("c").rejected() == 2);
        Await.until("all is counted", () -> node.runtime.status("c").written() == 2);
        Await.until(
                "all is safe",
                () -> node.runtime.status("c").lag().stream().allMatch(it -> it.lag() == 0));
        assertThat(node.brokerMetrics.text())
                .contains("mortise_connector_records_total{connector=\"c\",task=\"0\"} 1.0")
                .contains("mortise_connector_rejected_records_total{connector=\"c\",task=\"1\"} 1")
                .contains("mortise_connector_lag_records{connector=\"c\",task=\"1\"} 0.0");
        assertThat(node.headers("dead"))
                .contains("__connect.errors.topic=t", "__connect.errors.stage=TASK_PUT")
                .contains("__connect.errors.offset=1", "__connect.errors.offset=0")
                .contains("__connect.errors.task.id=0", "__connect.errors.task.id=1");
        system.bad = "none";
        node.runtime.replay("c");
        awaitTexts("a", "b", "bad", "bad");
        ConnectorNode.done(node.runtime.remove("c"));
        Await.until("its metrics go", () -> !node.brokerMetrics.text().contains("connector=\"c\""));
    }

    @Test
    void anotherVersionOfThePluginGoesOnWhereTheLastOneEnded() {
        node.topic("t", 2);
        Registration last = node.install(system);
        node.connector("c", List.of("t"), Map.of("tasks.max", "2"));
        List<String> sent = new ArrayList<>();
        for (int version = 0; version < 5; version++) {
            for (int i = 0; i < 20; i++) {
                sent.add(version + "." + i);
                node.append("t", i % 2, sent.getLast());
            }
            Registration next = node.install(system);
            last.close();
            last = next;
        }
        awaitTexts(sent.toArray(String[]::new));
        last.close();
        assertThat(node.runtime.status("c").state()).isEqualTo(State.UNASSIGNED);
    }

    @Test
    void carriesATopicFromItsStartThatWasMadeAgain() {
        node.topic("t", 1);
        node.append("t", 0, "a", "b");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b");
        node.delete("t");
        node.topic("t", 1);
        node.append("t", 0, "c", "d", "e");
        awaitTexts("a", "b", "c", "d", "e");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lagCountsWhatTheOtherSystemDoesNotHave(boolean earlier) {
        system.earlier = earlier;
        system.keepsPositions = earlier;
        node.topic("t", 1);
        node.append("t", 0, "a", "b", "bad", "c");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        ConnectorStatus status = node.await("c", State.FAILED);
        assertThat(status.lastError()).contains(earlier ? "bad" : "record t-0 offset 2: it is bad");
        assertThat(status.written()).isEqualTo(2);
        assertThat(status.lag()).containsExactly(new ConnectorStatus.PartitionLag("t", 0, 2, 2));
        node.runtime.restart("c");
        node.await("c", State.FAILED);
        assertThat(system.arrived).containsExactly("a", "b");
    }

    @Test
    void saysThatTheOtherSystemDoesNotAnswer() {
        var writing = new CountDownLatch(1);
        var answer = new CountDownLatch(1);
        system.step =
                (moment, task) -> {
                    if (moment == Moment.PUT) {
                        writing.countDown();
                        answer.await();
                    }
                };
        node.topic("t", 2);
        node.append("t", 1, "a");
        node.install(system);
        node.connector("c", List.of("t"), Map.of("tasks.max", "2"));
        node.await("c", State.RUNNING);
        Await.until("it writes", () -> writing.getCount() == 0);
        assertThat(node.runtime.status("c").lastError()).isEmpty();
        Await.until(
                "it says so",
                () -> {
                    node.pass(60);
                    return node.runtime.status("c").lastError().contains("has not answered for");
                });
        assertThat(node.runtime.status("c").state()).isEqualTo(State.RETRYING);
        answer.countDown();
        awaitTexts("a");
        Await.until("it is well", () -> node.runtime.status("c").lastError().isEmpty());
    }

    @Test
    void reconnectedTaskIsNotRunningBeforeItHasWritten() {
        var writes = new AtomicInteger();
        var unlocked = new CountDownLatch(1);
        system.step =
                (moment, task) -> {
                    if (moment == Moment.PUT) {
                        if (writes.incrementAndGet() == 1) {
                            throw new RetriableException("lock timeout", null);
                        }
                        unlocked.await();
                    }
                };
        node.topic("t", 1);
        node.append("t", 0, "a");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        Await.until("it writes again", () -> writes.get() == 2);
        assertThat(node.runtime.status("c").state()).isEqualTo(State.RETRYING);
        unlocked.countDown();
        node.await("c", State.RUNNING);
        assertThat(system.arrived).containsExactly("a");
    }

    @Test
    void connectorWithoutItsPluginCountsAsFailedUnlessPaused() {
        try (Registration _ = node.install(system)) {
            node.connector("c", List.of("t"), Map.of());
            node.connector("paused", List.of("t"), Map.of());
            ConnectorNode.done(node.runtime.pause("paused", true));
        }
        assertThat(node.runtime.unassigned()).as("while the broker starts").isEmpty();
        try (Registration _ = node.runtime.expectPlugins()) {
            assertThat(node.runtime.unassigned()).extracting("name").containsExactly("c");
            assertThat(node.brokerMetrics.text()).contains("mortise_connector_failed 1");
            node.install(system);
            assertThat(node.brokerMetrics.text()).contains("mortise_connector_failed 0");
        }
    }

    @Test
    void givesUpWhenTheOtherSystemIsAwayForTooLong() {
        node.topic("t", 1);
        node.append("t", 0, "a");
        system.step =
                (moment, task) -> {
                    if (moment == Moment.PUT) {
                        throw new RetriableException("it is away", null);
                    }
                };
        node.install(system);
        var settings = Map.of("errors.retry.timeout", "20", "errors.retry.delay.max.ms", "5");
        node.connector("c", List.of("t"), settings);
        ConnectorStatus status = node.await("c", State.FAILED);
        assertThat(status.lastError()).contains("it is away", "given up after 20 ms");
        assertThat(status.attempts()).isGreaterThan(1);
        assertThat(status.lag().getFirst().lag()).isEqualTo(1);
        system.step = (moment, task) -> {};
        node.runtime.restart("c", 0);
        awaitTexts("a");
        node.await("c", State.RUNNING);
    }

    @Test
    void carriesTopicsThatMatchAlsoNewOnesButNotItsDeadLetters() {
        node.topic("other", 1);
        node.append("other", 0, "no");
        node.install(system);
        node.connector(
                "c",
                List.of(),
                Map.of(
                        "topics.regex",
                        "(shop|__).*",
                        "tasks.max",
                        "2",
                        "errors.tolerance",
                        "all",
                        "errors.deadletterqueue.topic.name",
                        "shop.dead"));
        Await.until(
                "it looked",
                () -> node.runtime.status("c").lastError().contains("no topic matches"));
        node.topic("shop.dead", 1);
        node.topic("shop.orders", 2);
        node.append("shop.orders", 0, "a", "bad");
        node.append("shop.orders", 1, "b");
        awaitTexts("a", "b");
        node.topic("shop.items", 1);
        node.append("shop.items", 0, "c");
        awaitTexts("a", "b", "c");
        assertThat(node.runtime.status("c").rejected()).isEqualTo(1);
        assertThat(node.runtime.positions("c"))
                .containsOnlyKeys("shop.items-0", "shop.orders-0", "shop.orders-1");

        system.bad = "none";
        node.runtime.replay("c");
        awaitTexts("a", "b", "c", "bad");
        ConnectorNode.done(node.runtime.pause("c", true));
        node.await("c", State.PAUSED);
        assertThat(node.runtime.positions("c"))
                .as("what can be reset")
                .doesNotContainKey("shop.dead-0");
    }

    @Test
    void refusesExpressionsThatAreWrongOrStandBesideAList() {
        node.install(system);
        assertThatThrownBy(() -> node.connector("c", List.of(), Map.of("topics.regex", "*")))
                .hasMessageContaining("topics.regex: is not a valid regular expression");
        assertThatThrownBy(() -> node.connector("c", List.of("t"), Map.of("topics.regex", "t")))
                .hasMessageContaining("keep one of them");
    }

    @Test
    void carriesATopicOnceThatIsListedTwice() {
        node.topic("t", 1);
        node.append("t", 0, "a");
        node.install(system);
        node.connector("c", List.of("t", "t"), Map.of());
        awaitTexts("a");
        assertThat(system.shares.get(0)).hasSize(1);
    }

    @Test
    void doesNotGoOnAtPositionsOfADeletedTopic() {
        system.keepsPositions = true;
        node.topic("t", 1);
        node.append("t", 0, "a", "b");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        awaitTexts("a", "b");
        ConnectorNode.done(node.runtime.pause("c", true));
        node.await("c", State.PAUSED);
        node.delete("t");
        node.topic("t", 1);
        node.append("t", 0, "c", "d", "e");
        ConnectorNode.done(node.runtime.pause("c", false));
        assertThat(node.await("c", State.FAILED).lastError()).contains("deleted and recreated");

        ConnectorNode.done(node.runtime.pause("c", true));
        node.runtime.moveTo("c", Map.of("t-0", "1"));
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitTexts("a", "b", "d", "e");
    }

    @Test
    void aTaskThatDiesOfAnErrorIsFailed() {
        system.step =
                (moment, task) -> {
                    if (moment == Moment.PUT) {
                        throw new StackOverflowError("too deep");
                    }
                };
        node.topic("t", 1);
        node.append("t", 0, "a");
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
        assertThat(node.await("c", State.FAILED).lastError()).contains("too deep");
    }
}
