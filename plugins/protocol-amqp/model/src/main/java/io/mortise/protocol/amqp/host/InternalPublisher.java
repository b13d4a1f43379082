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
 * Publishes messages on behalf of the broker, on its own serial executor (the lane). Opening is
 * retried until the broker is ready. Apart from construction, it is used only on the lane.
 */
final class InternalPublisher {
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String LOCAL = "127.0.0.1";

    private final Messages messages;
    private final Scheduler scheduler;
    private final SerialExecutor lane;
    private final Principal broker;
    private final Events events;
    private @Nullable Publisher publisher;
    private boolean closed;

    /** Callbacks for the owner of the publisher, invoked on the lane. */
    interface Events {
        /** Called when the publisher is open and the broker has recovered its state. */
        void opened();

        /** Called when the publisher accepts messages again after backpressure. */
        void resumed();
    }

    InternalPublisher(TenantId tenant, Messages messages, Scheduler scheduler, Events events) {
        this.messages = messages;
        this.scheduler = scheduler;
        this.lane = new SerialExecutor(scheduler::execute);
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

    /** Returns true if the publisher is open. */
    boolean isOpen() {
        return publisher != null;
    }

    /** Returns true if the publisher is open and applies no backpressure. */
    boolean takes() {
        return publisher != null && publisher.publishable();
    }

    /** Returns the underlying publisher, which must be open. */
    Publisher publisher() {
        return Objects.requireNonNull(publisher, "the internal publisher is not open");
    }

    /** Closes the publisher permanently. */
    void close() {
        closed = true;
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
    }
}
