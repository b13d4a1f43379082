// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One connection between a broker node and the active node, or from either to a journal node.
 * Frames arrive in the order in which they were sent, and requests may be answered in any order. It
 * always reads, so senders limit what they have in flight. Handlers and callbacks run on the
 * connection's event loop. Methods that send are thread-safe, and all others are confined to that
 * loop.
 */
public final class NodeStream {
    /** Completes the requests of a closed stream. They may have taken effect. */
    public static final Refusal BROKEN =
            new Refusal(Reason.NOT_LEADER, "the connection between the nodes has closed");

    private static final Logger LOG = LoggerFactory.getLogger(NodeStream.class);

    private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int NO_RESPONSE = 0;

    /** Holds MQTT's largest packet. */
    private static final int MAX_BODY_BYTES = 257 << 20;

    /** Above this, senders hold back what can wait. */
    private static final int CONGESTED_BYTES = 4 << 20;

    /** Above this, the stream closes. The size of the largest frame so far is added. */
    private static final int MAX_UNSENT_BYTES = 128 << 20;

    /** Handles one kind of request. The reply is thread-safe. */
    public interface Handler<T> {
        void handle(T request, Reply reply);
    }

    /** Receives a response, whose body is empty if the request was refused. */
    public interface Callback {
        void completed(ByteBuf body, @Nullable Refusal refusal);
    }

    private final class StreamReply implements Reply {
        private final int id;
        private final boolean write;

        StreamReply(int id, boolean write) {
            this.id = id;
            this.write = write;
        }

        @Override
        public void send(Body response) {
            answer(Op.RESPONSE, response);
        }

        @Override
        public void refuse(Refusal refusal) {
            answer(Op.REFUSAL, new Refused(refusal));
        }

        private void answer(Op op, Body body) {
            if (id != NO_RESPONSE) {
                enqueue(new Frame(op, id, body.encode(), null));
            }
            if (write) {
                writeAnswered();
            }
        }
    }

    private record Frame(Op op, int id, ByteBuf body, @Nullable Callback callback) {}

    private final Channel channel;
    private final BooleanSupplier valid;
    private final Map<Op, Handler<ByteBuf>> handlers = new EnumMap<>(Op.class);
    private final Queue<Frame> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicInteger largestBody = new AtomicInteger();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Map<Integer, Callback> pending = new LinkedHashMap<>();
    private final List<Runnable> closeListeners = new ArrayList<>();
    private final Queue<Runnable> congested = new ArrayDeque<>();

    /** The writes that have been passed to a handler and not answered, and 1 until a drain. */
    private final AtomicInteger openWrites = new AtomicInteger(1);

    private final CompletableFuture<Void> writesAnswered = new CompletableFuture<>();

    /** The rest of the body that is being written. */
    private ByteBuf writing = Unpooled.EMPTY_BUFFER;

    private int lastId;
    private boolean heard;
    private boolean draining;
    private volatile boolean drained;
    private volatile boolean closed;

    /**
     * Takes over a connected channel.
     *
     * @param valid checked before each read and write; the stream closes if it returns false
     */
    public NodeStream(Channel channel, BooleanSupplier valid) {
        this.channel = channel;
        this.valid = valid;
        channel.config()
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(2 * PIECE_BYTES, 8 * PIECE_BYTES));
        channel.pipeline().addLast(new Inbound());
        on(
                Signal.DRAINED,
                reply -> {
                    drained = true;
                    reply.complete(null);
                });
    }

    public EventLoop loop() {
        return channel.eventLoop();
    }

    /** Sets the handler of a kind of request, whose body {@code reader} decodes. */
    public <T extends Request> void on(
            Op op, Function<ByteBuf, T> reader, Handler<? super T> handler) {
        handlers.put(op, (body, reply) -> handler.handle(reader.apply(body), reply));
    }

    public void on(Signal signal, Consumer<Reply> handler) {
        handlers.put(signal.op(), (_, reply) -> handler.accept(reply));
    }

    /** Refuses a kind of request until it gets a handler. */
    public void refuse(Op op, Refusal why) {
        handlers.put(op, (_, reply) -> reply.refuse(why));
    }

    /** Runs a listener when the stream has closed, before its pending requests fail. */
    public void onClose(Runnable listener) {
        closeListeners.add(listener);
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Ignores all further writes of the other node, and sends {@link Signal#DRAINED} after the
     * response to the last earlier one. That node then knows the outcome of every write: it has
     * either been answered or had no effect. Call it at most once.
     *
     * @return a future that completes when the other node has received the signal, or the stream
     *     has closed
     */
    public CompletableFuture<Void> drain() {
        var confirmed = new CompletableFuture<Void>();
        onClose(() -> confirmed.complete(null));
        var _ =
                writesAnswered.thenRun(
                        () -> call(Signal.DRAINED, (_, _) -> confirmed.complete(null)));
        draining = true;
        writeAnswered();
        return confirmed;
    }

    private void writeAnswered() {
        if (openWrites.decrementAndGet() == 0) {
            writesAnswered.complete(null);
        }
    }

    /** Returns true once this node has called {@link #drain}. */
    public boolean isDraining() {
        return draining;
    }

    /**
     * Returns true if the other node has completed a {@link #drain}, so that no unanswered write
     * has taken effect. Thread-safe.
     */
    public boolean isDrained() {
        return drained;
    }

    /** Returns true if bytes have arrived since the last call. */
    public boolean takeHeard() {
        boolean result = heard;
        heard = false;
        return result;
    }

    /** Returns true if the other node is not keeping up. Thread-safe. */
    public boolean isCongested() {
        return unsentBytes.get() > CONGESTED_BYTES;
    }

    /** Runs a task when the current congestion has ended, unless the stream closes first. */
    public void afterCongestion(Runnable task) {
        congested.add(task);
    }

    /** Sends a request that gets no response. Like the other methods, it encodes it at once. */
    public void send(Request request) {
        enqueue(request, null);
    }

    /** Sends a request. The callback is called once. */
    public void call(Request request, Callback callback) {
        enqueue(request, callback);
    }

    /** Sends a request. The future fails with a {@link RefusedException}. */
    public CompletableFuture<ByteBuf> call(Request request) {
        var result = new CompletableFuture<ByteBuf>();
        call(request, completing(result));
        return result;
    }

    static Callback completing(CompletableFuture<ByteBuf> result) {
        return (body, refusal) -> {
            if (refusal == null) {
                result.complete(body);
            } else {
                result.completeExceptionally(refusal.asException());
            }
        };
    }

    private void enqueue(Request request, @Nullable Callback callback) {
        enqueue(new Frame(request.op(), NO_RESPONSE, request.encode(), callback));
    }

    private void enqueue(Frame frame) {
        // Counted first, because the event loop may take the frame at once.
        largestBody.accumulateAndGet(frame.body.readableBytes(), Math::max);
        unsentBytes.addAndGet(HEADER_BYTES + (long) frame.body.readableBytes());
        unsent.add(frame);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                loop().execute(this::flush);
            } catch (RejectedExecutionException _) {
                scheduled.set(false);
                failUnsent();
            }
        }
    }

    private void flush() {
        scheduled.set(false);
        if (!closed && unsentBytes.get() - largestBody.get() > MAX_UNSENT_BYTES) {
            LOG.warn(
                    "Closing the stream to {}, because that node does not read it",
                    channel.remoteAddress());
            close();
        }
        while (!closed && channel.isWritable() && (writing.isReadable() || !unsent.isEmpty())) {
            ByteBuf piece = nextPiece();
            // Checked last, so that no refusal which a lost leadership has caused is ever sent.
            if (valid.getAsBoolean()) {
                var _ = channel.writeAndFlush(piece, channel.voidPromise());
            } else {
                piece.release();
                close();
            }
        }
        if (closed) {
            failUnsent();
        }
        while (!isCongested() && !congested.isEmpty()) {
            congested.remove().run();
        }
    }

    private ByteBuf nextPiece() {
        ByteBuf piece =
                channel.alloc().ioBuffer(Math.clamp(unsentBytes.get(), HEADER_BYTES, PIECE_BYTES));
        while (true) {
            piece.writeBytes(writing, Math.min(writing.readableBytes(), piece.writableBytes()));
            Frame frame = piece.writableBytes() < HEADER_BYTES ? null : unsent.poll();
            if (frame == null) {
                break;
            }
            writing = frame.body.duplicate();
            piece.writeInt(writing.readableBytes())
                    .writeByte(frame.op.code())
                    .writeInt(frame.callback == null ? frame.id : register(frame.callback));
        }
        unsentBytes.addAndGet(-piece.readableBytes());
        if (!writing.isReadable()) {
            writing = Unpooled.EMPTY_BUFFER;
        }
        return piece;
    }

    private int register(Callback callback) {
        do {
            lastId++;
        } while (lastId == NO_RESPONSE || pending.putIfAbsent(lastId, callback) != null);
        return lastId;
    }

    private void failUnsent() {
        for (Frame frame = unsent.poll(); frame != null; frame = unsent.poll()) {
            if (frame.callback != null) {
                frame.callback.completed(Unpooled.EMPTY_BUFFER, BROKEN);
            }
        }
    }

    /** Closes the stream without waiting for the other node. No handler is called afterwards. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        channel.unsafe().close(channel.voidPromise());
        congested.clear();
        closeListeners.forEach(Runnable::run);
        pending.values().forEach(it -> it.completed(Unpooled.EMPTY_BUFFER, BROKEN));
        pending.clear();
        failUnsent();
    }

    private void received(Op op, int id, ByteBuf body) {
        switch (op) {
            case RESPONSE -> requireNonNull(pending.remove(id)).completed(body, null);
            case REFUSAL ->
                    requireNonNull(pending.remove(id))
                            .completed(Unpooled.EMPTY_BUFFER, Refused.read(body).refusal());
            default -> dispatch(op, id, body);
        }
    }

    private void dispatch(Op op, int id, ByteBuf body) {
        boolean write = op.isWrite();
        if (write) {
            if (draining) {
                return;
            }
            openWrites.incrementAndGet();
        }
        requireNonNull(handlers.get(op), op::name).handle(body, new StreamReply(id, write));
    }

    private final class Inbound extends SimpleChannelInboundHandler<ByteBuf> {
        private final ByteBuf header = Unpooled.buffer(HEADER_BYTES);
        private @Nullable ByteBuf body;

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
            heard = true;
            if (!valid.getAsBoolean()) {
                close();
            }
            while (!closed && fill(header, in)) {
                ByteBuf current =
                        body == null
                                ? Unpooled.wrappedBuffer(
                                                new byte
                                                        [Objects.checkIndex(
                                                                header.getInt(0), MAX_BODY_BYTES)])
                                        .clear()
                                : body;
                body = current;
                if (!fill(current, in)) {
                    return;
                }
                body = null;
                header.clear();
                received(
                        Op.of(header.getUnsignedByte(Integer.BYTES)),
                        header.getInt(Integer.BYTES + 1),
                        current);
            }
        }

        private static boolean fill(ByteBuf target, ByteBuf in) {
            return !target.writeBytes(in, Math.min(in.readableBytes(), target.writableBytes()))
                    .isWritable();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            loop().execute(NodeStream.this::flush);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.atLevel(cause instanceof IOException ? Level.DEBUG : Level.ERROR)
                    .setCause(cause)
                    .log("Closing the stream to {}", channel.remoteAddress());
            close();
        }
    }
}
