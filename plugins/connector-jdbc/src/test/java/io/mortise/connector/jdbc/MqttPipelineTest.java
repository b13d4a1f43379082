// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Topic filters, MQTT fields and trial runs, from an MQTT client to PostgreSQL. */
class MqttPipelineTest {
    @TempDir private static Path data;
    private static ConnectorBroker broker;
    private static TestDatabase postgres;

    @BeforeAll
    static void start() throws Exception {
        postgres = TestDatabase.of(Kind.POSTGRESQL);
        broker = ConnectorBroker.start(data, "connector-jdbc");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static JsonNode post(String path, String topic, String settings, String members)
            throws IOException {
        String body =
                """
                {'name': '%s', 'plugin': 'connector-jdbc', 'topics': ['%1$s'], 'settings':
                 {'connection.url': '%s', 'connection.user': 'shop', %s} %s}
                """
                        .formatted(topic, postgres.url(), settings, members);
        return broker.request("POST", path, body.replace('\'', '"'));
    }

    private static void awaitRows(String sql, String... rows) {
        ConnectorBroker.await(
                () -> postgres.rows(sql).equals(List.of(rows)),
                () -> sql + " does not give " + List.of(rows));
    }

    @Test
    void selectedMessagesBecomeRowsWithTheirPropertiesAlsoInAReplay() throws Exception {
        postgres.execute(
                "CREATE TABLE factory (line text, v numeric CONSTRAINT cool CHECK (v < 100), kept"
                        + " boolean, qos int, ttl int, unit text, type text, id bytea)");
        broker.topic("factory", 1);
        post(
                "/connectors",
                "factory",
                """
                'insert.mode': 'insert', 'topics.filter': 'factory/+/temp',
                'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'letters',
                'transforms': 'h,m', 'transforms.h.type': 'HoistField', 'transforms.h.field': 'v',
                'transforms.m.type': 'InsertMqttFields', 'transforms.m.fields': ['line:level.2',
                  'kept:retain', 'qos:qos', 'ttl:expiry.ms', 'unit:property.unit',
                  'type:content.type', 'id:correlation.data']
                """,
                "");
        var client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildBlocking();
        client.connect();
        client.publishWith()
                .topic("factory/007/temp")
                .qos(MqttQos.EXACTLY_ONCE)
                .retain(true)
                .messageExpiryInterval(600)
                .contentType("text/plain")
                .correlationData(new byte[] {-1})
                .userProperties()
                .add("unit", "°C")
                .add("__mortise.mqtt", "{}")
                .applyUserProperties()
                .payload("120.50".getBytes(UTF_8))
                .send();
        client.disconnect();
        broker.publish("factory/a/status", "not JSON");
        broker.publish("factory/a/temp/raw", "1");
        broker.clearRetained("factory/a/temp");
        broker.produce("factory", "b/temp", "20");
        awaitRows("SELECT * FROM factory", "b|20|f|1|null|null|null|null");
        ConnectorBroker.await(
                () -> broker.status("factory").path("rejected").asInt() == 1,
                () -> "not exactly one record is rejected");

        postgres.execute("ALTER TABLE factory DROP CONSTRAINT cool");
        broker.request("POST", "/connectors/factory/replay", null);
        awaitRows("SELECT * FROM factory WHERE kept", "007|120.50|t|2|600000|°C|text/plain|\\xff");
    }

    private static void awaitWritten(String connector, int count) {
        ConnectorBroker.await(
                () -> broker.status(connector).path("written").asInt() == count,
                () -> connector + " has not written " + count + " records");
    }

    @Test
    void theLastUpdateOfAClientWinsAcrossPartitions() throws Exception {
        broker.topic("orders", 4);
        post(
                "/connectors",
                "orders",
                "'pk.mode': 'record_value', 'pk.fields': 'id', 'auto.create': true",
                "");
        broker.awaitState("orders", "RUNNING");
        var client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildAsync();
        client.connect().get();
        List<CompletableFuture<?>> publishes = new ArrayList<>();
        for (int id = 0; id < 50; id++) {
            for (String state : List.of("created", "paid", "packed", "shipped")) {
                String value = "{\"id\": %d, \"state\": \"%s\"}".formatted(id, state);
                publishes.add(
                        client.publishWith()
                                .topic("orders/" + state)
                                .qos(MqttQos.AT_LEAST_ONCE)
                                .payload(value.getBytes(UTF_8))
                                .send());
            }
        }
        publishes.forEach(CompletableFuture::join);
        client.disconnect().get();

        awaitWritten("orders", 200);
        assertThat(postgres.rows("SELECT state, count(*) FROM orders GROUP BY state"))
                .containsExactly("shipped|50");
        assertThat(broker.status("orders").path("lastError").asText()).isEmpty();
    }

    @Test
    void theStatusReportsARowWhoseUpdatesHaveNoOrder() throws Exception {
        broker.topic("keyless", 2);
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            long now = System.currentTimeMillis();
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>("keyless", partition, now, null, "{\"id\": 1}"))
                        .get();
            }
        }
        post(
                "/connectors",
                "keyless",
                """
                'pk.fields': 'id', 'auto.create': true, 'tasks.max': 2, 'transforms': 'k',
                'transforms.k.type': 'ValueToKey', 'transforms.k.fields': 'id'
                """,
                "");

        awaitWritten("keyless", 2);
        assertThat(broker.awaitState("keyless", "RUNNING").toString())
                .contains("keyless-0 offset 0 and keyless-1 offset 0", "the same key");
    }

    @Test
    void theDocumentedPipelineTakesAFractionAfterAWholeNumber() throws Exception {
        Path page =
                Path.of(System.getProperty("mortise.root"), "docs/connectors/mqtt-pipelines.md");
        String settings =
                Files.readString(page)
                        .split("```(yaml)?\n")[1]
                        .replace("factory", "plant")
                        .lines()
                        .filter(it -> !it.startsWith("topics:") && !it.startsWith("connection."))
                        .map(it -> "'" + it.replaceFirst(": ", "': '") + "'")
                        .collect(Collectors.joining(", "));
        broker.topic("plant", 1);
        broker.publish("plant/line1/temp", "21");
        broker.publish("plant/line1/temp", "21.5");
        post("/connectors", "plant", settings, "");

        awaitWritten("plant", 2);
        assertThat(postgres.rows("SELECT * FROM plant"))
                .containsExactlyInAnyOrder("21|line1|f", "21.5|line1|f");
    }

    @Test
    void aClearThatATransformCannotHandleIsSkipped() throws Exception {
        broker.topic("valves", 1);
        broker.clearRetained("valves/a");
        broker.publish("valves/a", "{\"id\": 1}");
        post(
                "/connectors",
                "valves",
                """
                'pk.mode': 'record_key', 'pk.fields': 'id', 'delete.enabled': true,
                'auto.create': true, 'transforms': 'k', 'transforms.k.type': 'ValueToKey',
                'transforms.k.fields': 'id'
                """,
                "");
        awaitRows("SELECT * FROM valves", "1");
    }

    @Test
    void aTrialShowsTheLatestRowsAndChangesNothing() throws Exception {
        broker.topic("tried", 1);
        for (String n : List.of("1", "\"2\"", "70000")) {
            broker.publish("tried/a", "{\"n\": " + n + "}");
        }
        for (int i = 0; i < 5; i++) {
            broker.publish("tried/b", "{}");
        }
        String settings = "'insert.mode': 'insert', 'auto.create': true, 'topics.filter': '+/a'";
        assertThat(post("/connectors/try", "tried", settings, "").at("/records/0/note").asText())
                .contains("CREATE TABLE \"tried\" (\"n\" bigint)");

        // This statement fails if the trial has created the table.
        postgres.execute("CREATE TABLE tried (n smallint)");
        JsonNode trial = post("/connectors/try", "tried", settings, ", 'limit': 2");
        assertThat(trial.findValuesAsText("action")).containsExactly("insert", "reject");
        assertThat(trial.at("/records/0/content").asText()).isEqualTo("{\"n\":2}");
        assertThat(trial.at("/records/1/note").asText()).contains("column 'n'");
        assertThat(postgres.rows("SELECT * FROM tried")).isEmpty();
        assertThatThrownBy(() -> broker.status("tried")).hasMessageContaining("no connector");
    }

    @Test
    void aTrialChecksTheKeyBeforeTheTableIsCreatedOrAltered() throws Exception {
        broker.topic("keyed", 1);
        broker.produce("keyed", "hall", "{\"id\": \"hall\", \"n\": 1}");
        broker.produce("keyed", "hall", "{\"id\": \"pump\", \"n\": 1}");
        broker.produce("keyed", "{\"id\": 1}", "{\"id\": 1.0, \"n\": 1}");
        broker.produce("keyed", "{\"id\": 1}", "{\"id\": 2, \"n\": 1}");
        String settings = "'pk.fields': 'id', 'auto.create': true, 'auto.evolve': true";
        JsonNode trial = post("/connectors/try", "keyed", settings, "");
        assertThat(trial.findValuesAsText("action"))
                .containsExactly("upsert", "reject", "upsert", "reject");
        assertThat(trial.at("/records/1/note").asText()).contains("differ in column 'id'");
        trial = post("/connectors/try", "keyed", settings + ", 'key.conflicts': 'warn'", "");
        assertThat(trial.findValuesAsText("action")).containsOnly("upsert");

        postgres.execute("CREATE TABLE keyed (id int PRIMARY KEY)");
        trial = post("/connectors/try", "keyed", settings, ", 'limit': 2");
        assertThat(trial.findValuesAsText("action")).containsExactly("upsert", "reject");
    }

    @Test
    void aSampleHasMqttFieldsAndShowsNoSecret() throws Exception {
        String settings =
                """
                'insert.mode': 'insert', 'auto.create': true, 'connection.password': 'top\\\\secret',
                'transforms': 'm', 'transforms.m.type': 'InsertMqttFields',
                'transforms.m.fields': 't:topic,r:retain,p:property.p'
                """;
        String sample =
                """
                , 'sample': {'topic': 'sampled/a', 'value': '{}', 'retain': true, 'headers':
                  [{'name': 'p', 'value': '1'}, {'name': 'p', 'value': 'top\\\\secret'}]}
                """;
        assertThat(
                        post("/connectors/try", "sampled", settings, sample)
                                .at("/records/0/content")
                                .asText())
                .isEqualTo("{\"t\":\"sampled/a\",\"r\":true,\"p\":[\"1\",\"***\"]}");
        assertThat(
                        post(
                                        "/connectors/try",
                                        "sampled",
                                        settings,
                                        sample.replace("{}", "{\\'t\\':1}"))
                                .at("/records/0/note")
                                .asText())
                .contains("already has a different field 't'");
    }

    @Test
    void filtersThatCannotMatchAreRefused() {
        assertThatThrownBy(
                        () ->
                                post(
                                        "/connectors",
                                        "a",
                                        "'insert.mode': 'insert', 'topics.filter': 'a/x+,b/#'",
                                        ""))
                .hasMessageContainingAll("not a whole segment", "add 'b' to topics");
    }
}
