// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.Methods;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/** Decodes frame payloads. Each instance is confined to one event loop. */
public final class PayloadDecoder {
    private final ShortStrings strings = new ShortStrings();

    /** The last basic.publish and its bytes, cached because the next one is usually the same. */
    private final ByteBuf publishBytes = Unpooled.buffer();

    private @Nullable BasicPublish publish;

    /**
     * Decodes a method frame.
     *
     * @param payload borrowed
     * @throws AmqpException COMMAND_INVALID if the method is unknown; SYNTAX_ERROR if its fields
     *     are malformed
     */
    public Method method(ByteBuf payload) {
        if (payload.readableBytes() < 4) {
            throw new AmqpException(ReplyCode.SYNTAX_ERROR, "method frame without a method");
        }
        if (publish != null && ByteBufUtil.equals(payload, publishBytes)) {
            payload.skipBytes(payload.readableBytes());
            return publish;
        }
        int start = payload.readerIndex();
        int code = payload.readInt();
        try {
            Method method = Methods.read(code, payload, strings);
            if (method == null) {
                throw new AmqpException(
                        ReplyCode.COMMAND_INVALID,
                        "unknown method " + (code >>> 16) + "." + (code & 0xFFFF));
            }
            checkEnd(payload, method.wireName());
            if (method instanceof BasicPublish one) {
                publishBytes.clear().writeBytes(payload, start, payload.readerIndex() - start);
                publish = one;
            }
            return method;
        } catch (IndexOutOfBoundsException e) {
            throw cutShort("method " + (code >>> 16) + "." + (code & 0xFFFF));
        }
    }

    /**
     * Decodes a content header frame.
     *
     * @param payload borrowed
     * @throws AmqpException SYNTAX_ERROR, FRAME_ERROR
     */
    public ContentHeader header(ByteBuf payload) {
        try {
            int classId = payload.readUnsignedShort();
            payload.skipBytes(2); // weight, unused
            long bodySize = payload.readLong();
            return new ContentHeader(classId, bodySize, BasicProperties.read(payload));
        } catch (IndexOutOfBoundsException e) {
            throw cutShort("content header");
        }
    }

    private static void checkEnd(ByteBuf payload, String what) {
        if (payload.isReadable()) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    payload.readableBytes() + " unexpected bytes after " + what);
        }
    }

    private static AmqpException cutShort(String what) {
        return new AmqpException(ReplyCode.SYNTAX_ERROR, what + " ends before its last field");
    }

    /**
     * A content header.
     *
     * @param classId the class id; only 60 is valid
     * @param bodySize the total size of the body in octets, unsigned
     */
    public record ContentHeader(int classId, long bodySize, BasicProperties properties) {}
}
