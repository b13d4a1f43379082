// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.Varint;
import io.mortise.spi.TopicId;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The positions at which a session resumes. In each partition this is the explicit position if
 * there is one, otherwise the offset in the {@link PositionTable}, and otherwise the start of the
 * log, because the partition is then newer than the subscription.
 */
record SavedPositions(long tableId, Map<PartitionKey, LogPosition> explicit) {
    /**
     * Returns the position in a partition, or null for the start of its log.
     *
     * @param table the table identified by {@link #tableId}
     */
    @Nullable LogPosition in(PartitionKey partition, PositionTable table) {
        LogPosition position = explicit.get(partition);
        if (position != null) {
            return position;
        }
        long offset = table.offsets(partition.topic()).of(partition.index());
        return offset == PositionTable.UNKNOWN ? null : LogPosition.at(offset);
    }

    void write(ByteBuf out) {
        Map<TopicId, Map<Integer, LogPosition>> byTopic = new LinkedHashMap<>();
        explicit.forEach(
                (partition, position) ->
                        byTopic.computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                                .put(partition.index(), position));
        Varint.writeLong(out, tableId);
        Varint.writeLong(out, byTopic.size());
        byTopic.forEach(
                (topic, positions) -> {
                    SessionFields.writeTopic(out, topic);
                    Varint.writeLong(out, positions.size());
                    positions.forEach((index, position) -> write(out, index, position));
                });
    }

    private static void write(ByteBuf out, int index, LogPosition position) {
        Varint.writeLong(out, position.inTransaction() ? -1L - index : index);
        Varint.writeLong(out, position.offset());
        if (position.inTransaction()) {
            Varint.writeLong(out, position.within());
        }
    }

    static SavedPositions read(ByteBuf in) {
        long tableId = Varint.readLong(in);
        Map<PartitionKey, LogPosition> explicit = new HashMap<>();
        for (long topics = Varint.readLong(in); topics > 0; topics--) {
            TopicId topic = SessionFields.readTopic(in);
            for (long partitions = Varint.readLong(in); partitions > 0; partitions--) {
                int index = (int) Varint.readLong(in);
                long offset = Varint.readLong(in);
                long within = index < 0 ? Varint.readLong(in) : LogPosition.OUTSIDE;
                explicit.put(
                        SessionFields.shared(
                                new PartitionKey(topic, index < 0 ? -1 - index : index)),
                        new LogPosition(offset, within));
            }
        }
        return new SavedPositions(tableId, explicit);
    }
}
