// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.node;

import io.mortise.kernel.metadata.ClusterEntries;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.spi.broker.Broker.Loss;

import java.util.ArrayList;
import java.util.List;

/**
 * Marks data as restored or recovered: records may have been lost at the end of any leader epoch up
 * to the stored one. The mark is in the metadata, so that it reaches all nodes of a later cluster.
 */
public final class RestoreMark {
    /**
     * How far leader epochs jump. Clients may have seen epochs that only the lost data had, and
     * notice the loss only if those are not used again.
     */
    public static final int EPOCH_MARGIN = 100_000;

    /** It is not a valid plugin id, so no plugin sees the definition. */
    private static final String OWNER = "$restore";

    private static final String NAME = "epoch";
    private static final String LOST_EPOCH = "lostEpoch";
    private static final String PRODUCERS = "producers";

    private RestoreMark() {}

    /**
     * Returns the records that set the mark and detach the data from any earlier cluster.
     *
     * @param lossless true if the data is known to have all that was ever acknowledged
     */
    public static List<MetadataRecord> records(
            MetadataImage image, int leaderEpoch, boolean lossless) {
        List<MetadataRecord> records = new ArrayList<>(ClusterEntries.removal(image));
        records.add(new DefinitionPut(OWNER, NAME, Integer.toString(leaderEpoch)));
        if (!lossless) {
            records.add(new DefinitionPut(OWNER, LOST_EPOCH, Integer.toString(leaderEpoch)));
            records.add(new DefinitionPut(OWNER, PRODUCERS, Long.toString(image.nextProducerId())));
        }
        return records;
    }

    /** Returns the bounds of the last mark that was not lossless. */
    public static Loss lastLoss(MetadataImage image) {
        return new Loss((int) find(image, LOST_EPOCH, -1), find(image, PRODUCERS, 0));
    }

    /** Returns the epoch, or -1 if there is no mark. */
    public static int read(MetadataImage image) {
        return (int) find(image, NAME, -1);
    }

    private static long find(MetadataImage image, String name, long absent) {
        String text = image.definitions().find(new DefinitionKey(OWNER, name));
        return text == null ? absent : Long.parseLong(text);
    }
}
