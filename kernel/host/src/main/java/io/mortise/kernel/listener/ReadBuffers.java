// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.runtime.JvmMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sizes the read buffers of one connection. They are small until the connection is established, and
 * then adapt to its traffic. Each instance is used on its connection's event loop.
 *
 * <p>A protocol can apply backpressure only after it has received a round of reads. To keep many
 * connections from exhausting direct memory within one round, rounds get shorter as more
 * connections send in bulk.
 */
final class ReadBuffers implements RecvByteBufAllocator {
    /** For a connection that has not sent a whole frame yet. */
    private static final FixedRecvByteBufAllocator FIRST = new FixedRecvByteBufAllocator(512);

    private static final AdaptiveRecvByteBufAllocator GROWN =
            new AdaptiveRecvByteBufAllocator(512, 2048, 64 << 10);

    /** The shortest round. A connection whose last round was this long counts as a bulk sender. */
    private static final int MIN_ROUND_BYTES = 4 << 10;

    private static final long ALL_ROUNDS_BYTES = JvmMemory.maxDirectBytes() / 32;

    /**
     * The number of bulk senders. It is static, because direct memory is shared by the whole JVM.
     */
    private static final AtomicInteger BULK_SENDERS = new AtomicInteger();

    private final SwitchingHandle handle;

    private ReadBuffers(Channel channel) {
        handle = new SwitchingHandle(channel, (ExtendedHandle) FIRST.newHandle());
    }

    /** Sets up the buffers of an accepted channel that is not yet registered with an event loop. */
    static ReadBuffers of(Channel channel) {
        // Netty's default adaptive allocator creates an object for each copy between buffers. With
        // a heap of up to 512 MB, it also allocates and zeroes every buffer over 16 KB separately.
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
        var buffers = new ReadBuffers(channel);
        channel.config().setRecvByteBufAllocator(buffers);
        return buffers;
    }

    @Override
    @SuppressWarnings("deprecation") // The interface requires the deprecated type.
    public Handle newHandle() {
        return handle;
    }

    /** Lets buffers grow from the next read on. */
    void established() {
        handle.grow((ExtendedHandle) GROWN.newHandle());
    }

    /** Switches between allocator handles, because a transport caches the first one it gets. */
    private static final class SwitchingHandle implements ExtendedHandle {
        private final Channel channel;
        private boolean bulk;
        private boolean watchesClose;
        private int roundBytes;
        private int roundLimit = MIN_ROUND_BYTES;
        private ExtendedHandle delegate;
        private @org.jspecify.annotations.Nullable ExtendedHandle next;

        SwitchingHandle(Channel channel, ExtendedHandle first) {
            this.channel = channel;
            this.delegate = first;
        }

        /** Switches at the next round, since the current handle holds this round's counts. */
        void grow(ExtendedHandle grown) {
            next = grown;
        }

        @Override
        public void reset(ChannelConfig config) {
            if (next != null) {
                delegate = next;
                next = null;
            }
            delegate.reset(config);
            roundBytes = 0;
            roundLimit =
                    Math.clamp(
                            ALL_ROUNDS_BYTES / (BULK_SENDERS.get() + 1),
                            MIN_ROUND_BYTES,
                            Integer.MAX_VALUE);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator alloc) {
            return alloc.ioBuffer(guess());
        }

        @Override
        public int guess() {
            return Math.min(delegate.guess(), Integer.highestOneBit(roundLimit));
        }

        @Override
        public void incMessagesRead(int count) {
            delegate.incMessagesRead(count);
        }

        @Override
        public void lastBytesRead(int bytes) {
            delegate.lastBytesRead(bytes);
            roundBytes += Math.max(0, bytes);
        }

        @Override
        public int lastBytesRead() {
            return delegate.lastBytesRead();
        }

        @Override
        public void attemptedBytesRead(int bytes) {
            delegate.attemptedBytesRead(bytes);
        }

        @Override
        public int attemptedBytesRead() {
            return delegate.attemptedBytesRead();
        }

        @Override
        public boolean continueReading() {
            return roundBytes < roundLimit && delegate.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return roundBytes < roundLimit && delegate.continueReading(maybeMoreData);
        }

        @Override
        public void readComplete() {
            delegate.readComplete();
            setBulk(roundBytes >= MIN_ROUND_BYTES && channel.isOpen());
        }

        private void setBulk(boolean now) {
            if (now != bulk) {
                bulk = now;
                BULK_SENDERS.addAndGet(now ? 1 : -1);
            }
            if (now && !watchesClose) {
                watchesClose = true;
                channel.closeFuture().addListener(_ -> setBulk(false));
            }
        }
    }
}
