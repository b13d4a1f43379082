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

/** What goes on when something was waited for, and how errors reach the client. */
final class Steps {
    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private Steps() {}

    /**
     * Reads nothing more from the connection until a stage has completed, then goes on.
     *
     * @param stage completes on the connection's loop
     * @param next not told if the channel was closed meanwhile
     */
    static <T> void then(
            ClientChannel channel, Method cause, CompletionStage<T> stage, Consumer<T> next) {
        ClientConnection connection = channel.connection();
        connection.pause(ClientConnection.WORKING);
        stage.whenComplete(
                (result, failure) ->
                        connection.goOn(
                                () -> {
                                    if (channel.isOpen()) {
                                        goOn(channel, cause, result, failure, next);
                                    }
                                }));
    }

    private static <T> void goOn(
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

    /** Ends the channel, or the connection if the error is one of those. */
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

    /** Ends the connection. */
    static void fail(ClientConnection connection, @Nullable Method cause, AmqpException error) {
        connection.loop().counters().connectionErrors().add(1);
        connection.close(error, cause);
    }
}
