// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.mortise.cli.ClusterKeyFile;
import io.mortise.manifest.client.HttpAdminApi;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Against a server with TLS whose certificate does not name its address. */
final class AdminEndpointTest {
    private static final String STATUS =
"""
{"replication": {"active": 1, "members": [
  {"id": 0, "membership": "voter", "inSync": false}, {"id": 1, "membership": "voter", "inSync": true},
  {"id": 2, "membership": "joining", "inSync": true}, {"id": 3, "membership": "leaving", "inSync": true}]}}
""";

    private final String pem = ClusterKeyFile.generate();
    private final HttpsServer server;

    AdminEndpointTest() throws IOException, GeneralSecurityException {
        server =
                HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context(pem)));
        server.createContext("/api/v1/cluster", it -> answer(it, 200, STATUS));
        server.createContext(
                "/api/v1/cluster/members/2",
                it -> answer(it, 409, "{\"message\": \"no majority\"}"));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void onlyAVoterIsInSync() throws Exception {
        Roster roster = endpoint(pem, "right").roster(0);

        assertThat(roster.active()).isEqualTo(1);
        assertThat(roster.members().values())
                .containsExactly(
                        Roster.State.BEHIND,
                        Roster.State.IN_SYNC,
                        Roster.State.BEHIND,
                        Roster.State.LEAVING);
    }

    @Test
    void reportsRefusals() {
        assertThatThrownBy(() -> endpoint(pem, "wrong").roster(0))
                .isInstanceOf(AdminEndpoint.LoginRefused.class);
        assertThatThrownBy(() -> endpoint(pem, "right").remove(2)).hasMessage("no majority");
    }

    @Test
    void trustsNoOtherCertificate() {
        assertThatThrownBy(() -> endpoint(ClusterKeyFile.generate(), "right").roster(0))
                .hasMessageContaining("not that of the listener's Secret");
    }

    @Test
    void aBodyThatNeverEndsTimesOut() throws IOException {
        server.createContext(
                "/api/v1/stalled",
                it -> {
                    it.sendResponseHeaders(200, 0);
                    it.getResponseBody().flush();
                });
        try (HttpAdminApi api = endpoint(pem, "right").open(Duration.ofMinutes(4))) {
            api.send("GET", "/cluster", null); // Connects, so that the headers arrive in time.

            assertThatThrownBy(
                            () ->
                                    api.withTimeout(Duration.ofMillis(300))
                                            .send("GET", "/stalled", null))
                    .hasMessageEndingWith("did not answer in time");
        }
    }

    @Test
    void responsesShareOneLimit() throws IOException {
        try (HttpAdminApi api =
                endpoint(pem, "right")
                        .open(Duration.ofMinutes(4))
                        .withResponseLimit(STATUS.length() + 1)) {
            assertThat(api.send("GET", "/cluster", null).has("replication")).isTrue();

            assertThatThrownBy(() -> api.send("GET", "/cluster", null))
                    .hasMessageContaining("exceeds");
        }
    }

    private AdminEndpoint endpoint(String trusted, String password) {
        return new AdminEndpoint(
                "127.0.0.1",
                server.getAddress().getPort(),
                certificate(trusted),
                "admin",
                password);
    }

    private static void answer(HttpExchange exchange, int code, String body) throws IOException {
        try (exchange) {
            String login =
                    "Basic " + Base64.getEncoder().encodeToString("admin:right".getBytes(UTF_8));
            exchange.sendResponseHeaders(
                    login.equals(exchange.getRequestHeaders().getFirst("Authorization"))
                            ? code
                            : 401,
                    0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private static String certificate(String pem) {
        return pem.substring(pem.indexOf("-----BEGIN CERTIFICATE"));
    }

    private static SSLContext context(String pem) throws IOException, GeneralSecurityException {
        byte[] key = Base64.getMimeDecoder().decode(pem.split("-----")[2]);
        Certificate certificate =
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(certificate(pem).getBytes(UTF_8)));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(
                "test",
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                new char[0],
                new Certificate[] {certificate});
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
