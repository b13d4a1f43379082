// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import org.apache.kafka.common.message.ProduceRequestData;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Sends the requests that a broker node does not answer itself to the active node, unchanged and in
 * order, over one connection for each client. Nothing is repeated: if that connection closes, so
 * does the client's. Confined to the client's event loop.
 */
final class Forwarder extends ByteToMessageDecoder {
    private final KafkaConnection connection;
    private final Principal principal;

    /** The first request, and deferred ones that have started before the connection is open. */
    private final Queue<Request<?>> unsent = new ArrayDeque<>(1);

    private final Queue<Request<?>> unanswered = new ArrayDeque<>();
    private @Nullable Channel upstream;
    private boolean stalled;

    /** Connects, and forwards the first request. The client's next ones wait meanwhile. */
    Forwarder(KafkaConnection connection, StatelessProtocolContext context, Request<?> first) {
        this.connection = connection;
        this.principal = connection.identity().principal();
        unsent.add(first);
        connection.stall();
        context.forward(
                connection.connection(),
                principal,
                channel -> {
                    upstream = channel;
                    channel.pipeline().addLast(this);
                    if (!connection.closed()) {
                        while (!unsent.isEmpty()) {
                            forward(unsent.remove());
                        }
                        connection.resume();
                    }
                });
    }

    void forward(Request<?> request) {
        if (!principal.equals(connection.identity().principal())) {
            connection.fail("on a broker node, a client must log in before its first request");
            return;
        }
        Channel to = upstream;
        if (to == null) {
            unsent.add(request);
            return;
        }
        ByteBuf frame = request.takeFrame();
        var _ =
                to.write(
                        to.alloc().ioBuffer(Integer.BYTES).writeInt(frame.readableBytes()),
                        to.voidPromise());
        var _ = to.writeAndFlush(frame, to.voidPromise());
        if (!to.isWritable() && !stalled) {
            stalled = true;
            connection.stall();
        }
        if (expectsResponse(request)) {
            unanswered.add(request);
        } else {
            request.respondNothing();
        }
    }

    private static boolean expectsResponse(Request<?> request) {
        return !(request.message() instanceof ProduceRequestData produce && produce.acks() == 0);
    }

    /** Returns true while it connects only for requests that the client would repeat. */
    boolean connectsForResponse() {
        return upstream == null && unsent.stream().allMatch(Forwarder::expectsResponse);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        while (in.readableBytes() >= Integer.BYTES
                && in.readableBytes() - Integer.BYTES >= in.getInt(in.readerIndex())) {
            unanswered
                    .remove()
                    .respondEncoded(
                            in.readRetainedSlice(Integer.BYTES + in.getInt(in.readerIndex())));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (stalled && context.channel().isWritable()) {
            stalled = false;
            connection.execute(connection::resume);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.fail("the connection to the active node has failed: " + cause);
    }
}
