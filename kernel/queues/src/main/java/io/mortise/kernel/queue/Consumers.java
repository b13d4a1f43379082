// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.RecordView;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.runtime.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Who gets the next message of a queue: of those that have room the ones of the highest priority,
 * in turn; or one alone until it is gone. Used on the lane.
 */
final class Consumers {
    private boolean single;
    private final QueueCounters counters;
    private final List<AttachedConsumer> all = new ArrayList<>(0);

    /** Those that had room when they were looked at last, by priority. */
    private final TreeMap<Integer, ArrayDeque<AttachedConsumer>> free =
            new TreeMap<>(Comparator.reverseOrder());

    private final List<AttachedConsumer> touched = new ArrayList<>(0);

    /** Null until the first large message. */
    private @Nullable DeliveryMemory memory;

    /** How often somebody took messages. */
    private long turns;

    /** Who gets everything, where one does. */
    private @Nullable AttachedConsumer active;

    /**
     * @param single one gets everything until it is gone
     */
    Consumers(boolean single, QueueCounters counters) {
        this.single = single;
        this.counters = counters;
    }

    /** Whether there is none of any kind. */
    boolean none() {
        return all.isEmpty();
    }

    /** How many get messages without asking for each. */
    int count() {
        int count = 0;
        for (AttachedConsumer each : all) {
            count += each.counted() ? 1 : 0;
        }
        return count;
    }

    /** The queue's options are others now. */
    void change(QueueOptions from, QueueOptions to) {
        if (from.singleActiveConsumer() != to.singleActiveConsumer()) {
            single = to.singleActiveConsumer();
            active = null;
            activate();
            tellTurns();
            all.forEach(this::changed);
        }
        if (from.acknowledgeWithinMillis() != to.acknowledgeWithinMillis()) {
            all.forEach(each -> each.changeWithin(to.acknowledgeWithinMillis()));
        }
    }

    void attach(AttachedConsumer consumer) {
        all.add(consumer);
        activate();
        if (single) {
            tellTurns();
        }
        changed(consumer);
    }

    private void tellTurns() {
        all.forEach(each -> each.end().turn(isTurnOf(each)));
    }

    private boolean isTurnOf(AttachedConsumer consumer) {
        return !single || consumer.equals(active) || consumer.takes();
    }

    private void activate() {
        if (!single || active != null) {
            return;
        }
        for (AttachedConsumer each : all) {
            boolean first = active == null || each.spec().priority() > active.spec().priority();
            if (each.counted() && first) {
                active = each;
            }
        }
        if (active != null) {
            changed(active);
        }
    }

    /**
     * It may have room now. One that had none when it was its turn goes before whoever got a
     * message since.
     */
    void changed(AttachedConsumer consumer) {
        if (!consumer.listed && mayGet(consumer)) {
            consumer.listed = true;
            ArrayDeque<AttachedConsumer> equals =
                    free.computeIfAbsent(consumer.spec().priority(), any -> new ArrayDeque<>(2));
            boolean passedOver = consumer.resumed && !equals.isEmpty();
            consumer.resumed = false;
            if (passedOver && consumer.turn < equals.element().turn) {
                equals.addFirst(consumer);
            } else {
                equals.addLast(consumer);
            }
        }
    }

    /** Whether it has room, and it is its turn. */
    boolean mayGet(AttachedConsumer consumer) {
        return isTurnOf(consumer) && consumer.room();
    }

    /** Numbers who takes messages. */
    long nextTurn() {
        return ++turns;
    }

    /** A message that one of them has lies elsewhere now. */
    void moved(MessageSource from, long offset, MessageSource to, long there) {
        all.forEach(each -> each.moved(from, offset, to, there));
    }

    /** See {@link AttachedConsumer#revoke}. */
    void revoke(MessageSource source) {
        all.forEach(each -> each.revoke(source));
    }

    void cancelled(AttachedConsumer consumer) {
        if (consumer.equals(active)) {
            active = null;
            activate();
            tellTurns();
        }
    }

    void closed(AttachedConsumer consumer) {
        all.remove(consumer);
        if (all.isEmpty()) {
            releaseMemory();
        }
        if (consumer.listed) { // or it would keep its plugin's classes until the next message
            free.get(consumer.spec().priority()).remove(consumer);
            consumer.listed = false;
        }
        cancelled(consumer);
    }

    /** Whether somebody has room. */
    boolean room() {
        if (memory != null && memory.waits()) {
            return false;
        }
        for (ArrayDeque<AttachedConsumer> equals : free.values()) {
            while (!equals.isEmpty()) {
                if (mayGet(equals.element())) {
                    return true;
                }
                equals.remove().listed = false;
            }
        }
        return false;
    }

    /**
     * Gives a message to somebody.
     *
     * @return false if it has to wait; true also where nobody may read it
     */
    boolean hand(MessageSource source, RecordView record) {
        if (!room()) {
            return false;
        }
        for (ArrayDeque<AttachedConsumer> equals : free.values()) {
            for (int i = equals.size(); i > 0; i--) {
                AttachedConsumer next = equals.remove();
                boolean room = mayGet(next);
                boolean gets = room && next.mayRead(record.address());
                if (gets && !give(next, source, record)) {
                    equals.addFirst(next);
                    return false;
                }
                next.listed = room && mayGet(next);
                if (next.listed) {
                    equals.add(next);
                }
                if (gets) {
                    return true;
                }
            }
        }
        return nobodyMayRead(record);
    }

    /**
     * Gives a message to one that {@linkplain #mayGet may get} it.
     *
     * @return false if the message has to wait for memory
     */
    boolean give(AttachedConsumer consumer, MessageSource source, RecordView record) {
        Registration reserved = null;
        if (record.payloadBytes() > MemoryBudget.SMALL_BYTES) {
            memory = memory == null ? consumer.newDeliveryMemory() : memory;
            reserved = memory.take(record.payloadBytes());
            if (reserved == null) {
                return false;
            }
        }
        if (consumer.give(source, record, reserved)) {
            touched.add(consumer);
        }
        counters.delivered.add(1);
        return true;
    }

    private void releaseMemory() {
        if (memory != null) {
            memory.release();
        }
    }

    private boolean nobodyMayRead(RecordView record) {
        for (AttachedConsumer each : all) {
            if (each.mayRead(record.address())) {
                return false;
            }
        }
        return true;
    }

    /** Sends what was given in this run. */
    void flush() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).send();
        }
        touched.clear();
    }

    /** Nothing is ready: tells who asked for one message. */
    void answer() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).answer();
        }
    }

    /** The queue is gone. */
    void end(Refusal reason) {
        List.copyOf(all).forEach(each -> each.end(reason));
        releaseMemory();
        all.clear();
        free.clear();
        touched.clear();
    }
}
