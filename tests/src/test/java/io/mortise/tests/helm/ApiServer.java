// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Kubernetes' API server and its etcd on loopback. {@link LocalKubernetes} adds what runs pods. */
final class ApiServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Deque<ServerProcess> processes = new ArrayDeque<>();
    private final String token = UUID.randomUUID().toString();
    private final int port = FreePorts.next();
    private final Path directory;
    private final LoopbackCertificate tls;
    private final HttpClient http;

    ApiServer(Path directory) throws Exception {
        this.directory = directory;
        this.tls = LoopbackCertificate.in(directory);
        this.http = HttpClient.newBuilder().sslContext(tls.trusted()).build();
    }

    /** Starts both, and writes {@code kubeconfig} into the directory. */
    void start() throws Exception {
        Path tokens = directory.resolve("tokens");
        Files.writeString(tokens, token + ",test,1,system:masters\n");
        List<String> command =
                List.of(
                        "env",
                        "GOGC=300", // Go collects garbage a third as often.
                        TestTools.program("kube-apiserver", "kubernetes-server").toString(),
                        "--etcd-servers=" + startEtcd(),
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--endpoint-reconciler-type=none",
                        "--secure-port=" + port,
                        "--tls-cert-file=" + tls.certificate(),
                        "--tls-private-key-file=" + tls.key(),
                        "--token-auth-file=" + tokens,
                        "--authorization-mode=RBAC",
                        "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition",
                        "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
                        "--service-account-issuer=https://127.0.0.1:" + port,
                        "--service-account-key-file=" + tls.certificate(),
                        "--service-account-signing-key-file=" + tls.key(),
                        "--service-cluster-ip-range=10.96.0.0/24");
        processes.push(ServerProcess.start(directory.resolve("api"), port, command));
        awaitReady();
        writeKubeconfig(directory.resolve("kubeconfig"), token);
    }

    /** Writes a client's configuration for this server and the given bearer token. */
    void writeKubeconfig(Path file, String login) throws IOException {
        Files.writeString(
                file,
                """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                """
                        .formatted(port, tls.certificate(), login));
    }

    private String startEtcd() throws IOException, InterruptedException {
        int clients = FreePorts.next();
        String url = "http://127.0.0.1:" + clients;
        String peers = "http://127.0.0.1:" + FreePorts.next();
        List<String> command =
                List.of(
                        TestTools.program("etcd", "etcd").toString(),
                        "--unsafe-no-fsync",
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=default=" + peers);
        processes.push(ServerProcess.start(directory.resolve("etcd"), clients, command));
        return url;
    }

    /** It takes 5 s of a processor, so minutes of a busy machine. */
    private void awaitReady() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(4);
        while (!ready()) {
            if (System.nanoTime() > deadline
                    || ProcessHandle.of(processes.element().pid()).isEmpty()) {
                throw new IOException("not ready: " + processes.element().log());
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private boolean ready() {
        try {
            return send("GET", "/readyz", "").statusCode() == 200;
        } catch (IOException | InterruptedException notYet) {
            return false;
        }
    }

    HttpResponse<String> send(String method, String path, String json)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                        .header("Authorization", "Bearer " + token)
                        .header(
                                "Content-Type",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json")
                        .method(method, BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("GET", path, "");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }

    /** Returns the object as the server has stored it. */
    JsonNode create(String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("POST", path, json);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
        return JSON.readTree(answer.body());
    }

    /** Applies a JSON merge patch, given as YAML. */
    void patch(String path, String yaml) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("PATCH", path, Helm.YAML.readTree(yaml).toString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    void delete(String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("DELETE", path, "");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    boolean exists(String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = send("GET", path, "");
        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 404);
        return answer.statusCode() == 200;
    }

    @Override
    public void close() throws InterruptedException {
        http.shutdownNow();
        while (!processes.isEmpty()) {
            processes.pop().kill();
        }
    }
}
