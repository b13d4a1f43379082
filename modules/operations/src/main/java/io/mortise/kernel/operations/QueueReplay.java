// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.protocol.ProtocolQueues.Description;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Copies dead letters to the queues in which they died, while these have room. Used by one thread.
 */
final class QueueReplay implements QueueDrain.Disposal {
    private final AdminCall call;
    private final AdministeredQueue source;
    private final ProtocolQueues protocol;
    private final QueueRegistry queues;
    private final TargetRoom room;

    /** The queues by the names that the protocol's clients use. */
    private final Map<String, Optional<NamedQueue>> targets = new HashMap<>();

    QueueReplay(
            AdminCall call,
            AdministeredQueue source,
            ProtocolQueues protocol,
            QueueRegistry queues,
            TargetRoom room) {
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
        NamedQueue target = targets.computeIfAbsent(name, this::find).orElse(null);
        if (target == null) {
            return QueueDrain.skipped("queue '" + name + "' does not exist any more");
        }
        return room.reserve(target, message)
                ? protocol.replay(call.tenant(), message)
                : QueueDrain.skipped("queue '" + name + "' is full");
    }

    /** A protocol escapes the few names that the broker reserves. */
    private Optional<NamedQueue> find(String name) {
        return Optional.ofNullable(queues.find(call.tenant(), name))
                .filter(it -> isNamed(it, name))
                .or(
                        () ->
                                AdministeredQueue.all(queues, call.tenant()).stream()
                                        .filter(it -> isNamed(it, name))
                                        .findAny());
    }

    private boolean isNamed(NamedQueue queue, String name) {
        Description description = protocol.describeQueue(call.tenant(), queue.spec().name());
        return description != null && description.name().equals(name);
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
