// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.TopicQueue;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The dead-letter topics of one tenant's share groups, and their forwarders. Thread-safe. */
public final class DeadLetters implements AutoCloseable {
    private final ProtocolContext context;
    private final Map<String, DeadLetterTopic> topics = new ConcurrentHashMap<>();
    private final Map<TopicQueue, DeadLetterForwarder> forwarders = new ConcurrentHashMap<>();
    private boolean closed;

    DeadLetters(ProtocolContext context) {
        this.context = context;
    }

    /** Returns the dead-letter topic of a group, or null if it has none. */
    public @Nullable DeadLetterTopic topic(String group) {
        return topics.get(group);
    }

    /** Sets the dead-letter topic of a group. Null removes it. */
    public void setTopic(String group, @Nullable DeadLetterTopic topic) {
        topics.compute(group, (_, _) -> topic);
    }

    /** Starts forwarding the dead records of a queue, unless that has been started. */
    synchronized void forward(String group, TopicQueue queue) {
        if (!closed && !forwarders.containsKey(queue)) {
            var forwarder =
                    new DeadLetterForwarder(
                            context,
                            group,
                            queue,
                            () -> topic(group),
                            () -> forwarders.remove(queue));
            forwarders.put(queue, forwarder);
            forwarder.start();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        forwarders.values().stream()
                .map(DeadLetterForwarder::stop)
                .toList()
                .forEach(CompletableFuture::join);
    }
}
