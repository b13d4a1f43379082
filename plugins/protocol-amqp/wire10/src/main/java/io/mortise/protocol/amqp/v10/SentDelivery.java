// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.v10.message.Modification;
import io.mortise.spi.transaction.Transaction;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.Nullable;

/** A message that was sent to the client, until its outcome has taken effect. */
final class SentDelivery {
    /** The outcome of a message that its consumer may have seen, but has not processed. */
    static final Modified FAILED = new Modified(true, false);

    private final SendingLink link;
    private final long id;
    private final long queueTag;
    private boolean settledByClient;
    private boolean rolledBack;
    private boolean finished;

    /**
     * The outcome that takes effect when its transaction commits, or null outside a transaction.
     */
    private @Nullable Outcome pending;

    SentDelivery(SendingLink link, long id, long queueTag) {
        this.link = link;
        this.id = id;
        this.queueTag = queueTag;
    }

    SendingLink link() {
        return link;
    }

    long id() {
        return id;
    }

    boolean isInTransaction() {
        return pending != null;
    }

    /** Returns true if a transaction that had an outcome for this message was rolled back. */
    boolean wasRolledBack() {
        return rolledBack;
    }

    /**
     * Applies an outcome, or adds it to the transaction that the state names.
     *
     * @param given null for the link's default outcome
     */
    void onDisposition(@Nullable Outcome given, boolean settled, @Nullable DeliveryState state) {
        settledByClient |= settled;
        if (finished || pending != null) {
            return;
        }
        Outcome outcome = given == null ? link.defaultOutcome() : given;
        if (outcome instanceof Modified modified) {
            link.source().annotate(queueTag, Modification.of(modified, 0).annotations());
        }
        if (state instanceof TransactionalState transactional) {
            link.connection().transactions().get(transactional.getTxnId()).add(this);
            pending = outcome;
        } else {
            finish(outcome);
        }
    }

    /**
     * Adds the acknowledgement to a transaction that is about to commit. Other outcomes are applied
     * afterwards.
     */
    void prepare(Transaction transaction) {
        if (pending instanceof Accepted) {
            link.source().acknowledge(transaction, queueTag);
        }
    }

    void committed() {
        finish(requireNonNull(pending));
    }

    void commitFailed() {
        rolledBack = true;
        finish(FAILED);
    }

    /**
     * Returns the message to its queue. An unsettled message stays with its consumer (AMQP 1.0,
     * 4.4.4).
     */
    void rolledBack() {
        pending = null;
        rolledBack = true;
        if (settledByClient || !link.isAttached()) {
            finish(FAILED);
        }
    }

    /**
     * Applies an outcome. A client that waits for the settlement gets it when the outcome is
     * durable.
     */
    void finish(Outcome outcome) {
        finished = true;
        link.source().settle(queueTag, outcome);
        if (rolledBack && !(outcome instanceof Accepted)) {
            link.source().rolledBack(queueTag);
        }
        if (!settledByClient && link.isAttached()) {
            link.source()
                    .settled()
                    .thenRun(
                            () ->
                                    link.session()
                                            .write(
                                                    Session.settlement(
                                                            Role.SENDER,
                                                            (int) id,
                                                            (DeliveryState) outcome)));
        }
        link.finished(this);
    }
}
