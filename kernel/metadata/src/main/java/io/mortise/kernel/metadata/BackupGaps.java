// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import java.util.List;
import java.util.stream.Stream;

/**
 * The packed or pending records that a backup lacks. Only the metadata in a backup, and of a broker
 * that is restored from it, has this definition.
 *
 * @param ranges describes the records of each partition, for an operator
 */
public record BackupGaps(long records, List<String> ranges) {
    public static final BackupGaps NONE = new BackupGaps(0, List.of());

    private static final String NAME = "gaps";

    public BackupGaps {
        ranges = List.copyOf(ranges);
    }

    public static BackupGaps of(MetadataImage image) {
        return RemoteClaims.read(image, NAME, BackupGaps.class, NONE);
    }

    /** Returns these gaps followed by others. */
    public BackupGaps plus(BackupGaps others) {
        return new BackupGaps(
                records + others.records,
                Stream.concat(ranges.stream(), others.ranges.stream()).toList());
    }

    MetadataRecord toRecord() {
        return RemoteClaims.write(NAME, this);
    }
}
