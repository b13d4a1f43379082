// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Removes the {@link CompletionException} in which a stage wraps its failure. */
public final class Stages {
    private Stages() {}

    /** Returns the exception with which a stage was failed. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Returns true if a stage was refused for this reason. */
    public static boolean isRefusal(Throwable failure, Reason reason) {
        return cause(failure) instanceof RefusedException refused
                && refused.refusal().reason() == reason;
    }

    /**
     * Waits for a stage.
     *
     * @throws RefusedException if the stage was refused
     * @throws CompletionException if it failed otherwise
     */
    public static <T extends @Nullable Object> T join(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RefusedException refused ? refused : failed;
        }
    }
}
