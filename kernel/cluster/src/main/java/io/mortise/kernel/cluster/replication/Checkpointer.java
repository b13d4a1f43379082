// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes checkpoints in two steps. It first notes the applier's progress and then the end of every
 * partition, which therefore covers all entries up to that progress. It writes the file once the
 * engines have forced each partition up to its noted end. One thread at a time calls {@link
 * #advance}.
 */
final class Checkpointer {
    private final CheckpointFile file;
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
        this.file = new CheckpointFile(files);
        this.replicas = replicas;
        this.options = options;
        this.clock = clock;
        // An earlier opening may have renamed the file without forcing that. The group's log is
        // purged up to the checkpoint that is read here, so a power loss must not undo it.
        files.forceDirectory("");
        this.written = file.read();
        this.notedNanos = clock.nanoTime();
    }

    /** Returns the checkpoint that is on disk. Thread-safe. */
    Checkpoint written() {
        return written;
    }

    /** Begins a checkpoint, whether or not one is due. */
    void note(Progress progress, long metadataVersion) {
        notedNanos = clock.nanoTime();
        pending = new Checkpoint(progress, metadataVersion, currentRanges(), false);
    }

    /** Takes the next step towards a checkpoint, if one is due. Returns true if it wrote one. */
    boolean advance(Progress progress, long metadataVersion, long appliedBytes) throws IOException {
        if (pending == null && isDue(progress, appliedBytes)) {
            notedBytes = appliedBytes;
            note(progress, metadataVersion);
        }
        Checkpoint next = pending;
        if (next != null && isForced(next)) {
            file.write(next);
            written = next;
            pending = null;
            return true;
        }
        return false;
    }

    /** Called before a copy changes the metadata or a log. May block. */
    void beginCopy() throws IOException {
        file.beginCopy();
    }

    /** Writes another node's checkpoint, after all logs have been copied up to it. May block. */
    void adopt(Checkpoint other) throws IOException {
        var copied =
                new Checkpoint(other.progress(), other.metadataVersion(), other.ranges(), true);
        file.write(copied);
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
