// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import java.util.Map;

/**
 * A snapshot of broker statistics, with rates since the previous sample. The components are the
 * fields of {@code GET /api/v1/statistics}.
 *
 * @param time milliseconds since the epoch
 * @param protocols the traffic by protocol name
 * @param topics the number of topics of all tenants, excluding internal topics
 * @param sessions the number of sessions, connected or disconnected
 * @param retained the number of retained messages
 * @param queuedMessages the number of ready, in-flight and delayed messages in queues
 * @param appendedBytes bytes appended to all logs per second
 * @param heapBytes the heap in use
 * @param cpu the average number of cores that the process used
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
