// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Copies messages to a queue until that is full or a risk appears. A risk before the first copy
 * refuses the request. Used by one thread. Blocks.
 */
final class QueueMove implements QueueDrain.Disposal {
    private final ProtocolQueues protocol;
    private final AdministeredQueue target;
    private final Predicate<StoredMessage> readable;
    private final TargetRoom room;
    private final @Nullable MoveRisks risks;
    private final boolean preview;
    private boolean hasCopied;

    /** A risk that has appeared since the last message, or null. */
    private @Nullable String newRisk;

    /** Why all further messages stay, or null while the move continues. */
    private @Nullable String endReason;

    /**
     * Creates a move, or refuses it.
     *
     * @param risks null if the move is forced
     */
    QueueMove(
            ProtocolQueues protocol,
            AdministeredQueue target,
            Predicate<StoredMessage> readable,
            TargetRoom room,
            @Nullable MoveRisks risks,
            boolean preview) {
        this.protocol = protocol;
        this.target = target;
        this.readable = readable;
        this.room = room;
        this.risks = risks;
        this.preview = preview;
        String risk = risks == null ? null : risks.ofQueues();
        if (risk != null) {
            throw refusal(risk);
        }
    }

    private static RefusedException refusal(String risk) {
        return new RefusedException(Reason.IN_USE, risk + "; force the move to accept that");
    }

    @Override
    public CompletionStage<Void> dispose(StoredMessage message) {
        if (!readable.test(message)) {
            return QueueDrain.skipped("the caller may not read it");
        }
        if (endReason == null) {
            endReason = obstacle(message);
        }
        if (endReason != null) {
            return QueueDrain.skipped(endReason + "; all later messages stay too");
        }
        hasCopied = true;
        return preview
                ? completedFuture(null)
                : protocol.copy(
                        target.queue().spec().tenant(), message, target.description().name());
    }

    /** Returns why a message must stay, or null after reserving room for its copy. */
    private @Nullable String obstacle(StoredMessage message) {
        String risk = newRisk != null || risks == null ? newRisk : risks.of(message);
        if (risk != null && !hasCopied) {
            throw refusal(risk);
        } else if (risk != null) {
            return risk;
        }
        return room.reserve(target.queue(), message)
                ? null
                : "queue '" + target.description().name() + "' is full";
    }

    @Override
    public boolean hasEnded() {
        return endReason != null;
    }

    @Override
    public boolean copies() {
        return true;
    }

    @Override
    public void endBatch() {
        room.endBatch();
        if (risks != null && newRisk == null) {
            newRisk = risks.ofQueues();
        }
    }
}
