// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Stores the clock of the {@link AppendOrder} while it is ahead of the wall clock, which happens
 * after the wall clock was set back. The logs do not show that state once the records with future
 * timestamps are deleted, so after a restart new messages would overtake the backlog. Thread-safe.
 */
public final class OrderClockFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OrderClockFile.class);
    private static final int MAGIC = 0x4D4F5244; // "MORD"
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** More than the clock advances between two checks while only its counter rises. */
    private static final long RESERVE = OrderStamp.ofMillis(500);

    private final SmallFile file;
    private final AppendOrder order;
    private final Clock clock;
    private final Registration checks;

    /** The stored stamp, which is higher than all that were issued ahead of the wall clock. */
    private long stored = OrderStamp.NONE;

    private boolean failing;
    private boolean warnedOfDistance;
    private boolean closed;

    /** Advances {@code order} to the stored clock, and starts to watch it. May block. */
    OrderClockFile(FileLayer files, AppendOrder order, Clock clock, Scheduler scheduler)
            throws IOException {
        this.file = file(files);
        this.order = order;
        this.clock = clock;
        ByteBuffer body = file.read();
        if (body != null) {
            stored = body.getLong();
            order.advanceTo(stored);
        }
        this.checks = scheduler.repeat(this::check, CHECK_NANOS);
    }

    private static SmallFile file(FileLayer files) {
        return new SmallFile(files, "", "order-clock", MAGIC, 1);
    }

    /** Returns the stored clock of a node that does not serve clients, or 0. */
    public static long read(FileLayer files) throws IOException {
        ByteBuffer body = file(files).read();
        return body == null ? 0 : body.getLong();
    }

    /** Stores the clock of a node that does not serve clients. */
    public static void write(FileLayer files, long stamp) throws IOException {
        file(files).write(ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
    }

    private synchronized void check() {
        long issued = order.issued();
        boolean ahead = issued > OrderStamp.ofMillis(clock.wallMillis()) + RESERVE;
        if (closed || !ahead || issued + RESERVE <= stored) {
            return;
        }
        if (!warnedOfDistance
                && issued > OrderStamp.ofMillis(clock.wallMillis() + OrderStamp.MAX_AHEAD_MILLIS)) {
            warnedOfDistance = true;
            LOG.warn(
                    "The clock is more than a year behind a time that it showed earlier. New"
                            + " messages may overtake a backlog from before it was set back");
        }
        long next = issued + 2 * RESERVE;
        try {
            file.write(ByteBuffer.allocate(Long.BYTES).putLong(next).array());
            stored = next;
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn(
                        "Cannot write {}. The clock was set back, so after a restart new messages"
                                + " may overtake a backlog: {}",
                        file.path(),
                        PlainFailure.text(e));
            }
            failing = true;
        }
    }

    @Override
    public synchronized void close() {
        checks.close();
        check();
        closed = true;
    }
}
