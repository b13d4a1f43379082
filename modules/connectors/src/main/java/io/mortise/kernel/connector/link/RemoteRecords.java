// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkRemote.Slice;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Iterates over the committed records in a range of a partition of a link's source. Blocks. */
final class RemoteRecords {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LinkRemote remote;
    private final Clock clock;
    private final String topic;
    private final int partition;
    private final long end;
    private final Deque<SinkRecord> waiting = new ArrayDeque<>();
    private long next;
    private long start;

    /** Creates an iterator up to {@code end}, which must not exceed the readable end. */
    RemoteRecords(
            LinkRemote remote, Clock clock, String topic, int partition, long from, long end) {
        this.remote = remote;
        this.clock = clock;
        this.topic = topic;
        this.partition = partition;
        this.next = from;
        this.start = from;
        this.end = end;
    }

    /** Returns the next record, or null at the end. */
    @Nullable SinkRecord next() throws Exception {
        long progressNanos = clock.nanoTime();
        while (waiting.isEmpty() && next < end) {
            Slice slice = remote.read(topic, partition, next);
            start = slice.start() > next ? slice.start() : start;
            if (slice.next() > next) {
                progressNanos = clock.nanoTime();
            } else if (clock.nanoTime() - progressNanos > PATIENCE_NANOS) {
                throw new RetriableException(
                        "the source does not deliver offset %d of partition %s-%d"
                                .formatted(next, topic, partition),
                        null);
            }
            next = slice.next();
            slice.records().stream().filter(it -> it.offset() < end).forEach(waiting::add);
        }
        return waiting.poll();
    }

    /** Returns the offset below which the source may have deleted records unread. */
    long start() {
        return start;
    }
}
