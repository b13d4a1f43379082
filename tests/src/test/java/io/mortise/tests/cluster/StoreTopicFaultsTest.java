// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.PACKED;
import static io.mortise.tests.cluster.StoreCluster.produce;
import static io.mortise.tests.cluster.StoreCluster.producer;
import static io.mortise.tests.cluster.StoreCluster.read;
import static io.mortise.tests.cluster.StoreCluster.send;
import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.ChildProcess;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Topics in the object store with wrong, absent and damaged stores, and after the loss of members.
 */
@Tag("system")
@Tag("no-rerun")
@Timeout(400)
class StoreTopicFaultsTest {
    @TempDir private Path folder;
    private StoreCluster cluster;
    private EmbeddedBroker node;
    private final List<String> written = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = new StoreCluster(folder);
        node = cluster.startNode();
        cluster.members.createTopic("t", PACKED);
        write("first");
        assertThat(cluster.packedBytes("t")).isPositive();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void write(String name) throws Exception {
        written.addAll(produce(node, "t", values(name, 1)));
    }

    @Test
    void aNodeWithAWrongStoreOrNoneWritesAndReadsThroughTheActiveNode() throws Exception {
        Path empty = Files.createDirectory(folder.resolve("empty"));
        Path copy = folder.resolve("copy");
        assertThat(
                        new ProcessBuilder("cp", "-r", cluster.bucket.toString(), copy.toString())
                                .start()
                                .waitFor())
                .isZero();
        writeAndReadWith(empty, "lacks the cluster's claim");
        writeAndReadWith(copy, "is a copy");
        writeAndReadWith(null, "no section remoteStorage");
        assertThat(TieredBrokers.objectsWith(empty, "")).isEmpty();
        assertThat(TieredBrokers.objectsWith(copy, "<later")).isEmpty();
        Await.until(
                "the alarm", () -> cluster.run("status").contains("cannot use the object store"));
        assertThat(cluster.run("cluster status")).contains("no section remoteStorage");
        cluster.rewrite();
        assertThat(read(node, "t")).isEqualTo(written);
    }

    private void writeAndReadWith(@Nullable Path store, String state) throws Exception {
        cluster.stopNodes();
        node = cluster.startNode(store, state);
        write("later");
        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void aStoreThatChangesUnderARunningNodeGetsNoAcknowledgedRecord() throws Exception {
        Path mount = Files.createSymbolicLink(folder.resolve("mount"), cluster.bucket);
        Path copy = folder.resolve("copy");
        cluster.stopNodes();
        node = cluster.startNode(mount, "ready");

        remount(mount, Files.createDirectory(folder.resolve("idle")));
        cluster.awaitStore(node, "lacks the cluster's claim");
        remount(mount, cluster.bucket);
        cluster.awaitStore(node, "ready");

        remount(mount, Files.createDirectory(folder.resolve("empty")));
        write("unmounted");
        cluster.awaitStore(node, "lacks the cluster's claim");
        remount(mount, cluster.bucket);
        cluster.awaitStore(node, "ready");

        ChildProcess.run("cp -r '%s' '%s'".formatted(cluster.bucket, copy));
        remount(mount, copy);
        write("copied");
        cluster.awaitStore(node, "is a copy");
        remount(mount, cluster.bucket);
        cluster.awaitStore(node, "ready");

        write("again");
        assertThat(cluster.packsWith("<again")).isNotEmpty();
        assertNothingIsLost();
    }

    private void remount(Path mount, Path target) throws IOException {
        Files.move(
                Files.createSymbolicLink(folder.resolve("next"), target),
                mount,
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void anEmptyMountPointThatAllNodesShareGetsNoAcknowledgedRecord() throws Exception {
        Path away = Files.move(cluster.bucket, folder.resolve("away"));
        Files.createDirectory(cluster.bucket);

        write("unmounted");

        Files.move(cluster.bucket, folder.resolve("covered"));
        Files.move(away, cluster.bucket);
        assertNothingIsLost();
    }

    private void assertNothingIsLost() {
        cluster.stopNodes(); // Their caches have the packs.
        assertThat(cluster.run("remote sync --skip-lost --dry-run"))
                .startsWith("0 records would be lost");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    @Test
    void aLostPackIsSkippedOnlyOnCommand() throws Exception {
        for (String name : List.of("missing", "between", "damaged", "last")) {
            write(name);
        }
        cluster.stopNodes();
        Files.delete(cluster.packsWith("<missing").getFirst());
        assertThat(ClusterDiskTest.corrupt(cluster.bucket, "<damaged")).isPositive();
        node = cluster.startNode();
        var reading =
                CompletableFuture.supplyAsync(() -> read(node, "t"), Thread::startVirtualThread);

        Await.until(
                "the alarm",
                () -> cluster.run("status").contains("with the offsets 1 to 1 is missing"));
        assertThat(cluster.run("remote check")).contains("lacks the pack");
        assertThat(cluster.run("remote sync")).contains("--skip-lost");
        assertThat(cluster.run("remote sync --take-over"))
                .contains("lacks the pack", "--skip-lost");
        assertThat(cluster.run("remote sync --skip-lost --dry-run"))
                .contains("offsets 1 to 1", "offsets 3 to 3", "2 records would be lost")
                .doesNotContain("given up");
        assertThat(cluster.run("remote sync --skip-lost --confirm none"))
                .contains("Nothing was changed");
        assertThat(reading).isNotDone();

        String bounds =
                cluster.run("remote sync --skip-lost --dry-run")
                        .replaceAll("(?s).*--confirm (\\S+).*", "$1");
        assertThat(cluster.run("remote sync --skip-lost --confirm " + bounds))
                .contains("offsets 1 to 1", "offsets 3 to 3", "2 records were given up");
        assertThat(reading.get()).containsExactly(written.get(0), written.get(2), written.get(4));
        assertThat(cluster.run("audit")).contains("offsets 3 to 3");
        cluster.rewrite();
    }

    @Test
    void anOutageDelaysOnlyTheReadersOfPacks() throws Exception {
        cluster.members.createTopic("plain", Map.of());
        new Device(node.port("mqtt"), "both", true).subscribe("+/device", 1).close();
        List<String> messages = List.of("once", values("packed", 1).getFirst(), "inline", "after");
        try (var writer = new Device(node.port("mqtt"), "writer", true)) {
            writer.publish("t/device", 2, messages.get(0)).join();
            writer.publish("t/device", 1, messages.get(1)).join();
            written.addAll(messages.subList(0, 2));
            Path away = Files.move(cluster.bucket, folder.resolve("away"));
            write("fallback");
            cluster.members.failOver();
            int port = cluster.members.active().port("mqtt");
            try (var both = new Device(port, "both", true);
                    var other = new Device(port, "other", true).subscribe("plain/#", 1)) {
                writer.publish("t/device", 1, "inline").join();
                written.add("inline");
                writer.publish("plain/device", 1, "after").join();
                assertThat(other.receiveUntil("after")).containsExactly("after");
                assertThat(cluster.run("remote sync --skip-lost")).doesNotContain("given up");

                Files.move(away, cluster.bucket);
                assertThat(both.receiveUntil("after")).isEqualTo(messages);
            }
        }
        cluster.awaitStore(node, "ready");
        write("again");
        assertThat(cluster.packsWith("<again")).isNotEmpty();
        cluster.rewrite();
        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void aMemberCopiesStubsAndABackupNeedsNoPack() throws Exception {
        EmbeddedCluster members = cluster.members;
        try (var open =
                producer(
                        node,
                        Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
            open.initTransactions();
            open.beginTransaction();
            send(open, "t", values("undecided", 1)); // No later stub can be uploaded.
            written.addAll(produce(node, "t", values("behind", 5)));
            int emptied = members.passive();
            members.loseDisk(emptied);
            members.start(emptied);
            members.awaitVoters(emptied);
            members.elect(emptied, () -> members.awaitActive(id -> id == emptied));
            for (int i = 0; i < 3; i++) {
                TieredBrokers.sync(members);
            }
            assertThat(cluster.packedBytes("t")).isGreaterThan(10_000);
            assertThat(members.read("t")).hasSize(7);
            open.close(Duration.ZERO); // A graceful close would abort, and allow the upload.
        }
        List<String> before = members.read("t");
        cluster.stopNodes();
        for (int id : EmbeddedCluster.NODES) {
            members.loseDisk(id);
        }
        for (Path pack : cluster.packsWith("")) {
            Files.delete(pack);
        }
        members.alone(0).restoreRemote();
        members.startAlone(0);
        assertThat(members.read("t")).isEqualTo(before);
        TieredBrokers.sync(members);
        assertThat(members.read("t")).isEqualTo(before);
    }
}
