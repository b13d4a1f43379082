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
 * Whose the delayed records of one transactional batch are, and when each is due. It is held as a
 * message that is never released, right before them (docs/internals/file-formats.md).
 *
 * @param id of that message; the records have the ids that follow
 */
record DelaySchedule(long id, long producerId, short producerEpoch, List<Long> dueMillis) {
    private static final byte VERSION = 1;

    /** What is to be held for these records: their schedule, then all of them, undecided. */
    static List<HeldMessage> undecided(
            long producerId, short producerEpoch, List<HeldMessage> records) {
        ByteBuffer bytes =
                ByteBuffer.allocate(1 + Long.BYTES + Short.BYTES + Long.BYTES * records.size())
                        .put(VERSION)
                        .putLong(producerId)
                        .putShort(producerEpoch);
        records.forEach(it -> bytes.putLong(it.dueMillis()));
        List<HeldMessage> all = new ArrayList<>(1 + records.size());
        // As a key, which the topic's max.message.bytes does not bound.
        all.add(new HeldMessage(bytes.array(), null, List.of(), true, HeldMessage.UNDECIDED));
        for (HeldMessage it : records) {
            all.add(
                    new HeldMessage(
                            it.key(), it.value(), it.headers(), false, HeldMessage.UNDECIDED));
        }
        return all;
    }

    /** Null of a client's record, which is never broker-built. */
    static @Nullable DelaySchedule of(long id, HeldMessage message) {
        if (!message.brokerBuilt() || message.key() == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(message.key());
        if (bytes.get() != VERSION) {
            throw new IllegalStateException("a later release wrote held message " + id);
        }
        long producerId = bytes.getLong();
        short producerEpoch = bytes.getShort();
        List<Long> dueMillis = new ArrayList<>();
        while (bytes.hasRemaining()) {
            dueMillis.add(bytes.getLong());
        }
        return new DelaySchedule(id, producerId, producerEpoch, dueMillis);
    }

    /** The id of one of its records among the {@link HeldMessages}. */
    long recordId(int index) {
        return id + 1 + index;
    }
}
