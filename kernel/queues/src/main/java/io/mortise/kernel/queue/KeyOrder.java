// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.RecordView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Which messages of one partition may go now, where those of a key are with one consumer at a time.
 * Knows the keys of what consumers have and of what was passed over, nothing of all others. Used on
 * the lane.
 */
final class KeyOrder {
    /** So many messages are passed over at most, some 100 bytes each; later ones wait then. */
    static final int MAX_PASSED_OVER = 8192;

    private static final class Key {
        final ByteBuffer name;

        /** Those of its messages that wait, as far as they were looked at. */
        final NavigableSet<Long> waiting = new TreeSet<>();

        /** Who has others of them, and how many. */
        @Nullable AttachedConsumer holder;

        int held;

        /** Whether the others must wait: one is leased, or the holder may not read them. */
        boolean barred;

        Key(ByteBuffer name) {
            this.name = name;
        }
    }

    private final Consumers consumers;
    private final Map<ByteBuffer, Key> keys = new HashMap<>();

    /** The keys of messages, by offset. */
    private final Map<Long, Key> known = new HashMap<>();

    /** The first that waits of each key that nobody has. */
    private final NavigableSet<Long> free = new TreeSet<>();

    /** The same of those that somebody has: one look tells whether any of them may go. */
    private final Map<AttachedConsumer, NavigableSet<Long>> taken = new HashMap<>();

    private int passedOver;

    /** What waits below is known. */
    private long looked;

    /** See {@link io.mortise.spi.queue.QueueOptions#orderHeader}. */
    private final String header;

    /**
     * Messages in flight from before a restart or a change of order. Their keys are unknown, so the
     * whole partition waits for them.
     */
    private final Offsets inherited = new Offsets();

    KeyOrder(Consumers consumers, String header, Offsets inFlight) {
        this.consumers = consumers;
        this.header = header;
        inFlight.each(inherited::add);
    }

    String header() {
        return header;
    }

    private ByteBuffer keyOf(RecordView record) {
        boolean keyed =
                header.isEmpty()
                        || record.headers().stream().anyMatch(it -> it.name().equals(header));
        return keyed ? record.key() : ByteBuffer.allocate(0);
    }

    /** The first message at or past {@code from} that is worth a look, or -1. */
    long next(Offsets waiting, long from) {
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

    /** Whether a message may go now, to {@link #holder} if there is one. */
    boolean frees(RecordView record) {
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
        if (holder != null && !holder.mayRead(record.address())) {
            unlist(key);
            key.barred = true;
        }
        boolean free = !key.barred && (holder == null || consumers.mayGet(holder));
        return free && key.waiting.first() == offset;
    }

    /** Who has others of a message's key, and is to get it; null: nobody. */
    @Nullable AttachedConsumer holder(long offset) {
        Key key = known.get(offset);
        return key == null ? null : key.holder;
    }

    /** A message waits, again or for the first time. */
    void await(long offset) {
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

    /** A consumer gets a message that {@link #frees} has seen. */
    void give(long offset, AttachedConsumer consumer) {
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

    /** A message is leased. Later ones of its key wait until none of the key is in flight. */
    void lease(long offset) {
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

    /** A message neither waits nor is with a consumer any more. */
    void forget(long offset) {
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

    /** Shows its first message among those that may go. */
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

    /** Takes back {@link #list}, before anything of it changes. */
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

    /** What it takes in memory, about. */
    long sizeBytes() {
        return 100L * known.size();
    }
}
