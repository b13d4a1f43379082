// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the examples of the manual, with an MQTT publisher and a Kafka consumer. */
class ManualExamplesTest {
    private static final Pattern TRANSCRIPT =
            Pattern.compile("```yaml\n([^`]*)```\n\n```text\n(> [^`]*)```");
    private static final Pattern TABLE_ROW =
            Pattern.compile("(?m)^\\| `([^`]*)` \\| `([^`]*)` \\|$");

    private static String page(String name) throws IOException {
        return Files.readString(
                Path.of(System.getProperty("mortise.root"), "docs/connectors", name + ".md"));
    }

    @Test
    void functionsHaveTheListedResults() throws Exception {
        List<MatchResult> rows = TABLE_ROW.matcher(page("sql-functions")).results().toList();
        assertThat(rows).hasSizeGreaterThan(20);
        for (MatchResult row : rows) {
            var run =
                    new QueryRun(
                            "SELECT " + row.group(1) + " AS v FROM input", "errors.tolerance=none");
            assertThat(run.send(1, "").values("out"))
                    .as(row.group(1))
                    .containsExactly("{\"v\":" + row.group(2) + "}");
        }
    }

    @Test
    @Tag("system")
    void queriesHaveTheListedResults(@TempDir Path data) throws Exception {
        String pages =
                page("sql") + page("sql-functions") + page("sql-by-key") + page("sql-from-emqx");
        List<MatchResult> examples = TRANSCRIPT.matcher(pages).results().toList();
        assertThat(examples).hasSizeGreaterThan(14);
        try (var broker = ConnectorBroker.start(data, "connector-sql")) {
            Mqtt5BlockingClient client =
                    Mqtt5Client.builder()
                            .identifier("gateway_1")
                            .serverHost("127.0.0.1")
                            .serverPort(broker.mqttPort())
                            .buildBlocking();
            client.connect();
            createTopic(broker, "sites", 4, "cleanup.policy", "compact");
            for (int i = 0; i < examples.size(); i++) {
                createTopic(broker, "in" + i, 4, "message.publisher.enable", "true");
                createTopic(broker, "out" + i, 1, "retention.ms", "-1");
                for (String message : lines(examples.get(i), "> ")) {
                    String[] parts = message.replaceFirst("^in/", "in" + i + "/").split(" ", 2);
                    client.publishWith()
                            .topic(parts[0])
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .payload(parts[1].getBytes(UTF_8))
                            .send();
                }
                Map<String, String> settings = new HashMap<>(Map.of("output.topic", "out" + i));
                flatten("", new YAMLMapper().readTree(examples.get(i).group(1)), settings);
                broker.connector(
                        "query" + i,
                        "connector-sql",
                        "in" + i,
                        new ObjectMapper().writeValueAsString(settings));
            }
            client.disconnect();
            for (int i = 0; i < examples.size(); i++) {
                List<String> expected = lines(examples.get(i), "< ");
                assertThat(broker.read("out" + i, expected.size()))
                        .map(it -> "out/" + it.key() + " " + it.value())
                        .as(examples.get(i).group(1))
                        .isEqualTo(expected);
            }
        }
    }

    private static void flatten(String prefix, JsonNode object, Map<String, String> settings) {
        object.forEachEntry(
                (name, value) -> {
                    if (value.isObject()) {
                        flatten(prefix + name + ".", value, settings);
                    } else {
                        settings.put(prefix + name, value.asText());
                    }
                });
    }

    private static List<String> lines(MatchResult example, String mark) {
        return example.group(2)
                .lines()
                .filter(it -> it.startsWith(mark))
                .map(it -> it.substring(mark.length()))
                .toList();
    }

    private static void createTopic(
            ConnectorBroker broker, String name, int partitions, String setting, String value)
            throws IOException {
        broker.request(
                "POST",
                "/topics",
                new ObjectMapper()
                        .writeValueAsString(
                                Map.of(
                                        "name",
                                        name,
                                        "partitions",
                                        partitions,
                                        "configs",
                                        Map.of(setting, value))));
    }
}
