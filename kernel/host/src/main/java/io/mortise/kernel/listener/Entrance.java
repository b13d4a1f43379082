// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/**
 * What stands before every protocol of a port: a PROXY header, then TLS.
 *
 * @param proxies null if no header is expected
 * @param certificate null for plain connections
 */
record Entrance(
        ListenerSettings.@Nullable Proxies proxies, @Nullable ServerCertificate certificate) {
    /**
     * Reads the TLS files.
     *
     * @throws io.mortise.spi.RefusedException they cannot be used
     */
    static Entrance of(String listener, ListenerSettings settings) {
        ListenerSettings.Tls tls = settings.tls();
        return new Entrance(
                settings.proxies(), tls == null ? null : new ServerCertificate(listener, tls));
    }

    boolean encrypted() {
        return certificate != null;
    }

    /** Whether the peer of the socket may connect: where proxies are named, nobody else may. */
    boolean admits(Channel channel) {
        return proxies == null
                || (channel.remoteAddress() instanceof InetSocketAddress peer
                        && proxies.trusted().test(peer.getAddress()));
    }

    /**
     * Adds its handlers. On the channel's loop.
     *
     * @param next adds those behind them, as soon as the peer is known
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
