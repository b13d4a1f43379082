// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.ConnectorNode.done;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Output;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** States above 8 MiB. The input N adds block N of about 5 MB to the state, and -N deletes it. */
@Tag("system")
@Tag("no-rerun")
class LargeStateTest {
    private final SummingProcessor processor = new SummingProcessor();
    private ConnectorNode node;

    @BeforeEach
    void start() throws IOException {
        processor.maxStateBytes = 12_000_000;
        processor.beforeRecord =
                (record, output) -> {
                    int number = Integer.parseInt(new String(record.value(), UTF_8));
                    block(Math.abs(number))
                            .forEach(
                                    (key, value) ->
                                            output.setState(key, number > 0 ? value : null));
                };
        node = new ConnectorNode();
        node.install(processor);
        node.topic("in", 1);
        node.topic("out", 1);
        node.connector("p", List.of("in"), Map.of("signature", "a"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void survivesCrashesAndNothingIsCommittedBeyondTheLimit() throws IOException {
        process("1", "2");
        assertThat(node.positions.read(TenantId.DEFAULT, "p"))
                .containsOnlyKeys("in-0", "/chunks", "/signature");
        crash();
        process("-1", "3");
        assertLoaded(3, 1, 2);
        node.append("in", 0, "4");
        assertThat(node.await("p", State.FAILED).lastError()).contains("the limit is 12000000");
        crash();
        node.await("p", State.FAILED);
        assertLoaded(5, 2, 3);
        assertThat(node.texts("out")).containsExactly("1=1", "2=3", "-1=2", "3=5");
        assertThat(node.runtime.positions("p")).isEqualTo(Map.of("in-0", "4"));
    }

    @Test
    void anEmptiedStateIsStoredInlineAgain() {
        process("1", "2");
        processor.onFlush = output -> output.setState("sum", null);
        process("-1", "-2");
        assertThat(node.positions.read(TenantId.DEFAULT, "p")).containsOnlyKeys("in-0");
        processor.onFlush = _ -> {};
        process("3");
        assertThat(node.positions.read(TenantId.DEFAULT, "p").get("/s/sum")).isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResetOrARemovalFreesTheChunks(boolean reset) {
        process("1", "2");
        if (reset) {
            pause();
            node.runtime.reset("p");
        } else {
            done(node.runtime.remove("p"));
        }
        Await.until("the memory is free", () -> node.memory.usedBytes() < 1_000);
    }

    @Test
    void connectorsShareTheHeapEvenWhilePaused() {
        node.limitMemory(48 << 20);
        process("1", "2");
        pause();
        node.connector("q", List.of("in"), Map.of("signature", "a"));
        assertThat(node.await("q", State.FAILED).lastError())
                .contains("no memory for the connector's state", "-Xmx");
        Await.until("its memory is released", () -> node.reservedBytes() == 0);
        assertThat(node.texts("out")).hasSize(2);
        node.runtime.reset("p");
        node.runtime.restart("q");
        Await.until("q has room", () -> node.next("q", "in-0") == 2);
    }

    @Test
    void aStateWithTheDefaultLimitIsCountedButNeverRefused() {
        pause();
        node.limitMemory(1 << 20);
        processor.maxStateBytes = Output.MAX_STATE_BYTES;
        node.connector("q", List.of("in"), Map.of("signature", "a"));
        node.append("in", 0, "1");
        Await.until("q has committed", () -> node.next("q", "in-0") == 1);
        assertThat(node.reservedBytes()).isGreaterThan(1 << 20);
    }

    @Test
    void aStateThatNoLongerFitsIsKept() {
        process("1", "2");
        node.limitMemory(20 << 20);
        node.runtime.restart("p");
        assertThat(node.await("p", State.FAILED).lastError()).contains("no memory");
        node.limitMemory(40 << 20);
        node.runtime.restart("p");
        node.await("p", State.RUNNING);
        assertLoaded(3, 1, 2);
    }

    @Test
    void aTaskIsStoppedBeforeItsChangesFillTheHeap() {
        node.limitMemory(10 << 20);
        processor.beforeRecord =
                (_, output) ->
                        IntStream.range(0, Integer.MAX_VALUE)
                                .forEach(i -> output.setState("k" + i, "v"));
        node.append("in", 0, "1");
        assertThat(node.await("p", State.FAILED).lastError()).contains("no memory");
    }

    @Test
    void theHeapThatATaskDeclaresCountsAtOnce() {
        node.limitMemory(48 << 20);
        processor.beforeRecord = (_, output) -> output.reserveHeap(49 << 20);
        node.append("in", 0, "0");
        assertThat(node.await("p", State.FAILED).lastError()).contains("no memory");
        Await.until("its memory is released", () -> node.reservedBytes() == 0);
    }

    @Test
    void aFullBrokerRefusesOnlyLargeReservations() {
        var memory =
                new ProcessorMemory(
                        1L << 30,
                        () -> 0,
                        what -> new Refusal(Reason.QUOTA_EXCEEDED, "no memory for " + what));
        var reservation = memory.reserve("the state", "Shrink it");
        reservation.resize(64 << 20);
        assertThatThrownBy(() -> reservation.resize(65 << 20))
                .hasMessageContaining("no memory for the state");
    }

    @Test
    void oneEntryMustFitIntoARecord() {
        processor.beforeRecord = (_, output) -> output.setState("k", "x".repeat(9 << 20));
        node.append("in", 0, "1");
        assertThat(node.await("p", State.FAILED).lastError()).contains("one entry", "8388608");
    }

    @Test
    void oneCommitCanHaveManyRecords() {
        List<String> texts = IntStream.range(0, 100_000).mapToObj(Integer::toString).toList();
        processor.beforeRecord =
                (_, output) -> texts.forEach(it -> output.emit(SummingProcessor.record("out", it)));
        process("1");
        assertThat(node.texts("out"))
                .isEqualTo(Stream.concat(texts.stream(), Stream.of("1=1")).toList());
    }

    private static Map<String, String> block(int number) {
        Map<String, String> entries = new HashMap<>();
        IntStream.range(0, 5_000)
                .forEach(i -> entries.put(number + "/" + i, i + "x".repeat(1_000)));
        return entries;
    }

    private void process(String... inputs) {
        for (String input : inputs) {
            node.append("in", 0, input);
            Await.until(
                    input + " is committed",
                    () -> node.next("p", "in-0") == node.partition("in", 0).logEndOffset());
        }
    }

    private void assertLoaded(int sum, int... blocks) {
        Map<String, String> expected = new HashMap<>(Map.of("sum", Integer.toString(sum)));
        IntStream.of(blocks).forEach(it -> expected.putAll(block(it)));
        assertThat(processor.loaded.size()).isEqualTo(expected.size());
        expected.forEach((key, value) -> assertThat(processor.loaded.get(key)).isEqualTo(value));
    }

    private void pause() {
        done(node.runtime.pause("p", true));
        node.runtime.awaitPaused("p");
    }

    private void crash() throws IOException {
        var files = node.crashed();
        node.close();
        node = ConnectorNode.after(files);
        node.install(processor);
    }
}
