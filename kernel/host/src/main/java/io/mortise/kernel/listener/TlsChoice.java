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
import java.util.Set;

import javax.net.ssl.SSLException;

/**
 * Chooses a connection's TLS implementation by its ClientHello, and replaces itself with that
 * handler. BoringSSL serves only clients that offer a common group and signature scheme. The JDK
 * decides about the others, because it has further groups, and refuses the signatures with SHA-1
 * that BoringSSL would make. It also serves devices that ask for short records (RFC 6066, section
 * 4), which only it sends.
 */
final class TlsChoice extends SslClientHelloHandler<SslContext> {
    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int MAX_FRAGMENT_LENGTH_EXTENSION = 1;
    private static final int SUPPORTED_GROUPS_EXTENSION = 10;
    private static final int SIGNATURE_ALGORITHMS_EXTENSION = 13;

    /** P-256, P-384 and X25519 (RFC 8446, section 4.2.7). */
    private static final Set<Integer> GROUPS = Set.of(0x0017, 0x0018, 0x001D);

    private final SslContext jdk;
    private final TlsContexts.BoringSsl boringSsl;
    private final Runnable next;

    /**
     * Creates the handler.
     *
     * @param next adds the handlers that follow TLS
     */
    TlsChoice(SslContext jdk, TlsContexts.BoringSsl boringSsl, Runnable next) {
        super(TlsHandshakes.MAX_BUFFERED_BYTES);
        this.jdk = jdk;
        this.boringSsl = boringSsl;
        this.next = next;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (in.readableBytes() > TlsHandshakes.MAX_BUFFERED_BYTES) {
            in.skipBytes(in.readableBytes());
            throw new SSLException("the client sent too much before the handshake");
        }
        super.decode(ctx, in, out);
    }

    @Override
    protected Future<SslContext> lookup(ChannelHandlerContext ctx, @Nullable ByteBuf hello) {
        return hello == null || needsJdk(hello.slice())
                ? ctx.executor().newSucceededFuture(jdk)
                : TlsHandshakes.awaitTurn(ctx.executor(), boringSsl.context());
    }

    /** Returns true if a ClientHello is not for BoringSSL, or cannot be parsed. */
    private boolean needsJdk(ByteBuf hello) {
        try {
            hello.skipBytes(VERSION_AND_RANDOM_BYTES);
            hello.skipBytes(hello.readUnsignedByte()); // The session id.
            hello.skipBytes(hello.readUnsignedShort()); // The cipher suites.
            hello.skipBytes(hello.readUnsignedByte()); // The compression methods.
            ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
            boolean hasGroup = false;
            boolean hasSignature = false;
            while (extensions.isReadable()) {
                int type = extensions.readUnsignedShort();
                ByteBuf body = extensions.readSlice(extensions.readUnsignedShort());
                switch (type) {
                    case MAX_FRAGMENT_LENGTH_EXTENSION -> {
                        return true;
                    }
                    case SUPPORTED_GROUPS_EXTENSION -> hasGroup = offersAny(body, GROUPS);
                    case SIGNATURE_ALGORITHMS_EXTENSION ->
                            hasSignature = offersAny(body, boringSsl.signatureSchemes());
                    default -> {}
                }
            }
            return !hasGroup || !hasSignature;
        } catch (IndexOutOfBoundsException _) {
            return true;
        }
    }

    /** Returns true if an extension's list of 16-bit codes has one of the wanted ones. */
    private static boolean offersAny(ByteBuf extension, Set<Integer> wanted) {
        ByteBuf offered = extension.readSlice(extension.readUnsignedShort());
        while (offered.isReadable()) {
            if (wanted.contains(offered.readUnsignedShort())) {
                return true;
            }
        }
        return false;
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
