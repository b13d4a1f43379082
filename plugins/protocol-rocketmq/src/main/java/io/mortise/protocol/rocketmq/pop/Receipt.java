// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.spi.queue.QueueLease;

import org.jspecify.annotations.Nullable;

/**
 * Names one delivery of a message.
 *
 * @param popMillis when it was delivered, or when its invisible time was last changed, since 1970
 * @param invisibleMillis counted from then
 */
public record Receipt(int partition, long offset, long popMillis, long invisibleMillis) {
    /** Reads a {@link #handle}; null if the text is none. */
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

    /** As the receipt handle of gRPC. */
    public String handle() {
        return partition + " " + offset + " " + popMillis + " " + invisibleMillis;
    }

    QueueLease lease() {
        return new QueueLease(partition, offset, popMillis);
    }
}
