// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.count;

import io.mortise.kernel.delivery.message.RecordView;

/**
 * The number and size of the messages that a queue has received since the broker started. Confined
 * to the queue's executor ({@code QueueExecutor}).
 */
public final class ArrivalStats {
    private long messages;
    private long recovered;
    private long bytes;
    private long sampleBytes = -1;
    private long newestMillis = -1;

    /** Counts a new message. */
    public void count(RecordView record) {
        messages++;
        bytes += record.payloadBytes();
        newestMillis = record.startMillis();
    }

    /** Notes that a counted message was stored before the last start or failover. */
    public void countRecovered() {
        recovered++;
    }

    /** Returns how many of the {@link #messages} were stored before the last start or failover. */
    public long recovered() {
        return recovered;
    }

    /** Samples the size of a message, for use until a new message is counted. */
    public void sample(RecordView record) {
        sampleBytes = record.payloadBytes();
    }

    /** Returns the publish time of the newest message, or -1 if none has arrived. */
    long newestMillis() {
        return newestMillis;
    }

    public long messages() {
        return messages;
    }

    /** Returns the mean payload size in bytes, or -1 if no message has been seen. */
    long meanBytes() {
        return messages == 0 ? sampleBytes : (bytes + messages / 2) / messages;
    }
}
