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
 * Lets each client of a listener without {@code tls} choose whether to encrypt, as RocketMQ's mode
 * {@code permissive} does. Those that do are shown a certificate that is made when the first one
 * comes and never stored: it keeps out who only listens, and proves nothing. Any thread.
 */
public final class OptionalTls {
    /** The first byte of a TLS handshake; no frame of remoting or HTTP/2 begins so. */
    private static final int HANDSHAKE = 0x16;

    private volatile @Nullable SslContext context;

    /**
     * Prepares a connection, before the protocol adds its handlers. On the connection's loop.
     *
     * @param protocol what is agreed on by ALPN, also where the listener has {@code tls}; null:
     *     nothing
     */
    public void add(Connection connection, @Nullable String protocol) {
        ChannelPipeline pipeline = connection.channel().pipeline();
        SslHandler configured = pipeline.get(SslHandler.class);
        if (configured == null) {
            pipeline.addLast(new FirstByte(protocol));
        } else {
            offer(configured, protocol);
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
        if (made == null) { // two loops may each make one, which does no harm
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
