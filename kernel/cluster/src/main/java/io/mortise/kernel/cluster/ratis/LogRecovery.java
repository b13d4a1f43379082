// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.ratis.SegmentInspection.ValidPrefix;
import io.mortise.kernel.cluster.ratis.Segments.Segment;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;

/**
 * Prepares the end of the log after a crash, before Ratis reads it.
 *
 * <p>A power loss may keep any of the unforced pages, so valid entries can follow a torn one. That
 * cannot be distinguished from damage to entries that were confirmed. The log is truncated at its
 * first invalid entry in both cases, and a {@link VoteRestriction} makes that safe.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final FileLayer files;
    private final Segments segments;
    private final VoteRestriction votes;

    LogRecovery(FileLayer files, Segments segments, VoteRestriction votes) {
        this.files = files;
        this.segments = segments;
        this.votes = votes;
    }

    /**
     * Leaves a durable log that reaches the checkpoint or is empty. May be repeated after a crash.
     *
     * @param copied true if the checkpoint is another member's, which the log need not reach
     */
    void run(Position checkpoint, boolean copied) throws IOException {
        removeDamagedSegments(checkpoint);
        List<Segment> all = segments.newestFirst();
        if (all.isEmpty()) {
            if (!copied) {
                restrict("has no entries");
            }
            return;
        }
        long lastIndex = all.getFirst().lastIndex();
        if (lastIndex < 0) {
            lastIndex = recoverOpenSegment(all.getFirst());
        } else {
            restrict("has no segment after entry " + lastIndex);
        }
        if (copied) {
            segments.deleteUnlessContinuing(checkpoint);
        } else if (lastIndex < checkpoint.index()) {
            restrict("ends before the checkpoint at entry " + checkpoint.index());
            segments.deleteAll();
        }
    }

    /** Ratis refuses a log in which a closed segment is damaged or missing. */
    private void removeDamagedSegments(Position checkpoint) throws IOException {
        List<Segment> all = segments.newestFirst().reversed();
        for (int i = 0; i < all.size() && all.get(i).lastIndex() >= 0; i++) {
            Segment segment = all.get(i);
            long nextIndex =
                    i + 1 < all.size() ? all.get(i + 1).firstIndex() : segment.lastIndex() + 1;
            if (reaches(segment, nextIndex)) {
                continue;
            }
            if (nextIndex > checkpoint.index() + 1) {
                restrict("is damaged in " + segment.path() + ", and is truncated before that file");
                segments.delete(all.subList(i, all.size()).reversed());
                return;
            }
            LOG.warn(
                    "Deleting the Raft log up to {}, which is damaged and not needed. Check the"
                            + " disk",
                    segment.path());
            segments.delete(all.subList(0, i + 1));
        }
    }

    private boolean reaches(Segment segment, long nextIndex) throws IOException {
        try (StorageFile file = files.open(segment.path(), OpenMode.READ)) {
            ValidPrefix valid = SegmentInspection.validPrefix(file);
            return valid.complete() && segment.firstIndex() + valid.entries() == nextIndex;
        }
    }

    /** Returns the index of the last valid entry. */
    private long recoverOpenSegment(Segment segment) throws IOException {
        try (StorageFile file = files.open(segment.path(), OpenMode.WRITE)) {
            ValidPrefix valid = SegmentInspection.validPrefix(file);
            long nextIndex = segment.firstIndex() + valid.entries();
            if (!valid.complete()) {
                restrict("is torn or damaged at entry " + nextIndex + ", and is truncated there");
                file.truncate(valid.bytes().limit());
            }
            // Ratis counts all that it reads as forced. After a failed force, Linux keeps pages
            // that are neither on disk nor dirty, so they must be written again.
            file.write(valid.bytes(), 0);
            file.force();
            return nextIndex - 1;
        }
    }

    private void restrict(String problem) throws IOException {
        votes.impose();
        LOG.warn(
                "The Raft log {}. Until this node has caught up with an active node, an election"
                        + " that needs its vote waits for all nodes",
                problem);
    }
}
