// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.tier;

import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.spi.tiered.Manifest;

/**
 * The metadata of a partition's records in the object store. Committing a new root is the only way
 * to change them.
 *
 * @param start the log start offset; in a cluster, it follows the one in the replicated log
 * @param localStart reads below this offset go to the store, and replicas delete their copy
 * @param end the offset after the last uploaded record
 * @param compaction the progress of compaction below {@code localStart}
 */
public record RemoteRoot(
        long start, long localStart, long end, Manifest manifest, CompactionPoint compaction) {
    /** The root of a partition that has never been tiered. */
    public static final RemoteRoot NONE = emptyAt(0);

    /** Raises the later offsets to the earlier ones. */
    public RemoteRoot {
        localStart = Math.max(start, localStart);
        end = Math.max(localStart, end);
    }

    public static RemoteRoot emptyAt(long start) {
        return new RemoteRoot(start, start, start, Manifest.NONE, CompactionPoint.none(start));
    }

    /** Returns an empty root that {@linkplain #isLocalOnly allows no upload}. */
    public static RemoteRoot localOnlyAt(long start) {
        return emptyAt(start).withCompaction(new CompactionPoint(start, start, 0, 0));
    }

    /**
     * Returns true if the store has no records, and gets none before another root is committed, so
     * that replicas may remove tombstones. The mark is a horizon of 0, which a leader of release
     * 0.7.0 also resets before it uploads.
     */
    public boolean isLocalOnly() {
        return !hasRecords() && !manifest.hasObjects() && compaction.lastHorizonMillis() == 0;
    }

    /** Returns true if the store has offsets that have not been deleted. */
    public boolean hasRecords() {
        return start < end;
    }

    public RemoteRoot advanceStart(long offset) {
        return new RemoteRoot(Math.max(start, offset), localStart, end, manifest, compaction);
    }

    /** Returns a root whose local start is as close to {@code offset} as the uploads allow. */
    public RemoteRoot advanceLocalStart(long offset) {
        return new RemoteRoot(
                start, Math.clamp(offset, localStart, end), end, manifest, compaction);
    }

    public RemoteRoot withManifest(Manifest changed, long newEnd) {
        return new RemoteRoot(start, localStart, newEnd, changed, compaction);
    }

    public RemoteRoot withCompaction(CompactionPoint reached) {
        return new RemoteRoot(start, localStart, end, manifest, reached);
    }
}
