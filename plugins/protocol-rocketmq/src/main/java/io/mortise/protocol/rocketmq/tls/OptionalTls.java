// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.tls;

import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBuf;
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

import javax.net.ssl.SSLException;

/**
 * Lets each client choose whether to use TLS on a listener without a {@code tls} setting, like
 * RocketMQ's {@code permissive} mode. The self-signed certificate is generated for the first TLS
 * client and never stored. It protects against passive eavesdropping but does not authenticate the
 * broker. Thread-safe.
 */
public final class OptionalTls {
    /** The first byte of a TLS handshake. No remoting or HTTP/2 connection starts with it. */
    private static final int HANDSHAKE = 0x16;

    private volatile @Nullable SslContext context;

    /**
     * Prepares a connection before the protocol adds its handlers. Must be called on the
     * connection's event loop.
     *
     * @param protocol the ALPN protocol to negotiate, or null for none. On a listener with {@code
     *     tls}, the broker negotiates it
     */
    public void add(Connection connection, @Nullable String protocol) {
        ChannelPipeline pipeline = connection.channel().pipeline();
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
        SslContext made = context;
        if (made == null) { // Two event loops may each create a context, which is harmless.
            var own = SelfSignedCertificate.create();
            made =
                    SslContextBuilder.forServer(own.key(), own.certificate())
                            .sslProvider(SslProvider.JDK)
                            .build();
            context = made;
        }
        return made;
    }

    private final class FirstByte extends ByteToMessageDecoder {
        private final @Nullable String protocol;

        FirstByte(@Nullable String protocol) {
            this.protocol = protocol;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
                throws GeneralSecurityException, SSLException {
            if (in.getByte(in.readerIndex()) == HANDSHAKE) {
                SslHandler tls = context().newHandler(ctx.alloc());
                offer(tls, protocol);
                ctx.pipeline().addAfter(ctx.name(), null, tls);
            }
            ctx.pipeline().remove(this);
        }
    }
}
