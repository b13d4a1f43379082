// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.spi.broker.Partition;

import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** The start position of a stream consumer, from the argument {@code x-stream-offset}. */
public sealed interface StreamStart {
    String ARGUMENT = "x-stream-offset";

    /** Starts at the oldest message. */
    record First() implements StreamStart {}

    /** Starts at the newest message. */
    record Last() implements StreamStart {}

    /** Starts at the next message that is published. */
    record Next() implements StreamStart {}

    /** Starts at an offset, clamped to the range of the log. */
    record Offset(long offset) implements StreamStart {}

    /** Starts at the first message whose timestamp is at or after the given time. */
    record Since(long wallMillis) implements StreamStart {}

    /**
     * Parses the argument.
     *
     * @throws AmqpException PRECONDITION_FAILED if its value is invalid
     */
    static StreamStart of(FieldTable arguments, long nowMillis, String queue) {
        FieldValue value = arguments.get(ARGUMENT);
        return switch (value == null ? null : value.value()) {
            case null -> new Next();
            case String text when text.equals("first") -> new First();
            case String text when text.equals("last") -> new Last();
            case String text when text.equals("next") -> new Next();
            case Long offset when offset >= 0 -> new Offset(offset);
            case Instant time -> new Since(TimeUnit.SECONDS.toMillis(time.getEpochSecond()));
            case String _ when StreamArguments.ageMillis(value) >= 0 ->
                    new Since(nowMillis - StreamArguments.ageMillis(value));
            default ->
                    throw new AmqpException(
                            ReplyCode.PRECONDITION_FAILED,
                            "invalid arg '" + ARGUMENT + "' for " + queue + ": " + value.value());
        };
    }

    /**
     * Passes the start offset to the callback on {@code loop}, possibly before this call returns.
     */
    default void find(Partition log, Executor loop, LongConsumer told) {
        long first = log.logStartOffset();
        long end = Math.max(first, log.lastStableOffset());
        switch (this) {
            case First() -> told.accept(first);
            case Last() -> told.accept(Math.max(first, end - 1));
            case Next() -> told.accept(end);
            case Offset(long offset) -> told.accept(Math.clamp(offset, first, end));
            case Since(long millis) ->
                    log.offsetForTimestamp(
                            millis,
                            loop,
                            (offset, _, _, _) -> told.accept(offset < 0 ? end : offset));
        }
    }
}
