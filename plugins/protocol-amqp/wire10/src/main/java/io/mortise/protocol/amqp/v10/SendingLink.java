// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A link on which the broker sends, within the credit that the client grants (AMQP 1.0, 2.6.7). */
final class SendingLink extends Link {
    private final boolean presettled;
    private final long maxMessageBytes;
    private final Set<SentDelivery> unsettled = new LinkedHashSet<>();
    private @Nullable MessageSource source;
    private Outcome defaultOutcome = SentDelivery.FAILED;
    private int deliveryCount;
    private long credit;
    private boolean draining;
    private boolean refreshScheduled;
    private boolean probing;

    /**
     * Counts the flows, deliveries and declined offers, each of which can outdate a probe of a
     * drain.
     */
    private int changes;

    private boolean blocked;

    SendingLink(Session session, Attach request) {
        super(
                session,
                request,
                new Attach()
                        .setRole(Role.SENDER)
                        .setTarget(request.<Terminus>getTarget())
                        .setInitialDeliveryCount(0)
                        .setReceiverSettleMode(request.getReceiverSettleMode())
                        .setSenderSettleMode(request.getSenderSettleMode()));
        this.presettled = request.getSenderSettleMode() == SenderSettleMode.SETTLED;
        long limit =
                request.getMaxMessageSize() == null ? 0 : request.getMaxMessageSize().longValue();
        this.maxMessageBytes = limit <= 0 ? Long.MAX_VALUE : limit;
    }

    /** Accepts the client's attach. A message without an outcome always returns to its queue. */
    void open(Source terminus, MessageSource node) {
        source = node;
        if (terminus.getDefaultOutcome() instanceof Released released) {
            defaultOutcome = released;
        }
        answer().setSource(terminus.setDefaultOutcome(defaultOutcome));
        sendAnswer();
    }

    MessageSource source() {
        return requireNonNull(source);
    }

    boolean isPresettled() {
        return presettled;
    }

    Outcome defaultOutcome() {
        return defaultOutcome;
    }

    long credit() {
        return credit;
    }

    int unsettled() {
        return unsettled.size();
    }

    @Nullable ConsumerState describe() {
        return isAttached() ? source().describe() : null;
    }

    void checkRights() {
        if (isAttached()) {
            guard(source()::checkRights);
            refreshLater();
        }
    }

    @Override
    void onFlow(Flow flow) {
        if (flow.getProperties() != null
                && flow.getProperties().get(Symbol.valueOf("txn-id")) != null) {
            fail(ConditionException.notImplemented("transactional acquisition"));
            return;
        }
        if (flow.hasLinkCredit()) {
            credit =
                    OutgoingWindow.remaining(
                            flow.getLinkCredit(),
                            deliveryCount,
                            flow.hasDeliveryCount() ? flow.getDeliveryCount() : 0);
        }
        draining = flow.getDrain();
        changes++;
        if (flow.getEcho() && !draining) {
            writeFlow();
        }
        refreshLater();
    }

    private void writeFlow() {
        session()
                .writeFlow(
                        new Flow()
                                .setHandle(handle())
                                .setDeliveryCount(Integer.toUnsignedLong(deliveryCount))
                                .setLinkCredit(credit)
                                .setDrain(draining));
    }

    /**
     * Returns true if a message can be sent now. Otherwise the source is refreshed when that may
     * have changed.
     */
    boolean canSend() {
        if (credit == 0 || !isAttached()) {
            return false;
        }
        if (session().outgoing().isOpen()
                && connection().outbox().isWritable()
                && !connection().quota().holdsDeliveries()
                && !session().unsettled().isFull()) {
            return true;
        }
        block();
        session().resumeLater(this);
        return false;
    }

    /**
     * Records that a message is available but cannot be sent, so that no drain ends before the next
     * refresh.
     */
    void block() {
        blocked = true;
        changes++;
    }

    /**
     * Sends a message after {@link #canSend} has returned true.
     *
     * @param message taken
     * @param tag the source's number of the message
     * @throws ConditionException if the message is too large for the client
     */
    void send(ByteBuf message, long tag) {
        int size = message.readableBytes();
        if (size > maxMessageBytes) {
            message.release();
            throw new ConditionException(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "the next message has %s bytes, and the link's max-message-size is %s"
                            .formatted(size, maxMessageBytes));
        }
        long id = session().unsettled().nextId();
        if (!presettled) {
            var delivery = new SentDelivery(this, id, tag);
            unsettled.add(delivery);
            session().unsettled().add(delivery);
        }
        credit--;
        deliveryCount++;
        changes++;
        session()
                .outgoing()
                .send(
                        new Transfer()
                                .setHandle(handle())
                                .setDeliveryId(Integer.toUnsignedLong((int) id))
                                .setDeliveryTag(ByteBuffer.allocate(Long.BYTES).putLong(id).array())
                                .setMessageFormat(0)
                                .setSettled(presettled),
                        message);
        if (draining && credit == 0) {
            refreshLater();
        }
    }

    /** Forgets a delivery whose outcome has taken effect. */
    void finished(SentDelivery delivery) {
        if (session().unsettled().isFull()) {
            session().resumeWaiting();
        }
        unsettled.remove(delivery);
        session().unsettled().remove(delivery);
        if (isAttached()) {
            refreshLater();
        } else if (unsettled.isEmpty()) {
            source().close();
        }
    }

    /** Refreshes the source once, after the frames that have been read. */
    void refreshLater() {
        if (!refreshScheduled) {
            refreshScheduled = true;
            connection().executor().execute(() -> connection().guard(this::refresh));
        }
    }

    private void refresh() {
        refreshScheduled = false;
        if (isAttached()) {
            blocked = false;
            guard(source()::refresh);
            drain(false);
        }
    }

    /**
     * Continues a drain. The remaining credit is used up only after a probe in which nothing has
     * changed, because the source had no message for the link during that whole time.
     *
     * @param exhausted whether such a probe has just ended
     */
    private void drain(boolean exhausted) {
        if (!draining || !isAttached()) {
            return;
        }
        if (session().outgoing().hasRemainder()) {
            session().resumeLater(this);
        } else if (credit == 0 || exhausted) {
            deliveryCount += (int) credit;
            credit = 0;
            writeFlow();
            draining = false;
            refreshLater();
        } else if (!probing && !blocked && !refreshScheduled) {
            probing = true;
            int before = changes;
            source().caughtUp()
                    .whenCompleteAsync(
                            (_, _) -> {
                                probing = false;
                                drain(changes == before);
                            },
                            connection().executor());
        }
    }

    /** Returns the unsettled messages, oldest first. Those of a transaction wait for its end. */
    @Override
    void release(boolean orderly) {
        session().forget(this);
        if (source == null) {
            return;
        }
        source.stop();
        if (unsettled.isEmpty()) {
            source.close();
        }
        for (SentDelivery delivery : List.copyOf(unsettled)) {
            if (!delivery.isInTransaction()) {
                delivery.finish(outcomeAtEnd(delivery, orderly));
            }
        }
    }

    /**
     * A client that closes normally has had the chance to report each failure. Its other messages
     * may only have been prefetched, and must not use up a queue's delivery limit.
     */
    private Outcome outcomeAtEnd(SentDelivery delivery, boolean orderly) {
        if (!orderly) {
            return SentDelivery.FAILED;
        }
        return delivery.wasRolledBack() ? defaultOutcome : Released.getInstance();
    }
}
