// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.method.Method;
import io.netty.buffer.ByteBuf;

/** The constants of the frame format, and methods that write frames. */
public final class Frames {
    public static final int METHOD = 1;
    public static final int HEADER = 2;
    public static final int BODY = 3;
    public static final int HEARTBEAT = 8;

    /** Octets of a frame without payload: type, channel, size, and the end. */
    public static final int OVERHEAD = 8;

    /** Octets before the payload. */
    static final int HEADER_BYTES = 7;

    static final int END = 0xCE;

    /** The id of class basic, the only class that has content headers. */
    private static final int BASIC = 60;

    private Frames() {}

    /** Appends a method. */
    public static void writeMethod(int channel, Method method, ByteBuf out) {
        int start = begin(METHOD, channel, out);
        method.write(out);
        end(start, out);
    }

    /**
     * Appends a content header.
     *
     * @param properties flags and values, as {@link BasicProperties#write} writes them; borrowed
     */
    public static void writeHeader(int channel, long bodySize, ByteBuf properties, ByteBuf out) {
        int size = properties.readableBytes();
        out.writeByte(HEADER).writeShort(channel).writeInt(12 + size);
        out.writeShort(BASIC).writeShort(0).writeLong(bodySize);
        out.writeBytes(properties, properties.readerIndex(), size);
        out.writeByte(END);
    }

    /** Appends the start of a body frame of {@code size} octets, which {@link #writeEnd} ends. */
    public static void writeBodyStart(int channel, int size, ByteBuf out) {
        out.writeByte(BODY).writeShort(channel).writeInt(size);
    }

    /** Appends a frame's last octet. */
    public static void writeEnd(ByteBuf out) {
        out.writeByte(END);
    }

    /** Appends a heartbeat. */
    public static void writeHeartbeat(ByteBuf out) {
        out.writeByte(HEARTBEAT).writeShort(0).writeInt(0).writeByte(END);
    }

    private static int begin(int type, int channel, ByteBuf out) {
        out.writeByte(type).writeShort(channel).writeInt(0);
        return out.writerIndex();
    }

    private static void end(int start, ByteBuf out) {
        out.setInt(start - 4, out.writerIndex() - start);
        out.writeByte(END);
    }
}
