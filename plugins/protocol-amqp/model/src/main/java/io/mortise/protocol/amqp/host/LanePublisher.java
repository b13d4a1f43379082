// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Publishes for the broker itself, on a lane of its own. Tries to open until the broker is ready
 * for it. Everything but the constructor is used on the lane.
 */
final class LanePublisher {
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String LOCAL = "127.0.0.1";

    private final Messages messages;
    private final Scheduler scheduler;
    private final Lane lane;
    private final Principal broker;
    private final Events events;
    private @Nullable Publisher publisher;
    private boolean closed;

    /** Who uses it. On the lane. */
    interface Events {
        /** It publishes from now on; whatever the broker keeps is known. */
        void opened();

        /** It takes messages again. */
        void resumed();
    }

    LanePublisher(TenantId tenant, Messages messages, Scheduler scheduler, Events events) {
        this.messages = messages;
        this.scheduler = scheduler;
        this.lane = new Lane(scheduler::execute);
        this.broker = Principal.ofBroker(tenant);
        this.events = events;
    }

    Executor lane() {
        return lane;
    }

    void open() {
        if (closed) {
            return;
        }
        try {
            publisher = messages.publisher(broker, LOCAL, lane, events::resumed);
        } catch (RefusedException notReady) {
            scheduler.schedule(() -> lane.execute(this::open), AGAIN_NANOS);
            return;
        }
        events.opened();
    }

    /** Whether it is open. */
    boolean isOpen() {
        return publisher != null;
    }

    /** Whether more messages are welcome. */
    boolean takes() {
        return publisher != null && publisher.publishable();
    }

    /** What takes messages, while it is open. */
    Publisher publisher() {
        return Objects.requireNonNull(publisher, "not open");
    }

    /** Closes it for good. */
    void close() {
        closed = true;
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
    }
}
