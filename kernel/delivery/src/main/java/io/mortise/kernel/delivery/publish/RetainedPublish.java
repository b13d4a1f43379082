// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.locks.Lock;

/**
 * Tracks a publish with the retain flag. It completes when both the topic's log and the retained
 * store have the message. A refused copy is retried, because the message is already in the log.
 */
final class RetainedPublish implements PublishCallback, SequencedListener {
    private static final long RETRY_NANOS = 50_000_000L;

    private final LoopTurn turn;
    private final RetainedSink sink;
    private final Scheduler scheduler;
    private final Message message;
    private final Registration pending;
    private final long timestampMillis;
    private final @Nullable PublishCallback callback;
    private final @Nullable SequencedListener next;
    private RetainedSink.@Nullable Copy copy;
    private boolean appended;
    private boolean copied;
    private @Nullable Refusal refusal;

    /**
     * Takes ownership of the message's payload, and closes {@code pending} when the publish
     * completes.
     */
    RetainedPublish(
            LoopTurn turn,
            RetainedSink sink,
            Scheduler scheduler,
            Message message,
            Registration pending,
            long timestampMillis,
            @Nullable PublishCallback callback,
            @Nullable SequencedListener next) {
        this.turn = turn;
        this.sink = sink;
        this.scheduler = scheduler;
        this.message = message;
        this.pending = pending;
        this.timestampMillis = timestampMillis;
        this.callback = callback;
        this.next = next;
    }

    @Override
    public Lock appendLock() {
        return sink.placing();
    }

    @Override
    public void placed(Topic topic, int partition, int leaderEpoch, long offset) {
        copy = sink.placed(message, topic, partition, leaderEpoch, offset, timestampMillis);
    }

    @Override
    public void sequenced(Topic topic, int partition, long offset) {
        Objects.requireNonNull(copy).keep(turn, this::copied);
        if (next != null) {
            next.sequenced(topic, partition, offset);
        }
    }

    private void copied(@Nullable Refusal why) {
        if (why != null && worthRepeating(why)) {
            scheduler.schedule(this::copyAgain, RETRY_NANOS);
        } else {
            refusal = refusal == null ? why : refusal;
            copied = true;
            finish();
        }
    }

    private boolean worthRepeating(Refusal why) {
        return refusal == null && message.qos() > 0 && why.remedy() != Remedy.CALL_OPERATOR;
    }

    private void copyAgain() {
        if (!turn.execute(this::copyOrEnd)) {
            message.payload().release(); // the event loop has terminated
        }
    }

    private void copyOrEnd() {
        RetainedSink.Copy again = copy;
        if (again == null || refusal != null) {
            copied = true;
            finish();
        } else {
            again.keep(turn, this::copied);
        }
    }

    @Override
    public void completed(@Nullable Refusal why) {
        refusal = refusal == null ? why : refusal;
        appended = true;
        copied |= copy == null; // a refused append has no copy to wait for
        finish();
    }

    private void finish() {
        if (appended && copied) {
            message.payload().release();
            if (callback != null) {
                callback.completed(refusal);
            }
            pending.close();
        }
    }
}
