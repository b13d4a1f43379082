// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.core.CommitPolicy;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.spi.Durability;
import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A commit policy that commits asynchronously, some time after the local one would, as if other
 * nodes had to agree. It fails the test if a high watermark advances without its commit.
 */
final class LateCommitPolicy extends CommitPolicy.Local {
    private final Map<LogStateMachine, Part> due = new HashMap<>();
    private final Map<LogStateMachine, Part> committed = new HashMap<>();

    /** Whether {@link #commitAll} does nothing. */
    boolean holds;

    /** The offsets below {@code end} that were appended in the given leader epoch. */
    private record Part(int leaderEpoch, long end) {
        Part with(Part other) {
            return other.leaderEpoch > leaderEpoch
                    ? other
                    : new Part(leaderEpoch, Math.max(end, other.end));
        }
    }

    @Override
    public boolean commits(LogStateMachine log, long end, Progress progress, Durability asked) {
        check(log);
        if (super.commits(log, end, progress, asked)) {
            due.merge(log, new Part(log.leaderEpoch(), end), Part::with);
        }
        return false;
    }

    private void check(LogStateMachine log) {
        Part now = new Part(log.leaderEpoch(), log.highWatermark());
        Part known = committed.get(log);
        if (known != null && known.leaderEpoch == now.leaderEpoch) {
            assertThat(now.end).as("high watermark").isLessThanOrEqualTo(known.end);
        } else {
            committed.put(log, now); // it was opened
        }
    }

    /** Commits all that is due; false if there is nothing. */
    boolean commitAll() {
        if (holds || due.isEmpty()) {
            return false;
        }
        Map<LogStateMachine, Part> now = Map.copyOf(due);
        due.clear();
        now.forEach(this::commit);
        return true;
    }

    /** Commits what is below {@code end}, and leaves the rest due. */
    void commit(PartitionLog log, long end) {
        commit(log.state(), new Part(log.leaderEpoch(), end));
    }

    private void commit(LogStateMachine log, Part part) {
        check(log);
        committed.merge(log, part, Part::with);
        apply(log, part.leaderEpoch, part.end);
    }

    /**
     * Commits the offsets below {@code end} as a cluster would, unless the log has been reopened
     * since.
     */
    static void apply(LogStateMachine log, int epoch, long end) {
        long reached = Math.min(end, log.logEndOffset());
        if (epoch == log.leaderEpoch() && reached > log.highWatermark()) {
            log.applyCommitted(header(epoch, log.highWatermark(), reached));
        }
    }

    /** Returns the header of a batch. A leader reads no more of its own batches. */
    static ByteBuffer header(int epoch, long base, long end) {
        return ByteBuffer.allocate(BatchHeader.SIZE)
                .putLong(BatchHeader.BASE_OFFSET, base)
                .putInt(BatchHeader.LENGTH, BatchHeader.SIZE - BatchHeader.OVERHEAD)
                .putInt(BatchHeader.LEADER_EPOCH, epoch)
                .putInt(BatchHeader.LAST_OFFSET_DELTA, (int) (end - base - 1));
    }
}
