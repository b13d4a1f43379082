// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.login.QuickPasswords;

import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An embedded broker for the operator to manage, with an HTTPS API and the administrator {@code
 * root}.
 */
final class ManagedBroker implements AutoCloseable {
    private final EmbeddedBroker broker;
    private final String url;
    private final String certificate;
    private final HttpClient http;
    private final HttpAdminApi admin;

    ManagedBroker(Path directory) throws Exception {
        LoopbackCertificate tls = LoopbackCertificate.in(directory);
        broker =
                EmbeddedBroker.builder(directory.resolve("data"))
                        .config(
                                QuickPasswords.CONFIG
                                        + "listeners: {admin: {port: %d, tls: {certificate: '%s', key: '%s'}}}"
                                                .formatted(
                                                        FreePorts.next(),
                                                        tls.certificate(),
                                                        tls.key()))
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-amqp")
                        .start();
        url = "https://127.0.0.1:" + broker.port("admin");
        certificate = Files.readString(tls.certificate());
        http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls.trusted())
                        .build();
        admin =
                new HttpAdminApi(
                        url,
                        certificate,
                        Login.token(
                                Files.readString(directory.resolve("data/admin.token")).strip()),
                        null);
        send("PUT", "/users/root", "{password: hunter2-root, role: administrator}");
    }

    String url() {
        return url;
    }

    String certificate() {
        return certificate;
    }

    HttpAdminApi admin() {
        return admin;
    }

    int port(String listener) {
        return broker.port(listener);
    }

    /** Starts a proxy of the HTTP API, which the caller must close. */
    RecordingProxy newProxy() throws Exception {
        return new RecordingProxy(http, url);
    }

    void send(String method, String path, String yaml) throws Exception {
        admin.send(method, path, Helm.YAML.readTree(yaml));
    }

    JsonNode topic(String name) {
        return admin.send("GET", "/topics/" + name, null);
    }

    List<String> names(String list) {
        return admin.send("GET", "/" + list, null).path(list).findValuesAsText("name");
    }

    boolean logsIn(String user, String password) {
        try {
            return admin.withLogin(Login.password(user, password))
                    .send("GET", "/me", null)
                    .path("user")
                    .asText()
                    .equals(user);
        } catch (ApiException refused) {
            assertThat(refused.status()).isEqualTo(401);
            return false;
        }
    }

    @Override
    public void close() {
        admin.close();
        http.shutdownNow();
        broker.close();
    }
}
