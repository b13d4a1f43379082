// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryClient.schema;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.PacedLoad;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ProcessCpu;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Prints the CPU time of the schema registry's look-ups and checks. */
@Tag("system")
@Tag("deep")
class RegistryLoadTest {
    private static final int ROUNDS = 7;
    private static final int WARM_UP_ROUNDS = 8;
    private static final int LOOK_UPS = 5_000;
    private static final int BATCH_RECORDS = 150;
    private static final int REQUEST_BATCHES = 8;
    private static final int TEXT_BYTES = 90;

    @TempDir private Path folder;
    private final int port = FreePorts.next();

    /** A running registry, with the ids of the schemas that the test has registered. */
    private record Registry(long pid, int port, String prefix, List<Integer> ids) {
        void register(int subjects, int versionsEach) throws Exception {
            try (var client = new RegistryClient(port, "")) {
                for (int i = 0; i < subjects * versionsEach; i++) {
                    String text =
                            "{'type': 'record', 'name': 'R', 'doc': 'R"
                                    + i
                                    + "', 'fields': [{'name': 'a', 'type': 'int'}]}";
                    String request = "POST " + prefix + "/subjects/s" + i % subjects + "/versions";
                    ids.add(client.call(request, schema(text, "")).path("id").asInt());
                }
            }
        }

        /** Returns the microseconds of CPU for a look-up of a random id. */
        double lookUp(Random random) throws Exception {
            long before = ProcessCpu.totalWorkNanos(pid);
            for (int i = 0; i < LOOK_UPS; i++) {
                int index = random.nextInt(ids.size());
                URI uri =
                        URI.create(
                                "http://127.0.0.1:"
                                        + port
                                        + prefix
                                        + "/schemas/ids/"
                                        + ids.get(index));
                var connection = uri.toURL().openConnection();
                connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json");
                try (InputStream in = connection.getInputStream()) {
                    assertThat(new String(in.readAllBytes(), UTF_8)).contains("R" + index);
                }
            }
            return (ProcessCpu.totalWorkNanos(pid) - before) / 1e3 / LOOK_UPS;
        }
    }

    private static BrokerProcess start(Path folder, int port) throws Exception {
        var broker =
                new BrokerProcess(
                                Files.createDirectories(folder),
                                "  schema-registry: {port: " + port + "}\n")
                        .start();
        broker.command("plugin", "install", "schema-registry");
        return broker;
    }

    @Test
    void lookUpsById() throws Exception {
        var random = new Random(1);
        int peerPort = FreePorts.next();
        List<String> apicurio =
                List.of(
                        "env",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        TestTools.program("apicurio-registry", "apicurio-registry").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=4",
                        "-Dquarkus.oidc.tenant-enabled=false",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + peerPort);
        try (var broker = start(folder, port)) {
            var ours = new Registry(broker.pid(), port, "", new ArrayList<>());
            try (var server = ServerProcess.start(folder, peerPort, apicurio)) {
                var peer =
                        new Registry(server.pid(), peerPort, "/apis/ccompat/v6", new ArrayList<>());
                ours.register(1_000, 1);
                peer.register(1_000, 1);
                for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                    System.out.printf(
                            "FIGURE round %d, µs for a look-up: Mortise %.1f, Apicurio %.1f%n",
                            round, ours.lookUp(random), peer.lookUp(random));
                }
            }
        }
    }

    @Test
    void lookUpsAmongManySchemas() throws Exception {
        var random = new Random(1);
        int largePort = FreePorts.next();
        try (var first = start(folder.resolve("small"), port);
                var second = start(folder.resolve("large"), largePort)) {
            var small = new Registry(first.pid(), port, "", new ArrayList<>());
            var large = new Registry(second.pid(), largePort, "", new ArrayList<>());
            small.register(1_000, 10);
            large.register(10_000, 10);
            for (int round = -2 * WARM_UP_ROUNDS; round < ROUNDS; round++) {
                System.out.printf(
                        "FIGURE round %d, µs for a look-up: %.1f among 10 000, %.1f among 100"
                                + " 000%n",
                        round, small.lookUp(random), large.lookUp(random));
            }
        }
    }

    @Test
    void checksOfKafkaRecords() throws Exception {
        String text = "x".repeat(TEXT_BYTES);
        try (var broker = start(folder, port);
                var registry = new RegistryClient(port, "")) {
            var api = new AdminClient(broker);
            int avro =
                    registry.register(
                            "avro",
                            "{'type': 'record', 'name': 'R', 'fields': [{'name': 'a', 'type':"
                                    + " 'string'}]}",
                            "");
            int protobuf =
                    registry.register(
                            "protobuf",
                            "syntax = 'proto3'; message R { string a = 1; }",
                            "'schemaType': 'PROTOBUF'");
            int json =
                    registry.register(
                            "json",
                            "{'type': 'object', 'properties': {'a': {'type': 'string'}}}",
                            "'schemaType': 'JSON'");
            byte[] avroValue = value(avro, new byte[] {(byte) (2 * TEXT_BYTES), 1}, text);
            Map<String, byte[]> values = new LinkedHashMap<>();
            values.put(create(api, "none", Map.of()), avroValue);
            values.put(
                    create(
                            api,
                            "id",
                            Map.of("value.schema.subject", "avro", "value.schema.check", "id")),
                    avroValue);
            values.put(checked(api, "avro"), avroValue);
            values.put(
                    checked(api, "protobuf"),
                    value(protobuf, new byte[] {0, 10, TEXT_BYTES}, text));
            values.put(checked(api, "json"), value(json, new byte[0], "{\"a\":\"" + text + "\"}"));

            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                var line = new StringBuilder("FIGURE round " + round + ", ns for a record:");
                for (var topic : values.entrySet()) {
                    line.append(
                            " %s %.1f"
                                    .formatted(
                                            topic.getKey(),
                                            produce(
                                                    broker,
                                                    api,
                                                    topic.getKey(),
                                                    topic.getValue())));
                }
                System.out.println(line);
            }
        }
    }

    private static byte[] value(int id, byte[] head, String text) {
        return ByteBuffer.allocate(5 + head.length + text.length())
                .put((byte) 0)
                .putInt(id)
                .put(head)
                .put(text.getBytes(UTF_8))
                .array();
    }

    private static String checked(AdminClient api, String subject) {
        return create(api, subject, Map.of("value.schema.subject", subject));
    }

    private static String create(AdminClient api, String topic, Map<String, String> configs) {
        api.call("POST", "/topics", Map.of("name", topic, "partitions", 48, "configs", configs));
        return topic;
    }

    /** Returns the nanoseconds of the broker's CPU for a record. */
    private static double produce(BrokerProcess broker, AdminClient api, String topic, byte[] value)
            throws Exception {
        List<byte[]> batch = Collections.nCopies(BATCH_RECORDS, value);
        long stored = api.recordCount(topic);
        try (var load =
                PacedLoad.kafka(broker.kafkaPort(), "load", topic, batch, REQUEST_BATCHES)) {
            long before = ProcessCpu.workNanos(broker.pid());
            load.run(100, 2);
            long records = (long) load.sent() * REQUEST_BATCHES * BATCH_RECORDS;
            Await.until("the last request", () -> api.recordCount(topic) == stored + records);
            return (double) (ProcessCpu.workNanos(broker.pid()) - before) / records;
        }
    }
}
