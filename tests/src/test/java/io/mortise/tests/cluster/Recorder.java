// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.NONE;

import io.mortise.tests.cluster.History.Delivery;
import io.mortise.tests.cluster.History.Guarantee;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.History.Send;
import io.mortise.tests.cluster.History.Stored;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Records the calls and deliveries of one topic's clients. Thread-safe. */
final class Recorder {
    private final List<Send> sends = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private @Nullable Throwable lastError;

    /** One send. Its outcome is unknown until {@link #end} is called. */
    final class Call {
        private final int number;

        private Call(int number) {
            this.number = number;
        }

        /** Returns the number of calls that began before this one. */
        int number() {
            return number;
        }

        /** Returns the payload to send. It is JSON, so that a sink can map it to a row. */
        String value() {
            return valueOf(number);
        }

        /** Returns a text with which every third record is large enough for a pack. */
        String padding() {
            return "-".repeat(number % 3 == 0 ? 1_024 : 1);
        }

        void end(Outcome outcome) {
            end(outcome, NONE);
        }

        void end(Outcome outcome, long offset) {
            complete(number, outcome, offset);
        }
    }

    static String valueOf(int number) {
        return "{\"n\":" + number + "}";
    }

    /** Records a send to partition 0. Must be called before the message is sent. */
    Call begin() {
        return begin(0, NONE);
    }

    synchronized Call begin(int partition, int transaction) {
        var call = new Call(sends.size());
        long now = System.nanoTime();
        sends.add(new Send(call.value(), partition, transaction, Outcome.UNKNOWN, NONE, now, now));
        return call;
    }

    private synchronized void complete(int number, Outcome outcome, long offset) {
        Send send = sends.get(number);
        sends.set(
                number,
                new Send(
                        send.value(),
                        send.partition(),
                        send.transaction(),
                        outcome,
                        offset,
                        send.startNanos(),
                        System.nanoTime()));
    }

    synchronized int sendCount() {
        return sends.size();
    }

    /** Records a delivery by a protocol that shows no offsets. */
    void delivered(String value) {
        delivered(value, 0, NONE, false);
    }

    synchronized void delivered(String value, int partition, long offset, boolean settled) {
        deliveries.add(new Delivery(value, partition, offset, settled, System.nanoTime()));
    }

    synchronized int deliveryCount() {
        return deliveries.size();
    }

    /** Keeps a client's error for failure messages. Errors are expected during faults. */
    synchronized void failed(Throwable error) {
        lastError = error;
    }

    synchronized History history(String name, Set<Guarantee> guarantees, List<Stored> stored) {
        return new History(name, guarantees, sends, deliveries, stored);
    }

    @Override
    public synchronized String toString() {
        return "%d done, %d refused, %d unknown, %d deliveries; last error: %s"
                .formatted(
                        count(Outcome.DONE),
                        count(Outcome.REFUSED),
                        count(Outcome.UNKNOWN),
                        deliveries.size(),
                        lastError == null
                                ? "none"
                                : lastError.toString().lines().findFirst().get());
    }

    private long count(Outcome outcome) {
        return sends.stream().filter(send -> send.outcome() == outcome).count();
    }
}
