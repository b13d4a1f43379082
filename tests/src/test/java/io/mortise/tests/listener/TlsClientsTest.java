// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;

/** Clients get the same TLS features whether BoringSSL or the JDK serves them. */
@Tag("system")
class TlsClientsTest {
    private static final String P521 = "ec -pkeyopt ec_paramgen_curve:P-521";

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {Certificates.EC, P521, "rsa:2048", "ed25519"})
    void eachKindOfServerKeyWorks(String kind) throws Exception {
        new Certificates(folder).issue("server", kind, 1);
        try (EmbeddedBroker broker = start("")) {
            assertThat(connect(broker, "-tls1_3 -alpn h2"))
                    .contains("TLSv1.3", "ALPN protocol: h2");
            assertThat(connect(broker, "-tls1_2 -alpn h2,http/1.1 -sess_out session"))
                    .contains("TLSv1.2", "ALPN protocol: http/1.1");
            assertThat(connect(broker, "-tls1_2 -alpn mqtt -sess_in session"))
                    .contains("Reused, ", "No ALPN negotiated");
            assertThat(connect(broker, "-maxfraglen 512 -tlsextdebug"))
                    .contains("server extension \"max fragment length\"");
        }
    }

    @ParameterizedTest
    @CsvSource({Certificates.EC + ", ECDSA", "rsa:2048, RSA"})
    void handshakesAreNeverSignedWithSha1(String kind, String signature) throws Exception {
        new Certificates(folder).issue("server", kind, 1);
        try (EmbeddedBroker broker = start("")) {
            String sha1 = "-tls1_2 -cipher ALL:@SECLEVEL=0 -sigalgs " + signature + "+SHA1";

            assertThat(connect(broker.port("mqtt"), sha1, 1)).contains("handshake failure");
            assertThat(connect(broker, sha1 + ":" + signature + "+SHA256"))
                    .contains("Peer signing digest: SHA256");
        }
    }

    @Test
    void clientsMayOfferOnlyAGroupThatBoringSslLacks() throws Exception {
        new Certificates(folder).issue("server", Certificates.EC, 1);
        try (EmbeddedBroker broker = start("")) {
            assertThat(connect(broker, "-tls1_3 -groups X448")).contains("X448");
        }
    }

    @Test
    void securityPropertiesDisableASuiteOfTls13() throws Exception {
        new Certificates(folder).issue("server", Certificates.EC, 1);
        String suite = "TLS_AES_128_GCM_SHA256";
        Path properties =
                Files.writeString(
                        folder.resolve("security"), "jdk.tls.disabledAlgorithms=" + suite);
        int port = FreePorts.next();
        String listener =
                "  secure: {protocol: mqtt, port: %d, tls: {certificate: '%s', key: '%s'}}"
                        .formatted(
                                port, folder.resolve("server.crt"), folder.resolve("server.key"));
        try (var broker =
                new BrokerProcess(Files.createDirectory(folder.resolve("broker")), listener)) {
            broker.under("env", "MORTISE_JAVA_OPTS=-Djava.security.properties=" + properties)
                    .start();

            assertThat(connect(port, "-tls1_3 -ciphersuites " + suite, 1))
                    .contains("handshake failure");
            assertThat(connect(port, "-tls1_3", 0)).contains("TLS_AES_256_GCM_SHA384");
        }
    }

    @Test
    void clientsMayHaveKeysThatBoringSslRefuses() throws Exception {
        var certificates = new Certificates(folder);
        certificates.issue("server", Certificates.EC, 1);
        try (EmbeddedBroker broker = start(", clients: ca.crt, requireClientCertificate: true")) {
            for (String kind : List.of(P521, "ed25519")) {
                certificates.issue("device", kind, 1);
                SSLContext tls = SSLContext.getInstance("TLS");
                tls.init(
                        certificates.keys("device").getKeyManagers(),
                        certificates.trust().getTrustManagers(),
                        null);
                try (var client =
                        new PahoClient("device", "ssl://localhost:" + broker.port("mqtt"), tls)) {
                    client.roundTrip(kind);
                }
            }
        }
    }

    private EmbeddedBroker start(String moreSettings) throws Exception {
        return EmbeddedBroker.builder(folder.resolve("data"))
                .home(folder)
                .plugins("storage-segment", "protocol-mqtt")
                .config(
                        "listeners: {mqtt: {tls: {certificate: server.crt, key: server.key%s}}}"
                                .formatted(moreSettings))
                .start();
    }

    /** Returns what OpenSSL's client prints about a successful handshake. */
    private String connect(EmbeddedBroker broker, String options) throws Exception {
        return connect(broker.port("mqtt"), options, 0);
    }

    private String connect(int port, String options, int exitCode) throws Exception {
        List<String> command = new ArrayList<>(List.of(TestTools.program("openssl").toString()));
        String words =
                "s_client -CAfile ca.crt -verify_return_error -connect 127.0.0.1:%d %s"
                        .formatted(port, options);
        command.addAll(List.of(words.split(" ")));
        var builder =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectInput(new File("/dev/null"));
        try (var process = new ChildProcess(builder, null, Duration.ofMinutes(1))) {
            assertThat(process.exitCode()).as(process::output).isEqualTo(exitCode);
            return process.output();
        }
    }
}
