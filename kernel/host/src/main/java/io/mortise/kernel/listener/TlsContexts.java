// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;

import org.jspecify.annotations.Nullable;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The TLS implementations that serve a port.
 *
 * @param boringSsl null if that library is absent, or if it would refuse clients that the JDK
 *     accepts
 */
record TlsContexts(SslContext jdk, @Nullable SslContext boringSsl) {
    private static final Set<String> BORING_SSL_KEYS = Set.of("RSA", "EC");

    /** gRPC requires ALPN. A client that also offers HTTP/1.1 uses that. */
    private static final ApplicationProtocolConfig ALPN =
            new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_1_1,
                    ApplicationProtocolNames.HTTP_2);

    /** Returns the contexts of a port that asks for no client certificates. */
    static TlsContexts of(PrivateKey key, X509Certificate[] chain) throws SSLException {
        SslContext jdk = builder(key, chain, SslProvider.JDK).build();
        if (!BORING_SSL_KEYS.contains(key.getAlgorithm()) || !OpenSsl.isAvailable()) {
            return new TlsContexts(jdk, null);
        }
        // The JDK's security properties restrict both implementations.
        SSLEngine allowed = jdk.newEngine(ByteBufAllocator.DEFAULT);
        SslContext boringSsl =
                builder(key, chain, SslProvider.OPENSSL)
                        .protocols(allowed.getEnabledProtocols())
                        .ciphers(
                                List.of(allowed.getEnabledCipherSuites()),
                                SupportedCipherSuiteFilter.INSTANCE)
                        .build();
        ((OpenSslSessionContext) boringSsl.sessionContext())
                .setTicketKeys(new OpenSslSessionTicketKey[0]);
        return new TlsContexts(jdk, boringSsl);
    }

    /**
     * Returns the context of a port that verifies client certificates. BoringSSL would refuse those
     * with keys of Ed25519 or P-521.
     */
    static TlsContexts verifying(
            PrivateKey key,
            X509Certificate[] chain,
            X509Certificate[] authorities,
            boolean required)
            throws SSLException {
        return new TlsContexts(
                builder(key, chain, SslProvider.JDK)
                        .trustManager(authorities)
                        .clientAuth(required ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL)
                        .build(),
                null);
    }

    private static SslContextBuilder builder(
            PrivateKey key, X509Certificate[] chain, SslProvider provider) {
        return SslContextBuilder.forServer(key, chain)
                .sslProvider(provider)
                .applicationProtocolConfig(ALPN);
    }
}
