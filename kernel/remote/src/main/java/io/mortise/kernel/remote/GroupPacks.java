// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.record.PackId;

import java.io.IOException;

/** Reads the packs of journal groups. Thread-safe; a read blocks. */
public interface GroupPacks {
    /** The groups as the active node knows them. Thread-safe; no method blocks. */
    interface Registry {
        /** Returns true if new stubs may name the packs of a group. */
        boolean admits(int group);

        /** Returns true if a group may have packs below an epoch, and no order to delete them. */
        boolean mayHavePacksBelow(long epoch);
    }

    /**
     * Returns a range of a pack.
     *
     * @throws NoSuchFileException if the pack is certainly lost
     * @throws IOException if the group does not tell whether it has the pack
     */
    byte[] read(PackId pack, int position, int length) throws IOException;
}
