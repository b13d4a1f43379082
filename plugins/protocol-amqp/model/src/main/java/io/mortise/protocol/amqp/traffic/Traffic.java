// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** What the plugin has seen since it started. Any thread. */
public final class Traffic {
    private final Flow published = new Flow();
    private final Sizes sizes = new Sizes();
    private final Map<QueueType, Flow> byType = new EnumMap<>(QueueType.class);
    private final AtomicLongArray events = new AtomicLongArray(Event.values().length);

    /** Of the queue that a message was in. */
    public enum QueueType {
        CLASSIC,
        QUORUM,
        STREAM
    }

    /** What comes and goes. */
    public enum Event {
        /** A client has shown who it is. */
        LOGGED_IN,
        CONNECTION_OPENED,
        CONNECTION_CLOSED,
        CHANNEL_OPENED,
        CHANNEL_CLOSED,
        /** Somebody asked for it, whether it was there or not. */
        QUEUE_DECLARED,
        QUEUE_CREATED,
        QUEUE_DELETED
    }

    public Traffic() {
        for (QueueType type : QueueType.values()) {
            byType.put(type, new Flow());
        }
    }

    /** What came from publishers. */
    public Flow published() {
        return published;
    }

    /** How large that was. */
    public Sizes sizes() {
        return sizes;
    }

    /** What went to consumers, from queues of that type. */
    public Flow from(QueueType type) {
        return byType.getOrDefault(type, published);
    }

    public void count(Event event) {
        events.getAndIncrement(event.ordinal());
    }

    public long of(Event event) {
        return events.get(event.ordinal());
    }
}
