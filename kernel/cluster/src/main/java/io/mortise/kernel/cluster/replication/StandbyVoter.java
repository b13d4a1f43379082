// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Keeps a copying node in the group until its source has a checkpoint that is new enough. The
 * source advances only with a majority, which may need this node. That is safe, because its Raft
 * log is intact, and it neither applies nor purges entries. Not thread-safe; the methods may block.
 */
final class StandbyVoter implements GroupLog.Listener, AutoCloseable {
    private enum State {
        NEW,
        VOTING,
        CLOSED
    }

    private final GroupLog log;
    private final Scheduler scheduler;
    private State state = State.NEW;

    StandbyVoter(GroupLog log, Scheduler scheduler) {
        this.log = log;
        this.scheduler = scheduler;
    }

    /** Joins the group, unless that has happened before. */
    void start(Checkpoint own) throws IOException {
        if (state == State.NEW) {
            state = State.VOTING;
            own.resume(log, this);
        }
    }

    boolean isVoting() {
        return state == State.VOTING;
    }

    @Override
    public boolean apply(Position position, ByteBuffer entry) {
        return true;
    }

    @Override
    public void elected(long term) {
        scheduler.execute(() -> log.transferLeadership(Set.of()));
    }

    @Override
    public void ended(String why) {
        // A former leader still votes, and the copy has its own timeout.
    }

    @Override
    public void behind(String why) {
        // The copy supplies those entries.
    }

    /** Leaves the group, if this node has joined it. */
    @Override
    public void close() throws IOException {
        if (state == State.VOTING) {
            state = State.CLOSED;
            log.close();
        }
    }
}
