// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.protocol.ProtocolQueues.Description;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A queue together with its description by the protocol that declared it.
 *
 * @param protocol null if that protocol is not running or does not describe queues
 */
public record AdministeredQueue(
        NamedQueue queue, @Nullable ProtocolQueues protocol, Description description) {
    /**
     * Returns the queue in the request's path, or refuses if the caller may not perform the
     * operation on it.
     */
    public static AdministeredQueue of(
            AdminCall call, Operation operation, QueueRegistry queues, RunningProtocols protocols) {
        return named(call, call.variable("name"), operation, queues, protocols);
    }

    /** Like {@link #of}, for a queue that the request names elsewhere. */
    public static AdministeredQueue named(
            AdminCall call,
            String name,
            Operation operation,
            QueueRegistry queues,
            RunningProtocols protocols) {
        NamedQueue queue = isInternal(name) ? null : queues.find(call.tenant(), name);
        if (queue == null) {
            call.require(operation, ResourceType.QUEUE, name);
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no queue '" + name + "'");
        }
        AdministeredQueue found = described(queue, protocols);
        call.require(operation, ResourceType.QUEUE, found.description.name());
        return found;
    }

    /**
     * Returns the queue that a protocol's clients know by a name, or null. A protocol escapes the
     * few names that the broker reserves.
     */
    public static @Nullable NamedQueue withClientsName(
            TenantId tenant, String name, QueueRegistry queues, RunningProtocols protocols) {
        Predicate<NamedQueue> hasName =
                queue -> {
                    AdministeredQueue found = described(queue, protocols);
                    return found.protocol != null && found.description.name().equals(name);
                };
        return Optional.ofNullable(queues.find(tenant, name))
                .filter(hasName)
                .or(() -> all(queues, tenant).stream().filter(hasName).findAny())
                .orElse(null);
    }

    /** Returns the declared queues and the shared subscriptions of a tenant. */
    public static List<NamedQueue> all(QueueRegistry queues, TenantId tenant) {
        return queues.every().stream()
                .filter(it -> it.spec().tenant().equals(tenant))
                .filter(AdministeredQueue::isListed)
                .toList();
    }

    /**
     * Returns true if the caller may describe the queue. Rules use the name that its clients use.
     */
    public static boolean isVisible(AdminCall call, NamedQueue queue, RunningProtocols protocols) {
        return call.allows(
                Operation.DESCRIBE,
                ResourceType.QUEUE,
                described(queue, protocols).description.name());
    }

    public static boolean isListed(NamedQueue queue) {
        return !(queue instanceof TopicQueue) && !isInternal(queue.spec().name());
    }

    /** Returns true for the queue of an MQTT shared subscription, which is named as its filter. */
    public static boolean isShared(String name) {
        return name.startsWith("$share/");
    }

    private static boolean isInternal(String name) {
        return name.startsWith("$") && !isShared(name);
    }

    /** Returns true if the topic is the log of that stream. */
    static boolean isStreamOver(NamedQueue queue, Topic topic, RunningProtocols protocols) {
        return topic.name().equals(protocols.topicOfQueue(topic.tenant(), queue.spec().name()));
    }

    /** Returns the counts of a queue, or null if it has been deleted. Blocks. */
    public static @Nullable QueueCounts counts(NamedQueue queue) {
        return unlessDeleted(queue.knownCounts(Runnable::run));
    }

    /** Asks a queue how many of its messages are in a topic. The supplier waits for the answer. */
    static LongSupplier pendingIn(NamedQueue queue, Topic topic) {
        CompletionStage<Long> answer = queue.pendingIn(topic, Runnable::run);
        return () -> Objects.requireNonNullElse(unlessDeleted(answer), 0L);
    }

    private static <T> @Nullable T unlessDeleted(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RefusedException refused
                    && refused.refusal().reason() == Reason.UNKNOWN_RESOURCE) {
                return null;
            }
            throw failed;
        }
    }

    private static AdministeredQueue described(NamedQueue queue, RunningProtocols protocols) {
        QueueSpec spec = queue.spec();
        if (isShared(spec.name())) {
            return new AdministeredQueue(
                    queue,
                    null,
                    new Description(spec.name(), Map.of("type", "MQTT shared subscription")));
        }
        for (ProtocolQueues protocol : protocols.with(ProtocolQueues.class).values()) {
            Description description = protocol.describeQueue(spec.tenant(), spec.name());
            if (description != null) {
                return new AdministeredQueue(queue, protocol, description);
            }
        }
        return new AdministeredQueue(queue, null, new Description(spec.name(), Map.of()));
    }

    public boolean isShared() {
        return isShared(queue.spec().name());
    }

    /** Returns the messages that are waiting in the queue now. Blocks. */
    public WaitingMessages waiting() {
        return queue.waiting(Runnable::run).toCompletableFuture().join();
    }

    /**
     * Returns why and where a message was dead-lettered. Returns null if it is not a dead letter,
     * or if it is back in the queue that dead-lettered it.
     */
    public @Nullable Death deathOf(StoredMessage message) {
        Death death = protocol == null ? null : protocol.deathOf(message);
        return death == null || death.queue().equals(description.name()) ? null : death;
    }
}
