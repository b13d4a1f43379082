// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Tracing;

import org.jspecify.annotations.Nullable;

/**
 * A publisher that reports the messages of one connection to its meter and to tracing. Confined to
 * the connection's event loop.
 */
public record TracedPublisher(Publisher publisher, Tracing tracing, AmqpConnection connection)
        implements Publisher {
    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        count(message);
        publisher.publish(message, callback == null ? null : traced(message, callback));
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        count(message);
        publisher.publishAuthorized(message, traced(message, callback));
    }

    private void count(Message message) {
        connection
                .connection()
                .meter()
                .published(message.address(), message.payload().readableBytes());
    }

    private PublishCallback traced(Message message, PublishCallback callback) {
        return tracing.active()
                ? tracing.publishing(connection.peer(), message, callback)
                : callback;
    }

    @Override
    public Registration admitDelayed() {
        return publisher.admitDelayed();
    }

    @Override
    public boolean publishable() {
        return publisher.publishable();
    }

    @Override
    public void close() {
        publisher.close();
    }

    @Override
    public void skipStorageCheck() {
        publisher.skipStorageCheck();
    }
}
