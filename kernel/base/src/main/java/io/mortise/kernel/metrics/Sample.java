// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import java.util.Map;

/**
 * The broker at one moment, with its rates since the sample before. The members are those of {@code
 * GET /api/v1/statistics}.
 *
 * @param time milliseconds since 1970
 * @param protocols by name
 * @param topics of all tenants, without the broker's own
 * @param sessions connected, or kept for a client that is away
 * @param retained retained messages
 * @param queuedMessages in queues: ready, in flight or delayed
 * @param appendedBytes per second, to all logs
 * @param heapBytes in use
 * @param cpu cores that the process kept busy
 */
public record Sample(
        long time,
        Map<String, Traffic> protocols,
        long topics,
        long sessions,
        long retained,
        long queuedMessages,
        double appendedBytes,
        long heapBytes,
        double cpu) {
    /** Open connections of a protocol, and its messages and bytes per second. */
    public record Traffic(
            long connections,
            double messagesIn,
            double messagesOut,
            double bytesIn,
            double bytesOut) {}
}
