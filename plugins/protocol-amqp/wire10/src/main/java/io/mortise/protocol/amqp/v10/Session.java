// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.session.ChannelFlow;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.spi.Registration;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SessionError;
import org.apache.qpid.protonj2.types.transport.Transfer;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A session with its links and its incoming window (AMQP 1.0, 2.5). The broker answers with the
 * client's own channel numbers and handles.
 */
final class Session {
    private static final int MAX_LINKS = 10_000;

    /** The open window in frames. Link credit is the effective limit. */
    private static final int INCOMING_WINDOW = 1 << 16;

    private final Amqp10Connection connection;
    private final int channel;
    private final Registration seat;
    private final ChannelFlow statistics;
    private final OutgoingWindow outgoing;
    private final UnsettledDeliveries unsettled = new UnsettledDeliveries();
    private final IntObjectMap<Link> links = new IntObjectHashMap<>();

    /** The links that wait for the socket, the tenant's rate or the outgoing window. */
    private final Set<SendingLink> waiting = new LinkedHashSet<>();

    private int nextIncomingId;
    private int framesSinceFlow;
    private int publishers;
    private int firstAccepted;
    private int acceptedCount;
    private boolean ended;

    Session(Amqp10Connection connection, int channel, Begin begin, Registration seat) {
        this.connection = connection;
        this.channel = channel;
        this.seat = seat;
        this.statistics = new ChannelFlow(connection.loop());
        this.outgoing = new OutgoingWindow(connection, channel, begin.getIncomingWindow());
        this.nextIncomingId = (int) begin.getNextOutgoingId();
    }

    void answerBegin() {
        write(
                new Begin()
                        .setRemoteChannel(channel)
                        .setNextOutgoingId(0)
                        .setIncomingWindow(INCOMING_WINDOW)
                        .setOutgoingWindow(Integer.MAX_VALUE)
                        .setHandleMax(MAX_LINKS - 1));
    }

    Amqp10Connection connection() {
        return connection;
    }

    int channel() {
        return channel;
    }

    ChannelFlow statistics() {
        return statistics;
    }

    OutgoingWindow outgoing() {
        return outgoing;
    }

    UnsettledDeliveries unsettled() {
        return unsettled;
    }

    <L extends Link> List<L> links(Class<L> type) {
        return links.values().stream().filter(type::isInstance).map(type::cast).toList();
    }

    void onFrame(Performative performative, byte[] frame, int payloadStart) {
        if (ended) {
            return; // The client has not seen the broker's end yet.
        }
        switch (performative) {
            case Transfer transfer -> onTransfer(transfer, frame, payloadStart);
            case Disposition disposition -> {
                if (disposition.getRole() == Role.RECEIVER) {
                    unsettled.onDisposition(disposition, connection.transactions());
                }
            }
            case Flow flow -> onFlow(flow);
            case Attach attach -> onAttach(attach, frame);
            case Detach detach -> {
                Link link = link(detach.getHandle());
                afterOutcomes(
                        List.of(link),
                        () -> {
                            link.onDetach(detach);
                            links.remove(link.handle());
                        });
            }
            default ->
                    throw new IllegalArgumentException("not a frame of a session: " + performative);
        }
    }

    private Link link(long handle) {
        Link link = links.get((int) handle);
        if (link == null) {
            throw new ConditionException(
                    SessionError.UNATTACHED_HANDLE, "handle " + handle + " is not attached");
        }
        return link;
    }

    private void onAttach(Attach attach, byte[] frame) {
        if (attach.getHandle() >= MAX_LINKS) {
            throw new ConditionException(
                    ConnectionError.FRAMING_ERROR,
                    "handle %s exceeds the handle-max of %s"
                            .formatted(attach.getHandle(), MAX_LINKS - 1));
        }
        if (links.containsKey((int) attach.getHandle())) {
            throw new ConditionException(
                    SessionError.HANDLE_IN_USE, "handle " + attach.getHandle() + " is in use");
        }
        // A refused link also stays until the client detaches it, so this closes the connection.
        if (links.size() >= Amqp10Connection.ALWAYS_ADMITTED) {
            connection.loop().usage().admit("a new link", ReplyCode.RESOURCE_ERROR);
        }
        Link link =
                attach.getRole() == Role.SENDER
                        ? new ReceivingLink(this, attach)
                        : new SendingLink(this, attach);
        links.put(link.handle(), link);
        link.guard(() -> TerminusResolver.attach(link, attach, frame));
    }

    private void onTransfer(Transfer transfer, byte[] frame, int payloadStart) {
        if (!(link(transfer.getHandle()) instanceof ReceivingLink link)) {
            throw new ConditionException(
                    AmqpError.ILLEGAL_STATE, "a receiver cannot send a transfer");
        }
        nextIncomingId++;
        link.onTransfer(transfer, frame, payloadStart);
        if (++framesSinceFlow >= INCOMING_WINDOW / 2) {
            writeFlow(new Flow());
        }
    }

    private void onFlow(Flow flow) {
        outgoing.onFlow(flow);
        if (flow.hasHandle()) {
            Link link = link(flow.getHandle());
            if (link.isAttached()) {
                link.onFlow(flow);
            }
        } else if (flow.getEcho()) {
            writeFlow(new Flow());
        }
        resumeWaiting();
    }

    /** Resumes a link when the session can send again. */
    void resumeLater(SendingLink link) {
        waiting.add(link);
    }

    void resumeWaiting() {
        if (!waiting.isEmpty() && !outgoing.hasRemainder()) {
            waiting.forEach(SendingLink::refreshLater);
            waiting.clear();
        }
    }

    /** Discards the session's state of a link that has ended. */
    void forget(SendingLink link) {
        waiting.remove(link);
        if (outgoing.discard(link.handle())) {
            resumeWaiting();
        }
    }

    /**
     * Counts the links that publish. The window of a session without them stays open for requests.
     */
    void countPublishers(int change) {
        publishers += change;
        if (publishers == 0 && connection.holdsPublishers()) {
            writeFlow(new Flow());
        }
    }

    /** Closes or opens the window, and grants the credit that was withheld. */
    void updatePublishers() {
        if (publishers > 0) {
            writeFlow(new Flow());
            links(ReceivingLink.class).forEach(ReceivingLink::grantCredit);
        }
    }

    /** Writes a flow with the session's state added. */
    void writeFlow(Flow flow) {
        framesSinceFlow = 0;
        write(
                flow.setNextIncomingId(Integer.toUnsignedLong(nextIncomingId))
                        .setIncomingWindow(
                                publishers > 0 && connection.holdsPublishers()
                                        ? 0
                                        : INCOMING_WINDOW)
                        .setNextOutgoingId(outgoing.nextTransferId())
                        .setOutgoingWindow(Integer.MAX_VALUE));
    }

    /** Settles a delivery of the client. Consecutive accepted deliveries share one frame. */
    void settleIncoming(int deliveryId, DeliveryState state) {
        if (!(state instanceof Accepted)) {
            write(settlement(Role.RECEIVER, deliveryId, state));
        } else if (acceptedCount > 0
                && deliveryId == firstAccepted + acceptedCount
                && deliveryId != 0) {
            acceptedCount++;
        } else {
            flushAccepted();
            firstAccepted = deliveryId;
            acceptedCount = 1;
            connection.acceptLater(this);
        }
    }

    void flushAccepted() {
        if (acceptedCount > 0) {
            int last = firstAccepted + acceptedCount - 1;
            acceptedCount = 0;
            write(
                    settlement(Role.RECEIVER, firstAccepted, Accepted.getInstance())
                            .setLast(Integer.toUnsignedLong(last)));
        }
    }

    static Disposition settlement(Role role, int deliveryId, DeliveryState state) {
        return new Disposition()
                .setRole(role)
                .setFirst(Integer.toUnsignedLong(deliveryId))
                .setSettled(true)
                .setState(state);
    }

    /** Writes a frame, unless the session has ended. */
    void write(Performative performative) {
        flushAccepted();
        if (!ended && connection.isOpen()) {
            connection.frames().write(channel, performative);
        }
    }

    /** Answers the client's end, and then runs {@code whenEnded}. */
    void onEnd(End end, Runnable whenEnded) {
        afterOutcomes(
                links.values(),
                () -> {
                    write(new End());
                    release(end.getError() == null);
                    whenEnded.run();
                });
    }

    /**
     * Delays the end of links until their outcomes are sent. Clients would otherwise report stored
     * messages as failed.
     */
    private void afterOutcomes(Collection<Link> ending, Runnable next) {
        if (ending.stream()
                .anyMatch(it -> it instanceof ReceivingLink link && link.owesOutcomes())) {
            connection.await(connection.underWay().none(), (_, _) -> next.run());
        } else {
            next.run();
        }
    }

    /** Ends the session with an error. Its channel stays in use until the client answers. */
    void fail(ConditionException error) {
        connection.loop().counters().channelErrors().add(1);
        write(new End().setError(error.toError()));
        release(false);
    }

    /**
     * Releases the links.
     *
     * @param orderly whether the client has ended the session or connection without an error
     */
    void release(boolean orderly) {
        if (ended) {
            return;
        }
        flushAccepted();
        ended = true;
        // Transactions end first, so that their messages return to the queues before later ones.
        links(ReceivingLink.class).forEach(it -> it.end(orderly));
        links(SendingLink.class).forEach(it -> it.end(orderly));
        links.clear();
        seat.close();
    }
}
