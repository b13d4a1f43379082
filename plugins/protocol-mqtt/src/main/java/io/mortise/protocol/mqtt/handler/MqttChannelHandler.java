// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.connections.FrameAssembler;
import io.mortise.connections.FrameReservation;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.Auth;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Decoded;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.FixedHeader;
import io.mortise.protocol.mqtt.codec.Malformed;
import io.mortise.protocol.mqtt.codec.PacketEncoder;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Ping;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.SubAck;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.UnsubAck;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.protocol.mqtt.mapping.DeliveryEncoder;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.ClientConnection.State;
import io.mortise.protocol.mqtt.session.ConnectionEvents;
import io.mortise.protocol.mqtt.session.PacketTracer;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionHandover.Exported;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The only handler in a client's channel pipeline. Splits the input into frames, dispatches packets
 * to the request handlers, and receives the deliveries of the client's session.
 */
public final class MqttChannelHandler extends ChannelInboundHandlerAdapter
        implements Receiver, FrameAssembler.Frames, FrameReservation.Reader, ConnectedClient {
    /**
     * For this time after an upgrade, an error of this plugin closes a connection without its will.
     * The device has not failed, and a defective build would report the whole fleet as lost.
     */
    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long NOT_ADOPTED = Long.MIN_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(MqttChannelHandler.class);

    private final LoopHandlers handlers;
    private final ClientConnection connection;
    private final FrameReservation memory;
    private final FrameAssembler frames;
    private boolean deliveryRefused;
    private long adoptedNanos = NOT_ADOPTED;

    public MqttChannelHandler(LoopHandlers handlers, Connection accepted) {
        this.handlers = handlers;
        this.connection = new ClientConnection(accepted, handlers.loop);
        this.memory = new FrameReservation(handlers.memory, handlers.loop.executor(), this);
        this.frames = new FrameAssembler(memory);
    }

    // Upgrades

    /** See {@link io.mortise.spi.protocol.ConnectionHandover#export}. */
    public @Nullable Exported export() {
        if (!handlers.large.quiesce(connection) || !connection.quiesce()) {
            return null;
        }
        connection.connection().channel().pipeline().remove(this);
        handlers.large.remove(connection);
        memory.release();
        return connection.export(frames.takeBuffered());
    }

    /** Continues a connection of an earlier version. This handler must be in the pipeline. */
    public void adopt(Exported exported) {
        Channel channel = connection.connection().channel();
        adoptedNanos = channel.eventLoop().ticker().nanoTime();
        Session session = exported.session();
        if (session != null) {
            connection.restore(exported, handlers.settings.maxInboundTopicAliases());
            session.rebind(this);
        }
        channel.config().setAutoRead(true);
        if (connection.closeIfBanned()) {
            return;
        }
        frames.read(exported.input(), channel.alloc(), this);
        read(Unpooled.EMPTY_BUFFER); // reserves the memory of a large incomplete packet
        checkPressure();
        if (connection.isConnected()) {
            connection.session().resume();
        }
    }

    // Channel events

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        handlers.loop.countReceived(in.readableBytes());
        try {
            if (connection.state() != State.CLOSED) {
                connection.touch();
                read(in);
            }
        } finally {
            in.release();
            if (connection.state() == State.CLOSED) {
                frames.release(); // The buffered bytes will never be read.
                memory.release();
            }
        }
    }

    private void read(ByteBuf in) {
        frames.read(in, connection.connection().channel().alloc(), this);
        if (memory.isWaiting()) {
            connection.pause(ClientConnection.MEMORY);
        } else if (memory.isActive()) {
            connection.checkPressure(); // before the next packet reuses the reservation
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        checkPressure();
    }

    /**
     * Applies backpressure. A large packet counts against the memory budget until the broker has
     * accepted it.
     */
    private void checkPressure() {
        connection.checkPressure();
        if (!isHeldBack()) {
            memory.releaseCompleted();
        }
    }

    private boolean isHeldBack() {
        return connection.isPausedFor(ClientConnection.PUBLISHING | ClientConnection.CONNECTING);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!context.channel().isWritable()) {
            return;
        }
        connection.unpause(ClientConnection.WRITING);
        if (deliveryRefused && connection.isConnected()) {
            deliveryRefused = false;
            connection.session().resume();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        frames.release();
        memory.release();
        handlers.large.remove(connection);
        connection.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            handlers.loop.counters().failures().add(1);
            connection.connection().reportInternalError(cause);
            LOG.error(
                    "Closing the connection of {} after an unexpected exception",
                    connection,
                    cause);
        }
        boolean failedUpgrade =
                !(cause instanceof IOException)
                        && adoptedNanos != NOT_ADOPTED
                        && context.executor().ticker().nanoTime() - adoptedNanos < TRIAL_NANOS;
        connection.failed(cause, failedUpgrade ? Session.End.NORMAL : Session.End.ABNORMAL);
        context.close();
    }

    // Frames

    @Override
    public boolean accepts() {
        State state = connection.state();
        return state == State.CONNECTED || state == State.NEW || state == State.AUTHENTICATING;
    }

    @Override
    public void frame(ByteBuf in, int length) {
        handlers.loop.countReceivedPacket();
        boolean isConnect = in.getByte(in.readerIndex()) == PacketType.CONNECT.firstByte();
        if (connection.state() == State.NEW && !isConnect) {
            connection.fault(
                    ReasonCode.PROTOCOL_ERROR,
                    "the first packet must be CONNECT"); // [MQTT-3.1.0-1]
            return;
        }
        Decoded decoded = handlers.loop.decoder().decode(in, length, connection.version());
        PacketTracer.received(connection, decoded);
        if (connection.state() == State.AUTHENTICATING) {
            duringAuthentication(decoded);
        } else if (decoded
                instanceof Publish publish) { // Most frequent first; a type switch is slower.
            handlers.publish.onPublish(connection, publish);
        } else if (decoded instanceof Acknowledgement ack) {
            acknowledgement(ack);
        } else {
            any(decoded);
        }
    }

    @Override
    public int length(ByteBuf in) {
        int length = FixedHeader.frameLength(in, handlers.settings.maxPacketBytes());
        if (length < 0) {
            fault(length);
        } else if (length > handlers.settings.maxControlBytes() && !isPublishOfClient(in)) {
            connection.fault(
                    ReasonCode.PACKET_TOO_LARGE,
                    "packet other than PUBLISH exceeds "
                            + handlers.settings.maxControlBytes()
                            + " bytes");
            return FixedHeader.TOO_LARGE;
        }
        return length;
    }

    private boolean isPublishOfClient(ByteBuf in) {
        return connection.isConnected()
                && in.getUnsignedByte(in.readerIndex()) >> 4 == PacketType.PUBLISH.code();
    }

    @Override
    public boolean isLoggedIn() {
        return connection.principal() != null;
    }

    @Override
    public void memoryGranted() {
        if (!memory.isWaiting()) {
            connection.connection().extendFirstFrameTimeout();
            connection.touch();
            connection.unpause(ClientConnection.MEMORY);
        }
    }

    @Override
    public void frameStalled(Refusal refusal) {
        if (!isHeldBack()) {
            connection.disconnect(ReasonMapping.disconnect(refusal), refusal.message());
            frames.release();
            memory.release();
        }
    }

    private void fault(int fault) {
        if (fault == FixedHeader.TOO_LARGE) {
            String text = "packet exceeds " + handlers.settings.maxPacketBytes() + " bytes";
            connection.fault(ReasonCode.PACKET_TOO_LARGE, text);
        } else {
            connection.fault(
                    ReasonCode.MALFORMED_PACKET, "remaining length is longer than four bytes");
        }
    }

    private void any(Decoded decoded) {
        switch (decoded) {
            case Malformed malformed -> malformed(malformed);
            case Publish publish -> handlers.publish.onPublish(connection, publish);
            case Acknowledgement ack -> acknowledgement(ack);
            case Ping ping -> ping(ping);
            case Connect connect -> handlers.connect.onConnect(connection, connect, this);
            case Subscribe subscribe ->
                    handlers.subscribe.onSubscribe(
                            connection, handlers.rewrite.subscribe(connection, subscribe));
            case Unsubscribe unsubscribe ->
                    handlers.unsubscribe.onUnsubscribe(
                            connection, handlers.rewrite.unsubscribe(connection, unsubscribe));
            case Disconnect disconnect -> handlers.disconnect.onDisconnect(connection, disconnect);
            case Auth auth -> handlers.auth.onAuth(connection, auth);
            case ConnAck ack -> unexpected("CONNACK from a client");
            case SubAck ack -> unexpected("SUBACK from a client");
            case UnsubAck ack -> unexpected("UNSUBACK from a client");
        }
    }

    /**
     * Until its CONNACK, a client that is authenticating may send only AUTH or DISCONNECT
     * [MQTT-3.1.2-30].
     */
    private void duringAuthentication(Decoded decoded) {
        if (decoded instanceof Auth auth) {
            handlers.auth.onAuth(connection, auth);
        } else if (decoded instanceof Disconnect) {
            connection.shut(
                    Session.End.NORMAL,
                    ConnectionEvents.NORMAL,
                    "the client sent DISCONNECT during authentication");
        } else {
            handlers.loop.counters().malformed().add(1);
            if (decoded instanceof Malformed malformed) {
                connection.reject(ReasonCode.MALFORMED_PACKET, malformed.text());
            } else {
                connection.reject(ReasonCode.PROTOCOL_ERROR, "expected AUTH");
            }
        }
    }

    private void acknowledgement(Acknowledgement packet) {
        if (packet.type() == PacketType.PUBREL) {
            handlers.publish.onRelease(connection, packet.packetId());
        } else {
            handlers.delivery.onAcknowledgement(connection, packet);
        }
    }

    private void ping(Ping ping) {
        if (ping == Ping.REQUEST) {
            PacketEncoder.ping(connection.outbox().reserve(2), Ping.RESPONSE);
            handlers.loop.countSentPacket();
            PacketTracer.sent(connection, Ping.RESPONSE);
        } else {
            unexpected("PINGRESP from a client");
        }
    }

    private void unexpected(String text) {
        connection.fault(ReasonCode.PROTOCOL_ERROR, text);
    }

    private void malformed(Malformed malformed) {
        boolean answered =
                malformed.version().isV5()
                        || malformed.reason() == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION;
        if (connection.state() == State.NEW && answered) {
            handlers.loop.counters().malformed().add(1);
            connection.refuse(malformed.version(), malformed.reason(), malformed.text());
        } else {
            connection.fault(malformed.reason(), malformed.text());
        }
    }

    // Administration

    @Override
    public Activity activity() {
        return new Activity(
                List.of(),
                0,
                connection.details(),
                connection.isConnected() ? connection.clientId() : null);
    }

    @Override
    public void disconnect(String reason) {
        connection.disconnect(ReasonCode.ADMINISTRATIVE_ACTION, reason);
    }

    @Override
    public void disconnectForStop(String reason) {
        connection.disconnect(ReasonCode.SERVER_SHUTTING_DOWN, reason);
    }

    // Session callbacks

    /**
     * Makes the automatic subscriptions after the CONNACK. Then resumes reading, starting with the
     * packets buffered after the CONNECT.
     */
    void connected() {
        handlers.autoSubscriber.onConnected(connection);
        connection.unpause(ClientConnection.CONNECTING);
        Channel channel = connection.connection().channel();
        frames.read(Unpooled.EMPTY_BUFFER, channel.alloc(), this);
        checkPressure();
    }

    @Override
    public @Nullable Predicate<Delivery> sizeLimit() {
        int maxBytes = connection.maxPacketBytes();
        return maxBytes == Integer.MAX_VALUE ? null : DeliveryEncoder.sizeLimit(maxBytes);
    }

    /** Some clients, such as Node-RED, ignore a packet that has several identifiers. */
    @Override
    public boolean separatesSubscriptions() {
        return true;
    }

    @Override
    public boolean deliver(Delivery delivery) {
        boolean taken = handlers.delivery.deliver(connection, delivery);
        deliveryRefused |= !taken;
        return taken;
    }

    @Override
    public void flush() {
        // The outbox is flushed once at the end of the event loop iteration.
    }

    @Override
    public void release(int deliveryId) {
        handlers.delivery.release(connection, deliveryId);
    }

    @Override
    public void publishable() {
        memory.releaseCompleted();
        connection.unpause(ClientConnection.PUBLISHING);
    }

    @Override
    public void closed(Refusal reason) {
        connection.lost(ReasonMapping.disconnect(reason), reason.message());
    }
}
