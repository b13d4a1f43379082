// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.List;

/**
 * The readers whose backlog the default retention and compaction spare up to a size limit, such as
 * stored sessions. They are too many to keep a hold each, so they are surveyed when a log has
 * records to remove.
 */
public interface BacklogReaders {
    /**
     * The offsets from {@code from} (inclusive) to {@code end} (exclusive) that a log would remove.
     */
    record Request(Partition partition, long from, long end) {}

    /**
     * The answer to a request.
     *
     * @param offset no reader needs a record of the request's range below this offset
     * @param pending true if a reader is known to need a record of the range, and false if none
     *     does or the search is incomplete
     */
    record Need(long offset, boolean pending) {}

    /** Returns how many bytes all partitions of a topic together may keep for these readers. */
    long limitBytes(Topic topic);

    /** Returns the need for each request, in the same order. May block. */
    List<Need> survey(List<Request> requests);

    /** Called when a range with pending records is given up, because of the limit or the disk. */
    void overtaken(Partition partition, long from, long end);

    /** Called at each check while a log spares pending records that exceed half of its limit. */
    void nearLimit(Partition partition);
}
