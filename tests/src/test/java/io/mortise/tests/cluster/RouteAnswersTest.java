// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.tests.login.QuickPasswords;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Compares the status of every route, for each role of a node and each kind of caller, with a
 * recorded table. The requests name absent resources, and have an invalid body.
 */
@Timeout(600)
@Tag("system")
class RouteAnswersTest {
    private static final Path TABLE =
            Path.of(
                    System.getProperty("mortise.root"),
                    "tests/src/test/resources/route-answers.txt");
    private static final String WRITE = "MORTISE_WRITE_REFERENCES";
    private static final String PASSWORD = "a long password";
    private static final String BODY = "{\"unknown\": 1}";
    private static final List<String> USERS = List.of("root", "rita", "nina", "ann@acme");
    private static final String HEADER =
            """
            # The status for the command line, the admin token and an anonymous caller, and except on journal nodes for an
            # administrator, a reader, a user without rights and a tenant's administrator. The nodes are, in this order:
            # active, passive, broker, a journal group's leader and its follower. An equals sign repeats the node before.
            """;

    @TempDir private Path folder;

    private record Node(EmbeddedBroker broker, Path data, List<String> users) {}

    @Test
    void everyRouteAnswersAsRecorded() throws Exception {
        String config = "remoteStorage: {store: directory}\n" + QuickPasswords.CONFIG;
        try (var cluster =
                        new EmbeddedCluster(folder, config, RouteAnswersTest::addPlugins)
                                .withStableLeader()
                                .start();
                var group = cluster.startGroup(1, "", RouteAnswersTest::addPlugins);
                var broker = cluster.startBrokerNode(7, QuickPasswords.CONFIG);
                var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            addUsers(cluster);
            cluster.awaitInSync();
            List<Node> nodes =
                    List.of(
                            member(cluster, cluster.awaitActive(), USERS),
                            member(cluster, cluster.passive(), USERS),
                            new Node(broker, cluster.data(7), USERS),
                            member(group, group.awaitActive(), List.of()),
                            member(group, group.passive(), List.of()));
            for (Node node : nodes) {
                // A follower applies the last user only after its next heartbeat, and checks the
                // logins of this route itself.
                while (!node.users.isEmpty()
                        && answers(http, node, "DELETE /api/v1/profile").endsWith("401")) {
                    TimeUnit.MILLISECONDS.sleep(200);
                }
            }
            var table = new StringBuilder(HEADER);
            for (String route :
                    new TreeSet<>(((AdminRouter) cluster.active().administration()).operations())) {
                table.append(route.replace("/api/v1", ""));
                String before = "";
                for (Node node : nodes) {
                    String answers = answers(http, node, route);
                    table.append(" | ").append(answers.equals(before) ? "=" : answers);
                    before = answers;
                }
                table.append('\n');
            }
            if (Boolean.parseBoolean(System.getenv(WRITE))) {
                Files.writeString(TABLE, table);
            }
            assertThat(TABLE)
                    .as("review the difference, and record it with %s=true", WRITE)
                    .hasContent(table.toString());
        }
    }

    private static void addPlugins(int id, EmbeddedBroker.Builder node) {
        node.plugins(
                "storage-segment",
                "storage-tiered",
                "storage-directory",
                "auth-builtin",
                "protocol-mqtt",
                "protocol-amqp",
                "admin-http");
    }

    private static void addUsers(EmbeddedCluster cluster) {
        cluster.command(cluster.awaitActive(), "tenant create acme");
        addUser(cluster, "default", "root", "administrator");
        addUser(cluster, "default", "rita", "reader");
        addUser(cluster, "default", "nina", null);
        addUser(cluster, "acme", "ann@acme", "administrator");
    }

    private static void addUser(
            EmbeddedCluster cluster, String tenant, String name, @Nullable String role) {
        byte[] body =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("password", PASSWORD)
                        .put("role", role)
                        .toString()
                        .getBytes(UTF_8);
        var request =
                new Request("PUT", "/api/v1/users/" + name, Map.of("tenant", tenant), null, body);
        assertThat(
                        cluster.active()
                                .administration()
                                .handle(request)
                                .toCompletableFuture()
                                .join()
                                .status())
                .isEqualTo(200);
    }

    private static Node member(EmbeddedCluster cluster, int id, List<String> users) {
        return new Node(cluster.node(id), cluster.data(id), users);
    }

    private static String answers(HttpClient http, Node node, String route) throws Exception {
        String method = route.substring(0, route.indexOf(' '));
        String path = route.substring(method.length() + 1).replaceAll("\\{\\w+}", "77");
        String body = method.equals("GET") || method.equals("DELETE") ? "" : BODY;
        List<String> logins =
                new ArrayList<>(
                        List.of(
                                "Bearer "
                                        + Files.readString(node.data.resolve("admin.token"))
                                                .strip(),
                                ""));
        node.users.forEach(
                it ->
                        logins.add(
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(
                                                        (it + ":" + PASSWORD).getBytes(UTF_8))));
        var statuses =
                new StringBuilder()
                        .append(new ControlSocket(node.data).send(method, path, body).status());
        for (String login : logins) {
            var request =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://127.0.0.1:" + node.broker.port("admin") + path))
                            .header("Content-Type", "application/json")
                            .method(method, BodyPublishers.ofString(body));
            if (!login.isEmpty()) {
                request.header("Authorization", login);
            }
            var response = http.send(request.build(), BodyHandlers.ofString());
            statuses.append(' ').append(response.statusCode());
        }
        return statuses.toString();
    }
}
