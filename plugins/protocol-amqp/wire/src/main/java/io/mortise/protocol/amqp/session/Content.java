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
 * Assembles a message from its frames (AMQP 0-9-1, 4.2.6). A single-frame body is not copied. The
 * buffer of a longer body grows as data arrives, and is expanded to the announced size only after
 * the first megabyte. Confined to the connection's event loop.
 */
public final class Content {
    private static final int BASIC = 60;
    private static final int GROWING_BYTES = 1 << 20;

    private @Nullable BasicPublish method;
    private @Nullable ContentHeader header;
    private @Nullable ByteBuf body;
    private long missing;

    /** Returns true if a content header or body frame is expected. */
    public boolean isDue() {
        return method != null;
    }

    /** Returns the basic.publish of the message that is being received. */
    public BasicPublish method() {
        return Objects.requireNonNull(method);
    }

    public BasicProperties properties() {
        return Objects.requireNonNull(header).properties();
    }

    /** Starts a new message after basic.publish. */
    public void begin(BasicPublish publish) {
        method = publish;
        header = null;
    }

    /**
     * Checks that a frame of this type is expected next.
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
     * Accepts the content header.
     *
     * @return true if the message is complete because its body is empty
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
     * Accepts a body frame.
     *
     * @param part borrowed
     * @return true if the message is complete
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

    /** Returns the body, which the caller must release, and resets for the next method. */
    public ByteBuf take() {
        ByteBuf whole = body == null ? Unpooled.EMPTY_BUFFER : body;
        body = null;
        method = null;
        return whole;
    }

    /** Discards the partially received message. */
    public void release() {
        take().release();
    }

    private static AmqpException unexpected(String text) {
        return new AmqpException(ReplyCode.UNEXPECTED_FRAME, text);
    }
}
