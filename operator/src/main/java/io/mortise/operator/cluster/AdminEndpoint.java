// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;

/** The HTTP API of one member. */
final class AdminEndpoint {
    /** The cluster has refused the user or the password, which another node would do too. */
    static final class LoginRefused extends IOException {}

    private final String url;
    private final @Nullable String certificate;
    private final String user;
    private final String password;

    /**
     * Opens no connection yet.
     *
     * @param address an IP address
     * @param certificate the PEM of the certificate that the member presents, or null without TLS
     */
    AdminEndpoint(
            String address, int port, @Nullable String certificate, String user, String password) {
        String host = address.contains(":") ? "[" + address + "]" : address;
        this.url = (certificate == null ? "http://" : "https://") + host + ":" + port;
        this.certificate = certificate;
        this.user = user;
        this.password = password;
    }

    /** Returns a client, which the caller closes. */
    HttpAdminApi open(Duration timeout) throws IOException {
        HttpClient.Builder settings = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY);
        if (certificate != null) {
            settings.sslContext(PinnedCertificate.trustOnly(certificate));
        }
        try {
            return HttpAdminApi.of(url, settings, Login.password(user, password), timeout);
        } catch (IllegalArgumentException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    /** Returns the members as this node sees them, given the node id of the first pod. */
    Roster roster(int firstId) throws IOException {
        return Roster.of(send("GET", "/cluster", 10).path("replication"), firstId);
    }

    /** Begins the removal of a member. The node waits up to 20 s for its end before it answers. */
    void remove(int id) throws IOException {
        send("DELETE", "/cluster/members/" + id, 40);
    }

    /** Begins the drain of a journal group. It never uses force, which would give up records. */
    void drain(int group) throws IOException {
        send("DELETE", "/cluster/groups/" + group, 20);
    }

    private JsonNode send(String method, String path, int timeoutSeconds) throws IOException {
        try (HttpAdminApi api = open(Duration.ofSeconds(timeoutSeconds))) {
            return api.send(method, path, null);
        } catch (ApiException failure) {
            throw failure.status() == 401
                    ? new LoginRefused()
                    : new IOException(failure.getMessage(), failure);
        }
    }
}
