// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.FileRegion;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The broker's end of a connection whose client is a thread of this process. It uses no socket, and
 * runs on an event loop of any transport. Its queues have no limit, so the client must be trusted.
 */
final class InProcessChannel extends AbstractChannel {
    /** Long, because a training run in the background has the lowest CPU priority. */
    private static final long READ_TIMEOUT_SECONDS = 120;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final SocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final ChannelConfig config =
            new DefaultChannelConfig(this) {
                @Override
                protected void autoReadCleared() {
                    readRequested = false;
                }
            };
    private final Queue<ByteBuffer> requests = new ConcurrentLinkedQueue<>();

    /** An empty buffer marks the end of the stream. */
    private final BlockingQueue<ByteBuffer> responses = new LinkedBlockingQueue<>();

    private volatile boolean open = true;
    private volatile boolean readRequested;

    InProcessChannel() {
        super(null);
    }

    /** Returns the client's end. Call it once, after the channel has been given an event loop. */
    ByteChannel clientEnd() {
        return new ClientEnd();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new AlreadyConnectedException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new AlreadyBoundException();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doClose() {
        open = false;
        responses.add(ByteBuffer.allocate(0));
    }

    @Override
    protected void doBeginRead() {
        readRequested = true;
        if (!requests.isEmpty()) {
            eventLoop().execute(this::deliver);
        }
    }

    private void deliver() {
        if (open && readRequested && !requests.isEmpty()) {
            readRequested = false;
            for (ByteBuffer next = requests.poll(); next != null; next = nextInRound()) {
                pipeline().fireChannelRead(alloc().ioBuffer(next.remaining()).writeBytes(next));
            }
            pipeline().fireChannelReadComplete();
        }
    }

    private @Nullable ByteBuffer nextInRound() {
        return open && config.isAutoRead() ? requests.poll() : null;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (Object next = pending.current(); next != null; next = pending.current()) {
            if (next instanceof FileRegion region) {
                while (region.transferred() < region.count()) {
                    region.transferTo(Channels.newChannel(bytes), region.transferred());
                }
            } else {
                bytes.writeBytes(ByteBufUtil.getBytes((ByteBuf) next));
            }
            pending.remove();
        }
        if (bytes.size() > 0) {
            responses.add(ByteBuffer.wrap(bytes.toByteArray()));
        }
    }

    /** Used by one thread, except for {@link #close}. */
    private final class ClientEnd implements ByteChannel {
        private @Nullable ByteBuffer response;

        @Override
        public int read(ByteBuffer target) throws IOException {
            ByteBuffer source = response == null ? awaitResponse() : response;
            int count = Math.min(source.remaining(), target.remaining());
            target.put(source.slice().limit(count));
            source.position(source.position() + count);
            boolean ended = source.capacity() == 0;
            response = source.hasRemaining() || ended ? source : null;
            return ended ? -1 : count;
        }

        private ByteBuffer awaitResponse() throws IOException {
            try {
                ByteBuffer next = responses.poll(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (next == null) {
                    throw new IOException("no response within " + READ_TIMEOUT_SECONDS + " s");
                }
                return next;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        @Override
        public int write(ByteBuffer source) throws IOException {
            int count = source.remaining();
            requests.add(ByteBuffer.allocate(count).put(source).flip());
            if (!open || !runOnLoop(InProcessChannel.this::deliver)) {
                throw new ClosedChannelException();
            }
            return count;
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        /** The broker first gets the requests that it can read now. */
        @Override
        public void close() {
            var _ = runOnLoop(() -> unsafe().close(voidPromise()));
        }

        /** Returns false if the event loop has ended, which closes its channels. */
        private boolean runOnLoop(Runnable task) {
            try {
                eventLoop().execute(task);
                return true;
            } catch (RejectedExecutionException _) {
                return false;
            }
        }
    }
}
