// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.List;

/**
 * A replay of the dead letters that existed when it was requested. Records that are rejected again
 * are appended after that range and are not included.
 */
final class Replay {
    private final List<Partition> partitions;
    private final List<Long> ends;

    /**
     * Captures the current end offsets of the dead-letter topic.
     *
     * @throws RefusedException if a partition is not open
     */
    Replay(Topic topic) {
        partitions = partitionsOf(topic);
        ends = partitions.stream().map(Partition::lastStableOffset).toList();
    }

    /**
     * Returns all partitions of a topic.
     *
     * @throws RefusedException if one of them is not open
     */
    static List<Partition> partitionsOf(Topic topic) {
        List<Partition> partitions = new ArrayList<>();
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = topic.partition(i);
            if (partition == null) {
                throw new RefusedException(
                        Reason.NOT_READY,
                        "partition " + topic.name() + "-" + i + " is not open (yet)");
            }
            partitions.add(partition);
        }
        return partitions;
    }

    List<Partition> partitions() {
        return partitions;
    }

    /**
     * Returns true if all dead letters of this replay have been processed.
     *
     * @param readers the readers of {@link #partitions()}, in the same order
     */
    boolean over(List<SinkReader> readers) {
        for (int i = 0; i < ends.size(); i++) {
            if (readers.get(i).position().offset() < ends.get(i)) {
                return false;
            }
        }
        return true;
    }
}
