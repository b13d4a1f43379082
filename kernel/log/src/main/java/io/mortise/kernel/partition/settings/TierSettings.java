// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

/**
 * The settings of a topic for its object store.
 *
 * @param uploads true if records are uploaded and then deleted locally
 * @param discards true if tiering has been switched off, which deletes the records that are only in
 *     the store
 * @param localRetentionMillis the maximum age of local records, or -1 for no limit
 * @param localRetentionBytes the maximum local size of a partition, or -1 for no limit
 */
public record TierSettings(
        boolean uploads, boolean discards, long localRetentionMillis, long localRetentionBytes) {
    /** The settings of a topic that is not tiered. */
    public static final TierSettings OFF = new TierSettings(false, false, -1, -1);
}
