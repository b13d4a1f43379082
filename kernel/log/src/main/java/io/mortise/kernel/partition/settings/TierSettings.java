// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.spi.broker.Topic;

/**
 * The settings of a topic for its object store.
 *
 * @param uploads true if records are uploaded and then deleted locally
 * @param discards true if tiering has been switched off, which deletes the records that are only in
 *     the store
 * @param localRetentionMillis the maximum age of local records, or -1 for no limit
 * @param localRetentionBytes the maximum local size of a partition, or -1 for no limit
 * @param writePath unless it is {@code MEMBERS}, uploaded records leave the disks at once
 */
public record TierSettings(
        boolean uploads,
        boolean discards,
        long localRetentionMillis,
        long localRetentionBytes,
        WritePath writePath) {
    /** The settings of a topic that is not tiered. */
    public static final TierSettings OFF =
            new TierSettings(false, false, -1, -1, WritePath.MEMBERS);

    private static final TierSettings STORE =
            new TierSettings(true, false, -1, -1, WritePath.STORE);
    private static final TierSettings JOURNAL =
            new TierSettings(true, false, -1, -1, WritePath.JOURNAL);

    /**
     * The settings of a log whose topic has ended the uploads before its last stub was uploaded.
     */
    static final TierSettings REMAINING_STUBS =
            new TierSettings(true, false, -1, -1, WritePath.MEMBERS);

    /** Returns the settings of this topic if its records take a path. */
    public TierSettings through(WritePath path) {
        return switch (path) {
            case MEMBERS -> this;
            case STORE -> STORE;
            case JOURNAL -> JOURNAL;
        };
    }

    public boolean packs() {
        return writePath != WritePath.MEMBERS;
    }

    /** Returns true if broker nodes write a topic's records to packs. */
    public static boolean isPacked(Topic topic) {
        return WritePath.of(topic) != WritePath.MEMBERS;
    }
}
