// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Every change has a name, by whichever way it came. */
@Tag("system")
class AuditTest {
    @TempDir private static Path data;
    private static LoginBroker it;

    @BeforeAll
    static void start() throws Exception {
        it = LoginBroker.start(data, "connector-jdbc", "protocol-kafka", "protocol-amqp");
    }

    @AfterAll
    static void stop() {
        it.close();
    }

    @Test
    void changesAndRefusalsHaveNamesAndLooksDoNot() throws Exception {
        String otto = it.user("otto", "operator");
        it.call(200, otto, "POST /topics", "{'name': 'orders', 'partitions': 2}");
        it.call(200, otto, "GET /topics/orders");
        it.call(403, otto, "DELETE /users/otto");
        for (int i = 0; i < 5; i++) {
            it.call(200, otto, "POST /messages", "{'topic': 'orders/a', 'value': 'payload'}");
        }
        assertThat(events("otto"))
                .startsWith(
                        "http POST /api/v1/login 200 {\"user\":\"otto\",\"password\":\"***\"}",
                        "http POST /api/v1/topics 200 {\"name\":\"orders\",\"partitions\":2}",
                        "http DELETE /api/v1/users/otto 403 null",
                        "http POST /api/v1/messages 200 {\"topics\":[\"orders\"]}")
                .hasSizeLessThanOrEqualTo(5); // a minute may end between two messages
        it.command("topic", "delete", "orders");
        assertThat(events("(owner)"))
                .contains("command line DELETE /api/v1/topics/orders 200 null");
        assertThat(it.command("audit", "--user", "otto"))
                .contains("127.0.0.1", "POST /api/v1/topics");
    }

    @Test
    void aChangeThatCallsItselfAPreviewIsRecorded() throws Exception {
        String mallory = it.user("mallory", "operator");
        it.call(200, mallory, "POST /topics", "{'name': 'ledger'}");
        it.call(400, mallory, "DELETE /topics/ledger", "{'preview': true}");
        it.call(200, mallory, "GET /topics/ledger");
        // This route ignores its body and makes the change.
        it.call(200, mallory, "POST /logout", "{'preview': true}");
        assertThat(events("mallory")).last().asString().startsWith("http POST /api/v1/logout 200");
    }

    @Test
    void invalidAndConflictingRequestsAreRecorded() throws Exception {
        String carl = it.user("carl", "administrator");
        it.call(200, carl, "POST /topics", "{'name': 'twice'}");
        it.call(409, carl, "POST /topics", "{'name': 'twice', 'partitions': 2}");
        it.call(400, carl, "POST /plugins", "cut off");

        assertThat(events("carl"))
                .endsWith(
                        "http POST /api/v1/topics 409 {\"name\":\"twice\"}",
                        "http POST /api/v1/plugins 400 null");
    }

    @Test
    void everyRuleOfAListIsRecorded() throws Exception {
        String lisa = it.user("lisa", "administrator");
        List<String> patterns = IntStream.range(0, 200).mapToObj(i -> "listed-" + i).toList();
        it.call(
                200,
                lisa,
                "POST /rules",
                patterns.stream()
                        .map("{'principal': 'User:x', 'pattern': '%s'}"::formatted)
                        .collect(Collectors.joining(",", "[", "]")));

        assertThat(it.call(200, it.owner(), "GET /audit?user=lisa").findValuesAsText("pattern"))
                .containsExactlyInAnyOrderElementsOf(patterns);
    }

    @Test
    void noSecretIsKept() throws Exception {
        String session = it.user("sue", "operator");
        it.call(401, "", "POST /login", "{'user': 'typed-secret', 'password': 'wrong-secret'}");
        it.call(400, it.owner(), "PUT /users/sue", "{'pasword': 'misspelt-secret'}");
        it.call(403, session, "POST /backups", "{'pasword': 'refused-secret'}");
        it.call(200, session, "POST /messages", "{'topic': 'rows/a', 'value': 'payload-secret'}");
        it.call(
                200,
                session,
                "POST /connectors",
                "{'name': 'db', 'plugin': 'connector-jdbc', 'topics': ['rows'], 'paused': true,"
                        + " 'settings':"
                        + " {'connection.url': 'jdbc:postgresql://127.0.0.1:%d/x?password=url-secret', 'pk.fields': 'id'}}"
                                .formatted(it.broker().port("admin")));
        String made =
                it.call(200, it.owner(), "PUT /users/device", "{'generate': true}")
                        .path("secret")
                        .asText();
        it.call(200, it.owner(), "PUT /users/device", "{'signingSecret': 'signing-secret'}");
        Path file = data.resolve("audit/0000000000000001.jsonl");
        assertThat(Files.readString(file))
                .contains("\"connection.url\":\"***\"", "\"status\":401")
                .doesNotContain("-secret", session, made, it.owner());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void kafkasAdministrationHasNames() throws Exception {
        it.user("karl", "operator");
        it.user("rita", "reader");
        var partition = new TopicPartition("stock", 0);
        try (Admin karl = admin("karl");
                Admin rita = admin("rita")) {
            var topic = List.of(new NewTopic("stock", 1, (short) 1));
            karl.createTopics(topic, new CreateTopicsOptions().validateOnly(true)).all().get();
            karl.createTopics(topic).all().get();
            karl.createPartitions(Map.of("stock", NewPartitions.increaseTo(2))).all().get();
            var set =
                    new AlterConfigOp(
                            new ConfigEntry("retention.ms", "5000"), AlterConfigOp.OpType.SET);
            karl.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "stock"),
                                    List.of(set)))
                    .all()
                    .get();
            karl.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(0))).all().get();
            karl.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(0)))
                    .all()
                    .get();
            karl.deleteConsumerGroupOffsets("g", Set.of(partition)).all().get();
            karl.deleteConsumerGroups(List.of("g")).all().get();
            assertThatThrownBy(() -> rita.deleteTopics(List.of("stock")).all().get())
                    .hasMessageContaining("Authorization");
            karl.deleteTopics(List.of("stock")).all().get();
        }
        assertThat(events("karl"))
                .filteredOn(event -> event.startsWith("kafka"))
                .containsExactly(
                        "kafka CreateTopics topic stock 200 null",
                        "kafka CreatePartitions topic stock 200 {\"partitions\":\"2\"}",
                        "kafka IncrementalAlterConfigs topic stock 200 {\"retention.ms\":\"5000\"}",
                        "kafka DeleteRecords topic stock 200 {\"partition 0\":\"before 0\"}",
                        "kafka OffsetDelete group g 200 {\"stock\":\"0\"}",
                        "kafka DeleteGroups group g 200 null",
                        "kafka DeleteTopics topic stock 200 null");
        assertThat(events("rita")).contains("kafka DeleteTopics topic stock 403 null");
    }

    @Test
    void rabbitmqsAdministrationHasNames() throws Exception {
        it.user("ada", "administrator");
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + it.broker().port("amqp-management")
                                                + "/api/users/bob"))
                        .header(
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString("ada:ada-secret".getBytes(UTF_8)))
                        .PUT(
                                BodyPublishers.ofString(
                                        "{\"password\": \"bob-secret\", \"tags\": \"\"}"));
        assertThat(it.http().send(request.build(), BodyHandlers.ofString()).statusCode())
                .isEqualTo(201);
        assertThat(events("ada")).contains("rabbitmq PUT /api/users/bob 200 null");

        it.command("user", "signing-secret", "bob");
        assertThat(it.http().send(request.GET().build(), BodyHandlers.ofString()).body())
                .contains("scram-sha-512$")
                .doesNotContain("signing-secret");
    }

    @Test
    void eventsOutliveARestart(@TempDir Path other) throws Exception {
        for (String name : List.of("one", "two")) {
            try (var broker = LoginBroker.start(other)) {
                broker.command("topic", "create", name);
            }
        }
        try (var broker = LoginBroker.start(other)) {
            assertThat(broker.call(200, broker.owner(), "GET /audit").findValuesAsText("name"))
                    .containsExactly("two", "one");
        }
    }

    private static Admin admin(String user) {
        return Admin.create(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + it.broker().port("kafka"),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s-secret\";"
                                .formatted(user, user)));
    }

    /** The oldest first. */
    private static List<String> events(String user) throws Exception {
        List<String> events = new ArrayList<>();
        for (JsonNode event : it.call(200, it.owner(), "GET /audit?user=" + user).path("events")) {
            events.addFirst(
                    String.join(
                            " ",
                            event.path("protocol").asText(),
                            event.path("method").asText(),
                            event.path("path").asText(),
                            event.path("status").asText(),
                            event.path("details").toString()));
        }
        return events;
    }
}
