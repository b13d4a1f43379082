// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.listener.TunnelTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Exchanges the plaintext greeting that begins every connection, and then replaces itself with TLS
 * if this node has a key.
 *
 * <p>The greeting says whether the sender has a key, so that a mismatch has a precise error
 * message. It negotiates nothing: a node with a key never continues without TLS, so altering the
 * greeting can only close the connection.
 */
final class GreetingHandler extends ByteToMessageDecoder {
    /** The user event that is fired when frames may be written. */
    static final Object GREETED = new Object();

    private static final int MAGIC = 0x4D50_4C4B; // "MPLK"
    private static final int GREETING_BYTES = Integer.BYTES + 1;

    private final @Nullable SSLContext tls;
    private final boolean client;
    private boolean failed;

    GreetingHandler(@Nullable SSLContext tls, boolean client) {
        this.tls = tls;
        this.client = client;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf greeting = context.alloc().buffer(GREETING_BYTES);
        greeting.writeInt(MAGIC).writeBoolean(tls != null);
        var _ = context.writeAndFlush(greeting, context.voidPromise());
        context.fireChannelActive();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws PeerException {
        if (failed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < GREETING_BYTES) {
            return;
        }
        String mismatch = mismatch(in.readInt(), in.readBoolean());
        if (mismatch != null) {
            failed = true;
            throw PeerException.incompatible(mismatch);
        }
        if (tls != null) {
            context.pipeline()
                    .addAfter(context.name(), null, new TunnelTls(engine(tls, context.channel())));
        }
        context.fireUserEventTriggered(GREETED);
        context.pipeline().remove(this);
    }

    private @Nullable String mismatch(int magic, boolean peerHasKey) {
        if (magic != MAGIC) {
            return "another program answers on its peer link port, which follows the port in"
                    + " cluster.peers: correct cluster.peers, or stop that program";
        }
        if (peerHasKey == (tls != null)) {
            return null;
        }
        return (peerHasKey
                        ? "it has a cluster.key, but this node has none"
                        : "it has no cluster.key, but this node has one")
                + ": copy the same key file to every node, and set cluster.key on each";
    }

    private SSLEngine engine(SSLContext context, Channel channel) {
        // With the address, a client resumes an earlier session, which needs no signatures. That
        // matters because each relayed connection has a handshake of its own.
        SSLEngine engine =
                client && channel.remoteAddress() instanceof InetSocketAddress peer
                        ? context.createSSLEngine(
                                peer.getAddress().getHostAddress(), peer.getPort())
                        : context.createSSLEngine();
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        engine.setUseClientMode(client);
        if (!client) {
            engine.setNeedClientAuth(true);
        }
        return engine;
    }
}
