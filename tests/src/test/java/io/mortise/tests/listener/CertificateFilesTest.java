// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.listener.PemParser;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.testing.Await;
import io.mortise.tests.smoke.LogLines;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/** The files of a TLS listener as tools write and replace them. */
@Timeout(180)
@Tag("system")
class CertificateFilesTest {
    @TempDir private Path folder;
    private Certificates certificates;

    @BeforeEach
    void makeAuthority() throws Exception {
        certificates = new Certificates(folder);
    }

    @Test
    void areReloadedWhenTheyAreWholeAndBelongTogether() throws Exception {
        X509Certificate first = certificates.issue("first", Certificates.EC, 10);
        X509Certificate second = certificates.issue("second", "rsa:2048", 20);
        // As cert-manager writes keys: SEC 1 and PKCS#1.
        Programs.run(folder, "openssl pkey -traditional -in first.key -out first.old");
        Programs.run(folder, "openssl pkey -traditional -in second.key -out second.old");
        mount("first.crt", "first.old");
        for (String file : List.of("tls.crt", "tls.key")) {
            Files.createSymbolicLink(folder.resolve(file), Path.of("..data", file));
        }
        try (EmbeddedBroker broker = builder("tls.crt", "tls.key").start();
                var log = new LogLines("io.mortise.kernel.listener");
                var client =
                        new PahoClient(
                                "stays",
                                "ssl://localhost:" + broker.port("mqtt"),
                                certificates.trusting())) {
            assertThat(expiry(broker)).isEqualTo(first.getNotAfter().toInstant().getEpochSecond());

            mount("second.crt", "first.old");
            assertThat(log.await("old certificate stays")).contains("does not hold the key");
            assertThat(shown(broker)).isEqualTo(first);

            mount("second.crt", "second.old");
            log.await("has reloaded its certificate");
            assertThat(shown(broker)).isEqualTo(second);
            assertThat(expiry(broker)).isEqualTo(second.getNotAfter().toInstant().getEpochSecond());

            Files.writeString(
                    folder.resolve("tls.crt"),
                    text("second.crt") + text("ca.crt").substring(0, 200));
            assertThat(log.await("old certificate stays")).contains("ends before the line");
            assertThat(shown(broker)).isEqualTo(second);
            client.roundTrip("still connected");
        }
    }

    @Test
    void mayBeWrittenInManyWays() throws Exception {
        certificates.issue("edwards", "ed25519", 1);
        assertThatCode(builder("edwards.crt", "edwards.key")::check).doesNotThrowAnyException();
        certificates.issue("a", Certificates.EC, 1);
        String all = "\uFEFFsubject=a\n" + text("a.key") + text("a.crt") + text("ca.crt");
        Files.writeString(folder.resolve("all.pem"), all.replace("\n", "\r\n"));
        assertThatCode(builder("all.pem", "all.pem")::check).doesNotThrowAnyException();
        Files.writeString(folder.resolve("all.pem"), all, StandardCharsets.UTF_16LE);
        assertThatCode(builder("all.pem", "all.pem")::check)
                .hasMessageContaining("it must be PEM text in ASCII or UTF-8");
    }

    @Test
    void theCheckNamesWhatIsWrongWithThem() throws Exception {
        certificates.issue("a", Certificates.EC, 1);
        Programs.run(folder, "openssl pkey -in a.key -aes128 -passout pass:test -out locked.key");
        Programs.run(folder, "openssl x509 -in a.crt -outform der -out a.der");
        assertThatThrownBy(builder("a.crt", "ca.key")::check)
                .hasMessageContaining("tls.key does not hold the key of the first certificate");
        assertThatThrownBy(builder("a.crt", "locked.key")::check)
                .hasMessageContaining("holds an encrypted key");
        assertThatThrownBy(builder("a.der", "a.key")::check).hasMessageContaining("must be PEM");
    }

    @Test
    void theLastAuthorityCanBeCommentedOutEvenWhileTheKeyIsWrong() throws Exception {
        certificates.issue("a", Certificates.EC, 1);
        certificates.issue("client", Certificates.EC, 1);
        Path clients = Files.copy(folder.resolve("ca.crt"), folder.resolve("clients.pem"));
        String commented = text("ca.crt").replaceAll("(?m)^", "# ");
        assertThat(PemParser.certificates(commented + text("a.crt"))).hasSize(1);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificates.keys("client").getKeyManagers(),
                certificates.trust().getTrustManagers(),
                null);
        try (EmbeddedBroker broker =
                builder("a.crt", "a.key, clients: clients.pem, requireClientCertificate: true")
                        .start()) {
            assertThat(admits(broker, tls)).isTrue();
            Files.writeString(folder.resolve("a.key"), text("ca.key"));
            Files.writeString(clients, commented);
            Await.until("the client is refused", () -> !admits(broker, tls));
            Files.writeString(clients, text("ca.crt"));
            Await.until("the client is admitted again", () -> admits(broker, tls));
        }
    }

    @Test
    void connectorsDoNotTrustAnAuthorityThatIsCommentedOut() throws Exception {
        X509Certificate kept = certificates.issue("a", Certificates.EC, 1);
        String commented = text("ca.crt").replaceAll("(?m)^", "# ");
        var settings =
                new Settings(
                        Map.of(
                                TrustedCertificates.SETTING.name(),
                                commented + text("a.crt") + commented));
        var trust = (X509TrustManager) TrustedCertificates.trustManagers(settings)[0];
        assertThat(trust.getAcceptedIssuers()).containsExactly(kept);
    }

    /** With TLS 1.2, the client learns during the handshake that its certificate is refused. */
    private static boolean admits(EmbeddedBroker broker, SSLContext tls) {
        try (var socket =
                (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", broker.port("mqtt"))) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private EmbeddedBroker.Builder builder(String certificate, String key) {
        return EmbeddedBroker.builder(folder.resolve("data"))
                .home(folder)
                .plugins("storage-segment", "protocol-mqtt")
                .config(
                        "listeners: {mqtt: {tls: {certificate: %s, key: %s}}}"
                                .formatted(certificate, key));
    }

    /** As the kubelet updates a Secret: a new folder, and one link moved over the old one. */
    private void mount(String certificate, String key) throws Exception {
        Path version = Files.createTempDirectory(folder, "..version");
        Files.copy(folder.resolve(certificate), version.resolve("tls.crt"));
        Files.copy(folder.resolve(key), version.resolve("tls.key"));
        Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), version.getFileName());
        Files.move(link, folder.resolve("..data"), ATOMIC_MOVE, REPLACE_EXISTING);
    }

    private String text(String file) throws Exception {
        return Files.readString(folder.resolve(file));
    }

    private Certificate shown(EmbeddedBroker broker) throws Exception {
        var sockets = certificates.trusting().getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket("127.0.0.1", broker.port("mqtt"))) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private static long expiry(EmbeddedBroker broker) {
        String name = "mortise_listener_certificate_expiry_seconds{listener=\"mqtt\"} ";
        return new String(
                        broker.administration().metrics(Caller.OWNER).body(),
                        StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }
}
