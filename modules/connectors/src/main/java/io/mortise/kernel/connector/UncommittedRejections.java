// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers what a source has rejected in polls whose positions were not stored. The restarted task
 * reads those records again, and each retry would otherwise add a dead letter. Not thread-safe.
 */
final class UncommittedRejections {
    private final Set<Identity> currentPoll = new HashSet<>();
    private final Set<Identity> failedPolls = new HashSet<>();

    /** The reason begins with the record's position. */
    private record Identity(
            String topic, String why, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        static Identity of(RejectedRecord rejected) {
            SinkRecord record = rejected.source();
            return new Identity(
                    record.topic(), rejected.why(), wrap(record.key()), wrap(record.value()));
        }

        private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
            return bytes == null ? null : ByteBuffer.wrap(bytes);
        }
    }

    /** Notes that the task starts again from its stored positions. */
    void restart() {
        failedPolls.addAll(currentPoll);
    }

    void beginPoll() {
        currentPoll.clear();
    }

    /** Notes that the positions of the current poll are stored. */
    void commit() {
        currentPoll.clear();
        failedPolls.clear();
    }

    /** Returns true if a failed poll has reported this record. */
    boolean isReported(RejectedRecord rejected) {
        return !failedPolls.isEmpty() && failedPolls.contains(Identity.of(rejected));
    }

    /**
     * Remembers reported records. The records must have positions, because without a position a
     * redelivered message is indistinguishable from a second message with the same content.
     */
    void reported(List<RejectedRecord> records) {
        records.forEach(it -> currentPoll.add(Identity.of(it)));
    }
}
