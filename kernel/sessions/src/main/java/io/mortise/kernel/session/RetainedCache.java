// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Caches the bytes of the most recently published or read retained messages, and reads the others
 * from their log. Only a few loads run concurrently, so memory does not grow with the number of
 * subscribers. Thread-safe.
 */
final class RetainedCache {
    static final long MAX_BYTES = 8 << 20;

    private static final int MAX_CONCURRENT_LOADS = 8;

    /** The maximum size of all running loads. A larger load runs alone. */
    private static final long MAX_LOADING_BYTES = 16 << 20;

    private static final int ENTRY_OVERHEAD_BYTES = 96;

    /** Receives the result of a load on the event loop that requested it. */
    @FunctionalInterface
    interface Callback {
        /**
         * Called when the load has finished.
         *
         * @param bytes the bytes of the messages, in request order; an element is null if its copy
         *     is damaged, or was replaced and removed. Shorter than the request if the log cannot
         *     be read now
         */
        void loaded(List<byte @Nullable []> bytes);
    }

    private final StateLog<RetainedMessage> log;

    // Guarded by this.
    private final ArrayDeque<RetainedMessage> oldestFirst = new ArrayDeque<>();
    private final ArrayDeque<Load> waiting = new ArrayDeque<>();
    private long usedBytes;
    private int running;
    private long loadingBytes;

    RetainedCache(StateLog<RetainedMessage> log) {
        this.log = log;
    }

    /**
     * Caches the bytes of a message whose copy is durable, evicting the oldest entries if
     * necessary.
     */
    synchronized void add(RetainedMessage message, byte[] bytes) {
        if (message.sizeBytes() + ENTRY_OVERHEAD_BYTES > MAX_BYTES) {
            message.bytes = null; // It would evict all other entries, and then itself.
            return;
        }
        message.bytes = bytes;
        oldestFirst.add(message);
        usedBytes += message.sizeBytes() + ENTRY_OVERHEAD_BYTES;
        while (usedBytes > MAX_BYTES) {
            RetainedMessage evicted = oldestFirst.remove();
            evicted.bytes = null;
            usedBytes -= evicted.sizeBytes() + ENTRY_OVERHEAD_BYTES;
        }
    }

    /** Reads messages sequentially. The callback is never called before this method returns. */
    void load(List<RetainedMessage> messages, LoopTurn turn, Callback callback) {
        synchronized (this) {
            waiting.add(new Load(messages, turn, callback));
        }
        startNext();
    }

    private synchronized void startNext() {
        while (!waiting.isEmpty() && hasRoomFor(waiting.element())) {
            Load load = waiting.remove();
            running++;
            loadingBytes += load.sizeBytes;
            log.services().scheduler().execute(load::readNext);
        }
    }

    private boolean hasRoomFor(Load load) {
        return running == 0
                || (running < MAX_CONCURRENT_LOADS
                        && loadingBytes + load.sizeBytes <= MAX_LOADING_BYTES);
    }

    private synchronized void finished(Load load) {
        running--;
        loadingBytes -= load.sizeBytes;
        startNext();
    }

    private final class Load {
        private final List<RetainedMessage> messages;
        private final LoopTurn turn;
        private final Callback callback;
        private final long sizeBytes;
        private final List<byte @Nullable []> results = new ArrayList<>();

        Load(List<RetainedMessage> messages, LoopTurn turn, Callback callback) {
            this.messages = messages;
            this.turn = turn;
            this.callback = callback;
            this.sizeBytes = messages.stream().mapToLong(RetainedMessage::sizeBytes).sum();
        }

        void readNext() {
            while (results.size() < messages.size()) {
                RetainedMessage message = messages.get(results.size());
                byte[] cached = message.bytes;
                if (cached == null) {
                    log.read(
                            message.key,
                            message.storedAt,
                            (copy, failure) -> read(message, copy, failure));
                    return;
                }
                results.add(cached);
            }
            complete();
        }

        private void read(
                RetainedMessage message, byte @Nullable [] copy, @Nullable Refusal failure) {
            if (failure != null) {
                complete();
                return;
            }
            byte[] bytes = copy == null ? null : message.bytesOf(copy);
            if (bytes != null && message.bytes == null) {
                add(message, bytes);
            }
            results.add(bytes);
            readNext();
        }

        /**
         * Passes the result to the event loop. The next load starts only when the loop has received
         * it.
         */
        private void complete() {
            Runnable handOver =
                    () -> {
                        finished(this);
                        callback.loaded(results);
                    };
            if (!turn.execute(handOver)) {
                finished(this);
            }
        }
    }
}
