// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The epochs whose packs another state of this broker may need. Nothing in a pack shows whether it
 * was acknowledged, so no command shortens a period.
 *
 * @param neededFrom no later state of this broker needs the packs of lower epochs
 * @param periods those of the recent starts and take-overs, oldest first
 */
public record PackEpochs(long neededFrom, List<Period> periods) {
    private static final String NAME = "packs";
    private static final long GRACE_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int MAX_PERIODS = 16;

    /** The packs from one epoch up to another (exclusive) are kept until a time. */
    public record Period(long from, long to, long endMillis) {
        public boolean contains(long epoch) {
            return from <= epoch && epoch < to;
        }
    }

    public PackEpochs {
        periods = List.copyOf(periods);
    }

    public static PackEpochs of(MetadataImage image) {
        return RemoteClaims.read(image, NAME, PackEpochs.class, new PackEpochs(0, List.of()));
    }

    public MetadataRecord toRecord() {
        return RemoteClaims.write(NAME, this);
    }

    /** Begins the period of a start whose first claim has an epoch. */
    public PackEpochs withGrace(long epoch, long nowMillis) {
        List<Period> kept = new ArrayList<>(periods);
        kept.removeIf(it -> it.endMillis <= nowMillis || it.from == neededFrom);
        long from = kept.size() < MAX_PERIODS ? neededFrom : kept.removeLast().from;
        kept.add(new Period(from, epoch, nowMillis + GRACE_MILLIS));
        return new PackEpochs(neededFrom, kept);
    }

    /** Returns the time at which the last period ends, or null if none is in force. */
    public static @Nullable Long sparedEndMillis(MetadataImage image, long nowMillis) {
        return of(image).periods.stream()
                .map(Period::endMillis)
                .filter(it -> it > nowMillis)
                .max(Long::compare)
                .orElse(null);
    }

    /** Returns the periods in force, including one for all earlier packs if the store is ahead. */
    public static List<Period> spared(MetadataImage image, long nowMillis) {
        List<Period> spared = new ArrayList<>(of(image).periods);
        spared.removeIf(it -> it.endMillis <= nowMillis);
        RemoteGrace grace = RemoteGrace.of(image);
        if (grace.newerObject() != null) {
            spared.add(new Period(0, grace.epoch(), Long.MAX_VALUE));
        }
        return spared;
    }
}
