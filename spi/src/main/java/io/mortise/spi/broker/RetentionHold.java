// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Registration;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Registers with retention that a reader needs a partition's records from a given offset on.
 * Closing the hold ends it. Holds are kept only in memory and must be registered again after a
 * restart. Methods may be called from any thread.
 */
@ProviderType
public interface RetentionHold extends Registration {
    /**
     * Declares that the records below {@code offset} are no longer needed. A hold never moves
     * backwards.
     */
    void moveTo(long offset);

    /** Determines what happens when retention reaches records that are held. */
    enum Policy {
        /** Retention waits for the hold to move, regardless of how much data accumulates. */
        PIN,
        /** Retention deletes the records, and the holder is notified of the range that it lost. */
        DROP_OLDEST,
        /** Retention waits until the holder has copied the records that it needs elsewhere. */
        RESCUE
    }

    /** The owner of a hold, which is notified when held records are deleted. */
    @ConsumerType
    interface Holder {
        /**
         * Notifies the holder about the records from {@code from} (inclusive) to {@code to}
         * (exclusive). Called on a background thread. The hold moves to {@code to} automatically.
         *
         * <p>With {@code DROP_OLDEST}, or with any policy after an explicit deletion of records,
         * the records are already deleted and the kernel does not wait for the returned stage.
         *
         * <p>With {@code RESCUE}, retention deletes the records once the stage completes. If the
         * stage fails, this method is called again.
         */
        CompletionStage<Void> leaves(Partition partition, long from, long to);
    }
}
