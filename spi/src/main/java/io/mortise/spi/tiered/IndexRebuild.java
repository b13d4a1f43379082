// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;

/** Rebuilds the index of one log from its data objects. Not thread-safe; the methods block. */
public interface IndexRebuild {
    /**
     * What the broker knows about the log.
     *
     * @param localStart the offset from which the records can be uploaded again
     * @param leaderEpochs returns the leader epoch of an offset, or -1 if it is unknown
     * @param foreignEpochs tests whether an {@link ObjectName#epoch} is that of another broker
     */
    record Target(
            Manifest manifest,
            long start,
            long localStart,
            long end,
            boolean compacted,
            LongToIntFunction leaderEpochs,
            LongPredicate foreignEpochs) {}

    /** The offsets from {@code from} to {@code to} (exclusive). */
    record Range(long from, long to) {}

    /**
     * The index that can be built.
     *
     * @param fault what is wrong with the present index
     * @param end the offset at which uploads continue
     * @param exact true if whole objects of the old index's time add up to its size
     * @param complete true if no record is lost, replaced or revived
     * @param gaps the offsets below the local start that no object covers; empty if it is exact
     * @param examinedObjects the number of objects that the rebuild keeps a description of
     */
    record Plan(
            String fault,
            long bytes,
            long end,
            boolean exact,
            boolean complete,
            List<Range> gaps,
            int examinedObjects) {}

    /**
     * Compares the index with the store, and changes nothing. A further call examines only the
     * objects that are new.
     *
     * @return null if the index is readable, and all its objects have their full length
     * @throws IOException also if more than {@code maxObjects} would have to be examined
     */
    @Nullable Plan plan(Target target, int maxObjects) throws IOException;

    /** Writes the index of the last plan. See {@link ObjectName} for the parameters. */
    Manifest write(long epoch, long version) throws IOException;
}
