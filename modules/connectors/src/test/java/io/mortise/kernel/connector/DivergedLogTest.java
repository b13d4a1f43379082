// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkConnector.RecordIdentity;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** A sink whose external system knows offsets, after the log has lost exported records. */
@Tag("no-rerun")
class DivergedLogTest {
    private final MemorySystem system = new MemorySystem();
    private ConnectorNode node = new ConnectorNode();

    DivergedLogTest() throws IOException {
        system.keepsPositions = true;
        system.acceptsReusedOffsets = true;
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private void createSink() {
        node.install(system);
        node.connector("c", List.of("t"), Map.of());
    }

    /** Starts another node, which takes new records before its sink connects. */
    private void restart(VolatileFileLayer files, String... texts) throws IOException {
        node.close();
        node = ConnectorNode.after(files);
        node.append("t", 0, texts);
        node.install(system);
    }

    private void awaitTexts(String... texts) {
        Await.until(
                "the last record arrives", () -> system.arrived.contains(texts[texts.length - 1]));
        assertThat(system.arrived).containsExactly(texts);
    }

    /** Exports a, b and c, and returns a backup that has only a. */
    private VolatileFileLayer exportPastBackup() {
        node.topic("t", 1);
        node.append("t", 0, "a");
        createSink();
        awaitTexts("a");
        VolatileFileLayer backup = node.crashed();
        node.append("t", 0, "b", "c");
        awaitTexts("a", "b", "c");
        return backup;
    }

    @Test
    void resumesAtTheEndOfTheBackupAndOnlyOnce() throws IOException {
        VolatileFileLayer backup = exportPastBackup();
        restart(node.crashed(), "d"); // The restored node will reuse this leader epoch.
        awaitTexts("a", "b", "c", "d");
        restart(backup, "1", "2", "3", "4");
        awaitTexts("a", "b", "c", "d", "1", "2", "3", "4");
        restart(node.crashed(), "5");
        awaitTexts("a", "b", "c", "d", "1", "2", "3", "4", "5");
    }

    @Test
    void resumesAfterEachPowerCut() throws IOException {
        node.forgetfulTopic("t");
        node.append("t", 0, "a", "b");
        createSink();
        awaitTexts("a", "b");
        restart(node.crashed(), "c");
        awaitTexts("a", "b", "c");
        restart(node.crashed(), "d", "e");
        awaitTexts("a", "b", "c", "d", "e");
    }

    @Test
    void backupMayPrecedeTheFirstConnection() throws IOException {
        system.step =
                (_, _) -> {
                    throw new RetriableException("no line", null);
                };
        node.topic("t", 1);
        createSink();
        Await.until("it has tried", () -> node.runtime.status("c").lastError().equals("no line"));
        VolatileFileLayer backup = node.crashed();
        system.step = (_, _) -> {};
        node.append("t", 0, "a");
        awaitTexts("a");
        restart(backup, "1", "2");
        awaitTexts("a", "1", "2");
    }

    @Test
    void backupMayLackAllNotesOfTheSink() throws IOException {
        node.topic("t", 1);
        node.append("t", 0, "a");
        int epoch = node.partition("t", 0).leaderEpoch();
        VolatileFileLayer backup = node.crashed();
        node.append("t", 0, "b", "c");
        createSink();
        awaitTexts("a", "b", "c");

        node.close();
        node = ConnectorNode.restored(backup, epoch);
        node.append("t", 0, "1", "2", "3");
        createSink();
        awaitTexts("a", "b", "c", "1", "2", "3");

        VolatileFileLayer crash = node.crashed();
        node.close();
        node = ConnectorNode.restored(crash, epoch); // The mark of a restore is permanent.
        node.append("t", 0, "4");
        node.install(system);
        awaitTexts("a", "b", "c", "1", "2", "3", "4");
    }

    @Test
    void restoreBeginsABranchEvenIfTheBackupHasNone() throws IOException {
        system.keepsPositions = false;
        system.identity = RecordIdentity.OFFSET_AND_BRANCH;
        node.topic("t", 1);
        node.append("t", 0, "a");
        int epoch = node.partition("t", 0).leaderEpoch();
        VolatileFileLayer backup = node.crashed();
        node.close();
        node = ConnectorNode.restored(backup, epoch);
        var context = new AtomicReference<TaskContext>();
        system.step = (_, task) -> context.set(task);
        createSink();
        awaitTexts("a");
        assertThat(context.get().logBranch(new SinkPartition("t", 0), 0)).isEmpty();
        assertThat(context.get().logBranch(new SinkPartition("t", 0), 1)).isNotEmpty();
    }

    @Test
    void sinkThatCannotReuseOffsetsFailsUntilItsPositionIsSet() throws IOException {
        system.acceptsReusedOffsets = false;
        restart(exportPastBackup(), "1");
        assertThat(node.await("c", State.FAILED).lastError()).contains("t-0 lost records 1 to 2");
        restart(node.crashed(), "2", "3");
        assertThat(node.await("c", State.FAILED).lastError())
                .contains("mortise connector positions c --set t-0=1");
        ConnectorNode.done(node.runtime.pause("c", true));
        node.runtime.moveTo("c", Map.of("t-0", "2")); // An operator may also skip records.
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitTexts("a", "b", "c", "2", "3");
    }

    @Test
    void idsByOffsetStopTheSinkEvenIfTheLostRecordsHadNoPosition() throws IOException {
        system.keepsPositions = false;
        system.identity = RecordIdentity.OFFSET;
        system.step =
                (moment, _) -> {
                    if (moment == MemorySystem.Moment.WRITTEN) {
                        throw new IOException("no answer");
                    }
                };
        node.forgetfulTopic("t");
        node.append("t", 0, "a");
        createSink();
        node.await("c", State.FAILED);
        system.step = (_, _) -> {};
        restart(node.crashed(), "1", "2");
        assertThat(node.await("c", State.FAILED).lastError()).contains("positions c --set t-0=0");
        ConnectorNode.done(node.runtime.pause("c", true));
        node.runtime.moveTo("c", Map.of("t-0", "0"));
        ConnectorNode.done(node.runtime.pause("c", false));
        awaitTexts("a", "1", "2");
    }

    @Test
    void idsByOffsetSurviveACrashWithoutALoss() throws IOException {
        system.keepsPositions = false;
        system.identity = RecordIdentity.OFFSET;
        exportPastBackup();
        restart(node.crashed(), "d");
        Await.until("the new record arrives", () -> system.arrived.contains("d"));
    }

    @Test
    void branchesAreBoundedAndNeverReturnToAnOlderId() {
        LogBranches branches = LogBranches.NONE;
        for (int i = 1; i <= 200; i++) {
            branches = LogBranches.parse(branches.text()).branchAt(10L * i, i);
        }
        assertThat(branches.text().split(",", -1)).hasSize(128);
        assertThat(branches.idAt(9)).isEmpty();
        assertThat(Long.parseLong(branches.idAt(10), 16)).isEqualTo(73);
        assertThat(Long.parseLong(branches.idAt(1_005), 16)).isEqualTo(100);
        assertThat(Long.parseLong(branches.branchAt(1_001, 999).idAt(2_000), 16)).isEqualTo(999);
    }
}
