// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.ReceivedMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * A link on which the broker receives. It grants credit, assembles deliveries and reports their
 * outcomes.
 */
final class ReceivingLink extends Link {
    /** The maximum of the link's credit and its deliveries without an outcome together. */
    private static final int WINDOW = 2048;

    private final int maxMessageBytes;
    private @Nullable Receiver receiver;
    private @Nullable IncomingDelivery partial;
    private int deliveryCount;
    private int credit;
    private int unanswered;

    /** The unanswered deliveries that the client has not settled. */
    private int awaitedOutcomes;

    /** The node behind the link's target. */
    interface Receiver {
        /**
         * Handles a complete delivery. It must be answered once, unless this method throws, which
         * rejects it.
         */
        void receive(IncomingDelivery delivery);

        /** Called when the link has ended. */
        default void close() {}
    }

    ReceivingLink(Session session, Attach request) {
        super(
                session,
                request,
                new Attach()
                        .setRole(Role.RECEIVER)
                        .setSource(request.getSource())
                        // The receiver decides this mode; the sender only states a wish (2.7.3).
                        .setReceiverSettleMode(ReceiverSettleMode.FIRST)
                        .setSenderSettleMode(request.getSenderSettleMode()));
        this.deliveryCount = (int) request.getInitialDeliveryCount();
        this.maxMessageBytes =
                services().settings().maxMessageBytes() + ReceivedMessage.MAX_DECODED_BYTES;
    }

    /** Accepts the client's attach. */
    void open(Terminus target, Receiver node) {
        answer().setTarget(target).setMaxMessageSize(maxMessageBytes);
        sendAnswer();
        receiver = node;
        if (publishes()) {
            session().countPublishers(1);
        }
        grantCredit();
    }

    private boolean publishes() {
        return receiver instanceof PublishReceiver;
    }

    /** Returns true if the client waits for the outcome of a message or of a commit. */
    boolean owesOutcomes() {
        return awaitedOutcomes > 0;
    }

    void grantCredit() {
        if (credit + unanswered <= WINDOW / 2
                && isAttached()
                && !(publishes() && connection().holdsPublishers())) {
            credit = WINDOW - unanswered;
            writeFlow();
        }
    }

    private void writeFlow() {
        session()
                .writeFlow(
                        new Flow()
                                .setHandle(handle())
                                .setDeliveryCount(Integer.toUnsignedLong(deliveryCount))
                                .setLinkCredit(credit));
    }

    @Override
    void onFlow(Flow flow) {
        if (flow.getEcho()) {
            writeFlow();
        }
    }

    void onTransfer(Transfer transfer, byte[] frame, int payloadStart) {
        if (isAttached()) {
            guard(() -> assemble(transfer, frame, payloadStart));
        }
        if (!isAttached()) {
            failTransaction(transfer.getState());
        }
    }

    private void failTransaction(@Nullable DeliveryState state) {
        connection()
                .transactions()
                .fail(
                        state,
                        new ConditionException(
                                LinkError.DETACH_FORCED,
                                "the link of one of its messages was detached"));
    }

    private void assemble(Transfer transfer, byte[] frame, int payloadStart) {
        IncomingDelivery delivery = partial;
        if (delivery == null) {
            checkFirst(transfer);
            delivery = new IncomingDelivery(connection(), transfer, frame, payloadStart);
            partial = delivery;
        } else if (transfer.hasDeliveryId() && (int) transfer.getDeliveryId() != delivery.id()) {
            throw ConditionException.invalid(
                    "a delivery began before the previous one was complete");
        } else {
            delivery.append(transfer, frame, payloadStart);
        }
        if (delivery.size() > maxMessageBytes) {
            throw new ConditionException(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "the message exceeds the max-message-size of " + maxMessageBytes + " bytes");
        }
        if (publishes()) {
            connection().countTransfer(frame.length);
        }
        if (transfer.getMore() && !transfer.getAborted()) {
            delivery.reserve(0);
            return;
        }
        partial = null;
        credit--;
        deliveryCount++;
        if (transfer.getAborted()) {
            delivery.releaseMemory();
            grantCredit();
            return;
        }
        unanswered++;
        awaitedOutcomes += delivery.isSettled() ? 0 : 1;
        try {
            requireNonNull(receiver).receive(delivery);
        } catch (ConditionException | AmqpException | RefusedException e) {
            reject(delivery, e);
        }
    }

    private void checkFirst(Transfer transfer) {
        if (credit == 0) {
            throw new ConditionException(
                    LinkError.TRANSFER_LIMIT_EXCEEDED, "the link has no credit");
        }
        if (!transfer.hasDeliveryId()) {
            throw ConditionException.invalid(
                    "the first transfer of a delivery needs a delivery-id");
        }
        if (transfer.getResume() || transfer.getMessageFormat() != 0) {
            throw ConditionException.notImplemented(
                    "resumed deliveries, and message formats other than 0");
        }
    }

    /** Releases a delivery's memory, and reports its outcome. */
    void settle(IncomingDelivery delivery, Outcome outcome) {
        delivery.releaseMemory();
        report(delivery, outcome);
    }

    /** Reports an outcome, which is provisional in a transaction. */
    void report(IncomingDelivery delivery, Outcome outcome) {
        unanswered--;
        if (!delivery.isSettled()) {
            awaitedOutcomes--;
            session()
                    .settleIncoming(
                            delivery.id(),
                            delivery.state() instanceof TransactionalState it
                                    ? new TransactionalState()
                                            .setTxnId(it.getTxnId())
                                            .setOutcome(outcome)
                                    : (DeliveryState) outcome);
        }
        grantCredit();
    }

    /**
     * Rejects a delivery, and prevents the commit of its transaction. A client that expects no
     * outcome learns of it by a detach.
     */
    void reject(IncomingDelivery delivery, Throwable failure) {
        delivery.releaseMemory();
        ConditionException error = ConditionException.of(failure);
        String fullQueue = error.fullQueue();
        if (fullQueue != null) {
            connection().connection().meter().refusedByFullQueue(fullQueue);
        } else {
            connection().connection().meter().refused(refusalOf(failure, error));
        }
        connection().transactions().fail(delivery.state(), error);
        report(delivery, new Rejected(error.toError()));
        if (delivery.isSettled()) {
            fail(error);
        }
    }

    private static Refusal refusalOf(Throwable failure, ConditionException error) {
        if (failure instanceof RefusedException refused) {
            return refused.refusal();
        }
        boolean denied = error.condition().equals(AmqpError.UNAUTHORIZED_ACCESS);
        return new Refusal(
                denied ? Reason.NOT_AUTHORIZED : Reason.INVALID_REQUEST,
                String.valueOf(error.getMessage()));
    }

    @Override
    void release(boolean orderly) {
        if (partial != null) {
            partial.releaseMemory();
            failTransaction(partial.state());
            partial = null;
        }
        if (publishes()) {
            session().countPublishers(-1);
        }
        if (receiver != null) {
            receiver.close();
        }
    }
}
