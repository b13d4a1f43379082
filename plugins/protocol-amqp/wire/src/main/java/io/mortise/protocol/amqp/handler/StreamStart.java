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

/** Where a consumer of a stream begins: the argument {@code x-stream-offset}. */
sealed interface StreamStart {
    String ARGUMENT = "x-stream-offset";

    /** With the first message there is. */
    record First() implements StreamStart {}

    /** With the last message there is. */
    record Last() implements StreamStart {}

    /** With what comes from now on. */
    record Next() implements StreamStart {}

    /** At an offset, or at the end of the log that is nearer. */
    record Offset(long offset) implements StreamStart {}

    /** With the first message that is not older. */
    record Since(long wallMillis) implements StreamStart {}

    /**
     * Reads the argument.
     *
     * @throws AmqpException PRECONDITION_FAILED: it says none of these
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

    /** Tells the offset, on {@code loop}, perhaps within this call. */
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
