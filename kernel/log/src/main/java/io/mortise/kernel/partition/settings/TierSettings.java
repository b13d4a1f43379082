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
 * @param packs true if broker nodes write to the store, and uploaded records leave the disks at
 *     once
 */
public record TierSettings(
        boolean uploads,
        boolean discards,
        long localRetentionMillis,
        long localRetentionBytes,
        boolean packs) {
    /** The settings of a topic that is not tiered. */
    public static final TierSettings OFF = new TierSettings(false, false, -1, -1, false);

    /** The settings of a topic on which {@code write.path=store} has an effect. */
    public static final TierSettings PACKS = new TierSettings(true, false, -1, -1, true);

    /**
     * The settings of a log whose topic has ended the uploads before its last stub was uploaded.
     */
    static final TierSettings REMAINING_STUBS = new TierSettings(true, false, -1, -1, false);

    /** Returns true if broker nodes write a topic's records to the object store. */
    public static boolean isPacked(Topic topic) {
        return topic instanceof GenerationalTopic it && it.tierSettings().packs();
    }
}
