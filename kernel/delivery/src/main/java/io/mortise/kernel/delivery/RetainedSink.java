// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.Lock;

/** Keeps retained messages, with copies of its own. */
public interface RetainedSink {
    /**
     * Held from before a retained message is appended until it is {@link #placed}. So who is not
     * among a topic's live subscribers when it is appended finds it here.
     */
    Lock placing();

    /**
     * Returns a refusal if the address is new and there is no memory for it, else null. An empty
     * message needs memory too, because it is remembered for a while.
     */
    default @Nullable Refusal admit(TenantId tenant, Address address) {
        return null;
    }

    /**
     * Makes a message its address's retained one, or with an empty payload forgets that.
     *
     * @param message borrowed
     * @param partition of {@code topic}, where it went, at {@code offset}: of two messages of one
     *     address the later offset wins
     * @param epoch that the offset was given under: a later one's offsets are all later
     * @return its copy, which is not durable yet
     */
    Copy placed(
            Message message,
            Topic topic,
            int partition,
            int epoch,
            long offset,
            long timestampMillis);

    /** What is to be kept of a message. */
    interface Copy {
        /**
         * Makes it durable.
         *
         * @param turn of the loop that appended the message
         * @param callback told once, on the loop; null: nobody wants to know
         */
        void keep(LoopTurn turn, @Nullable PublishCallback callback);
    }
}
