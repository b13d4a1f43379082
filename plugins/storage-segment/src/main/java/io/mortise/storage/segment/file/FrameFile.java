// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

/**
 * A file that holds frames of many logs: a commit file or a pack. It is needed as long as a log
 * references a piece of it.
 */
public sealed interface FrameFile permits CommitFile, PackFile {
    /** Returns the open file. */
    SharedFile shared();

    /**
     * Returns the file's rank in write order: frames of a file with a greater value were written
     * later. All packs return 0.
     */
    long order();

    /** Records that a log now references {@code bytes} of this file. */
    void hold(int bytes);

    /** Records that a log no longer references {@code bytes} of this file. */
    void release(int bytes);
}
