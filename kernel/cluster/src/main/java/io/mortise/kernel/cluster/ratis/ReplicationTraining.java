// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.VirtualThreadScheduler;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Replicates entries among three Raft logs in one process, over TLS on loopback, so that the AOT
 * cache of a training run has the classes of a leader, of its followers and of a handover.
 */
public final class ReplicationTraining {
    private static final int ELECTION_TIMEOUT_MILLIS = 2_000;
    private static final int WAIT_SECONDS = 60;
    private static final int SMALL_ENTRY_BYTES = 100;
    private static final int LARGE_ENTRY_BYTES = 256 << 10;

    private final List<Voter> voters = new ArrayList<>();
    private final BlockingQueue<Voter> elected = new LinkedBlockingQueue<>();

    private ReplicationTraining() {}

    /**
     * Returns when every log has applied the entries.
     *
     * @param folder contains the file {@code cluster.key}, and receives the logs
     * @param ports a free port for each member
     * @throws IOException if a log cannot start, or the group makes no progress
     */
    public static void replicate(Path folder, List<Integer> ports, int entries)
            throws IOException, InterruptedException {
        var training = new ReplicationTraining();
        try (var scheduler = new VirtualThreadScheduler("mortise-training")) {
            try {
                training.start(folder, ports, scheduler);
                training.propose(entries);
            } finally {
                for (Voter voter : training.voters) {
                    voter.log.close();
                }
            }
        }
    }

    private void start(Path folder, List<Integer> ports, VirtualThreadScheduler scheduler)
            throws IOException {
        ClusterKey key = ClusterKey.load(folder.resolve("cluster.key"));
        List<Member> members = new ArrayList<>();
        for (int port : ports) {
            members.add(
                    new Member(members.size(), "training", "127.0.0.1", port, Membership.VOTER));
        }
        Set<MemberId> founders = members.stream().map(Member::id).collect(Collectors.toSet());
        for (Member member : members) {
            var files = new DiskFileLayer(folder.resolve("member" + member.nodeId()));
            var voter =
                    new Voter(
                            new RatisGroupLog(
                                    files,
                                    files.root(),
                                    new GroupMembers(founders, member, () -> members),
                                    key,
                                    ELECTION_TIMEOUT_MILLIS,
                                    Integer.MAX_VALUE,
                                    new SystemClock(),
                                    scheduler));
            voters.add(voter);
            voter.log.start(GroupLog.Position.NONE, Set.of(), voter);
        }
    }

    private void propose(int entries) throws IOException, InterruptedException {
        Voter leader = elected.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        if (leader == null) {
            throw new IOException("no leader was elected");
        }
        for (int i = 0; i < entries; i++) {
            leader.log.propose(new byte[i % 2 == 0 ? SMALL_ENTRY_BYTES : LARGE_ENTRY_BYTES]);
            leader.awaitApplied(1);
        }
        for (Voter voter : voters) {
            voter.awaitApplied(voter.equals(leader) ? 0 : entries);
        }
        leader.log.transferLeadership(Set.of());
    }

    private final class Voter implements GroupLog.Listener {
        private final GroupLog log;
        private final Semaphore applied = new Semaphore(0);

        Voter(GroupLog log) {
            this.log = log;
        }

        void awaitApplied(int entries) throws IOException, InterruptedException {
            if (!applied.tryAcquire(entries, WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("an entry was not applied");
            }
        }

        @Override
        public boolean apply(GroupLog.Position position, ByteBuffer entry) {
            applied.release();
            return true;
        }

        @Override
        public void elected(long term) {
            elected.add(this);
        }

        @Override
        public void ended(String why) {
            // The wait for the next entry fails.
        }

        @Override
        public void behind(String why) {
            // No entry is purged.
        }
    }
}
