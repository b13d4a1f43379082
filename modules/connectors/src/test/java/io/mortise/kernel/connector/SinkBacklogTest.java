// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The lag and the losses of a sink that is not connected. */
@Tag("no-rerun")
class SinkBacklogTest {
    private static final String LOST = "mortise_connector_overtaken_offsets_total";

    private final MemorySystem system = new MemorySystem();
    private ConnectorNode node = new ConnectorNode();
    private String tolerance = "all";

    SinkBacklogTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsLagAndLossAfterAStartWithoutTheTarget(boolean keepsPositions) throws IOException {
        exportTwoOfFiveAndPause(keepsPositions);
        VolatileFileLayer files = node.crashed();
        node.close();
        cutLine();
        node = ConnectorNode.after(files);
        node.install(system);
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitMetric("mortise_connector_lag_records", 3);
        assertThat(node.runtime.status("c").lag()).containsExactly(new PartitionLag("t", 0, 2, 3));

        deleteBefore(4);
        awaitMetric(LOST, 2);
        awaitMetric("mortise_connector_lag_records", 1);

        system.step = (_, _) -> {};
        Await.until("the rest arrives", () -> system.arrived.contains("e"));
        assertThat(system.arrived).containsExactly("a", "b", "e");
        awaitMetric(LOST, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsWhatWasDeletedDuringAPause(boolean keepsPositions) {
        exportTwoOfFiveAndPause(keepsPositions);
        deleteBefore(3);
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitMetric(LOST, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsTheLossOfASinkThatHasNeverConnected(boolean keepsPositions) {
        cutLine();
        createSink(keepsPositions);
        awaitMetric("mortise_connector_lag_records", 2);
        deleteBefore(2);
        awaitMetric(LOST, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsAtDeletedRecordsUntilItsPositionIsSet(boolean keepsPositions) {
        tolerance = "none";
        exportTwoOfFiveAndPause(keepsPositions);
        deleteBefore(4);
        ConnectorNode.done(node.runtime.pause("c", false));
        assertThat(node.await("c", State.FAILED).lastError())
                .contains("offsets 2 to 3 of t-0 were deleted", "--set t-0=earliest");
        node.runtime.restart("c");
        node.await("c", State.FAILED);
        assertThat(system.arrived).containsExactly("a", "b");

        resumeAt("earliest");
        Await.until("the rest arrives", () -> system.arrived.contains("e"));
        assertThat(system.arrived).containsExactly("a", "b", "e");
    }

    private void resumeAt(String position) {
        ConnectorNode.done(node.runtime.pause("c", true));
        node.await("c", State.PAUSED);
        node.runtime.moveTo("c", Map.of("t-0", position));
        ConnectorNode.done(node.runtime.pause("c", false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPausedSinkHasItsBacklogPending(boolean keepsPositions) {
        exportTwoOfFiveAndPause(keepsPositions);
        node.topic("unread", 1);
        var partition = node.partition("t", 0);
        assertThat(node.lags().firstPending(List.of(partition, node.partition("unread", 0))))
                .isEqualTo(Map.of(partition, 2L));
    }

    private void createSink(boolean keepsPositions) {
        system.keepsPositions = keepsPositions;
        node.topic("t", 1);
        node.append("t", 0, "a", "b");
        node.install(system);
        node.connector("c", List.of("t"), Map.of("errors.tolerance", tolerance));
    }

    private void exportTwoOfFiveAndPause(boolean keepsPositions) {
        createSink(keepsPositions);
        Await.until("the records arrive", () -> system.arrived.size() == 2);
        ConnectorNode.done(node.runtime.pause("c", true));
        node.await("c", State.PAUSED);
        Await.until("the task has stopped", system.shares::isEmpty);
        node.append("t", 0, "c", "d", "e");
    }

    private void cutLine() {
        system.step =
                (_, _) -> {
                    throw new RetriableException("no line", null);
                };
    }

    private void deleteBefore(long offset) {
        node.partition("t", 0).advanceStart(offset, Runnable::run, _ -> {});
        Await.until("the log is trimmed", () -> node.partition("t", 0).logStartOffset() == offset);
    }

    private void awaitMetric(String name, double value) {
        String line = name + "{connector=\"c\",task=\"0\"} " + value;
        Await.until(line, () -> node.brokerMetrics.text().contains(line));
    }
}
