// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.broker.Topic;

import java.util.Map;
import java.util.stream.Stream;

/**
 * What a link stores about a partition of a promoted topic: these numbers, separated by spaces.
 *
 * @param promotedAt the end of the copy at the promotion. Earlier offsets are equal on both sides
 * @param scanned the local offset below which all records are committed in the source
 * @param copied the local offset after the last of those records
 * @param remoteCopied the offset after the same record in the source
 * @param checked the offset below which the source has no record of another producer
 * @param stray the offset of the first such record, or -1
 */
record PromotedPosition(
        long promotedAt, long scanned, long copied, long remoteCopied, long checked, long stray) {
    static final String KEY_PREFIX = "position:";

    static PromotedPosition at(long offset) {
        return new PromotedPosition(offset, offset, offset, offset, offset, -1);
    }

    static String key(String topic, int partition) {
        return KEY_PREFIX + LinkCheckpoint.key(topic, partition);
    }

    /** Returns the stored position. A partition that was added after the promotion begins at 0. */
    static PromotedPosition of(Map<String, String> stored, String topic, int partition) {
        String text = stored.get(key(topic, partition));
        if (text == null) {
            return at(0);
        }
        long[] numbers = Stream.of(text.split(" ", 6)).mapToLong(Long::parseLong).toArray();
        return new PromotedPosition(
                numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5]);
    }

    /** Returns the number of a topic's offsets that are not copied back yet. */
    static long lag(Map<String, String> stored, Topic topic) {
        long lag = 0;
        for (int i = 0; i < topic.partitionCount(); i++) {
            lag +=
                    Math.max(
                            0,
                            LinkTopics.partition(topic, i).logEndOffset()
                                    - of(stored, topic.name(), i).scanned);
        }
        return lag;
    }

    PromotedPosition scannedTo(long offset) {
        return new PromotedPosition(
                promotedAt, Math.max(scanned, offset), copied, remoteCopied, checked, stray);
    }

    /** Returns the position after a committed transaction that ends with the given pair. */
    PromotedPosition after(OffsetPair last) {
        return new PromotedPosition(
                promotedAt,
                last.to(),
                last.to(),
                last.remoteEnd(),
                Math.max(checked, last.remoteEnd()),
                stray);
    }

    PromotedPosition checkedTo(long offset) {
        return new PromotedPosition(promotedAt, scanned, copied, remoteCopied, offset, stray);
    }

    /** Notes a record of another producer, unless an earlier one is known. */
    PromotedPosition withStray(long offset) {
        return stray >= 0
                ? this
                : new PromotedPosition(promotedAt, scanned, copied, remoteCopied, checked, offset);
    }

    /**
     * Returns true if the next offset to check follows a transaction, and so should be its marker.
     */
    boolean expectsMarker() {
        return copied > promotedAt && checked == remoteCopied;
    }

    String stored() {
        return promotedAt
                + " "
                + scanned
                + " "
                + copied
                + " "
                + remoteCopied
                + " "
                + checked
                + " "
                + stray;
    }
}
