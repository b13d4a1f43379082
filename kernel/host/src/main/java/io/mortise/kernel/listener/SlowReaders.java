// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Scheduler;
import io.netty.channel.Channel;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Closes clients that do not read, when their unsent bytes are about to exhaust direct memory. Each
 * protocol bounds the unsent bytes of one connection; this bounds their sum. Unacknowledged
 * messages are delivered again when the client returns.
 */
public final class SlowReaders implements AutoCloseable {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final double DIRECT_FRACTION = 0.75;

    /** Under pressure, clients that do not read may keep this part of the direct memory. */
    private static final int TOLERATED_DIVISOR = 8;

    private final Consumer<Consumer<Channel>> channels;
    private final DoubleSupplier directFraction;
    private final long toleratedBytes;
    private final Metrics.Counter closed;
    private final Registration checking;

    /** The unsent bytes of the channels that were not writable at the last check. */
    private Map<Channel, Long> earlier = Map.of();

    /**
     * Starts the periodic check.
     *
     * @param directFraction supplies the allocated fraction of direct memory, from 0 to 1
     */
    public SlowReaders(
            Listeners listeners,
            DoubleSupplier directFraction,
            long maxDirectBytes,
            Scheduler scheduler,
            Metrics metrics) {
        this(listeners::eachChannel, directFraction, maxDirectBytes, scheduler, metrics);
    }

    SlowReaders(
            Consumer<Consumer<Channel>> channels,
            DoubleSupplier directFraction,
            long maxDirectBytes,
            Scheduler scheduler,
            Metrics metrics) {
        this.channels = channels;
        this.directFraction = directFraction;
        this.toleratedBytes = maxDirectBytes / TOLERATED_DIVISOR;
        this.closed =
                metrics.counter(
                        "mortise_listener_slow_readers_closed_total",
                        "Connections closed because they did not read while direct memory was"
                                + " short");
        this.checking = scheduler.repeat(this::check, CHECK_NANOS);
    }

    private void check() {
        if (directFraction.getAsDouble() < DIRECT_FRACTION) {
            earlier = Map.of();
            return;
        }
        Map<Channel, Long> unsent = new HashMap<>();
        channels.accept(
                channel -> {
                    long bytes = channel.bytesBeforeWritable();
                    if (bytes > 0 && bytes < Long.MAX_VALUE) { // MAX_VALUE means closed.
                        unsent.put(channel, bytes);
                    }
                });
        closeLargest(
                unsent.entrySet().stream()
                        .filter(
                                it ->
                                        it.getValue()
                                                >= earlier.getOrDefault(
                                                        it.getKey(), Long.MAX_VALUE))
                        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                        .toList());
        earlier = unsent;
    }

    private void closeLargest(List<Map.Entry<Channel, Long>> stuck) {
        long total = stuck.stream().mapToLong(Map.Entry::getValue).sum();
        for (int i = 0; total > toleratedBytes; i++) {
            Channel channel = stuck.get(i).getKey();
            long bytes = stuck.get(i).getValue();
            total -= bytes;
            closed.add(1);
            ConnectionCloseLog.log(
                    channel,
                    "it has not read " + bytes + " pending bytes, and direct memory is short");
            // Bypass the handlers: TLS and HTTP/2 would wait until their last frame is written.
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
        }
    }

    @Override
    public void close() {
        checking.close();
    }
}
