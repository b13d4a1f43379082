// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Sizes;
import io.mortise.protocol.amqp.traffic.Traffic;

import java.util.function.Consumer;

/**
 * Counts of one channel since it was opened. What came in is passed on to the plugin's counts at
 * the end of turns, so that a message costs no more than an addition. On the connection's loop.
 */
public final class ChannelFlow {
    private static final Step[] STEPS = Step.values();

    /** Steps of messages that come in are the first ones. */
    private static final int INCOMING = Step.RETURNED.ordinal() + 1;

    private final ConnectionLoop loop;
    private final long[] counts = new long[STEPS.length];
    private final long[] passedOn = new long[INCOMING];
    private final int[] sizes = new int[Sizes.classes()];
    private final Consumer<Traffic> passOn = this::passOn;
    private long bytes;
    private boolean waits;

    ChannelFlow(ConnectionLoop loop) {
        this.loop = loop;
    }

    /** A message came in. */
    public void published(int payloadBytes, boolean toConfirm) {
        sizes[Sizes.classOf(payloadBytes)]++;
        bytes += payloadBytes;
        count(Step.PUBLISHED, 1);
        if (toConfirm) {
            count(Step.PUBLISHED_TO_CONFIRM, 1);
        }
    }

    /** Something became of messages that came in. */
    public void count(Step step, long messages) {
        counts[step.ordinal()] += messages;
        if (!waits) {
            waits = true;
            loop.passOnLater(passOn);
        }
    }

    /** Something became of messages that went out; the consumer passes that on. */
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
