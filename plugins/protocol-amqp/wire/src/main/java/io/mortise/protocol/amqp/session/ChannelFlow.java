// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Sizes;
import io.mortise.protocol.amqp.traffic.Traffic;

import java.util.function.Consumer;

/**
 * The message counters of one channel or session since it was opened. Counts of incoming messages
 * are added to the plugin's totals at the end of an event loop iteration, so each message costs
 * only an addition. Confined to the connection's event loop.
 */
public final class ChannelFlow {
    private static final Step[] STEPS = Step.values();

    /** The number of steps for incoming messages, which come first in the enum. */
    private static final int INCOMING = Step.RETURNED.ordinal() + 1;

    private final ConnectionLoop loop;
    private final long[] counts = new long[STEPS.length];
    private final long[] passedOn = new long[INCOMING];
    private final int[] sizes = new int[Sizes.classes()];
    private final Consumer<Traffic> passOn = this::passOn;
    private long bytes;
    private boolean waits;

    public ChannelFlow(ConnectionLoop loop) {
        this.loop = loop;
    }

    ConnectionLoop loop() {
        return loop;
    }

    /** Counts a published message. */
    public void published(int payloadBytes, boolean toConfirm) {
        sizes[Sizes.classOf(payloadBytes)]++;
        bytes += payloadBytes;
        count(Step.PUBLISHED, 1);
        if (toConfirm) {
            count(Step.PUBLISHED_TO_CONFIRM, 1);
        }
    }

    /** Counts an event of incoming messages. */
    public void count(Step step, long messages) {
        counts[step.ordinal()] += messages;
        if (!waits) {
            waits = true;
            loop.passOnLater(passOn);
        }
    }

    /** Counts an event of outgoing messages. The consumer updates the plugin's totals. */
    void add(Step step, long messages) {
        counts[step.ordinal()] += messages;
    }

    public long of(Step step) {
        return counts[step.ordinal()];
    }

    private void passOn(Traffic traffic) {
        waits = false;
        for (int i = 0; i < INCOMING; i++) {
            traffic.published().add(STEPS[i], counts[i] - passedOn[i]);
            passedOn[i] = counts[i];
        }
        for (int i = 0; i < sizes.length; i++) {
            if (sizes[i] > 0) {
                traffic.sizes().add(i, sizes[i]);
                sizes[i] = 0;
            }
        }
        traffic.sizes().addBytes(bytes);
        bytes = 0;
    }
}
