// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.Varint;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The high watermarks of all partitions of a tenant at one time. Sessions that read many partitions
 * share a table, and store only the positions that differ from it. Immutable.
 */
final class PositionTable {
    /** The offset of a partition that did not exist or had no leader. */
    static final long UNKNOWN = -1;

    /** The table of sessions that store all their positions. */
    static final PositionTable NONE = empty(0);

    private static final Offsets NO_OFFSETS = new Offsets(new long[0]);

    private final long id;
    private final Map<TopicId, Offsets> topics;
    private final int partitionCount;

    /** The offsets of one topic. */
    static final class Offsets {
        private final long[] byPartition;

        private Offsets(long[] byPartition) {
            this.byPartition = byPartition;
        }

        long of(int partition) {
            return partition < byPartition.length ? byPartition[partition] : UNKNOWN;
        }
    }

    private PositionTable(long id, Map<TopicId, Offsets> topics) {
        this.id = id;
        this.topics = topics;
        this.partitionCount = topics.values().stream().mapToInt(it -> it.byPartition.length).sum();
    }

    static PositionTable empty(long id) {
        return new PositionTable(id, Map.of());
    }

    /** Creates a table from the current high watermarks of all topics that are not internal. */
    static PositionTable of(long id, Collection<Topic> all) {
        Map<TopicId, Offsets> topics = new HashMap<>();
        for (Topic topic : all) {
            if (!topic.internal()) {
                long[] offsets = new long[topic.partitionCount()];
                for (int i = 0; i < offsets.length; i++) {
                    Partition partition = topic.partition(i);
                    offsets[i] = partition == null ? UNKNOWN : partition.highWatermark();
                }
                topics.put(topic.id(), new Offsets(offsets));
            }
        }
        return new PositionTable(id, topics);
    }

    /**
     * Returns the id: the creation time in epoch milliseconds, adjusted to be unique and ascending.
     */
    long id() {
        return id;
    }

    int partitionCount() {
        return partitionCount;
    }

    Offsets offsets(TopicId topic) {
        return topics.getOrDefault(topic, NO_OFFSETS);
    }

    /** Adds the partitions of this table for which another one has a different offset, or none. */
    void addDifferences(PositionTable other, Set<PartitionKey> partitions) {
        if (other.id == id) {
            return;
        }
        topics.forEach(
                (topic, offsets) -> {
                    Offsets others = other.offsets(topic);
                    for (int i = 0; i < offsets.byPartition.length; i++) {
                        if (offsets.of(i) != others.of(i)) {
                            partitions.add(new PartitionKey(topic, i));
                        }
                    }
                });
    }

    ByteBuf encode() {
        ByteBuf out = Unpooled.buffer();
        Varint.writeLong(out, topics.size());
        topics.forEach(
                (topic, offsets) -> {
                    SessionFields.writeTopic(out, topic);
                    Varint.writeLong(out, offsets.byPartition.length);
                    for (long offset : offsets.byPartition) {
                        Varint.writeLong(out, offset);
                    }
                });
        return out;
    }

    static PositionTable decode(long id, ByteBuf in) {
        Map<TopicId, Offsets> topics = new HashMap<>();
        for (long count = Varint.readLong(in); count > 0; count--) {
            TopicId topic = SessionFields.readTopic(in);
            long[] offsets = new long[(int) Varint.readLong(in)];
            Arrays.setAll(offsets, _ -> Varint.readLong(in));
            topics.put(topic, new Offsets(offsets));
        }
        return new PositionTable(id, topics);
    }
}
