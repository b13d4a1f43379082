// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.concurrent.CompletionException;

/**
 * An AMQP 1.0 error that is reported to the client. It has no stack trace because it is not a
 * broker fault.
 */
public final class ConditionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final int MAX_DESCRIPTION_BYTES = 380;

    private final transient Symbol condition;

    private final @Nullable String fullQueue;

    public ConditionException(Symbol condition, String description) {
        this(condition, description, null);
    }

    private ConditionException(Symbol condition, String description, @Nullable String fullQueue) {
        super(description, null, false, false);
        this.condition = condition;
        this.fullQueue = fullQueue;
    }

    /** Returns the error for a message that a full queue refuses. */
    public static ConditionException queueFull(String queue) {
        return new ConditionException(
                AmqpError.RESOURCE_LIMIT_EXCEEDED, "queue '" + queue + "' is full", queue);
    }

    /** Returns the name of the full queue that has caused this error, or null. */
    public @Nullable String fullQueue() {
        return fullQueue;
    }

    /** Returns an error with the same {@link #fullQueue}. */
    public ConditionException reworded(Symbol otherCondition, String description) {
        return new ConditionException(otherCondition, description, fullQueue);
    }

    /** Returns the error for a feature that the broker does not have. */
    public static ConditionException notImplemented(String feature) {
        return new ConditionException(AmqpError.NOT_IMPLEMENTED, "not supported: " + feature);
    }

    /** Returns the error for an invalid field of a frame or message. */
    public static ConditionException invalid(String description) {
        return new ConditionException(AmqpError.INVALID_FIELD, description);
    }

    /**
     * Converts a refusal or an error of the shared code. Unexpected failures are rethrown, wrapped.
     */
    public static ConditionException of(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof ConditionException known) {
            return known;
        }
        AmqpException error = Refusals.error(cause);
        Reason reason = cause instanceof RefusedException it ? it.refusal().reason() : null;
        Symbol condition =
                switch (reason) {
                    case QUOTA_EXCEEDED -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
                    case IN_USE -> AmqpError.RESOURCE_LOCKED;
                    case null, default -> condition(error.code());
                };
        return new ConditionException(condition, String.valueOf(error.getMessage()));
    }

    /** Returns the cause of a stage's failure. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
    }

    private static Symbol condition(ReplyCode code) {
        return switch (code) {
            case ACCESS_REFUSED -> AmqpError.UNAUTHORIZED_ACCESS;
            case NOT_FOUND, NO_ROUTE, NO_CONSUMERS, INVALID_PATH -> AmqpError.NOT_FOUND;
            case RESOURCE_LOCKED -> AmqpError.RESOURCE_LOCKED;
            case PRECONDITION_FAILED -> AmqpError.PRECONDITION_FAILED;
            case CONTENT_TOO_LARGE, RESOURCE_ERROR -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
            case CONNECTION_FORCED -> ConnectionError.CONNECTION_FORCED;
            case FRAME_ERROR, UNEXPECTED_FRAME -> ConnectionError.FRAMING_ERROR;
            case SYNTAX_ERROR -> AmqpError.DECODE_ERROR;
            case COMMAND_INVALID, CHANNEL_ERROR, NOT_ALLOWED -> AmqpError.NOT_ALLOWED;
            case NOT_IMPLEMENTED -> AmqpError.NOT_IMPLEMENTED;
            case INTERNAL_ERROR -> AmqpError.INTERNAL_ERROR;
        };
    }

    public Symbol condition() {
        return condition;
    }

    /** Returns the error with a description that fits the smallest frame. */
    public ErrorCondition toError() {
        CharBuffer text = CharBuffer.wrap(String.valueOf(getMessage()));
        UTF_8.newEncoder().encode(text, ByteBuffer.allocate(MAX_DESCRIPTION_BYTES), true);
        return new ErrorCondition(condition, text.flip().toString());
    }
}
