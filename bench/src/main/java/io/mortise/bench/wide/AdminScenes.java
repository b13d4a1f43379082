// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The HTTP API and the commands, on a broker with as many topics as the size, and with a tenth as
 * many queues, groups, stored sessions and retained messages. An operation is a request or a
 * command, or a topic where the answer has all of them.
 */
final class AdminScenes {
    private static final List<String> REQUESTS =
            List.of(
                    "/topics?limit=20",
                    "/topics?limit=20&sort=rate",
                    "/topics/topic-0",
                    "/topics/topic-0/consumers",
                    "/messages?topic=topic-0&limit=20",
                    "/retained?limit=20",
                    "/sessions?limit=20",
                    "/clients?limit=20",
                    "/groups?limit=20",
                    "/groups/name-0",
                    "/queues?limit=20",
                    "/queues/name-0",
                    "/bindings?limit=20",
                    "/health",
                    "/attention",
                    "/statistics",
                    "/storage");

    private static final List<String> COMMANDS =
            List.of(
                    "help",
                    "status",
                    "topic list",
                    "topic describe topic-0",
                    "topic consumers topic-0",
                    "publish topic-0 value",
                    "consume topic-0",
                    "queue list",
                    "queue peek name-0",
                    "exchange bindings",
                    "group list",
                    "group describe name-0",
                    "session list",
                    "client list",
                    "retained list",
                    "plugin list",
                    "user list",
                    "acl list",
                    "storage list",
                    "audit",
                    "export");

    private AdminScenes() {}

    static List<Scene> all() {
        return List.of(new Scene("Administration", "topics", 1_000, AdminScenes::build));
    }

    private static void build(Stage stage) throws Exception {
        fill(stage);
        Path data = Path.of(stage.server.options().text("data"));
        String token = Files.readString(data.resolve("admin.token")).strip();
        HttpClient http =
                stage.own(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
        for (String path : REQUESTS) {
            HttpRequest request = request(stage, "/api/v1" + path, token).build();
            stage.time("`GET " + path + "`", () -> send(http, request));
        }
        for (String path : List.of("/api/v1/topics", "/metrics")) {
            HttpRequest request = request(stage, path, token).build();
            stage.time("each topic of `GET " + path + "`", () -> send(http, request) * stage.size);
        }
        HttpRequest publish =
                request(stage, "/api/v1/messages", token)
                        .header("Content-Type", "application/json")
                        .POST(
                                BodyPublishers.ofString(
                                        "{\"topic\": \"topic-1\", \"value\": \"21.5\"}"))
                        .build();
        stage.time("`POST /messages`", () -> send(http, publish));
        for (String command : COMMANDS) {
            stage.time("`mortise " + command + "`", () -> run(stage, data, command));
        }
    }

    /** The state stays, and the larger size adds to it. */
    private static void fill(Stage stage) throws Exception {
        Admin admin = KafkaClients.admin(stage);
        List<String> topics = KafkaClients.numberedTopics(admin, stage.size);
        var amqp = new AmqpClient(stage);
        for (int i = 0; i < stage.size / 10; i++) {
            String name = "name-" + i;
            String topic = topics.get(i);
            amqp.channel.queueDeclare(name, true, false, false, null);
            amqp.channel.queueBind(name, "amq.topic", topic + ".#");
            admin.alterConsumerGroupOffsets(
                            name, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            try (var device = new MqttWire(stage.server, name, true)) {
                device.publish(List.of(topic + "/state"), stage.payload(64), 1, true);
                device.subscribe(topic + "/commands", 1);
            }
        }
    }

    private static HttpRequest.Builder request(Stage stage, String path, String token) {
        return HttpRequest.newBuilder(URI.create("http://" + stage.server.address("admin") + path))
                .header("Authorization", "Bearer " + token);
    }

    private static long send(HttpClient http, HttpRequest request)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(request.uri() + " has answered " + response.body());
        }
        return 1;
    }

    private static long run(Stage stage, Path data, String command)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addFirst(stage.server.options().text("launcher"));
        var builder =
                new ProcessBuilder(words)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.INHERIT);
        builder.environment().put("MORTISE_DATA", data.toString());
        if (builder.start().waitFor() != 0) {
            throw new IOException("'mortise " + command + "' has failed");
        }
        return 1;
    }
}
