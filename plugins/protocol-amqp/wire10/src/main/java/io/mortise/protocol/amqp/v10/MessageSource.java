// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.spi.transaction.Transaction;

import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/**
 * The node behind the source of a {@link SendingLink}. The defaults are those of a node whose
 * messages are not consumed.
 */
interface MessageSource {
    /** Adapts to the link's credit, and offers messages again if the link has declined one. */
    void refresh();

    /**
     * Completes on the event loop when the link has been offered the available messages, or has
     * declined one.
     */
    CompletionStage<Void> caughtUp();

    /** Stops offering messages. Those that were sent can still be settled. */
    void stop();

    /** Called after {@link #stop}, once all messages are settled. */
    default void close() {}

    /** Adds annotations to an unsettled message, or throws if they exceed a limit. */
    default void annotate(long tag, FieldTable annotations) {
        if (!annotations.isEmpty()) {
            throw ConditionException.notImplemented(
                    "annotations in the outcome of a message that is not consumed");
        }
    }

    default void settle(long tag, Outcome outcome) {}

    /** Called after {@link #settle} for a message whose transaction has not taken effect. */
    default void rolledBack(long tag) {}

    /** Completes on the event loop when the earlier settlements are durable. */
    default CompletionStage<Void> settled() {
        return Link.DONE;
    }

    default void acknowledge(Transaction transaction, long tag) {}

    /** Throws if the client may no longer read the node. */
    default void checkRights() {}

    /** Describes the consumer, or returns null if the link does not count as one. */
    default @Nullable ConsumerState describe() {
        return null;
    }
}
