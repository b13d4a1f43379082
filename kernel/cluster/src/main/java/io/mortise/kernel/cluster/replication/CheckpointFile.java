// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.runtime.FileLayer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;

/** The stored checkpoint, and the marker of a copy that has not reached one. May block. */
public final class CheckpointFile {
    private static final int MAGIC = 0x4D434350; // "MCCP"
    private static final int COPYING_MAGIC = 0x4D434359; // "MCCY"
    private static final int VERSION = 1;

    private final SmallFile file;
    private final SmallFile copying;

    /** Creates a handle below the folder of the cluster's files. */
    public CheckpointFile(FileLayer files) {
        this.file = new SmallFile(files, "", "checkpoint", MAGIC, VERSION);
        this.copying = new SmallFile(files, "", "copying", COPYING_MAGIC, VERSION);
    }

    Checkpoint read() throws IOException {
        ByteBuffer body = file.read();
        return body == null ? Checkpoint.NONE : Checkpoint.decode(body);
    }

    void write(Checkpoint checkpoint) throws IOException {
        file.write(checkpoint.encode());
        copying.delete();
    }

    void beginCopy() throws IOException {
        if (!copying.exists()) {
            copying.write(new byte[0]);
        }
    }

    /** Returns true if the metadata and the logs may be from very different times. */
    public boolean hasUnfinishedCopy() throws IOException {
        return copying.exists();
    }

    public Position position() throws IOException {
        return read().progress().position();
    }

    /**
     * Stores the data of a single node as if it were a copy of a group's first entry.
     *
     * @param term at least the highest leader epoch that the node has used
     */
    public void writeFirst(long term, long orderStamp, long metadataVersion, Map<Key, Range> ranges)
            throws IOException {
        write(
                new Checkpoint(
                        new Progress(new Position(term, 0), 0, orderStamp, Set.of()),
                        metadataVersion,
                        ranges,
                        true));
    }
}
