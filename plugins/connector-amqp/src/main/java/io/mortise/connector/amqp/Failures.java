// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;

import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Classifies failures of the RabbitMQ client as permanent or retriable. */
final class Failures {
    private static final Set<Integer> PERMANENT_CODES =
            Set.of(AMQP.ACCESS_REFUSED, AMQP.NOT_ALLOWED, AMQP.NOT_IMPLEMENTED);

    private Failures() {}

    /**
     * Returns a {@link RefusedException} if an operator must change permissions or settings, and a
     * {@link RetriableException} otherwise.
     */
    static Exception explain(Exception failure) {
        String text = text(failure);
        // RabbitMQ also answers ACCESS_REFUSED if the queue has an exclusive consumer.
        boolean lasting =
                failure instanceof AuthenticationFailureException
                        || (PERMANENT_CODES.contains(replyCode(failure))
                                && !text.contains("in exclusive use")
                                && !text.contains("limit ("));
        return lasting
                ? new RefusedException(Reason.INVALID_CONFIG, text)
                : new RetriableException(text, failure);
    }

    /** Returns the reply code with which RabbitMQ closed the channel or connection, or 0. */
    static int replyCode(Throwable failure) {
        return switch (reason(failure)) {
            case AMQP.Channel.Close close -> close.getReplyCode();
            case AMQP.Connection.Close close -> close.getReplyCode();
            default -> 0;
        };
    }

    /** Describes a failure, using RabbitMQ's reply text if there is one. */
    static String text(Throwable failure) {
        String text =
                switch (reason(failure)) {
                    case AMQP.Channel.Close close -> close.getReplyText();
                    case AMQP.Connection.Close close -> close.getReplyText();
                    case Throwable cause when cause.getMessage() != null -> cause.getMessage();
                    case TimeoutException _ -> "the request timed out";
                    default -> "the connection is lost";
                };
        return "RabbitMQ: " + text;
    }

    /** Returns the AMQP close method of a failure, or else its root cause. */
    private static Object reason(Throwable failure) {
        if (failure instanceof ShutdownSignalException signal && signal.getReason() != null) {
            return signal.getReason();
        }
        return failure.getCause() == null ? failure : reason(failure.getCause());
    }
}
