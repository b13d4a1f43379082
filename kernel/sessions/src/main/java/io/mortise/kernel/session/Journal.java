// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Appends one session's events to the session log, so that its state outlives the connection.
 * Discards the events of a session that is not persistent. Confined to the session's event loop.
 */
final class Journal {
    /** The destination of a persistent session's events. */
    interface Store {
        void append(ByteBuf event, @Nullable Confirmation then);

        void settle(Runnable then);
    }

    private final Store store;
    private final Executor loop;
    private final String key;
    private final boolean kept;

    Journal(Store store, Executor loop, String key, boolean kept) {
        this.store = store;
        this.loop = loop;
        this.key = key;
        this.kept = kept;
    }

    /** Returns true if the session is persistent, so that its events are stored. */
    boolean kept() {
        return kept;
    }

    /** Returns the session's key in the session log. */
    String key() {
        return key;
    }

    /** Appends an event without waiting for the result. */
    void note(ByteBuf event) {
        if (kept) {
            store.append(event, null);
        }
    }

    /**
     * Appends an event. {@code then} runs on the event loop once the event is durable or refused,
     * or in a later task if the session is not persistent.
     */
    void note(ByteBuf event, Confirmation then) {
        if (kept) {
            store.append(event, then);
        } else {
            loop.execute(() -> then.completed(null));
        }
    }

    /**
     * Runs {@code then} on the event loop when all events appended so far are applied or refused.
     */
    void settle(Runnable then) {
        if (kept) {
            store.settle(then);
        } else {
            then.run();
        }
    }

    /** A callback that is called once, with null on success. */
    @FunctionalInterface
    interface Confirmation {
        void completed(@Nullable Refusal refusal);
    }
}
