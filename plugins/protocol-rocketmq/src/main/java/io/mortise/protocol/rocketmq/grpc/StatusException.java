// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.Refusals;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.MalformedMessageException;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;

import java.util.concurrent.CompletionException;

/**
 * Ends a request with a RocketMQ status code. It has no stack trace, because it does not indicate a
 * bug.
 */
final class StatusException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    StatusException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    static void require(boolean condition, Code code, String message) {
        if (!condition) {
            throw new StatusException(code, message);
        }
    }

    /** Converts a failure to the status that is sent to the client. */
    static Status statusOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return switch (cause) {
            case StatusException own -> new Status(own.code, own.getMessage());
            case MalformedMessageException broken ->
                    new Status(Code.BAD_REQUEST, broken.getMessage());
            default -> statusOf(Refusals.of(cause));
        };
    }

    /** Returns true if an exception is a bug, and not the refusal of a request. */
    static boolean isUnexpected(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return !(cause instanceof StatusException
                || cause instanceof MalformedMessageException
                || cause instanceof RefusedException);
    }

    static Status statusOf(Refusal refusal) {
        Code code =
                switch (refusal.reason()) {
                    case INVALID_TOPIC_NAME -> Code.ILLEGAL_TOPIC;
                    case UNKNOWN_TOPIC -> Code.TOPIC_NOT_FOUND;
                    case UNKNOWN_RESOURCE -> Code.CONSUMER_GROUP_NOT_FOUND;
                    case TOO_LARGE -> Code.MESSAGE_BODY_TOO_LARGE;
                    case CORRUPT -> Code.MESSAGE_CORRUPTED;
                    case OFFSET_OUT_OF_RANGE -> Code.ILLEGAL_OFFSET;
                    case BAD_CREDENTIALS, NOT_AUTHENTICATED -> Code.UNAUTHORIZED;
                    case NOT_AUTHORIZED -> Code.FORBIDDEN;
                    case UNSUPPORTED -> Code.UNSUPPORTED;
                    case BUSY, QUOTA_EXCEEDED -> Code.TOO_MANY_REQUESTS;
                    default ->
                            refusal.remedy() == Remedy.FIX_REQUEST
                                    ? Code.BAD_REQUEST
                                    : Code.INTERNAL_SERVER_ERROR;
                };
        return new Status(code, refusal.message());
    }
}
