// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import java.util.concurrent.CompletionException;

/** Converts the broker's refusals to AMQP errors. */
public final class Refusals {
    private Refusals() {}

    /** Converts a refusal to a channel or connection error. */
    public static AmqpException error(Refusal refusal) {
        return new AmqpException(code(refusal), refusal.message());
    }

    /**
     * Converts the failure of a stage to an AMQP error. Unexpected failures are rethrown, wrapped.
     */
    public static AmqpException error(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof AmqpException error) {
            return error;
        } else if (cause instanceof RefusedException refused) {
            return error(refused.refusal());
        }
        throw new IllegalStateException(cause);
    }

    /** Returns true if a stage failed because the broker's queue does not exist. */
    public static boolean isMissingResource(Throwable failure) {
        return unwrap(failure) instanceof RefusedException refused
                && refused.refusal().reason() == Reason.UNKNOWN_RESOURCE;
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static ReplyCode code(Refusal refusal) {
        return switch (refusal.reason()) {
            case NOT_AUTHORIZED, NOT_AUTHENTICATED, BAD_CREDENTIALS -> ReplyCode.ACCESS_REFUSED;
            case UNKNOWN_TOPIC, UNKNOWN_RESOURCE -> ReplyCode.NOT_FOUND;
            case SHUTTING_DOWN -> ReplyCode.CONNECTION_FORCED;
            case UNSUPPORTED -> ReplyCode.NOT_IMPLEMENTED;
            default ->
                    switch (refusal.remedy()) {
                        case FIX_REQUEST -> ReplyCode.PRECONDITION_FAILED;
                        case RETRY_LATER, GO_ELSEWHERE -> ReplyCode.RESOURCE_ERROR;
                        case CALL_OPERATOR -> ReplyCode.INTERNAL_ERROR;
                    };
        };
    }
}
