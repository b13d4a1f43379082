// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.messaging.Header;

/**
 * The value of the log header {@link HeaderNames#AMQP_SECTIONS}. The prefix, the record's value and
 * the footer are the bare message and its footer as the client sent them.
 *
 * <p>The layout is a byte of flags, the priority (1 byte), the time to live (4), the number of
 * annotations (4), the lengths of the annotations (4) and of the prefix (4), and then the three
 * parts.
 *
 * @param annotations the encoded keys and values of the client's message annotations
 * @param prefix the sections of properties and application properties, and the framing of the body
 */
record StoredSections(
        Header header, int annotationCount, ByteBuf annotations, ByteBuf prefix, ByteBuf footer) {
    private static final int FIXED_BYTES = 18;
    private static final int DURABLE = 1;
    private static final int HAS_PRIORITY = 2;
    private static final int HAS_TIME_TO_LIVE = 4;

    /** Reads a header's value, of which the parts are slices. */
    static StoredSections read(ByteBuf in) {
        int flags = in.readByte();
        byte priority = in.readByte();
        long timeToLive = in.readUnsignedInt();
        Header header = new Header().setDurable((flags & DURABLE) != 0);
        if ((flags & HAS_PRIORITY) != 0) {
            header.setPriority(priority);
        }
        if ((flags & HAS_TIME_TO_LIVE) != 0) {
            header.setTimeToLive(timeToLive);
        }
        int count = in.readInt();
        int annotationBytes = in.readInt();
        int prefixBytes = in.readInt();
        return new StoredSections(
                header,
                count,
                in.readSlice(annotationBytes),
                in.readSlice(prefixBytes),
                in.slice());
    }

    byte[] toBytes() {
        byte[] bytes =
                new byte
                        [FIXED_BYTES
                                + annotations.readableBytes()
                                + prefix.readableBytes()
                                + footer.readableBytes()];
        int flags =
                (header.isDurable() ? DURABLE : 0)
                        | (header.hasPriority() ? HAS_PRIORITY : 0)
                        | (header.hasTimeToLive() ? HAS_TIME_TO_LIVE : 0);
        Unpooled.wrappedBuffer(bytes)
                .clear()
                .writeByte(flags)
                .writeByte(header.getPriority())
                .writeInt((int) header.getTimeToLive())
                .writeInt(annotationCount)
                .writeInt(annotations.readableBytes())
                .writeInt(prefix.readableBytes())
                .writeBytes(annotations.duplicate())
                .writeBytes(prefix.duplicate())
                .writeBytes(footer.duplicate());
        return bytes;
    }
}
