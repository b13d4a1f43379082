// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.LogGapException;
import io.mortise.kernel.cluster.group.LogLostException;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Ratis' files while Ratis does not run. The methods may block. */
public final class RaftFolder {
    static final String DIRECTORY = "raft";
    private static final String VOTERS = "/raft-meta.conf";
    private static final String FIRST_VOTERS = "/raft-meta.bootstrap";

    private final FileLayer files;
    private final String path;
    private final Segments segments;
    private final TermFile termFile;

    /** Creates a handle below the folder of the cluster's files. */
    public RaftFolder(FileLayer files, UUID group) {
        this.files = files;
        this.path = DIRECTORY + "/" + group + "/current";
        this.segments = new Segments(files, path);
        this.termFile = new TermFile(files);
    }

    String path() {
        return path;
    }

    Segments segments() {
        return segments;
    }

    TermFile termFile() {
        return termFile;
    }

    /**
     * Prepares the files for a start after a checkpoint.
     *
     * @param copied true if the checkpoint is another member's
     * @return false if Ratis must create the files
     */
    boolean prepare(Position applied, boolean copied, MemberId self, VoteRestriction votes)
            throws IOException {
        if (!files.exists(path + "/raft-meta")) {
            if (termFile.exists() || (applied.index() >= 0 && !copied)) {
                throw new LogLostException("its Raft log is missing");
            }
            if (copied) {
                files.createDirectories(path);
                termFile.writeVote(path, applied.term(), self.toString());
            }
            return copied;
        }
        termFile.recoverVote(path, self.toString());
        new LogRecovery(files, segments, votes).run(applied, copied);
        // A copy leaves these files outdated, and Ratis ignores a failure to write them. The voters
        // come from the checkpoint and the log.
        files.delete(path + VOTERS);
        files.delete(path + FIRST_VOTERS);
        files.forceDirectory(path);
        votes.load(termFile.recordedTerm(path));
        if (segments.firstIndex(0) > applied.index() + 1) {
            throw new LogGapException(
                    "its Raft log lacks entry "
                            + (applied.index() + 1)
                            + ", which follows its checkpoint");
        }
        return true;
    }

    /**
     * Tells the server of a new member or a standby the voters. Ratis accepts no initial group that
     * lacks the member itself.
     */
    void writeVoters(Position applied, List<RaftPeer> voters, List<RaftPeer> listeners)
            throws IOException {
        var configuration = RaftConfigurationProto.newBuilder();
        voters.forEach(it -> configuration.addPeers(it.getRaftPeerProto()));
        listeners.forEach(it -> configuration.addListeners(it.getRaftPeerProto()));
        var entry =
                LogEntryProto.newBuilder()
                        .setTerm(applied.term())
                        .setIndex(applied.index())
                        .setConfigurationEntry(configuration);
        try (StorageFile file = files.open(path + VOTERS, OpenMode.WRITE)) {
            file.write(ByteBuffer.wrap(entry.build().toByteArray()), 0);
        }
    }

    /**
     * Reads the entries that continue a checkpoint, committed or not, up to the first that is
     * missing or damaged. Changes no file.
     *
     * @return the position of the last entry
     */
    public Position read(Position checkpoint, BiConsumer<Position, ByteBuffer> reader)
            throws IOException {
        Position last = checkpoint;
        for (Segments.Segment segment : segments.newestFirst().reversed()) {
            for (LogEntryProto entry : SegmentInspection.entries(files, segment.path())) {
                var position = new Position(entry.getTerm(), entry.getIndex());
                if (position.index() == checkpoint.index() && !position.equals(checkpoint)) {
                    return last;
                }
                if (position.index() == last.index() + 1) {
                    last = position;
                    if (entry.hasStateMachineLogEntry()) {
                        reader.accept(
                                position,
                                entry.getStateMachineLogEntry()
                                        .getLogData()
                                        .asReadOnlyByteBuffer());
                    }
                }
            }
        }
        return last;
    }

    /** Returns true if a segment begins after an index. */
    public boolean hasSegmentAfter(long index) throws IOException {
        return segments.newestFirst().stream().anyMatch(it -> it.firstIndex() > index);
    }
}
