// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sources on a node of their own. */
class SourceRuntimeTest {
    private final CountingSystem system = new CountingSystem();
    private final ConnectorNode node = new ConnectorNode();

    SourceRuntimeTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private static List<String> numbers(int end) {
        return IntStream.range(0, end).mapToObj(Integer::toString).toList();
    }

    private void run(int end, String topics, Map<String, String> settings) {
        system.end = end;
        node.install(system);
        node.connector("c", List.of(topics.split(",")), settings);
    }

    private void awaitAcknowledged(int count) {
        Await.until(count + " records", () -> system.acknowledged.size() == count);
    }

    @Test
    void bringsWhatThereIsAndWhatComes() {
        run(100, "t", Map.of());
        awaitAcknowledged(100);
        assertThat(node.texts("t")).isEqualTo(numbers(100));
        assertThat(node.runtime.positions("c")).isEqualTo(Map.of("row 0", "100"));
        system.end = 120;
        awaitAcknowledged(120);
        assertThat(node.texts("t")).isEqualTo(numbers(120));
        assertThat(node.runtime.status("c").written()).isEqualTo(120);
        node.runtime.restart("c");
        system.end = 130;
        awaitAcknowledged(130);
        assertThat(node.texts("t")).isEqualTo(numbers(130));
    }

    @Test
    void keepsPositionsThatMoveWithoutRecords() {
        system.idlePositions = List.of(new SourcePosition("row 0", "30"));
        run(0, "t", Map.of());
        Await.until("a second poll", () -> system.polls.get() > 1);
        assertThat(node.runtime.positions("c")).isEqualTo(Map.of("row 0", "30"));
        system.idlePositions = List.of();
        node.runtime.restart("c");
        system.end = 40;
        awaitAcknowledged(10);
        assertThat(node.texts("t")).isEqualTo(numbers(40).subList(30, 40));
    }

    @Test
    void deletesThePositionOfARemovedPartition() {
        system.idlePositions = List.of(new SourcePosition("old", "1"));
        run(3, "t", Map.of());
        Await.until("both positions", () -> node.runtime.positions("c").size() == 2);
        system.idlePositions = List.of();
        system.removedRows = List.of("old");
        Await.until("the deletion", () -> node.runtime.positions("c").equals(Map.of("row 0", "3")));
    }

    @Test
    void stopsAtAGapAndCommitsNothingBehindIt() {
        system.gaps.add(InputGap.ofOffsets("c", "row", 3, 5, "were deleted", "5"));
        run(10, "t", Map.of());
        assertThat(node.await("c", State.FAILED).lastError())
                .contains("offsets 3 to 4 of row were deleted", "positions c --set row=5");
        assertThat(node.runtime.positions("c")).isEmpty();
        assertThat(system.acknowledged).isEmpty();
    }

    @Test
    void countsAGapIfItToleratesErrors() {
        system.gaps.add(InputGap.ofOffsets("c", "row", 3, 5, "were deleted", "5"));
        run(10, "t", Map.of("errors.tolerance", "all"));
        awaitAcknowledged(10);
        assertThat(node.runtime.status("c").rejected()).isEqualTo(1);
    }

    @Test
    void needsNoPositions() {
        system.tellsPositions = false;
        run(50, "t", Map.of());
        awaitAcknowledged(50);
        assertThat(node.texts("t")).isEqualTo(numbers(50));
        assertThat(node.runtime.positions("c")).isEmpty();
        assertThat(node.partition("t", 0).logEndOffset())
                .as("records without transactions have no markers")
                .isEqualTo(50);
    }

    @Test
    void keepsRecordsWithoutPositionsWhileTheDiskIsFull() {
        system.tellsPositions = false;
        run(1, "t", Map.of("errors.retry.delay.max.ms", "250"));
        awaitAcknowledged(1);
        node.limitDisk(0);
        system.end = 20;
        Await.until("three refusals", () -> node.runtime.status("c").attempts() >= 3);
        assertThat(node.runtime.status("c").state()).isEqualTo(State.RETRYING);

        node.limitDisk(Long.MAX_VALUE);
        Await.until(
                "all records",
                () -> {
                    node.pass(1);
                    return system.acknowledged.size() == 20;
                });
        assertThat(node.texts("t")).isEqualTo(numbers(20));
        assertThat(system.starts).hasValue(1);
    }

    @Test
    void rejectsARecordOnceIfItsPollIsRetried() {
        system.maker =
                (row, number) ->
                        system.record(number == 2 ? "other" : "t", row, number, "" + number);
        run(1, "t", Map.of("errors.tolerance", "all", "errors.retry.delay.max.ms", "250"));
        awaitAcknowledged(1);
        node.limitDisk(0);
        system.end = 4;
        node.await("c", State.RETRYING);

        node.limitDisk(Long.MAX_VALUE);
        Await.until(
                "all records",
                () -> {
                    node.pass(1);
                    return system.acknowledged.size() == 4;
                });
        assertThat(node.texts("t")).containsExactly("0", "1", "3");
        assertThat(system.starts).hasValueGreaterThan(1);
        assertThat(node.runtime.status("c").rejected()).isEqualTo(1);
    }

    @Test
    void dividesItsWorkAmongTasksAndDividesItAnew() {
        system.rows = 2;
        run(20, "t", Map.of("tasks.max", "5"));
        awaitAcknowledged(40);
        assertThat(node.runtime.status("c").tasks()).hasSize(2);
        system.rows = 3;
        system.tasks.getLast().divideAnew();
        awaitAcknowledged(60);
        assertThat(node.runtime.status("c").tasks()).hasSize(3);
        assertThat(node.texts("t")).hasSize(60);
    }

    @Test
    void stopsAtTheFirstRecordThatFitsNowhere() {
        system.maker =
                (row, number) ->
                        system.record(number == 10 ? "other" : "t", row, number, "" + number);
        run(20, "t,u*", Map.of());
        ConnectorStatus status = node.await("c", State.FAILED);
        assertThat(status.lastError())
                .contains("topic other", "row 0 11", "may write to t, u* only");
        assertThat(node.texts("t")).isEqualTo(numbers(10));
        assertThat(system.acknowledged).hasSize(10);
        system.maker =
                (row, number) -> system.record(number == 10 ? "u1" : "t", row, number, "" + number);
        node.runtime.restart("c");
        awaitAcknowledged(20);
        assertThat(node.texts("u1")).containsExactly("10");
        assertThat(node.texts("t")).hasSize(19);
    }

    @Test
    void keepsWhatIsTooLargeIfItShall() {
        node.topic("t", 1, Map.of("max.message.bytes", "1000"));
        system.maker =
                (row, number) ->
                        system.record(
                                "t", row, number, number == 3 ? "x".repeat(1001) : "" + number);
        run(5, "t", Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "dead"));
        awaitAcknowledged(5);
        assertThat(node.texts("t")).containsExactly("0", "1", "2", "4");
        assertThat(node.texts("dead")).containsExactly("x".repeat(1001));
        ConnectorStatus status = node.runtime.status("c");
        assertThat(status.written()).isEqualTo(4);
        assertThat(status.rejected()).isEqualTo(1);
        assertThat(status.lastRejected().getFirst()).contains("1001 bytes", "max.message.bytes");
    }

    @Test
    void bringsRecordsOfAllSizes() {
        int[] sizes = {0, 1, 200_000, 300_000, 5_000_000, 10, 70_000, 250_000, 3};
        system.maker = (row, number) -> system.record("t", row, number, "x".repeat(sizes[number]));
        run(sizes.length, "t", Map.of());
        awaitAcknowledged(sizes.length);
        assertThat(node.texts("t").stream().mapToInt(String::length))
                .containsExactly(IntStream.of(sizes).boxed().toArray(Integer[]::new));
    }

    @Test
    void keepsJournalsUntilItIsRemoved() {
        run(1, "t", Map.of());
        awaitAcknowledged(1);
        Journal schema = system.tasks.getLast().journal("schema");
        schema.append("a".getBytes(UTF_8));
        system.tasks.getLast().journal("other").append("b".getBytes(UTF_8));
        schema.append("c".getBytes(UTF_8));
        assertThat(entries()).containsExactly("a", "c");
        node.runtime.restart("c");
        Await.until("another task", () -> system.tasks.size() == 2);
        assertThat(entries()).containsExactly("a", "c");
        ConnectorNode.done(node.runtime.remove("c"));
        assertThatThrownBy(() -> node.runtime.status("c")).hasMessageContaining("no connector");
        node.connector("c", List.of("t"), Map.of());
        Await.until("another task", () -> system.tasks.size() == 3);
        assertThat(entries()).isEmpty();
        awaitAcknowledged(2);
    }

    private List<String> entries() {
        List<String> entries = new ArrayList<>();
        system.tasks.getLast().journal("schema").read(it -> entries.add(new String(it, UTF_8)));
        return entries;
    }

    @Test
    void sourceThatBlocksUntilItHasRecordsStaysRunning() {
        var available = new CompletableFuture<Boolean>();
        system.polled = available::join;
        run(1, "t", Map.of());
        try {
            Await.until("it polls", () -> system.polls.get() == 1);
            node.pass(60);
            assertThat(node.runtime.status("c").state()).isEqualTo(State.RUNNING);
        } finally {
            available.complete(true);
        }
        awaitAcknowledged(1);
    }
}
