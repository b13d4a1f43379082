// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.traffic;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** The plugin's traffic statistics since it started. Thread-safe. */
public final class Traffic {
    private final Flow published = new Flow();
    private final Sizes sizes = new Sizes();
    private final Map<QueueType, Flow> byType = new EnumMap<>(QueueType.class);
    private final AtomicLongArray events = new AtomicLongArray(Event.values().length);

    /** The queue types for which deliveries are counted separately. */
    public enum QueueType {
        CLASSIC,
        QUORUM,
        STREAM
    }

    /** The lifecycle events that are counted. */
    public enum Event {
        /** A client has authenticated. */
        LOGGED_IN,
        CONNECTION_OPENED,
        CONNECTION_CLOSED,
        CHANNEL_OPENED,
        CHANNEL_CLOSED,
        /** A client declared a queue, whether or not it existed. */
        QUEUE_DECLARED,
        QUEUE_CREATED,
        QUEUE_DELETED
    }

    public Traffic() {
        for (QueueType type : QueueType.values()) {
            byType.put(type, new Flow());
        }
    }

    /** Returns the counters of published messages. */
    public Flow published() {
        return published;
    }

    /** Returns the size histogram of published messages. */
    public Sizes sizes() {
        return sizes;
    }

    /** Returns the counters of deliveries from queues of a type. */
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
