// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.spi.testing.connector.SinkHarness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Puts TLS in front of a server, with a self-signed certificate for {@code localhost}. */
public final class TlsCheck implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("mortise-tls");
    private final TcpProxy relay;

    public TlsCheck(int target) throws Exception {
        this(target, "localhost");
    }

    /** Uses a certificate for the given host name. */
    public TlsCheck(int target, String name) throws Exception {
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert"
                        + " -subj /CN=test -addext subjectAltName=DNS:"
                        + name);
        openssl("pkcs12 -export -inkey key -in cert -out store -passout pass:test");
        char[] password = "test".toCharArray();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(folder.resolve("store").toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        relay =
                new TcpProxy(
                        context.getServerSocketFactory(), FreePorts.next(), TcpProxy.to(target));
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        var command = new ProcessBuilder(("openssl " + arguments).split(" ", -1));
        assertEquals(0, command.directory(folder.toFile()).start().waitFor(), arguments);
    }

    public int port() {
        return relay.port();
    }

    /** Returns the PEM file of the certificate. */
    public Path certificate() {
        return folder.resolve("cert");
    }

    /** Returns a copy of the certificate's file with a comment sign before its BEGIN line. */
    public Path commentedCertificate() throws IOException {
        return Files.writeString(
                folder.resolve("commented"), "#" + Files.readString(certificate()));
    }

    /** Returns the PEM file of the private key, for servers that negotiate TLS themselves. */
    public Path key() {
        return folder.resolve("key");
    }

    /** Checks a connector that uses {@link TrustedCertificates}. */
    public void verify(SinkConnector connector, Function<String, Map<String, String>> settings)
            throws Exception {
        verify(
                connector,
                settings,
                Map.of(TrustedCertificates.SETTING.name(), Files.readString(certificate())));
    }

    /**
     * Checks that a connector connects only if it trusts the certificate and the host name matches.
     *
     * @param settings returns the settings for a {@code HOST:PORT}
     * @param trust the settings that make it trust the certificate
     */
    public void verify(
            SinkConnector connector,
            Function<String, Map<String, String>> settings,
            Map<String, String> trust)
            throws Exception {
        Map<String, String> byName = settings.apply("localhost:" + port());
        Map<String, String> byAddress = settings.apply("127.0.0.1:" + port());
        assertThrows(Exception.class, () -> connect(connector, byName, Map.of()), "untrusted");
        assertThrows(Exception.class, () -> connect(connector, byAddress, trust), "wrong host");
        connect(connector, byName, trust);
    }

    private static void connect(
            SinkConnector connector, Map<String, String> settings, Map<String, String> trust)
            throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(trust);
        try (var harness = new SinkHarness(connector, "tls", all, "tls")) {
            harness.test();
        }
    }

    @Override
    public void close() throws IOException {
        relay.close();
        ServerProcess.delete(folder);
    }
}
