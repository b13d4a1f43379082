// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * One MQTT 3.1.1 connection of the load generator. Handles frames and acknowledgements without
 * allocating per message. Runs on the generator's single event loop.
 */
abstract class MqttClient extends ChannelInboundHandlerAdapter {
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBACK = 9;
    private static final int CLEAN_SESSION = 0x02;
    private static final int WILL_AT_QOS_1 = 0x0C;

    private final String clientId;
    private final boolean persistent;
    private final @Nullable String willTopic;
    private boolean sessionPresent;
    private int lastIdentifier;
    private @Nullable ByteBuf rest;
    private @Nullable ByteBuf answer;
    private @Nullable ChannelHandlerContext context;

    MqttClient(String clientId) {
        this(clientId, false, null);
    }

    MqttClient(String clientId, boolean persistent, @Nullable String willTopic) {
        this.clientId = clientId;
        this.persistent = persistent;
        this.willTopic = willTopic;
    }

    /** Called when the broker has accepted the connection. */
    abstract void connected();

    /** Called when the broker has accepted the subscription. */
    void subscribed() {}

    /** Called for each PUBACK. */
    void acknowledged() {}

    /** Called for each received message. The payload starts at {@code index}. */
    void message(ByteBuf buffer, int index, int length) {}

    /** Called after all packets of one read have been handled. */
    void turnEnded() {}

    /** Called when the connection has closed. By default, that fails the run. */
    void closed() {
        Run.fail("the broker closed " + clientId);
    }

    final boolean sessionPresent() {
        return sessionPresent;
    }

    ChannelHandlerContext context() {
        ChannelHandlerContext known = context;
        if (known == null) {
            throw new IllegalStateException(clientId + " is not connected");
        }
        return known;
    }

    @Override
    public void channelActive(ChannelHandlerContext active) {
        context = active;
        ByteBuf out = active.alloc().directBuffer();
        int flags = (persistent ? 0 : CLEAN_SESSION) | (willTopic == null ? 0 : WILL_AT_QOS_1);
        text(out.writeShort(0x1000), "MQTT").writeByte(4).writeByte(flags).writeShort(0);
        text(out, clientId);
        if (willTopic != null) {
            text(text(out, willTopic), "offline");
        }
        active.writeAndFlush(out.setByte(1, out.readableBytes() - 2));
    }

    final void subscribe(String filter, int qos) {
        ByteBuf out = context().alloc().directBuffer();
        out.writeByte(0x82).writeByte(5 + filter.length()).writeShort(1);
        text(out, filter).writeByte(qos);
        context().writeAndFlush(out);
    }

    /** Writes a PUBLISH of QoS 1, without a flush. */
    final void writePublish(String topic, byte[] payload, boolean retain) {
        ByteBuf out = context().alloc().directBuffer().writeByte(retain ? 0x33 : 0x32);
        remainingLength(out, 4 + topic.length() + payload.length);
        lastIdentifier = lastIdentifier % 0xFFFF + 1;
        context()
                .write(
                        text(out, topic).writeShort(lastIdentifier).writeBytes(payload),
                        context().voidPromise());
    }

    static void remainingLength(ByteBuf out, int length) {
        int rest = length;
        for (; rest >= 0x80; rest >>= 7) {
            out.writeByte((rest & 0x7F) | 0x80);
        }
        out.writeByte(rest);
    }

    static ByteBuf text(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return out.writeShort(bytes.length).writeBytes(bytes);
    }

    @Override
    public void channelRead(ChannelHandlerContext active, Object read) {
        ByteBuf in = (ByteBuf) read;
        ByteBuf before = rest;
        if (before != null) {
            before.writeBytes(in);
            in.release();
            in = before;
            rest = null;
        }
        frames(in);
        if (in.isReadable()) {
            rest = active.alloc().directBuffer(Math.max(4096, 2 * in.readableBytes()));
            rest.writeBytes(in);
        }
        in.release();
    }

    private void frames(ByteBuf in) {
        while (in.readableBytes() >= 2) {
            int start = in.readerIndex();
            int at = start + 1;
            int length = 0;
            int shift = 0;
            int digit;
            do {
                if (at >= in.writerIndex()) {
                    return;
                }
                digit = in.getByte(at++);
                length |= (digit & 0x7F) << shift;
                shift += 7;
            } while (digit < 0);
            if (in.writerIndex() - at < length) {
                return;
            }
            packet(in, in.getByte(start) & 0xFF, at, length);
            in.readerIndex(at + length);
        }
    }

    private void packet(ByteBuf in, int first, int at, int length) {
        switch (first >> 4) {
            case CONNACK -> {
                if (in.getByte(at + 1) != 0) {
                    throw new IllegalStateException(clientId + " refused: " + in.getByte(at + 1));
                }
                sessionPresent = in.getBoolean(at);
                connected();
            }
            case SUBACK -> {
                if ((in.getByte(at + length - 1) & 0x80) != 0) {
                    throw new IllegalStateException(clientId + ": subscription refused");
                }
                subscribed();
            }
            case PUBACK -> acknowledged();
            case PUBLISH -> publish(in, first, at, length);
            default -> throw new IllegalStateException(clientId + ": packet type " + (first >> 4));
        }
    }

    private void publish(ByteBuf in, int first, int at, int length) {
        int payload = at + 2 + in.getUnsignedShort(at);
        if ((first & 0x06) != 0) {
            ByteBuf out = answer == null ? context().alloc().directBuffer(4096) : answer;
            answer = out;
            out.writeByte(0x40).writeByte(2).writeShort(in.getUnsignedShort(payload));
            payload += 2;
        }
        message(in, payload, at + length - payload);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext active) {
        ByteBuf out = answer;
        if (out != null) {
            answer = null;
            active.writeAndFlush(out);
        }
        turnEnded();
    }

    @Override
    public void channelInactive(ChannelHandlerContext active) {
        ByteBuf left = rest;
        rest = null;
        if (left != null) {
            left.release();
        }
        closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext active, Throwable cause) {
        System.err.println(clientId + ": " + cause);
        active.close();
    }
}
