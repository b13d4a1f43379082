// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Combines several confirmations into one callback, which receives the first refusal, or null if
 * there was none. Confined to one event loop.
 */
final class Confirmations {
    private final Consumer<@Nullable Refusal> all;
    private int missing;
    private @Nullable Refusal first;

    /**
     * Creates a combined confirmation.
     *
     * @param missing the number of confirmations to wait for; if 0, {@code all} is scheduled on the
     *     loop immediately
     */
    Confirmations(Executor loop, int missing, Consumer<@Nullable Refusal> all) {
        this.missing = missing;
        this.all = all;
        if (missing == 0) {
            loop.execute(() -> all.accept(null));
        }
    }

    void completed(@Nullable Refusal refusal) {
        first = first == null ? refusal : first;
        missing--;
        if (missing == 0) {
            all.accept(first);
        }
    }
}
