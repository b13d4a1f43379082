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
import java.util.Map;
import java.util.Set;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The TLS implementations that serve a port.
 *
 * @param boringSsl null if that library is absent, would refuse clients that the JDK accepts, or
 *     would use a cipher suite that the JDK's security properties disable
 */
record TlsContexts(SslContext jdk, @Nullable BoringSsl boringSsl) {
    /**
     * The context of BoringSSL.
     *
     * @param signatureSchemes the codes of the schemes for the server's key that it prefers to
     *     those with SHA-1
     */
    record BoringSsl(SslContext context, Set<Integer> signatureSchemes) {}

    /**
     * The schemes with SHA-256, SHA-384 or SHA-512 for each kind of key (RFC 8446, section 4.2.3).
     */
    private static final Map<String, Set<Integer>> SIGNATURE_SCHEMES =
            Map.of(
                    "RSA", Set.of(0x0401, 0x0501, 0x0601, 0x0804, 0x0805, 0x0806),
                    "EC", Set.of(0x0403, 0x0503, 0x0603));

    /** The suites of TLS 1.3, which cannot be disabled in BoringSSL. */
    private static final List<String> FIXED_SUITES =
            List.of(
                    "TLS_AES_128_GCM_SHA256",
                    "TLS_AES_256_GCM_SHA384",
                    "TLS_CHACHA20_POLY1305_SHA256");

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
        Set<Integer> schemes = SIGNATURE_SCHEMES.get(key.getAlgorithm());
        // The JDK's security properties restrict both implementations.
        SSLEngine allowed = jdk.newEngine(ByteBufAllocator.DEFAULT);
        if (schemes == null
                || !List.of(allowed.getSupportedCipherSuites()).containsAll(FIXED_SUITES)
                || !OpenSsl.isAvailable()) {
            return new TlsContexts(jdk, null);
        }
        SslContext boringSsl =
                builder(key, chain, SslProvider.OPENSSL)
                        .protocols(allowed.getEnabledProtocols())
                        .ciphers(
                                List.of(allowed.getEnabledCipherSuites()),
                                SupportedCipherSuiteFilter.INSTANCE)
                        .build();
        ((OpenSslSessionContext) boringSsl.sessionContext())
                .setTicketKeys(new OpenSslSessionTicketKey[0]);
        return new TlsContexts(jdk, new BoringSsl(boringSsl, schemes));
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
