// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.testing.stubs.PublisherStub;

import org.jspecify.annotations.Nullable;

/** A broker that takes messages or not, as it is told. */
final class TestPublisher implements PublisherStub {
    private boolean publishable = true;

    void publishable(boolean now) {
        publishable = now;
    }

    @Override
    public boolean publishable() {
        return publishable;
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        message.payload().release();
        if (callback != null) {
            callback.completed(null);
        }
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        publish(message, callback);
    }

    @Override
    public void close() {}
}
