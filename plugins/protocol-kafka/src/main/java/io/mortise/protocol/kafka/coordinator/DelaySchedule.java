// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The producer and due times of the delayed records of one transactional batch. It is stored
 * directly before the records, as a held message that is never released
 * (docs/internals/file-formats.md).
 *
 * @param id the id of that held message; the records have the following ids
 */
record DelaySchedule(long id, long producerId, short producerEpoch, List<Long> dueMillis) {
    private static final byte VERSION = 1;

    /**
     * Returns the messages to hold for these records: the schedule, then the records, all
     * undecided.
     */
    static List<HeldMessage> undecided(
            long producerId, short producerEpoch, List<HeldMessage> records) {
        ByteBuffer bytes =
                ByteBuffer.allocate(1 + Long.BYTES + Short.BYTES + Long.BYTES * records.size())
                        .put(VERSION)
                        .putLong(producerId)
                        .putShort(producerEpoch);
        records.forEach(it -> bytes.putLong(it.dueMillis()));
        List<HeldMessage> all = new ArrayList<>(1 + records.size());
        // The schedule is stored in the key, which the topic's max.message.bytes does not limit.
        all.add(new HeldMessage(bytes.array(), null, List.of(), true, HeldMessage.UNDECIDED));
        for (HeldMessage it : records) {
            all.add(
                    new HeldMessage(
                            it.key(), it.value(), it.headers(), false, HeldMessage.UNDECIDED));
        }
        return all;
    }

    /** Decodes a schedule. Returns null for a client's record, which is never broker-built. */
    static @Nullable DelaySchedule of(long id, HeldMessage message) {
        if (!message.brokerBuilt() || message.key() == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(message.key());
        if (bytes.get() != VERSION) {
            throw new IllegalStateException(
                    "a newer release wrote an unsupported delay schedule in held message " + id);
        }
        long producerId = bytes.getLong();
        short producerEpoch = bytes.getShort();
        List<Long> dueMillis = new ArrayList<>();
        while (bytes.hasRemaining()) {
            dueMillis.add(bytes.getLong());
        }
        return new DelaySchedule(id, producerId, producerEpoch, dueMillis);
    }

    /** Returns the id in {@link HeldMessages} of the record at the given index. */
    long recordId(int index) {
        return id + 1 + index;
    }
}
