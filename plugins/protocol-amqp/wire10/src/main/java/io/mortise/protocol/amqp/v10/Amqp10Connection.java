// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * An AMQP 1.0 connection with its sessions.
 *
 * <p>Publishers are held back by their credit and session windows, so that the connection's
 * consumers continue. Reading stops only if the client keeps sending.
 */
final class Amqp10Connection extends AmqpConnection {
    /** The bytes of transfers that are still read after the windows were closed. */
    private static final int MAX_BYTES_WHILE_HELD = 256 * 1024;

    /**
     * This many sessions of a connection, and links of a session, are admitted even when memory is
     * short: clients need them to empty queues.
     */
    static final int ALWAYS_ADMITTED = 8;

    private final LoopServices services;
    private final FrameWriter frames;
    private final Handshake handshake;
    private final IntObjectMap<Session> sessions = new IntObjectHashMap<>();
    private final List<Session> accepting = new ArrayList<>();
    private final TransactionTable transactions = new TransactionTable();
    private boolean held;
    private long bytesWhileHeld;

    Amqp10Connection(Connection accepted, LoopServices services, Events events) {
        super(accepted, services.loop(), events);
        this.services = services;
        this.frames = new FrameWriter(outbox(), services);
        this.handshake = new Handshake(this, services);
    }

    @Override
    public String protocol() {
        return "AMQP 1-0";
    }

    LoopServices services() {
        return services;
    }

    FrameWriter frames() {
        return frames;
    }

    Handshake handshake() {
        return handshake;
    }

    TransactionTable transactions() {
        return transactions;
    }

    EventLoop executor() {
        return loop().executor();
    }

    ByteBufAllocator allocator() {
        return connection().channel().alloc();
    }

    VirtualHost enteredHost() {
        return services.hosts().of(principal().tenant());
    }

    boolean isQpidJms() {
        FieldValue product = properties().get("product");
        return product != null && "QpidJMS".equals(product.value());
    }

    /**
     * Handles a frame.
     *
     * @param frame all its bytes, of which the payload begins at {@code payloadStart}
     */
    void onFrame(int channel, Performative performative, byte[] frame, int payloadStart) {
        if (state() == State.CLOSING) {
            if (performative instanceof Close) {
                finish();
            }
            return;
        }
        if (isOpen() == performative instanceof Open) {
            throw new ConditionException(
                    AmqpError.ILLEGAL_STATE, "open must be the first frame, and be sent once");
        }
        switch (performative) {
            case Open open -> handshake.onOpen(open);
            case Close close -> onClose(close);
            case Begin begin -> onBegin(channel, begin);
            case End end -> session(channel).onEnd(end, () -> sessions.remove(channel));
            default -> session(channel).onFrame(performative, frame, payloadStart);
        }
    }

    private Session session(int channel) {
        Session session = sessions.get(channel);
        if (session == null) {
            throw new ConditionException(
                    AmqpError.ILLEGAL_STATE, "channel " + channel + " has no session");
        }
        return session;
    }

    private void onBegin(int channel, Begin begin) {
        if (channel >= maxChannels()) {
            throw new ConditionException(
                    ConnectionError.FRAMING_ERROR,
                    "channel %s exceeds the channel-max of %s"
                            .formatted(channel, maxChannels() - 1));
        }
        if (begin.hasRemoteChannel() || sessions.containsKey(channel)) {
            throw new ConditionException(
                    AmqpError.ILLEGAL_STATE, "unexpected begin on channel " + channel);
        }
        if (sessions.size() >= ALWAYS_ADMITTED) {
            loop().usage().admit("a new session", ReplyCode.RESOURCE_ERROR);
        }
        var session = new Session(this, channel, begin, loop().usage().openChannel(userName()));
        sessions.put(channel, session);
        session.answerBegin();
    }

    /**
     * Reads no further frame until a stage completes, and then continues on the event loop if the
     * connection is still open.
     */
    <T> void await(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> next) {
        pause(WORKING);
        stage.whenCompleteAsync(
                (result, failure) ->
                        resume(
                                () -> {
                                    if (isOpen()) {
                                        guard(() -> next.accept(result, failure));
                                    } else {
                                        enteredHost()
                                                .connectionEnded(
                                                        this,
                                                        executor()); // The stage may have created a
                                        // queue.
                                    }
                                }),
                executor());
    }

    /** Runs a step whose failure closes the connection. */
    void guard(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private List<Session> sessions() {
        return List.copyOf(sessions.values());
    }

    private List<SendingLink> sendingLinks() {
        return sessions.values().stream()
                .flatMap(it -> it.links(SendingLink.class).stream())
                .toList();
    }

    // Consumers

    @Override
    public List<ConsumerState> consumers() {
        return sendingLinks().stream().map(SendingLink::describe).filter(Objects::nonNull).toList();
    }

    @Override
    public int unsettledCount() {
        return sendingLinks().stream().mapToInt(SendingLink::unsettled).sum();
    }

    @Override
    public void resumeConsumers() {
        sessions().forEach(Session::resumeWaiting);
    }

    /** Detaches the consumers that have lost a right. */
    void checkRights() {
        long version = services.access().version();
        if (version != consumersVersion()) {
            consumersChecked(version);
            sendingLinks().forEach(SendingLink::checkRights);
        }
    }

    // Publishers

    /** Returns true while publishers get neither credit nor a session window. */
    boolean holdsPublishers() {
        return held;
    }

    @Override
    public boolean isHeldBack() {
        return held || super.isHeldBack();
    }

    @Override
    protected void holdPublishers() {
        if (!held) {
            held = true;
            bytesWhileHeld = 0;
            sessions().forEach(Session::updatePublishers);
        }
    }

    @Override
    protected void releasePublishers() {
        if (held) {
            held = false;
            sessions().forEach(Session::updatePublishers);
            unpause(PUBLISHING);
        }
    }

    /** Counts a transfer of a publisher. */
    void countTransfer(int bytes) {
        bytesWhileHeld += bytes;
        if (held && bytesWhileHeld > MAX_BYTES_WHILE_HELD) {
            pause(PUBLISHING);
        }
    }

    /** Schedules a session's pending disposition for the end of the event loop iteration. */
    void acceptLater(Session session) {
        accepting.add(session);
        endTurnLater();
    }

    @Override
    protected void lastWrites() {
        for (int i = 0; i < accepting.size(); i++) {
            accepting.get(i).flushAccepted();
        }
        accepting.clear();
    }

    // Closing

    /** Answers once the client's messages are stored and its exclusive queues are deleted. */
    private void onClose(Close close) {
        closing("the client sent close");
        await(
                underWay().none(),
                (_, _) -> {
                    releaseSessions(close.getError() == null);
                    await(
                            enteredHost().connectionEnded(this, executor()),
                            (_, _) -> {
                                frames.write(0, new Close());
                                finish();
                            });
                });
    }

    /**
     * Closes the connection with an error of the client, or drops it after a fault of the broker.
     */
    void fail(Throwable failure) {
        ErrorCondition error;
        try {
            error = ConditionException.of(failure).toError();
        } catch (IllegalStateException unexpected) {
            abort(failure);
            finish();
            return;
        }
        loop().counters().connectionErrors().add(1);
        close(error);
    }

    @Override
    public void close(AmqpException why) {
        close(ConditionException.of(why).toError());
    }

    void close(ErrorCondition error) {
        if (state() != State.CLOSED && handshake.prepareClose()) {
            lastWrites();
            beginClose(error.getDescription(), () -> frames.write(0, new Close().setError(error)));
            unpause(PUBLISHING);
        } else {
            closing(error.getDescription());
            finish();
        }
    }

    /** Releases all resources of a connection that has ended for any reason. */
    void release() {
        releaseSessions(false);
        handshake.release();
        services.entrance().leave(this);
    }

    private void releaseSessions(boolean orderly) {
        sessions().forEach(it -> it.release(orderly));
        sessions.clear();
    }
}
