// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLogSuite;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.TestKeys;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Runs the contract's suite against three Ratis servers on loopback. */
final class RatisGroupLogTest {
    private static final int ELECTION_TIMEOUT_MILLIS = 300;

    @Nested
    final class WithoutKey extends RatisSuite {
        @Override
        @Nullable ClusterKey key(Path directory) {
            return null;
        }
    }

    @Nested
    final class WithKey extends RatisSuite {
        @Override
        ClusterKey key(Path directory) throws IOException {
            return TestKeys.load(directory, TestKeys.FIRST);
        }
    }

    abstract static class RatisSuite extends GroupLogSuite {
        private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("ratis-test");
        private final List<Member> members =
                IntStream.range(0, SIZE)
                        .mapToObj(
                                id -> new Member(id, "disk" + id, "127.0.0.1", FreePorts.range(1)))
                        .toList();
        private final List<Future<Boolean>> closings = new ArrayList<>();
        private Path root;
        private @Nullable ClusterKey key;

        abstract @Nullable ClusterKey key(Path directory) throws IOException;

        @BeforeAll
        final void prepare(@TempDir Path directory) throws IOException {
            root = directory;
            key = key(directory);
        }

        @Override
        protected final GroupLog newLog(int nodeId) throws IOException {
            var files = new DiskFileLayer(root.resolve(Integer.toString(nodeId)));
            return new RatisGroupLog(
                    files, members, nodeId, key, ELECTION_TIMEOUT_MILLIS, scheduler);
        }

        @Override
        protected final void runUntil(String what, BooleanSupplier condition) {
            Await.until(what, condition);
        }

        /**
         * Returns once the port is free. Ratis has closed its log by then, but still waits 2 s for
         * its idle event loops, which would be most of the suite's duration.
         */
        @Override
        protected final void close(int nodeId, GroupLog log) {
            var task =
                    new FutureTask<>(
                            () -> {
                                log.close();
                                return true;
                            });
            closings.add(task);
            Thread.ofPlatform().name("ratis-test-close").start(task);
            int port = members.get(nodeId).port();
            Await.until("the port is free", () -> task.isDone() || isFree(port));
        }

        private static boolean isFree(int port) {
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        @Override
        protected final void release() {
            assertThat(closings)
                    .allSatisfy(it -> assertThat(it).succeedsWithin(1, TimeUnit.MINUTES));
            scheduler.close();
        }
    }
}
