// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.plugin.Tokens;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Who may do what over HTTP: the admin token everything, a user what the rules say. */
class AdminAccessTest {
    @TempDir private static Path data;
    private static EmbeddedBroker broker;
    private static HttpClient http;
    private static String owner;

    @BeforeAll
    static void start() throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "auth-jwt",
                                "admin-http",
                                "connector-copy",
                                "connector-jdbc")
                        .config(
                                """
                                plugins:
                                  auth-builtin: {iterations: 10000}
                                  auth-jwt: {secret: "%s"}
                                """
                                        .formatted(Tokens.SECRET))
                        .start();
        http = HttpClient.newHttpClient();
        owner = "Bearer " + Files.readString(data.resolve("admin.token")).trim();
        call(200, owner, "POST", "/topics", "{'name': 'factory'}");
        call(200, owner, "POST", "/topics", "{'name': 'office'}");
        for (String name : List.of("ann", "boss", "carrier", "watcher")) {
            call(200, owner, "PUT", "/users/" + name, "{'password': '" + name + "'}");
        }
        allow("ann", "topic", "factory", "read");
        allow("watcher", "cluster", "broker", "describe");
        allow("carrier", "connector", "*", "all");
        for (String resource : List.of("all", "connector", "plugin", "user")) {
            allow("boss", resource, "*", "all");
        }
    }

    @AfterAll
    static void stop() {
        http.close();
        broker.close();
    }

    @Test
    void aReaderSeesItsTopicAndChangesNothing() throws Exception {
        String ann = user("ann", "ann");
        assertThat(call(200, ann, "GET", "/topics", ""))
                .contains("factory")
                .doesNotContain("office", "configs");
        assertThat(call(403, ann, "DELETE", "/topics/factory", ""))
                .contains("NOT_AUTHORIZED")
                .contains("user 'ann' needs the right to delete the topic 'factory'");
        call(403, ann, "GET", "/topics/office", "");
        call(403, ann, "GET", "/topics/nowhere", "");
        call(403, ann, "POST", "/topics", "{'name': 'new'}");
        call(403, ann, "PATCH", "/topics/factory", "{'partitions': 9}");
        call(403, ann, "PATCH", "/topics/factory", "{'configs': {'retention.ms': 1}}");
        assertThat(call(200, owner, "GET", "/topics/factory", "")).contains("\"configs\":{}");
    }

    @Test
    void messagesAreForWhoMayReadAndWriteThem() throws Exception {
        call(200, owner, "POST", "/messages", "{'topic': 'factory/line1', 'value': 'open'}");
        call(200, owner, "POST", "/messages", "{'topic': 'factory/secret', 'value': 'hidden'}");
        call(200, owner, "POST", "/messages", "{'topic': 'office/door', 'value': 'shut'}");
        String deny =
                "{'effect': 'deny', 'principal': 'User:ann', 'pattern': 'factory/secret',"
                        + " 'operation': 'read'}";
        call(200, owner, "POST", "/rules", deny);
        String ann = user("ann", "ann");
        assertThat(call(200, ann, "GET", "/messages?topic=factory", ""))
                .contains("open")
                .doesNotContain("hidden");
        call(403, ann, "GET", "/messages?topic=factory/secret", "");
        call(403, ann, "GET", "/messages?topic=office", "");
        assertThat(call(200, ann, "GET", "/messages?topic=office/%23", "")).doesNotContain("shut");
        call(403, ann, "POST", "/messages", "{'topic': 'factory/line1', 'value': 'x'}");
        call(403, ann, "POST", "/messages", "{'topic': 'factory', 'partition': 0, 'value': 'x'}");
        call(403, ann, "POST", "/messages", "{'topic': 'made/up', 'value': 'x'}");
    }

    @Test
    void usersRulesAndPluginsNeedRightsOfTheirOwn() throws Exception {
        String ann = user("ann", "ann");
        String boss = user("boss", "boss");
        String rule = "{'principal': 'User:ann', 'resource': 'plugin', 'pattern': '*'}";
        call(403, ann, "POST", "/rules", rule);
        call(403, ann, "PUT", "/users/ann", "{'password': 'other'}");
        call(403, ann, "DELETE", "/users/boss", "");
        assertThat(call(200, ann, "GET", "/users", "")).doesNotContain("boss");
        assertThat(call(200, ann, "GET", "/rules", "")).contains("\"rules\":[]");
        assertThat(call(200, ann, "GET", "/plugins", "")).contains("\"plugins\":[]");
        call(403, ann, "POST", "/plugins/auth-builtin/stop", "");
        call(403, ann, "POST", "/plugins/auth-builtin/rollback", "");
        call(403, ann, "POST", "/plugins", "no jar");
        call(403, ann, "GET", "/doctor", "");

        assertThat(call(200, boss, "GET", "/users", "")).contains("ann");
        assertThat(call(200, boss, "GET", "/plugins", "")).contains("auth-builtin");
        call(400, boss, "POST", "/plugins", "no jar");
        String added = call(200, boss, "POST", "/rules", rule.replace("ann", "nobody"));
        String id = added.replaceAll(".*\"id\":\"([^\"]*)\".*", "$1");
        call(403, ann, "DELETE", "/rules/" + id, "");
        call(200, boss, "DELETE", "/rules/" + id, "");
    }

    /** Otherwise whoever may make connectors could read every topic through one. */
    @Test
    void aConnectorCarriesWhatItsMakerMayRead() throws Exception {
        String carrier = user("carrier", "carrier");
        String body = "{'name': 'c', 'plugin': 'none', 'topics': ['office'], 'settings': {}}";
        assertThat(call(403, carrier, "POST", "/connectors", body)).contains("read the topic");
        call(403, user("ann", "ann"), "POST", "/connectors", body);
        assertThat(call(404, owner, "POST", "/connectors", body)).contains("none");
        for (String path : List.of("/connectors", "/connectors/validate", "/connectors/test")) {
            String source =
                    "{'name': 'c', 'plugin': 'connector-jdbc', 'topics': [%s],"
                            + " 'settings': {'type': 'source'}}";
            assertThat(call(403, carrier, "POST", path, source.formatted("'factory'")))
                    .contains("write the topic 'factory'");
            assertThat(call(403, carrier, "POST", path, source.formatted("")))
                    .contains("write the topic '*'");
        }
        assertThat(call(200, carrier, "GET", "/connector-plugins", "")).contains("[]");
        call(403, carrier, "GET", "/connector-plugins/connector-jdbc", "");
        assertThat(call(200, owner, "GET", "/connector-plugins", "")).contains("connector-jdbc");
    }

    @Test
    void aProcessorNeedsTheRightToWriteItsOutputs() throws Exception {
        call(200, owner, "PUT", "/users/copier", "{'password': 'copier'}");
        allow("copier", "connector", "*", "all");
        allow("copier", "topic", "factory", "read");
        allow("copier", "topic", "copies", "write");
        String copier = user("copier", "copier");
        String body =
                "{'name': 'copy', 'plugin': 'connector-copy', 'topics': ['factory'],"
                        + " 'paused': true, 'settings': {'output.topic': '%s'}}";
        assertThat(call(403, copier, "POST", "/connectors", body.formatted("office")))
                .contains("write the topic 'office'");
        call(200, copier, "POST", "/connectors", body.formatted("copies"));
        assertThat(
                        call(
                                403,
                                copier,
                                "PATCH",
                                "/connectors/copy",
                                "{'settings': {'output.topic': 'office'}}"))
                .contains("write the topic 'office'");
        call(200, copier, "DELETE", "/connectors/copy", "");
    }

    @Test
    void aTrialRunNeedsTheRightToReadTheTopics() throws Exception {
        String carrier = user("carrier", "carrier");
        String body =
                "{'name': 'tried', 'plugin': 'connector-jdbc', 'topics': ['office'], 'settings':"
                        + " {'connection.url': 'jdbc:postgresql://127.0.0.1:1/x', 'pk.fields':"
                        + " 'id'}%s}";
        assertThat(call(403, carrier, "POST", "/connectors/try", body.formatted("")))
                .contains("read the topic");
        call(200, owner, "POST", "/connectors", body.formatted(", 'paused': true"));
        assertThat(call(403, carrier, "POST", "/connectors/tried/try", ""))
                .contains("read the topic");
        call(200, owner, "DELETE", "/connectors/tried", "");
    }

    @Test
    void aConnectorOfManyTopicsIsNoWayAroundARuleThatDenies() throws Exception {
        call(200, owner, "PUT", "/users/wide", "{'password': 'wide'}");
        allow("wide", "connector", "*", "all");
        allow("wide", "topic", "*", "all");
        String wide = user("wide", "wide");
        String body = "{'name': 'c', 'plugin': 'connector-jdbc', 'topics': [%s], 'settings': {%s}}";
        String sink = body.formatted("", "'topics.regex': 'o.*'");
        String source = body.formatted("%s", "'type': 'source'");
        call(200, wide, "POST", "/connectors/validate", sink);
        call(403, user("carrier", "carrier"), "POST", "/connectors/validate", sink);

        call(
                200,
                owner,
                "POST",
                "/rules",
                "{'principal': 'User:wide', 'effect': 'deny', 'pattern': 'office'}");
        for (String refused : List.of(sink, source.formatted(""), source.formatted("'o*'"))) {
            assertThat(call(403, wide, "POST", "/connectors", refused)).contains("one by one");
        }
        call(200, wide, "POST", "/connectors/validate", source.formatted("'shop.*'"));
    }

    @Test
    void theBrokerAsAWholeIsForWatchers() throws Exception {
        String watcher = user("watcher", "watcher");
        for (String path : List.of("/cluster", "/clients", "/sessions", "/storage")) {
            call(200, watcher, "GET", path, "");
            call(403, user("ann", "ann"), "GET", path, "");
        }
        call(403, watcher, "POST", "/backups", "{'file': '/nowhere/x'}");
        call(403, watcher, "POST", "/storage/segment/check", "");
        assertThat(send(watcher, "GET", "/metrics", "").body()).contains("# HELP mortise_");
        assertThat(send(user("ann", "ann"), "GET", "/metrics", "").statusCode()).isEqualTo(403);
    }

    @Test
    void aTokenIsItsUsers() throws Exception {
        String ann = "Bearer " + Tokens.token("ann", 3_600);
        call(200, ann, "GET", "/topics/factory", "");
        call(403, ann, "DELETE", "/topics/factory", "");
        call(401, "Bearer " + Tokens.token("ann", -3_600), "GET", "/topics/factory", "");
    }

    /** Anonymous clients are let in by other protocols here. */
    @Test
    void whoCannotSayWhoItIsIsNobody() throws Exception {
        call(401, user("ann", "wrong"), "GET", "/topics", "");
        call(401, user("unheard-of", "x"), "GET", "/topics", "");
        call(401, "Bearer wrong", "GET", "/topics", "");
        call(401, "Basic nonsense", "GET", "/topics", "");
        call(401, "", "GET", "/topics", "");
        assertThat(send("", "GET", "/health/live", "").statusCode()).isEqualTo(200);
    }

    @Test
    void theControlSocketIsTheOwners() throws Exception {
        var out = new StringWriter();
        List<String> words = List.of("topic", "create", "by-hand", "--data", data.toString());
        assertThat(run(out, words)).as(out.toString()).isZero();
        assertThat(run(out, List.of("topic", "delete", "by-hand", "--data", data.toString())))
                .as(out.toString())
                .isZero();
    }

    /** The first of them is judged while the second is there already. */
    @Test
    void requestsOfOneConnectionAreAnsweredInOrder() throws Exception {
        String head = " HTTP/1.1\r\nHost: x\r\nAuthorization: " + user("ann", "ann") + "\r\n";
        try (var socket = new Socket("127.0.0.1", broker.port("admin"))) {
            socket.setSoTimeout(20_000);
            String requests =
                    "GET /api/v1/topics/factory"
                            + head
                            + "\r\nDELETE /api/v1/topics/factory"
                            + head
                            + "\r\nGET /health/live"
                            + head
                            + "Connection: close\r\n\r\n";
            socket.getOutputStream().write(requests.getBytes(UTF_8));
            String answers = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertThat(statuses(answers)).containsExactly("200", "403", "200");
        }
    }

    private static List<String> statuses(String answers) {
        var statuses = new ArrayList<String>();
        for (String part : answers.split("HTTP/1.1 ", -1)) {
            if (!part.isEmpty()) {
                statuses.add(part.substring(0, 3));
            }
        }
        return statuses;
    }

    private static int run(StringWriter out, List<String> words) {
        var writer = new PrintWriter(out, true);
        return io.mortise.cli.Main.run(writer, writer, words.toArray(String[]::new));
    }

    private static void allow(String user, String resource, String pattern, String operation)
            throws Exception {
        call(
                200,
                owner,
                "POST",
                "/rules",
                "{'principal': 'User:%s', 'resource': '%s', 'pattern': '%s', 'operation': '%s'}"
                        .formatted(user, resource, pattern, operation));
    }

    private static String user(String name, String password) {
        byte[] pair = (name + ":" + password).getBytes(UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private static String call(
            int status, String authorization, String method, String path, String body)
            throws Exception {
        HttpResponse<String> answer = send(authorization, method, "/api/v1" + path, body);
        assertThat(answer.statusCode())
                .as("%s %s: %s", method, path, answer.body())
                .isEqualTo(status);
        return answer.body();
    }

    private static HttpResponse<String> send(
            String authorization, String method, String path, String body)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + broker.port("admin") + path))
                        .method(method, BodyPublishers.ofString(body.replace('\'', '"')));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
