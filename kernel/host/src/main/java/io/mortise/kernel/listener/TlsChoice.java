// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslClientHelloHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.List;

import javax.net.ssl.SSLException;

/**
 * Chooses a connection's TLS implementation by its ClientHello, and replaces itself with that
 * handler. Devices with small buffers ask for short records (RFC 6066, section 4), which only the
 * JDK sends.
 */
final class TlsChoice extends SslClientHelloHandler<SslContext> {
    private static final int MAX_BUFFERED_BYTES = 128 << 10;
    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int MAX_FRAGMENT_LENGTH_EXTENSION = 1;

    private final SslContext jdk;
    private final SslContext boringSsl;
    private final Runnable next;

    /**
     * Creates the handler.
     *
     * @param next adds the handlers that follow TLS
     */
    TlsChoice(SslContext jdk, SslContext boringSsl, Runnable next) {
        super(MAX_BUFFERED_BYTES);
        this.jdk = jdk;
        this.boringSsl = boringSsl;
        this.next = next;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (in.readableBytes() > MAX_BUFFERED_BYTES) {
            in.skipBytes(in.readableBytes());
            throw new SSLException("the client sent too much before the handshake");
        }
        super.decode(ctx, in, out);
    }

    @Override
    protected Future<SslContext> lookup(ChannelHandlerContext ctx, @Nullable ByteBuf hello) {
        return hello == null || needsJdk(hello.slice())
                ? ctx.executor().newSucceededFuture(jdk)
                : TlsHandshakes.awaitTurn(ctx.executor(), boringSsl);
    }

    /** Returns true if a ClientHello asks for short records, or cannot be parsed. */
    private static boolean needsJdk(ByteBuf hello) {
        try {
            hello.skipBytes(VERSION_AND_RANDOM_BYTES);
            hello.skipBytes(hello.readUnsignedByte()); // The session id.
            hello.skipBytes(hello.readUnsignedShort()); // The cipher suites.
            hello.skipBytes(hello.readUnsignedByte()); // The compression methods.
            ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
            while (extensions.isReadable()) {
                if (extensions.readUnsignedShort() == MAX_FRAGMENT_LENGTH_EXTENSION) {
                    return true;
                }
                extensions.skipBytes(extensions.readUnsignedShort());
            }
            return false;
        } catch (IndexOutOfBoundsException _) {
            return true;
        }
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext ctx, Future<SslContext> chosen) {
        if (!chosen.isSuccess() || !ctx.channel().isActive()) {
            var _ = ctx.close();
            return;
        }
        ctx.pipeline()
                .addAfter(
                        ctx.name(), null, TlsHandshakes.newHandler(chosen.getNow(), ctx.channel()));
        next.run();
        ctx.fireChannelActive();
        ctx.pipeline().remove(this); // This forwards the ClientHello.
    }
}
