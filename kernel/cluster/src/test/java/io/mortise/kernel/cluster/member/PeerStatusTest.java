// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import static io.mortise.kernel.cluster.member.TestCluster.awaitProblem;
import static io.mortise.kernel.cluster.member.TestCluster.awaitReachable;
import static io.mortise.kernel.cluster.member.TestCluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.peer.TestKeys;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

final class PeerStatusTest {
    private final TestCluster cluster = new TestCluster();

    @TempDir private Path root;

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void keepsTheLastReportOfAStoppedNode() throws Exception {
        List<Members> nodes = cluster.found(root);
        Members node = nodes.getFirst();
        awaitReachable(node, 1);
        assertThat(node.peers()).extracting(PeerStatus::nodeId).containsExactly(1, 2);
        assertThat(status(node, 1).clockSkewMillis()).isZero();
        nodes.get(1).close();
        awaitProblem(node, 1, "refused");
        assertThat(status(node, 1).report()).isEqualTo(TestCluster.report(1));
        cluster.open(1, root.resolve("1"));
        awaitReachable(node, 1);
    }

    @Test
    void suspendedNodeIsUnreachable() throws Exception {
        var suspended = new AtomicBoolean();
        var resumed = new CompletableFuture<Boolean>();
        Members node = cluster.open(0, root.resolve("0"));
        cluster.open(
                1,
                root.resolve("1"),
                () -> {
                    if (suspended.get()) {
                        resumed.join();
                    }
                    return TestCluster.report(1);
                });
        awaitReachable(node, 1);
        suspended.set(true);
        try {
            awaitProblem(node, 1, "has not answered for 2 s");
        } finally {
            resumed.complete(true);
        }
        awaitReachable(node, 1);
    }

    @Test
    void measuresClockSkew() throws Exception {
        Members node = cluster.open(0, root.resolve("0"));
        Clock system = cluster.clock;
        cluster.clock =
                new Clock() {
                    @Override
                    public long wallMillis() {
                        return system.wallMillis() + 60_000;
                    }

                    @Override
                    public long nanoTime() {
                        return system.nanoTime();
                    }
                };
        Members ahead = cluster.open(1, root.resolve("1"));
        awaitReachable(node, 1);
        awaitReachable(ahead, 0);
        assertThat(status(node, 1).clockSkewMillis()).isBetween(54_000L, 60_000L);
        assertThat(status(ahead, 0).clockSkewMillis()).isBetween(-60_000L, -54_000L);
    }

    @Test
    void reportsEachKeyProblemOnce() throws Exception {
        List<String> logged = new CopyOnWriteArrayList<>();
        Handler handler =
                new Handler() {
                    @Override
                    public void publish(LogRecord record) {
                        logged.add(record.getMessage());
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void close() {}
                };
        Logger logger = Logger.getLogger(PeerMonitor.class.getName());
        logger.addHandler(handler);
        try {
            cluster.key = TestKeys.load(root, TestKeys.FIRST);
            Members first = cluster.open(0, root.resolve("0"));
            cluster.key = TestKeys.load(root, TestKeys.SECOND);
            Members wrongKey = cluster.open(1, root.resolve("1"));
            cluster.key = null;
            Members noKey = cluster.open(2, root.resolve("2"));
            awaitProblem(first, 1, "different cluster.key");
            awaitProblem(wrongKey, 0, "different cluster.key");
            awaitProblem(first, 2, "it has no cluster.key");
            awaitProblem(noKey, 0, "this node has none");
            Await.until("each node has logged both peers", () -> logged.size() >= 6);
            Thread.sleep(1_600); // three more polls
            assertThat(logged).hasSize(6).allMatch(line -> line.contains("copy the same key file"));
            assertThat(first.entered().toCompletableFuture()).isNotDone();
        } finally {
            logger.removeHandler(handler);
        }
    }

    @Test
    void ignoresUnknownFieldsButNotInvalidIds() throws Exception {
        String json =
                """
                {"nodeId": 1, "directoryId": "0123456789abcdef", "peers": [], "members": {},
                 "wallMillis": 5, "later": {"a": 1}}
                """;
        assertThat(StatusResponse.decode(json.getBytes(UTF_8)).nodeId()).isOne();
        assertThatThrownBy(() -> StatusResponse.decode(json.replace("abc", "x").getBytes(UTF_8)))
                .hasMessageContaining("invalid directory id");
    }
}
