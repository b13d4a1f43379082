// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.runtime.LogText;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.ReferenceCountUtil;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Reads the PROXY protocol header (version 1 or 2) at the start of a connection and records the
 * client's address. If the header has none, as in a health check, the proxy remains the peer. A
 * connection without a header is closed, because the specification forbids guessing.
 */
final class ProxyHeader extends ChannelInboundHandlerAdapter {
    private final Runnable next;
    private boolean failed;

    private ProxyHeader(Runnable next) {
        this.next = next;
    }

    /**
     * Adds the handlers that read the header.
     *
     * @param next adds the handlers for the bytes after the header
     */
    static void await(Channel channel, Runnable next) {
        channel.pipeline().addLast(new Decoder(), new ProxyHeader(next));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (failed) {
                return;
            }
            var header = (HAProxyMessage) message;
            HAProxyProxiedProtocol protocol = header.proxiedProtocol();
            if (protocol == HAProxyProxiedProtocol.TCP4
                    || protocol == HAProxyProxiedProtocol.TCP6) {
                InetAddress client = InetAddress.ofLiteral(header.sourceAddress());
                PeerAddress.proxied(
                        ctx.channel(), new InetSocketAddress(client, header.sourcePort()));
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
        next.run();
        ctx.fireChannelActive();
        ctx.pipeline().remove(this); // The decoder removes itself and forwards its remaining bytes.
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!failed) {
            failed = true;
            ConnectionCloseLog.log(
                    ctx.channel(),
                    "no PROXY header: " + LogText.printable(String.valueOf(cause.getMessage())));
            ctx.close();
        }
    }

    /** Fails at the first byte if it cannot start a header, instead of waiting for a full line. */
    private static final class Decoder extends HAProxyMessageDecoder {
        private boolean begun;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            ByteBuf bytes = (ByteBuf) message;
            if (!begun && bytes.isReadable()) {
                byte first = bytes.getByte(bytes.readerIndex());
                if (first != 'P' && first != '\r') {
                    bytes.release();
                    throw new IllegalArgumentException("the connection begins with other bytes");
                }
                begun = true;
            }
            super.channelRead(ctx, message);
        }
    }
}
