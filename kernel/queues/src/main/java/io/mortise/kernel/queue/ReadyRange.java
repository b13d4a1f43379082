// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;

import java.util.UUID;

/**
 * The ready messages of one partition and priority that a preview has covered. A confirmation
 * carries its preview's ranges, and takes only messages within them. Later messages have higher
 * offsets, so a late or repeated confirmation cannot reach them.
 *
 * @param from the first offset
 * @param to the offset after the last one
 * @param ready the number of messages that were ready in this range. It can rise if a delayed or
 *     unacknowledged message becomes ready, and the confirmation is then refused
 */
public record ReadyRange(PartitionKey partition, int priority, long from, long to, long ready) {
    private static final int FIELDS = 6;

    /** Reads the result of {@link #text}, or throws a {@link RefusedException}. */
    public static ReadyRange parse(String text) {
        String[] fields = text.split(":", -1);
        try {
            if (fields.length == FIELDS) {
                var range =
                        new ReadyRange(
                                new PartitionKey(
                                        new TopicId(UUID.fromString(fields[0])),
                                        Integer.parseInt(fields[1])),
                                Integer.parseInt(fields[2]),
                                Long.parseLong(fields[3]),
                                Long.parseLong(fields[4]),
                                Long.parseLong(fields[5]));
                if (range.priority >= 0 && range.from >= 0 && range.from < range.to) {
                    return range;
                }
            }
        } catch (IllegalArgumentException _) {
            // Refused below.
        }
        throw new RefusedException(
                Reason.INVALID_REQUEST, "'bounds' must be those of a preview, unchanged");
    }

    /** Returns the form in which clients pass the range from a preview to its confirmation. */
    public String text() {
        return partition.topic().uuid()
                + ":"
                + partition.index()
                + ":"
                + priority
                + ":"
                + from
                + ":"
                + to
                + ":"
                + ready;
    }
}
