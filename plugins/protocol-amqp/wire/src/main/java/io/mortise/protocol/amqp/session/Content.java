// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * A message that comes in several frames (AMQP 0-9-1, 4.2.6). A body of one frame stays where it
 * arrived. A longer one grows with what arrives, and gets its whole announced size only after the
 * first megabyte. On the connection's loop.
 */
public final class Content {
    private static final int BASIC = 60;
    private static final int GROWING_BYTES = 1 << 20;

    private @Nullable BasicPublish method;
    private @Nullable ContentHeader header;
    private @Nullable ByteBuf body;
    private long missing;

    /** Whether a content header or a body is due. */
    public boolean isDue() {
        return method != null;
    }

    /** The method that it belongs to, while one is due. */
    public BasicPublish method() {
        return Objects.requireNonNull(method);
    }

    public BasicProperties properties() {
        return Objects.requireNonNull(header).properties();
    }

    /** A method came that has content. */
    public void begin(BasicPublish publish) {
        method = publish;
        header = null;
    }

    /**
     * Refuses a frame that does not come in its place.
     *
     * @throws AmqpException UNEXPECTED_FRAME
     */
    public void check(int type) {
        if (method == null) {
            throw unexpected("expected method frame, got non method frame instead");
        } else if (header == null && type != Frames.HEADER) {
            throw unexpected(
                    "expected content header for class 60, got non content header frame instead");
        } else if (header != null && type != Frames.BODY) {
            throw unexpected("expected content body, got non content body frame instead");
        }
    }

    /**
     * The header came.
     *
     * @return whether that is all, since the body is empty
     */
    public boolean header(ContentHeader came, long maxBytes) {
        if (came.classId() != BASIC) {
            throw unexpected(
                    "expected content header for class 60, got one for class "
                            + came.classId()
                            + " instead");
        }
        if (Long.compareUnsigned(came.bodySize(), maxBytes) > 0) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "message size "
                            + Long.toUnsignedString(came.bodySize())
                            + " is larger than configured max size "
                            + maxBytes);
        }
        header = came;
        missing = came.bodySize();
        return missing == 0;
    }

    /**
     * A part of the body came.
     *
     * @param part borrowed
     * @return whether that is all
     */
    public boolean body(ByteBuf part, ByteBufAllocator allocator) {
        int length = part.readableBytes();
        if (length > missing) {
            throw new AmqpException(
                    ReplyCode.FRAME_ERROR, "content body frame exceeds remaining content size");
        }
        if (body == null && length == missing) {
            body = part.retainedSlice();
        } else {
            if (body == null) {
                body = allocator.buffer(length);
            } else if (body.readableBytes() >= GROWING_BYTES && body.writableBytes() < missing) {
                body.capacity(Math.toIntExact(body.writerIndex() + missing));
            }
            body.writeBytes(part);
        }
        missing -= length;
        return missing == 0;
    }

    /** The whole body, which is the caller's to release; the next method may come. */
    public ByteBuf take() {
        ByteBuf whole = body == null ? Unpooled.EMPTY_BUFFER : body;
        body = null;
        method = null;
        return whole;
    }

    /** Throws away what has come. */
    public void release() {
        take().release();
    }

    private static AmqpException unexpected(String text) {
        return new AmqpException(ReplyCode.UNEXPECTED_FRAME, text);
    }
}
