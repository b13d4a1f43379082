// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.publish.LaneMessage;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * The unanswered messages of one session in one {@link MessageLane}. They are answered in their
 * order. Confined to the session's event loop.
 */
final class LanePublishes {
    private static final int MAX_BYTES = 4 << 20;
    private static final int OVERHEAD_BYTES = 200;

    private static final class Pending {
        final int bytes;
        final boolean packed;
        final PublishCallback callback;
        boolean answered;
        @Nullable Refusal refusal;

        Pending(int bytes, boolean packed, PublishCallback callback) {
            this.bytes = bytes;
            this.packed = packed;
            this.callback = callback;
        }
    }

    final MessageLane lane;
    private final LoopTurn turn;
    private final Runnable onProgress;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>(1);
    private int bytes;
    private int packed;

    LanePublishes(MessageLane lane, LoopTurn turn, Runnable onProgress) {
        this.lane = lane;
        this.turn = turn;
        this.onProgress = onProgress;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean isFull() {
        return bytes > MAX_BYTES;
    }

    /**
     * Returns true if a message for one of the lane's own topics is unanswered. Those for other
     * topics then follow it in the lane.
     */
    boolean hasPacked() {
        return packed > 0;
    }

    void add(LaneMessage message, boolean isPacked, PublishCallback callback) {
        var added = new Pending(OVERHEAD_BYTES + message.sizeBytes(), isPacked, callback);
        pending.add(added);
        bytes += added.bytes;
        packed += isPacked ? 1 : 0;
        lane.add(message, refusal -> turn.execute(() -> answered(added, refusal)));
    }

    private void answered(Pending message, @Nullable Refusal refusal) {
        message.answered = true;
        message.refusal = refusal;
        while (!pending.isEmpty() && pending.element().answered) {
            Pending first = pending.remove();
            bytes -= first.bytes;
            packed -= first.packed ? 1 : 0;
            first.callback.completed(first.refusal);
        }
        onProgress.run();
    }
}
