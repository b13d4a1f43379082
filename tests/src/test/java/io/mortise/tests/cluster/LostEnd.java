// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.NONE;

import io.mortise.tests.cluster.History.Delivery;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.History.Send;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The end of a history that was lost with a site. Times are values of {@link System#nanoTime}.
 *
 * @param completeNanos the time up to which the standby reported that it has everything
 * @param killedNanos a time at which the first site no longer ran
 * @param resumedNanos a time at which no client had messages of the first site left in a buffer
 */
record LostEnd(long completeNanos, long killedNanos, long resumedNanos) {
    /**
     * Returns the history without what may have been lost. Sends that the first site may have
     * acknowledged in the lost end have an unknown outcome. Its deliveries may be repeated, and at
     * other offsets.
     */
    History removeFrom(History history) {
        Set<String> unknown = new HashSet<>();
        List<Send> sends = new ArrayList<>();
        for (Send it : history.sends()) {
            boolean lost =
                    it.outcome() != Outcome.REFUSED
                            && it.startNanos() < killedNanos
                            && (it.outcome() == Outcome.UNKNOWN || it.endNanos() > completeNanos);
            if (lost) {
                unknown.add(it.value());
            }
            sends.add(lost ? withoutOutcome(it) : it);
        }
        Set<String> later = new HashSet<>();
        List<Delivery> kept = new ArrayList<>();
        for (Delivery it : history.deliveries().reversed()) {
            boolean last = later.add(it.value());
            if (it.nanos() <= completeNanos || it.nanos() > resumedNanos) {
                kept.add(it);
            } else if (last && !unknown.contains(it.value())) {
                kept.add(new Delivery(it.value(), it.partition(), NONE, false, it.nanos()));
            }
        }
        return new History(
                history.name(), history.guarantees(), sends, kept.reversed(), history.stored());
    }

    private static Send withoutOutcome(Send send) {
        long start = send.startNanos();
        return new Send(
                send.value(),
                send.partition(),
                send.transaction(),
                Outcome.UNKNOWN,
                NONE,
                start,
                start);
    }
}
