// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.backlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.protocol.QueueImporter.Source;
import io.mortise.spi.security.PemText;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Connects a socket to RabbitMQ. With TLS, it verifies the certificate and the host name. */
final class SourceSocket {
    private static final int TIMEOUT_MILLIS = 10_000;

    private SourceSocket() {}

    /**
     * Connects a new socket, and returns the one to read and write.
     *
     * @param plain closed by the caller, which also ends the TLS connection
     */
    static Socket connect(Socket plain, Source source) throws IOException {
        plain.connect(new InetSocketAddress(source.host(), source.port()), TIMEOUT_MILLIS);
        plain.setTcpNoDelay(true);
        plain.setSoTimeout(TIMEOUT_MILLIS);
        if (!source.tls()) {
            return plain;
        }
        var secure =
                (SSLSocket)
                        context(source.trustedCertificates())
                                .getSocketFactory()
                                .createSocket(plain, source.host(), source.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    private static SSLContext context(@Nullable String pem) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, pem == null ? null : trustManagers(pem), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates to trust are invalid: " + e.getMessage(), e);
        }
    }

    private static TrustManager[] trustManagers(String pem)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        var text = new ByteArrayInputStream(PemText.withoutCommentedBlocks(pem).getBytes(UTF_8));
        for (Certificate each :
                CertificateFactory.getInstance("X.509").generateCertificates(text)) {
            store.setCertificateEntry("authority-" + store.size(), each);
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
