// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.queue.QueueConsumer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A base for a fake {@link QueueConsumer} of a queue without a log, deadlines or a delivery limit.
 */
public interface QueueConsumerStub extends QueueConsumer {
    @Override
    default void lease(long tag, long token, long millis) {
        renew(tag, millis);
    }

    @Override
    default boolean active() {
        return true;
    }

    @Override
    default void giveBack(long tag) {
        release(tag);
    }

    @Override
    default boolean exclude(long tag, boolean failed) {
        return false;
    }

    @Override
    default boolean setNote(long tag, byte[] note) {
        return false;
    }

    @Override
    default void retryAfter(long tag, long millis, boolean failed) {
        throw new RefusedException(Reason.UNSUPPORTED, "this queue cannot delay a message");
    }

    @Override
    default void extendDeadlinesOnProgress() {}

    @Override
    default CompletionStage<Void> caughtUp() {
        return CompletableFuture.completedStage(null);
    }
}
