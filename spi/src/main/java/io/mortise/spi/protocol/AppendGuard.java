// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.concurrent.CompletionStage;

/**
 * An ability of a {@link Protocol} on the active node. It sees each append that the same plugin has
 * made through an {@link AppendStream}, right before the offsets are assigned. The methods run on
 * an event loop of the kernel, and must not block.
 */
@ConsumerType
public interface AppendGuard {
    /**
     * Admits an append. The client's later ones wait until the stage completes.
     *
     * @param append has the batches that the client may write. Of their bytes, only the producer
     *     fields, the last offset delta and the transactional bit may be read
     */
    CompletionStage<? extends Permit> enter(AppendStream.Append append);

    /** The admission of one append. */
    @ConsumerType
    interface Permit {
        /** Returns the result with which a batch is refused, or null. */
        AppendStream.@Nullable Result check(AppendStream.Batch batch);

        /** Called when a batch has its offsets. */
        void appended(AppendStream.Batch batch);

        /** Called once, when all batches have offsets or are refused. */
        void leave();
    }
}
