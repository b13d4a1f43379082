// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.smoke.LogLines;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A member whose replica is incomplete or wrong must return by itself, with all records. */
@Tag("system")
@Tag("no-rerun")
class ReplicaRepairTest {
    private static final String UNREADABLE = "in the bad sector";
    private static final int NO_NODE = -1;

    @TempDir private Path folder;
    private EmbeddedCluster cluster;
    private volatile int nodeWithBadSector = NO_NODE;
    private volatile int nodeWithHangingDisk = NO_NODE;

    @BeforeEach
    void start() throws Exception {
        cluster =
                new EmbeddedCluster(
                                folder,
                                "",
                                (id, builder) ->
                                        builder.aroundLogs((_, files) -> new BadDisk(id, files)))
                        .start();
        cluster.createTopic("data", Map.of());
    }

    @AfterEach
    void stop() {
        nodeWithHangingDisk = NO_NODE;
        cluster.close();
    }

    @Test
    void aDamagedLastEntryOfTheMetadataIsCopiedBeforeTheNodeJoins() throws Exception {
        int damaged = cluster.passive();
        cluster.produce("data", List.of("first"));
        cluster.createTopic("last", Map.of());
        cluster.awaitCheckpoint(damaged, "last");
        cluster.stop(damaged);
        try (Stream<Path> files = Files.list(cluster.data(damaged).resolve("metadata"))) {
            Path log =
                    files.filter(it -> it.getFileName().toString().startsWith("log"))
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
            byte[] bytes = Files.readAllBytes(log);
            bytes[bytes.length - 10] ^= 1;
            Files.write(log, bytes);
        }

        try (var log = supervisorLog()) {
            cluster.start(damaged);
            log.await("its metadata");
        }

        elect(damaged);
        assertThat(cluster.read("last")).containsExactly("0=checkpointed");
    }

    @Test
    void anUnreadableSectorIsAvoidedAndItsLogIsCopied() throws Exception {
        cluster.produce("data", List.of(UNREADABLE));
        cluster.produce("data", List.of("last"));
        int bad = cluster.awaitActive();
        cluster.failOver(); // The restart empties its ring.
        elect(bad);
        cluster.awaitInSync();

        try (var log = supervisorLog()) {
            nodeWithBadSector = bad;
            assertThat(cluster.read("data")).containsExactly("0=" + UNREADABLE, "1=last");
            log.await("another node may have an intact copy of topic 'data'");
            // The sector is in the commit log, without which the engine cannot start again.
            Await.until("the cause in the status", () -> warnings().contains("Input/output error"));
            nodeWithBadSector = NO_NODE;
            log.await("because it repairs topic 'data'");
            log.await("Node " + bad + " has joined its cluster");
        }
        Await.until("the repair", () -> warnings().equals("[]"));

        try (var log = supervisorLog()) {
            nodeWithBadSector = cluster.passive();
            cluster.command(nodeWithBadSector, "storage check");
            log.await("because it repairs topic 'data'");
        }
    }

    @Test
    @Tag("deep")
    void aLogThatContradictsTheClusterIsCopiedAgainWithAnAlarm() throws Exception {
        cluster.createTopic("quiet", Map.of());
        cluster.produce("data", List.of("first"));
        cluster.close();
        shell("mkdir before && cp -a node? before");
        int diverged = cluster.start().awaitActive();
        cluster.produce("data", List.of("forgotten"));
        cluster.produce("quiet", List.of("forgotten, and never overwritten"));
        int epoch = cluster.partition("data").leaderEpoch();
        cluster.close();
        // All files return to their earlier state, except the logs of one node.
        shell(
                "for part in logs partitions; do rm -r before/node%d/$part; mv node%<d/$part before/node%<d; done; rm -r node? && mv before/* ."
                        .formatted(diverged));
        List<Integer> others = EmbeddedCluster.NODES.stream().filter(id -> id != diverged).toList();
        do {
            cluster.close();
            for (int id : others) {
                cluster.start(id);
            }
        } while (cluster.partition("data").leaderEpoch() == epoch);
        cluster.produce("data", List.of("second"));

        cluster.start(diverged);

        Await.until("the alarm", () -> warnings().contains("had records that differ"));
        Await.until("the repair", () -> !warnings().contains("has damage"));
        elect(diverged);
        assertThat(cluster.read("quiet")).isEmpty();
        assertThat(cluster.read("data")).containsExactly("0=first", "1=second");
    }

    @Test
    void twoNodesCopyFromAThirdWhoseCheckpointIsOlder() throws Exception {
        int intact = cluster.passive();
        List<Integer> others = EmbeddedCluster.NODES.stream().filter(id -> id != intact).toList();
        cluster.stop(intact);
        for (int id : others) {
            cluster.awaitCheckpoint(id, "data");
        }
        cluster.close();
        for (int id : others) {
            shell("rm -r node" + id + "/logs/segment");
        }

        cluster.start().awaitInSync();

        assertThat(cluster.read("data")).containsExactly("0=checkpointed", "1=checkpointed");
    }

    @Test
    @Tag("deep")
    void anActiveNodeWhoseLogDirectoryHangsHandsOverAndReturns() throws Exception {
        cluster.awaitInSync();
        int hanging = cluster.awaitActive();
        nodeWithHangingDisk = hanging;
        cluster.produce("data", List.of("first"));

        Await.until("the alarm", () -> warnings().contains("node " + hanging + " has a slow disk"));
        cluster.awaitActive(id -> id != hanging);
        cluster.produce("data", List.of("second"));

        nodeWithHangingDisk = NO_NODE;
        cluster.awaitInSync();
        assertThat(cluster.read("data")).containsExactly("0=first", "1=second");
    }

    private void elect(int id) throws Exception {
        cluster.elect(id, () -> cluster.awaitActive(it -> it == id));
    }

    private String warnings() {
        return cluster.status(cluster.awaitActive()).path("warnings").toString();
    }

    private void shell(String line) throws IOException, InterruptedException {
        ChildProcess.run("set -e; cd '" + folder + "'; " + line);
    }

    private static LogLines supervisorLog() {
        return new LogLines("io.mortise.kernel.role.MemberSupervisor");
    }

    private final class BadDisk extends ForwardingFileLayer {
        private final int nodeId;

        BadDisk(int nodeId, FileLayer files) {
            super(files);
            this.nodeId = nodeId;
        }

        @Override
        protected StorageFile around(StorageFile file) {
            return new ForwardingFileLayer.File(file) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    int count = super.read(target, position);
                    if (nodeWithBadSector == nodeId
                            && StandardCharsets.ISO_8859_1
                                    .decode(target.duplicate().flip())
                                    .toString()
                                    .contains(UNREADABLE)) {
                        throw new IOException("Input/output error");
                    }
                    return count;
                }

                @Override
                public void force() throws IOException {
                    while (nodeWithHangingDisk == nodeId) {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                    }
                    super.force();
                }
            };
        }
    }
}
