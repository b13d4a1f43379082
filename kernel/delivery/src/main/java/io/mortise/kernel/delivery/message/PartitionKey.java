// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;

import java.util.UUID;

/** Identifies a partition for the lifetime of its topic. */
public record PartitionKey(TopicId topic, int index) {
    /** Returns the key of a partition. */
    public static PartitionKey of(Partition partition) {
        return new PartitionKey(partition.topic().id(), partition.index());
    }

    public ByteBuf write(ByteBuf out) {
        return out.writeLong(topic.uuid().getMostSignificantBits())
                .writeLong(topic.uuid().getLeastSignificantBits())
                .writeInt(index);
    }

    public static PartitionKey read(ByteBuf in) {
        return new PartitionKey(new TopicId(new UUID(in.readLong(), in.readLong())), in.readInt());
    }
}
