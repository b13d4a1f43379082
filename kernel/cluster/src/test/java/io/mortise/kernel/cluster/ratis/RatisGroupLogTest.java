// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLogSuite;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.TestKeys;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Runs the contract's suite against three Ratis servers on loopback. */
@Tag("system")
@Tag("no-rerun")
final class RatisGroupLogTest {
    /**
     * After an unplanned election the suite repeats its proposals, which can exceed the log's
     * limit.
     */
    private static final int ELECTION_TIMEOUT_MILLIS = 2_000;

    private static final long MAX_LOG_BYTES = GroupLogSuite.MAX_LOG_BYTES;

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

    /**
     * {@code SafelyClosingStateMachine} finds this thread by name, to avoid a deadlock in Ratis.
     */
    @Test
    void ratisNamesItsEvictionThreadAfterTheMember(@TempDir Path directory) throws IOException {
        var member = new Member(0, "named", "127.0.0.1", FreePorts.next(), Membership.VOTER);
        try (var scheduler = new VirtualThreadScheduler("ratis-test");
                var log =
                        new RatisGroupLog(
                                new DiskFileLayer(directory),
                                directory,
                                TestMember.group(List.of(member), 0),
                                null,
                                ELECTION_TIMEOUT_MILLIS,
                                MAX_LOG_BYTES,
                                new SystemClock(),
                                scheduler)) {
            var first = new GroupLog.Position(1, 0);
            log.skipTo(first);
            log.start(first, Set.of(), new IdleListener());

            assertThat(Thread.getAllStackTraces().keySet())
                    .anyMatch(it -> it.getName().matches("0-named@group-\\w+-cacheEviction.*"));
        }
    }

    private static final class IdleListener implements GroupLog.Listener {
        @Override
        public boolean apply(GroupLog.Position position, ByteBuffer entry) {
            return true;
        }

        @Override
        public void elected(long term) {}

        @Override
        public void ended(String why) {}

        @Override
        public void behind(String why) {}
    }

    @SuppressWarnings("NullAway.Init") // The suite calls prepare first.
    abstract static class RatisSuite extends GroupLogSuite {
        private VirtualThreadScheduler scheduler;
        private List<Member> members;
        private Path root;
        private @Nullable ClusterKey key;

        abstract @Nullable ClusterKey key(Path directory) throws IOException;

        @Override
        protected final void prepare(Path directory) throws IOException {
            scheduler = new VirtualThreadScheduler("ratis-test");
            members = TestMember.threeMembers();
            root = directory;
            key = key(directory);
        }

        @Override
        protected final GroupLog newLog(int nodeId) throws IOException {
            var files = new DiskFileLayer(root.resolve(Integer.toString(nodeId)));
            return new RatisGroupLog(
                    files,
                    files.root(),
                    TestMember.group(members, nodeId),
                    key,
                    ELECTION_TIMEOUT_MILLIS,
                    MAX_LOG_BYTES,
                    new SystemClock(),
                    scheduler);
        }

        @Override
        protected final void runUntil(String what, BooleanSupplier condition) {
            Await.until(what, condition);
        }

        @Override
        protected final void release() {

            scheduler.close();
        }
    }
}
