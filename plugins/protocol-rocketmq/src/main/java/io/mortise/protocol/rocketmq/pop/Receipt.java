// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.spi.queue.QueueLease;

import org.jspecify.annotations.Nullable;

/**
 * Identifies one delivery of a message.
 *
 * @param popMillis when the message was delivered or its invisible time was last changed, in
 *     milliseconds since the epoch
 * @param invisibleMillis the invisible time, counted from {@code popMillis}
 */
public record Receipt(int partition, long offset, long popMillis, long invisibleMillis) {
    /** Identifies a message within its topic. */
    record Place(int partition, long offset) {}

    /** Parses a {@link #handle}, or returns null if it is malformed. */
    public static @Nullable Receipt parse(String handle) {
        String[] parts = handle.split(" ", 5);
        try {
            return parts.length != 4
                    ? null
                    : new Receipt(
                            Integer.parseInt(parts[0]),
                            Long.parseLong(parts[1]),
                            Long.parseLong(parts[2]),
                            Long.parseLong(parts[3]));
        } catch (NumberFormatException none) {
            return null;
        }
    }

    /** Encodes this receipt as a gRPC receipt handle. */
    public String handle() {
        return partition + " " + offset + " " + popMillis + " " + invisibleMillis;
    }

    Place place() {
        return new Place(partition, offset);
    }

    QueueLease lease() {
        return new QueueLease(partition, offset, popMillis);
    }
}
