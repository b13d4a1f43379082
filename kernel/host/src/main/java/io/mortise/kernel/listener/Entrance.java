// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/**
 * The layers that precede every protocol on a port: a PROXY header, then TLS.
 *
 * @param proxies the trusted proxies, or null if no PROXY header is expected
 * @param certificate the server certificate, or null for plaintext connections
 */
record Entrance(
        ListenerSettings.@Nullable Proxies proxies, @Nullable ServerCertificate certificate) {
    static final byte[] NO_GREETING = {};

    private static final AttributeKey<Boolean> GREETED =
            AttributeKey.valueOf(Entrance.class, "greeted");

    /**
     * Creates the entrance and loads its TLS files.
     *
     * @throws io.mortise.spi.RefusedException if the TLS files are unreadable or invalid
     */
    static Entrance of(String listener, ListenerSettings settings) {
        ListenerSettings.Tls tls = settings.tls();
        return new Entrance(
                settings.proxies(), tls == null ? null : new ServerCertificate(listener, tls));
    }

    boolean encrypted() {
        return certificate != null;
    }

    /** Returns true if the peer may connect. If proxies are configured, only they may connect. */
    boolean admits(Channel channel) {
        return proxies == null
                || (channel.remoteAddress() instanceof InetSocketAddress peer
                        && proxies.trusted().test(peer.getAddress()));
    }

    /**
     * Adds the PROXY and TLS handlers. Called on the channel's event loop.
     *
     * @param greeting sent in plain text before TLS. No input is read as plain text
     * @param next adds the subsequent handlers, once the client's address and the TLS handler are
     *     known
     */
    void enter(Channel channel, byte[] greeting, Runnable next) {
        if (proxies == null) {
            secure(channel, greeting, next);
        } else {
            ProxyHeader.await(channel, () -> secure(channel, greeting, next));
        }
    }

    static boolean hasGreeted(Channel channel) {
        return channel.hasAttr(GREETED);
    }

    private void secure(Channel channel, byte[] greeting, Runnable next) {
        if (certificate == null) {
            next.run();
            return;
        }
        if (greeting.length > 0) {
            channel.attr(GREETED).set(true);
            var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(greeting));
        }
        TlsContexts tls = certificate.contexts();
        if (tls.boringSsl() == null) {
            channel.pipeline()
                    .addLast(TlsHandshakes.newHandler(tls.jdk(), channel), TlsFailures.INSTANCE);
            next.run();
        } else {
            channel.pipeline()
                    .addLast(new TlsChoice(tls.jdk(), tls.boringSsl(), next), TlsFailures.INSTANCE);
        }
    }
}
