// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConnectionBlocked;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.mortise.protocol.amqp.codec.method.ConnectionUnblocked;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.spi.protocol.Connection;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** An AMQP 0-9-1 connection with its channels. Confined to its event loop. */
public final class ClientConnection extends AmqpConnection {
    private final FrameWriter frames;
    private final IntObjectMap<ClientChannel> channels = new IntObjectHashMap<>();
    private Set<String> capabilities = Set.of();
    private final List<ClientChannel> confirming = new ArrayList<>();
    private int secondsSinceWrite;
    private boolean blockReported;

    public ClientConnection(Connection connection, ConnectionLoop loop, Events events) {
        super(connection, loop, events);
        this.frames = new FrameWriter(outbox());
    }

    @Override
    public String protocol() {
        return "AMQP 0-9-1";
    }

    /** Records that authentication has started after connection.start-ok. */
    public void authenticating(Set<String> clientCapabilities) {
        authenticating();
        capabilities = clientCapabilities;
    }

    @Override
    public void tuned(int channelMax, int frameMax, int heartbeat) {
        super.tuned(channelMax, frameMax, heartbeat);
        frames.limit(frameMax);
    }

    /** Writes frames to the client. */
    public FrameWriter frames() {
        return frames;
    }

    /** Returns true if the client announced the capability. */
    public boolean isCapableOf(String capability) {
        return capabilities.contains(capability);
    }

    /** Returns the channel with that number, creating it for its first frame. */
    public ClientChannel channel(int number) {
        ClientChannel channel = channels.get(number);
        if (channel == null) {
            if (channels.size() >= maxChannels()) {
                throw new AmqpException(
                        ReplyCode.NOT_ALLOWED,
                        "number of channels opened ("
                                + channels.size()
                                + ") has reached the negotiated channel_max ("
                                + maxChannels()
                                + ")");
            }
            channel = new ClientChannel(this, number);
            channels.put(number, channel);
        }
        return channel;
    }

    int channelCount() {
        return channels.size();
    }

    @Override
    public List<ClientChannel> channels() {
        return List.copyOf(channels.values());
    }

    /** Removes a closed channel, so that its number can be reused. */
    public void forget(ClientChannel channel) {
        channels.remove(channel.number());
    }

    /** Schedules a channel's confirms for the end of the event loop iteration. */
    void confirmLater(ClientChannel channel) {
        confirming.add(channel);
        endTurnLater();
    }

    @Override
    protected void lastWrites() {
        if (state() != State.CLOSED) {
            for (int i = 0; i < confirming.size(); i++) {
                confirming.get(i).confirm();
            }
            secondsSinceWrite = 0;
        }
        confirming.clear();
    }

    @Override
    public List<ConsumerState> consumers() {
        return channels.values().stream().flatMap(ClientChannel::describeConsumers).toList();
    }

    @Override
    public int unsettledCount() {
        return channels.values().stream().mapToInt(it -> it.unsettled().count()).sum();
    }

    @Override
    public void resumeConsumers() {
        channels().forEach(ClientChannel::resumeConsumers);
    }

    @Override
    protected void holdPublishers() {
        pause(PUBLISHING);
    }

    @Override
    protected void releasePublishers() {
        if (blockReported && isOpen()) {
            frames.method(0, new ConnectionUnblocked());
        }
        blockReported = false;
        unpause(PUBLISHING);
    }

    @Override
    protected void reportBlocked(String reason) {
        if (!blockReported && isOpen() && isCapableOf("connection.blocked")) {
            blockReported = true;
            frames.method(0, new ConnectionBlocked(reason));
        }
    }

    @Override
    protected void keepAlive() {
        if (++secondsSinceWrite * 2 >= heartbeatSeconds()) {
            frames.heartbeat();
        }
    }

    @Override
    public void close(AmqpException why) {
        close(why, null);
    }

    /** Sends connection.close and waits for its answer. */
    public void close(AmqpException why, @Nullable Method cause) {
        int code = cause == null ? 0 : cause.code();
        Method close =
                new ConnectionClose(why.code().code(), why.replyText(), code >>> 16, code & 0xFFFF);
        beginClose(why.replyText(), () -> frames.method(0, close));
    }

    /** Answers connection.close and then closes the socket. */
    public void closedByPeer() {
        closing("the client sent connection.close");
        frames.method(0, new ConnectionCloseOk());
        finish();
    }
}
