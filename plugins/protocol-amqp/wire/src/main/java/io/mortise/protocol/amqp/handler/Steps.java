// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Continues a method after an asynchronous step, and reports errors to the client. */
final class Steps {
    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private Steps() {}

    /**
     * Pauses reading from the connection until a stage completes, then continues with its result.
     *
     * @param stage may complete on any thread
     * @param next not called if the channel was closed in the meantime
     */
    static <T> void then(
            ClientChannel channel, Method cause, CompletionStage<T> stage, Consumer<T> next) {
        ClientConnection connection = channel.connection();
        connection.pause(ClientConnection.WORKING);
        stage.whenComplete(
                (result, failure) -> {
                    Runnable step =
                            () -> {
                                if (channel.isOpen()) {
                                    resume(channel, cause, result, failure, next);
                                }
                            };
                    var loop = connection.loop().executor();
                    if (loop.inEventLoop()) {
                        connection.resume(step);
                    } else {
                        loop.execute(() -> connection.resume(step));
                    }
                });
    }

    private static <T> void resume(
            ClientChannel channel,
            Method cause,
            T result,
            @Nullable Throwable failure,
            Consumer<T> next) {
        try {
            if (failure != null) {
                throw Refusals.error(failure);
            }
            next.accept(result);
        } catch (AmqpException e) {
            fail(channel, cause, e);
        } catch (RuntimeException e) {
            channel.connection().broken(e);
        }
    }

    /** Closes the channel, or the whole connection for a connection-level error. */
    static void fail(ClientChannel channel, @Nullable Method cause, AmqpException error) {
        ClientConnection connection = channel.connection();
        if (error.code().closesConnection()) {
            fail(connection, cause, error);
            return;
        }
        LOG.debug("{}, channel {}: {}", connection, channel.number(), error.replyText());
        connection.loop().counters().channelErrors().add(1);
        channel.close(error, cause);
    }

    /** Closes the connection with an error. */
    static void fail(ClientConnection connection, @Nullable Method cause, AmqpException error) {
        connection.loop().counters().connectionErrors().add(1);
        connection.close(error, cause);
    }
}
