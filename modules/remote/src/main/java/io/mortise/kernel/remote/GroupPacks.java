// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.record.PackId;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the packs of journal groups. Thread-safe; a read blocks. */
public interface GroupPacks {
    /** The groups as the active node knows them. Thread-safe; no method blocks. */
    interface Registry {
        /**
         * Admits the stubs of a pack, or returns null if it must be put again. Close the result
         * once, when all are committed or refused.
         */
        @Nullable Registration admit(PackId pack);

        /** Returns true if a group that takes packs has used less than half of its space. */
        boolean haveRoom();

        /** Returns the size of the packs that the groups keep only because of a recent start. */
        long sparedBytes();

        /** Returns true if a group may have packs below an epoch, and no order to delete them. */
        boolean mayHavePacksBelow(long epoch);
    }

    /**
     * Returns the first copy of a range that passes a test. The test runs on the caller's thread.
     *
     * @throws NoSuchFileException if no node has such a copy
     * @throws IOException if a node that may have one does not tell
     */
    byte[] read(PackId pack, int position, int length, Predicate<byte[]> intact) throws IOException;

    /**
     * Returns a reader for which an unreachable node has no copy, as after a forced removal of its
     * group.
     *
     * @param unreachable receives the names of such nodes, on any thread
     */
    GroupPacks withoutUnreachableNodes(Consumer<String> unreachable);
}
