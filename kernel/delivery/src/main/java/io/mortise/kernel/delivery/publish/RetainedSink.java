// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.Lock;

/** Stores its own copies of retained messages. */
public interface RetainedSink {
    /**
     * Returns the lock that is held from before a retained message is appended until {@link
     * #placed} returns. This ensures that a subscriber that misses the live message finds the
     * retained one.
     */
    Lock placing();

    /**
     * Returns a refusal if the address is new and there is no memory for it, or if the message adds
     * to a quota that is reached, otherwise null. An empty message also needs memory, because the
     * deletion is remembered for a while.
     *
     * @param message the borrowed message
     * @param exempt true if only a full heap may refuse the message
     */
    default @Nullable Refusal admit(
            TenantId tenant, Address address, Message message, boolean exempt) {
        return null;
    }

    /**
     * Sets the retained message of an address, or deletes it if the payload is empty. Of two
     * messages for one address, the one with the higher offset wins.
     *
     * @param message the borrowed message
     * @param partition the partition of {@code topic} to which the message was appended at {@code
     *     offset}
     * @param epoch the leader epoch of the append; all offsets of a later epoch count as later
     * @return the copy of the message, which is not durable yet
     */
    Copy placed(
            Message message,
            Topic topic,
            int partition,
            int epoch,
            long offset,
            long timestampMillis);

    /**
     * Retains the state that a bridge reports, in memory only.
     *
     * @param message the borrowed message
     * @return a refusal if a limit is reached, otherwise null
     */
    default @Nullable Refusal retainBridgeState(TenantId tenant, Message message) {
        return new Refusal(Reason.UNSUPPORTED, "states of bridges are not retained");
    }

    /** The copy of a retained message that is to be stored. */
    interface Copy {
        /**
         * Makes the copy durable.
         *
         * @param turn belongs to the event loop that appended the message
         * @param callback called once on that event loop; may be null
         */
        void keep(LoopTurn turn, @Nullable PublishCallback callback);
    }
}
