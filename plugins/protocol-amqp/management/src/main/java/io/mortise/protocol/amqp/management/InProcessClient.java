// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.FrameReader;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.BasicReturn;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ConfirmSelect;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionStartOk;
import io.mortise.protocol.amqp.codec.method.ConnectionTuneOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.handler.AmqpChannelHandler;
import io.mortise.protocol.amqp.handler.LoopHandlers;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * An in-process AMQP client with one channel and no socket. Its frames go to the same handlers as
 * those of other clients, so management requests get the same checks and error texts. Calls are
 * made sequentially by a thread that may block; all other work runs on the event loop.
 *
 * <p>The plugin's own port is not used, because it may be unreachable from this machine, require
 * TLS or be at its connection limit. These clients do not appear in connection lists.
 */
final class InProcessClient implements AutoCloseable, FrameReader.Sink {
    private static final int CHANNEL = 1;
    private static final int TIMEOUT_SECONDS = 60;
    private static final byte[] HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

    private final EventLoop loop;
    private final Scheduler scheduler;
    private final int maxFrameBytes;
    private final PayloadDecoder decoder = new PayloadDecoder();
    private final FrameReader frames;
    private final ByteBuf body = Unpooled.buffer();
    private @Nullable EmbeddedChannel wire;
    private @Nullable CompletableFuture<Reply> waiting;
    private @Nullable Method method;
    private BasicProperties properties = BasicProperties.NONE;
    private long missing;
    private boolean returned;
    private @Nullable AmqpException ended;

    /**
     * The broker's reply.
     *
     * @param body the message body, or empty
     * @param returned whether the previously published message was returned as unroutable
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Reply(Method method, BasicProperties properties, byte[] body, boolean returned) {}

    private InProcessClient(EventLoop loop, Scheduler scheduler, AmqpSettings settings) {
        this.loop = loop;
        this.scheduler = scheduler;
        this.maxFrameBytes = settings.maxFrameBytes();
        this.frames = new FrameReader(Integer.MAX_VALUE, this);
    }

    /**
     * Connects and opens a channel.
     *
     * @param principal the authenticated user, in the tenant of the virtual host to open
     * @throws AmqpException if the connection is refused
     */
    static InProcessClient connect(
            LoopHandlers handlers,
            Scheduler scheduler,
            AmqpSettings settings,
            InetSocketAddress remote,
            String user,
            Principal principal) {
        EventLoop loop = handlers.loop().executor();
        InProcessClient client = new InProcessClient(loop, scheduler, settings);
        ByteBuf out = Unpooled.buffer().writeBytes(HEADER);
        Map<String, Object> able = Map.of("authentication_failure_close", true);
        FieldTable about = FieldTable.of(Map.of("capabilities", able));
        LongString login = LongString.of("\0" + user + "\0");
        Frames.writeMethod(0, new ConnectionStartOk(about, "PLAIN", login, "en_US"), out);
        Frames.writeMethod(0, new ConnectionTuneOk(1, client.maxFrameBytes, 0), out);
        Frames.writeMethod(
                0, new ConnectionOpen(VirtualHosts.name(principal.tenant()), "", false), out);
        Frames.writeMethod(CHANNEL, new ChannelOpen(""), out);
        CompletableFuture<Reply> opened = new CompletableFuture<>();
        loop.execute(
                () -> {
                    client.open(handlers, remote, principal);
                    client.send(out, opened);
                });
        try {
            client.await(opened);
            return client;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /**
     * Sends a method and waits for the reply.
     *
     * @throws AmqpException if it is refused, after which the client is unusable
     */
    Reply call(Method request) {
        ByteBuf out = Unpooled.buffer();
        Frames.writeMethod(CHANNEL, request, out);
        return call(out);
    }

    /** Publishes a message and waits for its confirm. */
    Reply publish(BasicPublish publish, BasicProperties with, byte[] payload) {
        call(new ConfirmSelect(false));
        ByteBuf out = Unpooled.buffer(payload.length + 256);
        Frames.writeMethod(CHANNEL, publish, out);
        Frames.writeHeader(CHANNEL, payload.length, with.asBuffer(), out);
        int most = maxFrameBytes - Frames.OVERHEAD;
        for (int at = 0; at < payload.length; at += most) {
            int length = Math.min(most, payload.length - at);
            Frames.writeBodyStart(CHANNEL, length, out);
            out.writeBytes(payload, at, length);
            Frames.writeEnd(out);
        }
        return call(out);
    }

    /** Sends a method that has no reply. */
    void tell(Method notice) {
        ByteBuf out = Unpooled.buffer();
        Frames.writeMethod(CHANNEL, notice, out);
        loop.execute(() -> send(out, null));
    }

    /** Closes the connection. Unsettled deliveries are requeued. */
    @Override
    public void close() {
        loop.execute(
                () -> {
                    if (wire != null) {
                        wire.close();
                    }
                    frames.release();
                });
    }

    private Reply call(ByteBuf out) {
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        loop.execute(() -> send(out, answer));
        return await(answer);
    }

    private Reply await(CompletableFuture<Reply> answer) {
        String late = "the broker did not respond within " + TIMEOUT_SECONDS + " s";
        Registration timer =
                scheduler.schedule(
                        () ->
                                answer.completeExceptionally(
                                        new ApiException(503, "unavailable", late)),
                        TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        try {
            return answer.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof AmqpException refused) {
                throw refused;
            }
            throw e;
        } finally {
            timer.close();
        }
    }

    // On the loop

    private void open(LoopHandlers handlers, InetSocketAddress remote, Principal principal) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected void handleOutboundMessage(Object message) {
                        received((ByteBuf) message);
                    }
                };
        wire = channel;
        channel.pipeline()
                .addLast(
                        new AmqpChannelHandler(
                                handlers, new InProcessConnection(channel, remote, principal)));
    }

    private void send(ByteBuf out, @Nullable CompletableFuture<Reply> answer) {
        EmbeddedChannel channel = Objects.requireNonNull(wire);
        if (ended != null || !channel.isOpen()) {
            if (answer != null) {
                answer.completeExceptionally(ended == null ? gone() : ended);
            }
            return;
        }
        if (answer != null) {
            waiting = answer;
        }
        channel.pipeline().fireChannelRead(out);
        channel.pipeline().fireChannelReadComplete();
    }

    private static AmqpException gone() {
        return new AmqpException(ReplyCode.CONNECTION_FORCED, "the connection was closed");
    }

    private void received(ByteBuf in) {
        try {
            frames.read(in, Unpooled.EMPTY_BUFFER.alloc());
        } finally {
            in.release();
        }
    }

    @Override
    public boolean accepts() {
        return true;
    }

    @Override
    public void frame(int type, int channel, ByteBuf payload) {
        switch (type) {
            case Frames.METHOD -> method(decoder.method(payload));
            case Frames.HEADER -> {
                PayloadDecoder.ContentHeader header = decoder.header(payload);
                properties = header.properties();
                missing = header.bodySize();
                body.clear();
                content();
            }
            case Frames.BODY -> {
                missing -= payload.readableBytes();
                body.writeBytes(payload);
                content();
            }
            default -> {} // a heartbeat
        }
    }

    private void method(Method came) {
        method = came;
        switch (came) {
            case ChannelClose close -> end(close.replyCode(), close.replyText());
            case ConnectionClose close -> end(close.replyCode(), close.replyText());
            case BasicGetOk _, BasicReturn _ -> {} // its content follows
            default -> {
                if (came.code() >>> 16 != 10) { // handshake replies were sent in advance
                    complete(new Reply(came, BasicProperties.NONE, new byte[0], returned));
                }
            }
        }
    }

    private void content() {
        if (missing > 0 || method == null) {
            return;
        }
        if (method instanceof BasicReturn) {
            returned = true;
        } else {
            complete(new Reply(method, properties, ByteBufUtil.getBytes(body), false));
        }
    }

    private void complete(Reply reply) {
        CompletableFuture<Reply> answer = waiting;
        waiting = null;
        returned = false;
        if (answer != null) {
            answer.complete(reply);
        }
    }

    private void end(int code, String text) {
        for (ReplyCode known : ReplyCode.values()) {
            if (known.code() == code) {
                ended = new AmqpException(known, text.substring(text.indexOf(" - ") + 3));
            }
        }
        CompletableFuture<Reply> answer = waiting;
        waiting = null;
        if (answer != null) {
            answer.completeExceptionally(ended == null ? gone() : ended);
        }
    }
}
