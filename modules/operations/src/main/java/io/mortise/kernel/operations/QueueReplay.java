// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Copies dead letters to the queues in which they died, while these have room. Used by one thread.
 */
final class QueueReplay implements QueueDrain.Disposal {
    private final AdminCall call;
    private final AdministeredQueue source;
    private final ProtocolQueues protocol;
    private final Function<String, @Nullable NamedQueue> queues;
    private final TargetRoom room;
    private final boolean preview;

    /** The queues by the names that the protocol's clients use. */
    private final Map<String, Optional<NamedQueue>> targets = new HashMap<>();

    QueueReplay(
            AdminCall call,
            AdministeredQueue source,
            ProtocolQueues protocol,
            Function<String, @Nullable NamedQueue> queues,
            TargetRoom room,
            boolean preview) {
        this.preview = preview;
        this.call = call;
        this.source = source;
        this.protocol = protocol;
        this.queues = queues;
        this.room = room;
    }

    @Override
    public CompletionStage<Void> dispose(StoredMessage message) {
        Death death = source.deathOf(message);
        if (death == null) {
            return QueueDrain.skipped("it is not a dead letter");
        }
        String name = death.queue();
        if (!call.allows(Operation.WRITE, ResourceType.QUEUE, name)) {
            return QueueDrain.skipped("the caller may not write to queue '" + name + "'");
        }
        NamedQueue target =
                targets.computeIfAbsent(name, _ -> Optional.ofNullable(queues.apply(name)))
                        .orElse(null);
        if (target == null) {
            return QueueDrain.skipped("queue '" + name + "' does not exist any more");
        }
        if (!room.reserve(target, message)) {
            return QueueDrain.skipped("queue '" + name + "' is full");
        }
        return preview
                ? CompletableFuture.completedFuture(null)
                : protocol.replay(call.tenant(), message);
    }

    @Override
    public boolean copies() {
        return true;
    }

    @Override
    public void endBatch() {
        room.endBatch();
    }
}
