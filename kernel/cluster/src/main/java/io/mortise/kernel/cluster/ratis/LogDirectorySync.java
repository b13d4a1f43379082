// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Forces what Ratis changes without a force: the renamed record of its term and vote, the names of
 * new segments, and a truncated segment. Thread-safe; the methods may block.
 */
final class LogDirectorySync {
    private final FileLayer files;
    private final String folder;
    private final Segments segments;
    private final AtomicBoolean truncated = new AtomicBoolean();
    private volatile long forcedTerm = -1;

    /** The open segment whose name is durable. Used only by Ratis' log writer. */
    private @Nullable String forcedSegment;

    LogDirectorySync(FileLayer files, String folder, Segments segments) {
        this.files = files;
        this.folder = folder;
        this.segments = segments;
    }

    /** Forces the folders that Ratis has created at its first start. */
    void forceParents() throws IOException {
        for (int end = folder.length(); end > 0; end = folder.lastIndexOf('/', end - 1)) {
            files.forceDirectory(folder.substring(0, end));
        }
        files.forceDirectory("");
    }

    void forceVote() throws IOException {
        files.forceDirectory(folder);
    }

    /** Makes a term durable that Ratis has already written. */
    void forceTerm(long term) throws IOException {
        if (term > forcedTerm) {
            files.forceDirectory(folder);
            forcedTerm = term;
        }
    }

    /** Called before each force of entries. Ratis renames a segment when it begins the next. */
    void forceNewSegment() throws IOException {
        if (forcedSegment == null || !files.exists(forcedSegment)) {
            files.forceDirectory(folder);
            forcedSegment = segments.openSegment();
        }
    }

    /** Called when Ratis queues a truncation. */
    void truncating() {
        truncated.set(true);
    }

    /** Returns true once after a truncation was queued. */
    boolean takeTruncation() {
        return truncated.getAndSet(false);
    }

    void forceTruncation() throws IOException {
        segments.forceAll();
        files.forceDirectory(folder);
    }
}
