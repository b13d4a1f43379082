// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;

import org.jspecify.annotations.Nullable;

/**
 * What one connection writes in a turn of its event loop, joined into one buffer and flushed once
 * at the turn's end. Holds no buffer in between. On its loop.
 */
public final class Outbox {
    /** Payloads up to this size are best copied, larger ones {@linkplain #append appended}. */
    public static final int COPY_BYTES = 1024;

    private static final int LEAST_BYTES = 256;
    private static final int MOST_BYTES = 64 * 1024;

    private final Channel channel;
    private final OpenConnection connection;
    private final EventLoopConnections<?> loop;
    private @Nullable ByteBuf open;
    private int expectedBytes = LEAST_BYTES;
    private long sentBytes;
    private long writes;

    Outbox(Channel channel, OpenConnection connection, EventLoopConnections<?> loop) {
        this.channel = channel;
        this.connection = connection;
        this.loop = loop;
    }

    /** The buffer to append {@code bytes} to, at once. */
    public ByteBuf reserve(int bytes) {
        ByteBuf buffer = open;
        if (buffer != null && buffer.readableBytes() + bytes > MOST_BYTES) {
            passOn();
            buffer = null;
        }
        if (buffer == null) {
            buffer = channel.alloc().buffer(Math.max(bytes, expectedBytes));
            open = buffer;
        }
        connection.endTurnLater();
        return buffer;
    }

    /**
     * Appends bytes without copying them, behind what was reserved before.
     *
     * @param bytes taken
     */
    public void append(ByteBuf bytes) {
        passOn();
        count(bytes);
        channel.write(bytes, channel.voidPromise());
        connection.endTurnLater();
    }

    /** Runs a task when all that was written so far has left, or the connection has ended. */
    public void whenSent(Runnable task) {
        passOn();
        channel.write(Unpooled.EMPTY_BUFFER).addListener(_ -> task.run());
        connection.endTurnLater();
    }

    /** Bytes written so far. */
    public long sentBytes() {
        return sentBytes;
    }

    /** How often something was flushed. */
    public long writes() {
        return writes;
    }

    /** Whether the connection has room for deliveries. */
    public boolean isWritable() {
        return channel.isWritable();
    }

    /** Bytes by which the connection is behind what it should hold at most. */
    long excessBytes() {
        return channel.bytesBeforeWritable();
    }

    void flush() {
        writes++;
        passOn();
        channel.flush();
    }

    /** Writes what is there and closes the channel behind it. */
    public void finish() {
        ByteBuf last = open;
        open = null;
        if (last != null) {
            count(last);
        }
        channel.writeAndFlush(last == null ? Unpooled.EMPTY_BUFFER : last)
                .addListener(ChannelFutureListener.CLOSE);
    }

    /** Gives back what was never written. */
    public void release() {
        if (open != null) {
            open.release();
            open = null;
        }
    }

    private void count(ByteBuf written) {
        sentBytes += written.readableBytes();
        loop.countSent(written.readableBytes());
    }

    private void passOn() {
        ByteBuf buffer = open;
        if (buffer == null) {
            return;
        }
        open = null;
        int written = Integer.highestOneBit(Math.max(1, buffer.readableBytes())) << 1;
        expectedBytes = Math.clamp(written, LEAST_BYTES, MOST_BYTES);
        count(buffer);
        channel.write(buffer, channel.voidPromise());
    }
}
