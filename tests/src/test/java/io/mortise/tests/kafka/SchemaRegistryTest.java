// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Clients of a schema registry, and what a registry that keeps its schemas in Kafka asks of a
 * broker. No such registry is served as a package, so its requests are made here.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class SchemaRegistryTest {
    private static final String SCHEMAS = "_schemas";
    private static final String GROUP = "schema-registry";

    private KafkaBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    @Tag("deep")
    void confluentsSerializersExchangeRecordsWithSchemasOfApicurioRegistry(@TempDir Path folder)
            throws Exception {
        Stream.of("confluent_kafka", "avro", "jsonschema", "requests")
                .forEach(ForeignProgram::needPython);
        int port = FreePorts.next();
        List<String> registry =
                List.of(
                        "env",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        TestTools.program("apicurio-registry", "apicurio-registry").toString(),
                        "-Dquarkus.oidc.tenant-enabled=false",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port);
        try (var _ = ServerProcess.start(folder, port, registry)) {
            String printed =
                    ForeignProgram.run(
                            folder,
                            broker.bootstrap(),
                            ForeignProgram.PYTHON,
                            ForeignProgram.CLIENTS.resolve("python/kafka_schemas.py").toString(),
                            "http://127.0.0.1:" + port + "/apis/ccompat/v6");

            assertThat(printed.lines())
                    .containsSubsequence(
                            "users 1 {\"name\": \"Ada\"}",
                            "users 2 {\"age\": 3, \"name\": \"Bo\"}",
                            "orders null {\"count\": 7}",
                            "orders-value [1]",
                            "users-key [1]",
                            "users-value [1, 2]");
        }
    }

    @Test
    void theTopicOfSchemasPassesARegistrysChecksAndIsReadFromItsStart() throws Exception {
        try (Admin admin = broker.admin();
                var producer = broker.producer("enable.idempotence", false, "retries", 0)) {
            var topic =
                    new NewTopic(SCHEMAS, 1, (short) 1)
                            .configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(topic)).all().get();

            assertThat(admin.listTopics().names().get()).contains(SCHEMAS);
            var described = admin.describeTopics(List.of(SCHEMAS)).allTopicNames().get();
            assertThat(described.get(SCHEMAS).partitions()).hasSize(1);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, SCHEMAS);
            var configs = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            assertThat(configs.get("cleanup.policy").value()).isEqualTo("compact");

            // A registry finds the end by writing a record without a value, and reads up to it.
            producer.send(new ProducerRecord<>(SCHEMAS, 0, "schema", "\"long\"")).get();
            var last = producer.send(new ProducerRecord<>(SCHEMAS, 0, "noop", null)).get();
            assertThat(last.offset()).isEqualTo(1);
        }
        assertThat(Stored.values(broker.bootstrap(), SCHEMAS, "read_uncommitted"))
                .containsExactly("\"long\"", null);
    }

    @Test
    void registriesElectALeaderInAGroupOfTheirOwnProtocolTypeAndAnotherWhenItLeaves()
            throws Exception {
        try (Admin admin = broker.admin()) {
            // Finds the coordinator and waits until it has loaded, as a registry's client does.
            assertThat(Stored.offsets(admin, GROUP)).isZero();
        }
        try (var first = new Candidate("first");
                var second = new Candidate("second")) {
            first.join();
            assertThat(first.candidates()).containsExactly("first");
            assertThat(first.announce()).isEqualTo("first");

            second.join();
            first.joinWhenAsked();
            assertThat(first.candidates()).containsExactlyInAnyOrder("first", "second");
            assertThat(second.candidates()).as("only the leader is told").isEmpty();

            assertThat(first.error(ApiKeys.LEAVE_GROUP)).isEqualTo(Errors.NONE);
            second.joinWhenAsked();
            assertThat(second.candidates()).containsExactly("second");
            assertThat(second.announce()).isEqualTo("second");
        }
    }

    /** A registry as a member of its group. Its metadata and assignment are just its name. */
    private final class Candidate implements AutoCloseable {
        private static final int VERSION = 2;

        private final SchemaClient client;
        private final String name;
        private String memberId = "";
        private int generation = -1;

        Candidate(String name) throws IOException {
            this.client = new SchemaClient(broker.broker().port("kafka"), name);
            this.name = name;
        }

        void join() throws IOException {
            client.send(ApiKeys.JOIN_GROUP, VERSION, fields());
        }

        void joinWhenAsked() throws Exception {
            TransactionClients.await(
                    "a rebalance", () -> error(ApiKeys.HEARTBEAT) == Errors.REBALANCE_IN_PROGRESS);
            join();
        }

        /** Waits for the answer to {@link #join}. */
        List<String> candidates() throws IOException {
            Struct joined = client.receive(ApiKeys.JOIN_GROUP, VERSION);
            assertThat(Errors.forCode((Short) joined.get("error_code"))).isEqualTo(Errors.NONE);
            assertThat(joined.get("protocol_name")).isEqualTo("v0");
            memberId = (String) joined.get("member_id");
            generation = (Integer) joined.get("generation_id");
            return Stream.of((Object[]) joined.get("members"))
                    .map(member -> text((Struct) member, "metadata"))
                    .toList();
        }

        /** As the group's leader; gives the assignment that comes back. */
        String announce() throws IOException {
            return text(client.call(ApiKeys.SYNC_GROUP, VERSION, fields()), "assignment");
        }

        Errors error(ApiKeys api) throws IOException {
            return Errors.forCode((Short) client.call(api, VERSION, fields()).get("error_code"));
        }

        private Map<String, Object> fields() {
            return Map.of(
                    "group_id",
                    GROUP,
                    "protocol_type",
                    "sr",
                    "name",
                    "v0",
                    "session_timeout_ms",
                    120_000,
                    "rebalance_timeout_ms",
                    120_000,
                    "member_id",
                    memberId,
                    "generation_id",
                    generation,
                    "metadata",
                    UTF_8.encode(name),
                    "assignment",
                    UTF_8.encode(name));
        }

        private static String text(Struct struct, String field) {
            return UTF_8.decode((ByteBuffer) struct.get(field)).toString();
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}
