// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.spi.Refusal;

/**
 * The queue-side counterpart of a {@link ConsumerEndpoint}: a consumer or a browser. Confined to
 * the queue's executor ({@code QueueExecutor}) unless a method states otherwise.
 */
public abstract class Attachment {
    private final QueueExecutor executor;
    private final QueueStateWriter writer;

    Attachment(QueueExecutor executor, QueueStateWriter writer) {
        this.executor = executor;
        this.writer = writer;
    }

    /** Schedules the processing of the endpoint's pending commands. Thread-safe. */
    final void wanted() {
        executor.execute(this::drain);
    }

    /** Runs {@code then} once all earlier settlements are durable. Thread-safe. */
    final void settled(Runnable then) {
        executor.execute(
                () -> {
                    drain();
                    writer.whenDurable(_ -> then.run());
                });
    }

    /**
     * Runs {@code then} as {@link io.mortise.spi.queue.QueueConsumer#caughtUp} describes.
     * Thread-safe.
     */
    final void catchUp(Runnable then) {
        executor.execute(
                () -> {
                    drain();
                    beginCatchUp(then);
                });
    }

    /** Processes the endpoint's pending commands. */
    abstract void drain();

    /** Adds a request to the dispatcher's {@link CatchUpRequests}. */
    abstract void beginCatchUp(Runnable then);

    /** Returns true if no further message will be sent until a client acts. */
    abstract boolean isSaturated();

    /** Returns true if all known ready messages that the endpoint can get have been sent to it. */
    abstract boolean isExhausted();

    /** Closes the endpoint because the queue has ended. */
    public abstract void end(Refusal reason);
}
