// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.LogDirectory;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks whether a disk that stores exchange messages is nearly full, so that publishers are
 * blocked before messages are refused. Runs on a scheduler thread.
 */
final class DiskAlarm implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskAlarm.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The number of periods that are skipped between checks while there is plenty of free space.
     */
    private static final int SELDOM = 10;

    private static final long PLENTY = 16;

    private final Broker broker;
    private final long limitBytes;
    private final Consumer<Boolean> listener;
    private final Registration looking;
    private volatile boolean low;
    private int periodsLeft;

    /**
     * Starts the periodic check.
     *
     * @param limitBytes the minimum free space; 0 disables the check
     * @param listener called with true at every check while space is low, and once with false when
     *     it has recovered
     */
    DiskAlarm(Broker broker, Scheduler scheduler, long limitBytes, Consumer<Boolean> listener) {
        this.broker = broker;
        this.limitBytes = limitBytes;
        this.listener = listener;
        this.looking = limitBytes == 0 ? () -> {} : scheduler.repeat(this::check, PERIOD_NANOS);
    }

    /** Returns the text of the broker's alarm, or null if there is room. Any thread. */
    @Nullable String shortage() {
        return low
                ? "AMQP publishers are blocked: a disk that stores their messages has less than "
                        + (limitBytes >> 20)
                        + " MB free (diskFreeLimitBytes of protocol-amqp). Free space, shorten"
                        + " retention or consume messages"
                : null;
    }

    private void check() {
        if (periodsLeft > 0) {
            periodsLeft--;
            return;
        }
        long least = Long.MAX_VALUE;
        for (LogDirectory directory : broker.logDirectories()) {
            long usable = directory.usableBytes();
            if (usable >= 0 && usable < least && (usable >= limitBytes || keepsOurs(directory))) {
                least = usable;
            }
        }
        periodsLeft = least / PLENTY > limitBytes ? SELDOM : 0;
        boolean isLow = least < limitBytes;
        if (isLow != low) {
            LOG.warn(
                    isLow
                            ? "Blocking AMQP publishers: only {} bytes are free on a disk that"
                                    + " stores their messages, and diskFreeLimitBytes is {}. Free"
                                    + " disk space, shorten retention or consume messages"
                            : "Unblocking AMQP publishers: {} bytes are free, and"
                                    + " diskFreeLimitBytes is {}",
                    least,
                    limitBytes);
        }
        if (isLow || low) {
            listener.accept(isLow);
        }
        low = isLow;
    }

    private boolean keepsOurs(LogDirectory directory) {
        for (LogId log : directory.logs()) {
            Topic topic = broker.topics().find(log.topicId());
            if (topic != null && topic.name().startsWith("amq.")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        looking.close();
    }
}
