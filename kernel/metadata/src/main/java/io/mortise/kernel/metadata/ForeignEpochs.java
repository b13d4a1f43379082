// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import io.mortise.spi.tiered.ObjectName;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The epochs in which other brokers have used the object store before this one took it over. Their
 * objects may have other records at this broker's offsets, so a rebuild must tell them from its
 * own.
 */
public record ForeignEpochs(List<Range> ranges) {
    public static final ForeignEpochs NONE = new ForeignEpochs(List.of());

    static final String NAME = "foreign";
    private static final int MAX_RANGES = 100;

    /** The epochs between two others. */
    public record Range(long after, long before) {}

    public ForeignEpochs {
        ranges = List.copyOf(ranges);
    }

    public static ForeignEpochs of(MetadataImage image) {
        return RemoteClaims.read(image, NAME, ForeignEpochs.class, NONE);
    }

    /** Returns those of an image, and the epochs between its newest manifest and a take-over. */
    public static ForeignEpochs afterTakeOver(MetadataImage image, long takeOverEpoch) {
        long newest =
                image.topics().values().stream()
                        .flatMap(it -> it.roots().values().stream())
                        .map(it -> ObjectName.parse(it.manifest().name()))
                        .filter(Objects::nonNull)
                        .mapToLong(ObjectName::epoch)
                        .max()
                        .orElse(0);
        List<Range> all = new ArrayList<>(of(image).ranges);
        all.add(new Range(newest, takeOverEpoch));
        return new ForeignEpochs(all.subList(Math.max(0, all.size() - MAX_RANGES), all.size()));
    }

    public boolean includes(long epoch) {
        return ranges.stream().anyMatch(it -> it.after < epoch && epoch < it.before);
    }

    public MetadataRecord toRecord() {
        return RemoteClaims.write(NAME, this);
    }
}
