// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.offset.Offsets;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Decides which messages of one partition may be delivered in a queue that is ordered by key, where
 * only one consumer at a time has messages of a key. It tracks only the keys of in-flight and
 * skipped messages. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class KeyOrder {
    /** The maximum number of skipped messages, at about 100 bytes each. Later messages wait. */
    public static final int MAX_PASSED_OVER = 8192;

    private static final class Key {
        final ByteBuffer name;

        /** The ready messages of this key that have been read so far. */
        final NavigableSet<Long> waiting = new TreeSet<>();

        /** The consumer that has in-flight messages of this key; {@code held} is their number. */
        @Nullable AttachedConsumer holder;

        int held;

        /**
         * True if the ready messages are blocked, because a message of this key is leased or the
         * holder is not authorized to read the next one.
         */
        boolean barred;

        Key(ByteBuffer name) {
            this.name = name;
        }
    }

    private final Consumers consumers;
    private final Map<ByteBuffer, Key> keys = new HashMap<>();

    /** The keys of messages, by offset. */
    private final Map<Long, Key> known = new HashMap<>();

    /** The first ready offset of each key that no consumer holds. */
    private final NavigableSet<Long> free = new TreeSet<>();

    /**
     * The first ready offset of each held key, grouped by holder so that one capacity check covers
     * all its keys.
     */
    private final Map<AttachedConsumer, NavigableSet<Long>> taken = new HashMap<>();

    private int passedOver;

    /** The keys of all ready messages below this offset are known. */
    private long looked;

    /** See {@link io.mortise.spi.queue.QueueOptions#orderHeader}. */
    private final String header;

    /**
     * Messages in flight from before a restart or a change of order. Their keys are unknown, so the
     * whole partition waits for them.
     */
    private final Offsets inherited = new Offsets();

    public KeyOrder(Consumers consumers, String header, Offsets inFlight) {
        this.consumers = consumers;
        this.header = header;
        inFlight.each(inherited::add);
    }

    public String header() {
        return header;
    }

    private ByteBuffer keyOf(RecordView record) {
        boolean keyed =
                header.isEmpty()
                        || record.headers().stream().anyMatch(it -> it.name().equals(header));
        return keyed ? record.key() : ByteBuffer.allocate(0);
    }

    /** Returns the first offset at or after {@code from} that may be deliverable, or -1. */
    public long next(Offsets waiting, long from) {
        if (!inherited.isEmpty()) {
            return -1;
        }
        long next = passedOver < MAX_PASSED_OVER ? unknown(waiting, from) : -1;
        next = earlier(next, free.ceiling(from));
        for (Map.Entry<AttachedConsumer, NavigableSet<Long>> each : taken.entrySet()) {
            if (consumers.mayGet(each.getKey())) {
                next = earlier(next, each.getValue().ceiling(from));
            }
        }
        return next;
    }

    private static long earlier(long one, @Nullable Long other) {
        return other == null || one >= 0 && one < other ? one : other;
    }

    private long unknown(Offsets waiting, long from) {
        long next = waiting.next(looked, offset -> !known.containsKey(offset));
        if (next < 0) {
            return -1;
        }
        looked = next;
        return next >= from ? next : waiting.next(from, offset -> !known.containsKey(offset));
    }

    /**
     * Returns true if a message may be delivered now. It must go to its {@link #holder}, if any.
     */
    public boolean isDeliverable(RecordView record) {
        if (!inherited.isEmpty()) {
            return false;
        }
        long offset = record.offset();
        Key key = known.get(offset);
        if (key == null) {
            key = keys.computeIfAbsent(keyOf(record), Key::new);
            known.put(offset, key);
            await(key, offset);
        }
        AttachedConsumer holder = key.holder;
        if (holder != null && !holder.accepts(record)) {
            unlist(key);
            key.barred = true;
        }
        boolean free = !key.barred && (holder == null || consumers.mayGet(holder));
        return free && key.waiting.first() == offset;
    }

    /** Returns the consumer that holds a message's key and must receive the message, or null. */
    public @Nullable AttachedConsumer holder(long offset) {
        Key key = known.get(offset);
        return key == null ? null : key.holder;
    }

    /** Records that a message is ready, either for the first time or after a return. */
    public void await(long offset) {
        inherited.remove(offset);
        Key key = known.get(offset);
        if (key == null) {
            looked = Math.min(looked, offset);
        } else if (!key.waiting.contains(offset)) {
            giveBack(key);
            await(key, offset);
        }
    }

    private void await(Key key, long offset) {
        unlist(key);
        key.waiting.add(offset);
        list(key);
        passedOver++;
    }

    /** Records the delivery of a message that {@link #isDeliverable} has checked. */
    public void give(long offset, AttachedConsumer consumer) {
        Key key = known.get(offset);
        if (key != null) {
            unlist(key);
            key.waiting.remove(offset);
            key.holder = consumer;
            key.held++;
            list(key);
            passedOver--;
        }
    }

    /**
     * Records a lease, which blocks later messages of the key until none of the key is in flight.
     */
    public void lease(long offset) {
        Key key = known.get(offset);
        if (key != null) {
            unlist(key);
            key.holder = null;
            key.barred = true;
        }
    }

    private void giveBack(Key key) {
        key.held--;
        if (key.held == 0) {
            unlist(key);
            key.holder = null;
            key.barred = false;
            list(key);
        }
    }

    /** Removes a message that is no longer ready or in flight. */
    public void forget(long offset) {
        inherited.remove(offset);
        Key key = known.remove(offset);
        if (key == null) {
            return;
        }
        if (key.waiting.contains(offset)) {
            unlist(key);
            key.waiting.remove(offset);
            list(key);
            passedOver--;
        } else {
            giveBack(key);
        }
        if (key.held == 0 && key.waiting.isEmpty()) {
            keys.remove(key.name);
        }
    }

    /** Adds a key's first ready message to the delivery candidates. */
    private void list(Key key) {
        if (key.waiting.isEmpty() || key.barred) {
            return;
        }
        NavigableSet<Long> firsts =
                key.holder == null
                        ? free
                        : taken.computeIfAbsent(key.holder, any -> new TreeSet<>());
        firsts.add(key.waiting.first());
    }

    /** Reverses {@link #list}. Must be called before the key's state changes. */
    private void unlist(Key key) {
        if (key.waiting.isEmpty()) {
            return;
        }
        NavigableSet<Long> firsts = key.holder == null ? free : taken.get(key.holder);
        if (firsts != null) {
            firsts.remove(key.waiting.first());
            if (firsts.isEmpty() && key.holder != null) {
                taken.remove(key.holder);
            }
        }
    }

    /** Returns the estimated heap usage in bytes. */
    public long sizeBytes() {
        return 100L * known.size();
    }
}
