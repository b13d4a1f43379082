// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Applies entries to the open logs of a node that is in no group. Not thread-safe; blocks. */
public final class OfflineReplay {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_POLLS = 120_000;

    private final EntryApplier applier;
    private final Checkpointer checkpointer;
    private final Replicas replicas;
    private final Metadata metadata;

    OfflineReplay(
            EntryApplier applier, Checkpointer checkpointer, Replicas replicas, Metadata metadata) {
        this.applier = applier;
        this.checkpointer = checkpointer;
        this.replicas = replicas;
        this.metadata = metadata;
    }

    /** Applies the next entry after the checkpoint. */
    public void apply(Position position, ByteBuffer entry) {
        ByteBuffer part = entry.slice();
        EntryHeader header = EntryHeader.read(part);
        for (int polls = 0;
                applier.apply(position, header, part) == EntryApplier.Outcome.WAITING;
                polls++) {
            pause(polls);
        }
    }

    /**
     * Waits until the engines have forced all records, and has them delete what the cluster has
     * deleted.
     *
     * @return the highest clock of the append order
     */
    public long finish() throws IOException {
        Progress progress = applier.progress();
        long version = metadata.image().version();
        checkpointer.note(progress, version);
        for (int polls = 0;
                !checkpointer.advance(progress, version, applier.appliedBytes());
                polls++) {
            pause(polls);
        }
        replicas.all().forEach(Replica::deleteBelowStart);
        return progress.orderStamp();
    }

    private void pause(int polls) {
        if (polls == MAX_POLLS) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    "the Raft log cannot be applied: " + replicas.describeStall());
        }
        LockSupport.parkNanos(this, POLL_NANOS);
    }
}
