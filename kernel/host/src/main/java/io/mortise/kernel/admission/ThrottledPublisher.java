// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import io.mortise.kernel.runtime.PluginResources;
import io.mortise.kernel.runtime.PublisherDecorator;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/** The publisher of an admitted client. Confined to the connection's event loop. */
final class ThrottledPublisher implements Publisher, PublisherDecorator {
    private final ClientThrottle throttle;
    private final Runnable onPublishable;
    private final Publisher publisher;
    private boolean open = true;

    /**
     * Opens a publisher.
     *
     * @param opener opens the underlying publisher with the callback for the end of backpressure
     */
    ThrottledPublisher(
            ClientThrottle throttle, Runnable onPublishable, Function<Runnable, Publisher> opener) {
        this.throttle = throttle;
        this.onPublishable = onPublishable;
        this.publisher = opener.apply(new BackpressureEnd());
    }

    boolean isOpen() {
        return open;
    }

    /** Calls the protocol back if neither the rate nor the broker holds the client up. */
    void notifyIfPublishable() {
        if (open && publishable()) {
            onPublishable.run();
        }
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        if (throttle.admit(message, callback)) {
            publisher.publish(message, callback);
        }
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        if (throttle.admit(message, callback)) {
            publisher.publishAuthorized(message, callback);
        }
    }

    /** The rate refuses nothing here, because a client cannot pause within its commit. */
    @Override
    public Publisher admitTransactional(Message message) {
        throttle.requireAdmitted();
        throttle.charge(message);
        return publisher;
    }

    @Override
    public void skipStorageCheck() {
        publisher.skipStorageCheck();
    }

    @Override
    public Registration admitDelayed() {
        return publisher.admitDelayed();
    }

    @Override
    public boolean publishable() {
        return publisher.publishable() && throttle.isPublishable();
    }

    @Override
    public void close() {
        open = false;
        publisher.close();
    }

    private final class BackpressureEnd implements Runnable, PluginResources.Wrapper {
        @Override
        public void run() {
            notifyIfPublishable();
        }

        @Override
        public Object wrapped() {
            return onPublishable;
        }
    }
}
