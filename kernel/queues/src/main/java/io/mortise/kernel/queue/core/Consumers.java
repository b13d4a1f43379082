// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.count.QueueCounters;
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
 * Selects the consumer for a queue's next message: round robin among the highest-priority consumers
 * that have capacity, the single active consumer until it leaves, or the consumer with the highest
 * {@link Affinity}. A message of a {@linkplain MessageGroups group} goes to the group's holder.
 * Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Consumers {
    private boolean single;
    private final QueueCounters counters;
    private final List<AttachedConsumer> all = new ArrayList<>(0);

    /** The consumers that had capacity when they were last checked, by priority. */
    private final TreeMap<Integer, ArrayDeque<AttachedConsumer>> free =
            new TreeMap<>(Comparator.reverseOrder());

    private final List<AttachedConsumer> touched = new ArrayList<>(0);

    /** Null until the first message of a group is delivered. */
    private @Nullable MessageGroups<AttachedConsumer> groups;

    /** Null until the first large message. */
    private @Nullable DeliveryMemory memory;

    /** The affinity of the consumer that was attached last, or null for round robin. */
    private @Nullable Affinity affinity;

    /** The number of times that a consumer has accepted messages. */
    private long turns;

    /** The number of consumers that have a selector or have excluded a message. */
    private int selecting;

    /** The single active consumer, or null if there is none. */
    private @Nullable AttachedConsumer active;

    /**
     * Creates an empty set of consumers.
     *
     * @param single true if one consumer receives all messages until it leaves
     */
    Consumers(boolean single, QueueCounters counters) {
        this.single = single;
        this.counters = counters;
    }

    /** Returns true if no consumer of any kind is attached. */
    boolean none() {
        return all.isEmpty();
    }

    /** Returns the number of push consumers. */
    public int count() {
        int count = 0;
        for (AttachedConsumer each : all) {
            count += each.counted() ? 1 : 0;
        }
        return count;
    }

    /** Applies the queue's changed options. */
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
        selecting += consumer.selection() == null ? 0 : 1;
        affinity = consumer.affinity();
        activate();
        if (single) {
            tellTurns();
        }
        changed(consumer);
    }

    /** Called when an attached consumer without a selector gets a scan of its own. */
    void beganSelecting() {
        selecting++;
    }

    private void tellTurns() {
        all.forEach(each -> each.end().turn(isTurnOf(each)));
    }

    boolean isTurnOf(AttachedConsumer consumer) {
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
     * Lists a consumer as available if it has capacity. A consumer that missed its turn goes ahead
     * of those that have received a message since.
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

    /** Returns true if a consumer has capacity and is eligible to receive messages. */
    boolean mayGet(AttachedConsumer consumer) {
        return isTurnOf(consumer) && consumer.room();
    }

    /** Returns the next sequence number for recording when a consumer accepted messages. */
    long nextTurn() {
        return ++turns;
    }

    /** Updates the location of an in-flight message that was copied to another offset. */
    public void moved(MessageSource from, long offset, MessageSource to, long there) {
        all.forEach(each -> each.moved(from, offset, to, there));
    }

    /** See {@link AttachedConsumer#revoke}. */
    public void revoke(MessageSource source) {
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
        if (all.remove(consumer) && consumer.selection() != null) {
            selecting--;
        }
        if (all.isEmpty()) {
            releaseMemory();
        }
        if (groups != null && consumer.lastTag() > 0) {
            groups.release(consumer);
        }
        if (consumer.listed) {
            // A stale entry would retain its plugin's classes until the next message.
            free.get(consumer.spec().priority()).remove(consumer);
            consumer.listed = false;
        }
        cancelled(consumer);
    }

    /**
     * Returns true if an eligible consumer wants another message, even if it cannot be sent yet.
     */
    public boolean haveCredit() {
        if (room()) {
            return true;
        }
        for (int i = 0; i < all.size(); i++) {
            if (isTurnOf(all.get(i)) && all.get(i).hasCredit()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if a consumer without a selector has capacity and no memory reservation is
     * pending.
     */
    public boolean room() {
        if (!anyRoom()) {
            return false;
        }
        return selecting == 0
                || (selecting < all.size()
                        && all.stream().anyMatch(it -> it.selection() == null && mayGet(it)));
    }

    boolean awaitMemory() {
        return memory != null && memory.waits();
    }

    private boolean anyRoom() {
        if (awaitMemory()) {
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
     * Delivers a message to the next available consumer.
     *
     * @return false if the message has to wait
     */
    public boolean hand(MessageSource source, RecordView record) {
        if (!anyRoom()) {
            return false;
        }
        if (affinity != null) {
            AttachedConsumer chosen = choose(affinity.key(record), record);
            return chosen != null && mayGet(chosen) && give(chosen, source, record);
        }
        MessageGroups.Group group = source.isActive() ? source.queue().groupOf(record) : null;
        AttachedConsumer holder = holder(group, source, record);
        if (holder != null) {
            if (!mayGet(holder)) {
                all.stream()
                        .filter(it -> it.selection() == null && mayGet(it))
                        .forEach(AttachedConsumer::obstruct);
                return false;
            }
            return selects(holder, source, record) && give(holder, source, record, group);
        }
        for (ArrayDeque<AttachedConsumer> equals : free.values()) {
            for (int i = equals.size(); i > 0; i--) {
                AttachedConsumer next = equals.remove();
                boolean room = mayGet(next);
                boolean gets = room && selects(next, source, record) && next.accepts(record);
                if (gets && !give(next, source, record, group)) {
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
        return false;
    }

    /** Returns the consumer that must get a message because of its group, or null. */
    @Nullable AttachedConsumer holder(
            MessageGroups.@Nullable Group group, MessageSource source, RecordView record) {
        return group == null || groups == null
                ? null
                : groups.holder(group, it -> it.selects(source, record) && it.accepts(record));
    }

    /**
     * A consumer with a selector takes its turn for the queue's first message. Behind skipped
     * messages, only its own scan knows which one is next.
     */
    private static boolean selects(
            AttachedConsumer consumer, MessageSource source, RecordView record) {
        AttachedConsumer.SelectorGroup selection = consumer.selection();
        return selection == null
                || (!source.dispatcher().hasSkipped() && selection.selects(source, record));
    }

    /** Returns the authorized consumer with the highest score, whether or not it has capacity. */
    private @Nullable AttachedConsumer choose(int key, RecordView record) {
        AttachedConsumer best = null;
        long bestScore = 0;
        for (int i = 0; i < all.size(); i++) {
            AttachedConsumer each = all.get(i);
            Affinity own = each.affinity();
            long score = own == null ? Long.MIN_VALUE : own.score(key);
            if ((best == null || score > bestScore) && each.counted() && each.accepts(record)) {
                best = each;
                bestScore = score;
            }
        }
        return best;
    }

    /**
     * Delivers a message to a consumer that is {@linkplain #mayGet eligible}.
     *
     * @return false if the message has to wait for memory
     */
    public boolean give(AttachedConsumer consumer, MessageSource source, RecordView record) {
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

    /** Like the other {@code give}, and makes the consumer a holder of the message's group. */
    boolean give(
            AttachedConsumer consumer,
            MessageSource source,
            RecordView record,
            MessageGroups.@Nullable Group group) {
        boolean given = give(consumer, source, record);
        if (given && group != null) {
            groups = groups == null ? new MessageGroups<>() : groups;
            groups.delivered(group, consumer);
        }
        return given;
    }

    private void releaseMemory() {
        if (memory != null) {
            memory.release();
        }
    }

    /**
     * Returns true if no consumer without a selector would get a message even if all had capacity.
     */
    boolean nobodyAccepts(RecordView record) {
        for (AttachedConsumer each : all) {
            if (each.selection() == null
                    && (each.counted() || each.takes())
                    && each.accepts(record)) {
                return false;
            }
        }
        return true;
    }

    void skipped(RecordView record) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).skipped(record);
        }
    }

    /**
     * Gives an empty result to the single-message requests that do not accept the next message.
     * That message waits for another consumer, which may never have capacity again.
     */
    void answerBlockedBy(RecordView record) {
        for (int i = 0; i < all.size(); i++) {
            AttachedConsumer each = all.get(i);
            if (each.selection() == null && each.hasCredit() && !each.accepts(record)) {
                each.obstruct();
            }
        }
    }

    /** Gives an empty result to the single-message requests whose selectors find no message. */
    void answerExhaustedSelections() {
        for (AttachedConsumer each : all) {
            AttachedConsumer.SelectorGroup selection = each.selection();
            if (selection != null && each.awaitsAnswer() && selection.isExhausted()) {
                each.answer(null);
            }
        }
    }

    /** Returns true if any other consumer may still decline a message that was sent to it. */
    boolean haveInTransitExcept(Attachment asking) {
        return all.stream().anyMatch(each -> each.hasInTransit() && !each.equals(asking));
    }

    /** Sends the batches of the current dispatch run. */
    void flush() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).send();
        }
        touched.clear();
    }

    /** Returns true if {@link #answer} would complete a request. */
    boolean awaitAnswer() {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).awaitsAnswer()) {
                return true;
            }
        }
        return false;
    }

    /** Completes the pending single-message requests with a refusal, or with an empty result. */
    void answer(@Nullable Refusal refusal) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).answer(refusal);
        }
    }

    /** Closes all consumers because the queue has ended. */
    void end(Refusal reason) {
        List.copyOf(all).forEach(each -> each.end(reason));
        releaseMemory();
        groups = null;
        all.clear();
        free.clear();
        touched.clear();
    }
}
