// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;

import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ready messages of one partition and priority that a preview has covered. A confirmation
 * carries its preview's ranges, and takes only messages within them. Later messages have higher
 * offsets, so a late or repeated confirmation cannot reach them.
 *
 * @param from the first offset
 * @param to the offset after the last one
 * @param ready the number of messages that were ready in this range. It can rise if a delayed or
 *     unacknowledged message becomes ready, and the confirmation is then refused
 * @param unready the offsets in this range that were delayed or unacknowledged, up to {@link
 *     #MAX_UNREADY}. The confirmation is also refused if one of them is ready, which the number
 *     does not reveal if another message has left meanwhile
 */
public record ReadyRange(
        PartitionKey partition, int priority, long from, long to, long ready, List<Long> unready) {
    static final int MAX_UNREADY = 1_000;
    private static final int FIELDS = 6;

    /** Creates a range without unready offsets. */
    public ReadyRange(PartitionKey partition, int priority, long from, long to, long ready) {
        this(partition, priority, from, to, ready, List.of());
    }

    ReadyRange withUnready(List<Long> offsets) {
        return new ReadyRange(partition, priority, from, to, ready, offsets);
    }

    /** Returns true if messages that the preview did not count are ready in this range. */
    boolean isExceededBy(Offsets waiting) {
        return waiting.count(from, to) > ready || unready.stream().anyMatch(waiting::contains);
    }

    /** Reads the result of {@link #text}, or throws a {@link RefusedException}. */
    public static ReadyRange parse(String text) {
        String[] fields = text.split(":", -1);
        try {
            if (fields.length >= FIELDS) {
                var range =
                        new ReadyRange(
                                new PartitionKey(
                                        new TopicId(UUID.fromString(fields[0])),
                                        Integer.parseInt(fields[1])),
                                Integer.parseInt(fields[2]),
                                Long.parseLong(fields[3]),
                                Long.parseLong(fields[4]),
                                Long.parseLong(fields[5]),
                                Stream.of(fields).skip(FIELDS).map(Long::valueOf).toList());
                if (range.priority >= 0
                        && range.from >= 0
                        && range.from < range.to
                        && range.unready.stream().allMatch(it -> it >= 0)) {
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
                + ready
                + unready.stream().map(it -> ":" + it).collect(Collectors.joining());
    }
}
