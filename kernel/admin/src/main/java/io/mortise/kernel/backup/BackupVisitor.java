// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Receives the contents of a backup in file order. Each frame is validated before it is passed on.
 */
public interface BackupVisitor {
    /** Called first, with the format version of the backup. */
    default void formatVersion(int version) {}

    /** Called at the start of a log. */
    default void log(BackedUpLog log) throws IOException {}

    /**
     * Called with record batches of the current log.
     *
     * @param batches borrowed; complete batches in ascending order, with gaps where compaction
     *     removed records
     */
    default void batches(ByteBuffer batches) throws IOException {}

    /** Called before {@link #batches}, with their first offset and their place in the file. */
    default void batchesAt(long baseOffset, long position, int length) {}

    /** Called at the end of the current log. */
    default void logEnd() throws IOException {}

    /** Called at the start of a file of {@code data/plugins}. */
    default void file(String name) throws IOException {}

    /** Called with the next bytes of the current file. The buffer is borrowed. */
    default void bytes(ByteBuffer bytes) throws IOException {}

    /** Called at the end of the current file. */
    default void fileEnd() throws IOException {}
}
