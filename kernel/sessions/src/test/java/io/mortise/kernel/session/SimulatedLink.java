// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;

/** One connection between a broker node and the active node, whose bytes take a random time. */
final class SimulatedLink {
    private static final int MAX_LATENCY_NANOS = 400_000;

    final Direction up;
    final Direction down;
    final NodeStream node;
    final NodeStream active;

    /** The bytes on their way to one end. */
    static final class Direction {
        private final ArrayDeque<byte[]> underWay = new ArrayDeque<>();
        private final EmbeddedChannel receiver;
        private final Scheduler scheduler;
        private final Random random;
        private long passing = Long.MAX_VALUE;
        private Runnable onHeld = () -> {};
        private long sentBytes;

        private Direction(
                EmbeddedChannel sender,
                EmbeddedChannel receiver,
                Scheduler scheduler,
                Random random) {
            this.receiver = receiver;
            this.scheduler = scheduler;
            this.random = random;
            sender.pipeline()
                    .addFirst(
                            new ChannelOutboundHandlerAdapter() {
                                @Override
                                public void write(
                                        ChannelHandlerContext context,
                                        Object message,
                                        ChannelPromise promise) {
                                    underWay.add(ByteBufUtil.getBytes((ByteBuf) message));
                                    sentBytes += ((ByteBuf) message).readableBytes();
                                    ((ByteBuf) message).release();
                                    deliverLater();
                                }
                            });
        }

        /** Returns the number of bytes that were sent since the last call. */
        long takeSentBytes() {
            long bytes = sentBytes;
            sentBytes = 0;
            return bytes;
        }

        /** Lets some more bytes pass, and runs a task when it holds back the first. */
        void holdAfter(int bytes, Runnable then) {
            passing = bytes;
            onHeld = then;
        }

        void hold() {
            holdAfter(0, () -> {});
        }

        void resume() {
            passing = Long.MAX_VALUE;
            deliverLater();
        }

        private void deliverLater() {
            scheduler.schedule(this::deliver, random.nextInt(MAX_LATENCY_NANOS));
        }

        private void deliver() {
            while (!underWay.isEmpty() && passing > 0 && receiver.isOpen()) {
                byte[] bytes = underWay.remove();
                int length = (int) Math.min(bytes.length, passing);
                passing -= length;
                if (length < bytes.length) {
                    underWay.addFirst(Arrays.copyOfRange(bytes, length, bytes.length));
                }
                receiver.pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes, 0, length));
            }
            if (!underWay.isEmpty()) {
                Runnable then = onHeld;
                onHeld = () -> {};
                then.run();
            }
        }
    }

    /** A channel whose event loop is a scheduler. */
    private static final class ScheduledChannel extends EmbeddedChannel {
        private final @Nullable EventLoop loop;

        ScheduledChannel(Scheduler scheduler) {
            EventLoop embedded = super.eventLoop();
            config().setAllocator(new UnpooledByteBufAllocator(false, true));
            this.loop =
                    (EventLoop)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {EventLoop.class},
                                    (_, method, arguments) -> {
                                        if (!method.getName().equals("execute")) {
                                            return method.invoke(embedded, arguments);
                                        }
                                        scheduler.execute((Runnable) arguments[0]);
                                        return null;
                                    });
        }

        @Override
        public EventLoop eventLoop() {
            return loop == null ? super.eventLoop() : loop;
        }
    }

    SimulatedLink(Scheduler nodeTasks, Scheduler activeTasks, Random random) {
        var near = new ScheduledChannel(nodeTasks);
        var far = new ScheduledChannel(activeTasks);
        this.up = new Direction(near, far, activeTasks, random);
        this.down = new Direction(far, near, nodeTasks, random);
        this.node = new NodeStream(near, () -> true);
        this.active = new NodeStream(far, () -> true);
    }
}
