// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes checkpoints in two steps. It first notes the applier's progress and then the end of every
 * partition, which therefore covers all entries up to that progress. It writes the file once the
 * engines have forced each partition up to its noted end. One thread at a time calls {@link
 * #advance}.
 */
final class Checkpointer {
    private static final int MAGIC = 0x4D434350;
    private static final int VERSION = 1;

    private final SmallFile file;
    private final Replicas replicas;
    private final ReplicationOptions options;
    private final Clock clock;
    private volatile Checkpoint written;
    private @Nullable Checkpoint pending;
    private long notedNanos;
    private long notedBytes;

    /** Reads the last checkpoint. Without a readable one, the node needs the group's whole log. */
    Checkpointer(FileLayer files, Replicas replicas, ReplicationOptions options, Clock clock)
            throws IOException {
        this.file = new SmallFile(files, "", "checkpoint", MAGIC, VERSION);
        this.replicas = replicas;
        this.options = options;
        this.clock = clock;
        // An earlier opening may have renamed the file without forcing that. The group's log is
        // purged up to the checkpoint that is read here, so a power loss must not undo it.
        files.forceDirectory("");
        ByteBuffer body = file.read();
        this.written = body == null ? Checkpoint.NONE : Checkpoint.decode(body);
        this.notedNanos = clock.nanoTime();
    }

    /** Returns the checkpoint that is on disk. Thread-safe. */
    Checkpoint written() {
        return written;
    }

    /** Takes the next step towards a checkpoint, if one is due. May block. */
    void advance(Progress progress, long appliedBytes) throws IOException {
        if (pending == null && isDue(progress, appliedBytes)) {
            notedNanos = clock.nanoTime();
            notedBytes = appliedBytes;
            pending = new Checkpoint(progress, currentRanges(), false);
        }
        Checkpoint next = pending;
        if (next != null && isForced(next)) {
            file.write(next.encode());
            written = next;
            pending = null;
        }
    }

    /** Writes another node's checkpoint, after all logs have been copied up to it. May block. */
    void adopt(Checkpoint other) throws IOException {
        var copied = new Checkpoint(other.progress(), other.ranges(), true);
        file.write(copied.encode());
        written = copied;
    }

    private boolean isDue(Progress progress, long appliedBytes) {
        return !progress.equals(written.progress())
                && (clock.nanoTime() - notedNanos >= options.checkpointNanos()
                        || appliedBytes - notedBytes >= options.checkpointBytes());
    }

    private Map<Key, Range> currentRanges() {
        Map<Key, Range> ranges = new LinkedHashMap<>();
        for (Replica replica : replicas.all()) {
            Range committed = replica.committed();
            if (committed.end() > 0) {
                ranges.put(Key.of(replica.id()), committed);
            }
        }
        return ranges;
    }

    private boolean isForced(Checkpoint checkpoint) {
        for (Map.Entry<Key, Range> entry : checkpoint.ranges().entrySet()) {
            Replica replica = replicas.find(entry.getKey());
            if (replica != null && replica.forcedOffset() < entry.getValue().end()) {
                return false;
            }
        }
        return true;
    }
}
