// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.Durability;

/**
 * The storage configuration of a log.
 *
 * @param durability the durability level of the topic
 * @param extentBytes the approximate number of bytes that retention deletes at once (Kafka's {@code
 *     segment.bytes})
 * @param startOffset the first offset of the log, if it does not exist yet
 */
public record LogConfig(Durability durability, int extentBytes, long startOffset) {
    /** Returns the default configuration of a new log with the given durability. */
    public static LogConfig of(Durability durability) {
        return new LogConfig(durability, 64 << 20, 0);
    }
}
