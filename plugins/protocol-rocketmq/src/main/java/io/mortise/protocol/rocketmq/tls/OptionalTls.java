// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import javax.net.ssl.SSLException;

/**
 * Lets each client choose whether to use TLS on a listener without a {@code tls} setting, like
 * RocketMQ's {@code permissive} mode. The self-signed certificate is generated for the first TLS
 * client and never stored. It protects against passive eavesdropping but does not authenticate the
 * broker.
 *
 * <p>So that new clients do not delay connected ones, the certificate is generated off the event
 * loop, and handshakes begin one at a time. Thread-safe.
 */
public final class OptionalTls {
    /** The first byte of a TLS handshake. No remoting or HTTP/2 connection starts with it. */
    private static final int HANDSHAKE = 0x16;

    /** A waiting client has sent only its ClientHello. */
    private static final int MAX_BUFFERED_BYTES = 128 << 10;

    private final Executor background;

    /** Held while a handshake begins. Guards {@link #context}. */
    private final Lock turn = new ReentrantLock(true);

    private @Nullable SslContext context;

    /**
     * Creates an instance for all listeners of the plugin.
     *
     * @param background runs tasks that block
     */
    public OptionalTls(Executor background) {
        this.background = background;
    }

    /**
     * Prepares a connection before the protocol adds its handlers. Must be called on the
     * connection's event loop.
     *
     * @param protocol the ALPN protocol to negotiate, or null for none. On a listener with {@code
     *     tls}, the broker negotiates it
     */
    public void add(Channel channel, @Nullable String protocol) {
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(SslHandler.class) == null) {
            pipeline.addLast(new FirstByte(protocol));
        }
    }

    private static void offer(SslHandler tls, @Nullable String protocol) {
        if (protocol != null) {
            tls.engine()
                    .setHandshakeApplicationProtocolSelector(
                            (_, offered) -> offered.contains(protocol) ? protocol : null);
        }
    }

    private SslContext context() throws GeneralSecurityException, SSLException {
        if (context == null) {
            var own = SelfSignedCertificate.create();
            context =
                    SslContextBuilder.forServer(own.key(), own.certificate())
                            .sslProvider(SslProvider.JDK)
                            .build();
        }
        return context;
    }

    private final class FirstByte extends ByteToMessageDecoder {
        private final @Nullable String protocol;
        private boolean waiting;

        FirstByte(@Nullable String protocol) {
            this.protocol = protocol;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.getByte(in.readerIndex()) != HANDSHAKE) {
                ctx.pipeline().remove(this);
            } else if (!waiting) {
                waiting = true;
                background.execute(() -> beginHandshake(ctx));
            } else if (in.readableBytes() > MAX_BUFFERED_BYTES) {
                var _ = ctx.close();
            }
        }

        private void beginHandshake(ChannelHandlerContext ctx) {
            turn.lock();
            try {
                if (ctx.channel().isActive()) {
                    SslHandler tls = context().newHandler(ctx.alloc());
                    offer(tls, protocol);
                    var _ = ctx.executor().submit(() -> handOver(ctx, tls)).syncUninterruptibly();
                }
            } catch (GeneralSecurityException | SSLException failure) {
                ctx.fireExceptionCaught(failure);
            } finally {
                turn.unlock();
            }
        }

        private void handOver(ChannelHandlerContext ctx, SslHandler tls) {
            if (ctx.channel().isActive()) {
                ctx.pipeline().addAfter(ctx.name(), null, tls);
                ctx.pipeline().remove(this); // This forwards the ClientHello.
            }
        }
    }
}
