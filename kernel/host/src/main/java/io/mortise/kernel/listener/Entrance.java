// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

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
     * @param next adds the subsequent handlers, as soon as the client's address is known
     */
    void enter(Channel channel, Runnable next) {
        if (proxies == null) {
            secure(channel, next);
        } else {
            ProxyHeader.await(channel, () -> secure(channel, next));
        }
    }

    private void secure(Channel channel, Runnable next) {
        if (certificate != null) {
            TlsFailures.addBehind(certificate.context(), channel);
        }
        next.run();
    }
}
