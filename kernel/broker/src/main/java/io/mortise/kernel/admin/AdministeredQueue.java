// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.protocol.ProtocolQueues.Description;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * A queue with what the protocol that declared it knows.
 *
 * @param protocol null while it does not run, or says nothing of queues
 */
record AdministeredQueue(
        NamedQueue queue, @Nullable ProtocolQueues protocol, Description description) {
    /** The queue in the request's path, if the caller may do that to it. */
    static AdministeredQueue of(
            AdminCall call, Operation operation, QueueRegistry queues, RunningProtocols protocols) {
        String name = call.variable("name");
        // Those that begin with $ are the broker's own, behind shared subscriptions.
        NamedQueue queue = name.startsWith("$") ? null : queues.find(call.tenant(), name);
        if (queue == null) {
            call.require(operation, ResourceType.QUEUE, name);
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no queue '" + name + "'");
        }
        AdministeredQueue found = described(queue, protocols);
        call.require(operation, ResourceType.QUEUE, found.description.name());
        return found;
    }

    private static AdministeredQueue described(NamedQueue queue, RunningProtocols protocols) {
        QueueSpec spec = queue.spec();
        for (ProtocolQueues protocol : protocols.with(ProtocolQueues.class).values()) {
            Description description = protocol.describeQueue(spec.tenant(), spec.name());
            if (description != null) {
                return new AdministeredQueue(queue, protocol, description);
            }
        }
        return new AdministeredQueue(queue, null, new Description(spec.name(), Map.of()));
    }

    /** What waits in it by now. */
    WaitingMessages waiting() {
        return queue.waiting(Runnable::run).toCompletableFuture().join();
    }

    /** Null unless it is a dead letter of another queue: one that is back where it died is none. */
    @Nullable Death deathOf(StoredMessage message) {
        Death death = protocol == null ? null : protocol.deathOf(message);
        return death == null || death.queue().equals(description.name()) ? null : death;
    }
}
