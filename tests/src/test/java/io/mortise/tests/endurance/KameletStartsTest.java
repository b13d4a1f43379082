// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

import java.io.InputStream;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every Kamelet that has no real server installs, gets as far as connecting, and retries. Some
 * clients cannot be pointed at loopback, so all runs in a network namespace without a route out.
 */
@Tag("deep")
class KameletStartsTest {
    private static final String HOST = "connector-kafka-connect";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("mortise.patience.seconds", 900));
    private static final String ERROR = "error";
    private static final String NO_CONNECTION =
            "(?i)refused|unreachable|UnknownHost|name resolution|UnresolvedAddress"
                    + "|service not known";

    @Test
    void everyKameletTriesToConnect(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        LoopbackNamespace.run(Isolated.class, directory);
    }

    /** The part that runs in the namespace. */
    static final class Isolated {
        private Isolated() {}

        static void main(String[] arguments) throws Exception {
            LoopbackNamespace.assertInside();
            Path directory = Path.of(arguments[0]);
            Map<String, Map<String, Object>> table;
            try (InputStream yaml = Isolated.class.getResourceAsStream("/kamelet-starts.yaml")) {
                table = new Yaml().load(yaml);
            }
            try (var broker = new BrokerProcess(directory)) {
                broker.disableOptimizingCompiler();
                broker.start();
                broker.command("plugin", "install", HOST);
                assertThat(installUntested(broker))
                        .containsExactlyInAnyOrderElementsOf(table.keySet());
                produce(broker, "records", "{\"id\": \"1\", \"resourceType\": \"Patient\"}");
                for (String type : table.keySet()) {
                    create(broker, directory, type, "records", requireNonNull(table.get(type)));
                }
                assertAllRetry(broker, table);
                for (String type : table.keySet()) {
                    broker.command("connector", "delete", type);
                }
                assertRejectsWhatIsNotJson(
                        broker, directory, requireNonNull(table.get("sap-hana-sink")));
                assertThat(String.join("", broker.logs()))
                        .doesNotContain("NoClassDefFoundError", "NoSuchMethodError");
                Instant deadline = Instant.now().plus(PATIENCE);
                while (Footprint.of(broker.pid()).threads().toString().contains("Camel (")) {
                    assertThat(Instant.now()).as("the end of Camel's threads").isBefore(deadline);
                    Thread.sleep(1_000);
                }
            }
        }

        /** Returns the types. An entry must be marked as tested if, and only if, it has routes. */
        private static List<String> installUntested(BrokerProcess broker) throws Exception {
            Set<String> routed =
                    Stream.concat(Route.crashOnly().stream(), Route.compared().stream())
                            .filter(it -> it.server() != Server.MOCK_LAMBDA)
                            .map(it -> it.settings().getOrDefault("type", ""))
                            .collect(Collectors.toSet());
            String jars = ConnectorArchive.catalogJars().toString();
            List<String> untested = new ArrayList<>();
            String catalog = broker.command("connector", "catalog", "-o", "json");
            for (JsonNode entry : JSON.readTree(catalog).path("entries")) {
                String name = entry.path("name").asText();
                List<String> types = entry.path("types").findValuesAsText("type");
                if (!name.startsWith("camel-")) {
                    continue;
                }
                boolean tested = entry.path("verification").asText().equals("tested");
                assertThat(routed.containsAll(types)).as("%s has routes", name).isEqualTo(tested);
                if (!tested) {
                    broker.command("connector", "install", name, "--from", jars);
                    untested.addAll(types);
                }
            }
            assertThat(
                            JSON.readTree(broker.command("connector", "types", "-o", "json"))
                                    .path("connectorPlugins"))
                    .filteredOn(it -> untested.contains(it.path("type").asText()))
                    .hasSameSizeAs(untested)
                    .extracting(it -> it.path("guarantee").asText())
                    .containsOnly("NONE");
            return untested;
        }

        private static void produce(BrokerProcess broker, String topic, String value)
                throws Exception {
            broker.command("topic", "create", topic, "--partitions", "1");
            try (var producer =
                    new KafkaProducer<>(
                            Map.of("bootstrap.servers", broker.bootstrap()),
                            new StringSerializer(),
                            new StringSerializer())) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }

        private static void create(
                BrokerProcess broker,
                Path directory,
                String type,
                String topic,
                Map<String, Object> given)
                throws Exception {
            Map<String, Object> settings = new HashMap<>(given);
            settings.remove(ERROR);
            settings.putAll(Map.of("type", type, "topics", topic, "errors.loss.accepted", true));
            if (settings.containsKey("serviceAccountKey")) {
                settings.put("serviceAccountKey", googleKey());
            }
            Path file = directory.resolve(type + ".json");
            JSON.writeValue(file.toFile(), settings);
            broker.command("connector", "create", type, "--plugin", HOST, "--config", "" + file);
        }

        private static String googleKey() throws Exception {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            String key =
                    Base64.getEncoder()
                            .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
            String account =
                    """
                    {"type": "service_account", "client_id": "1", "client_email": "shop@example.com",
                     "private_key_id": "1", "token_uri": "http://127.0.0.1:1/token",
                     "private_key": "-----BEGIN PRIVATE KEY-----\\n%s\\n-----END PRIVATE KEY-----"}
                    """
                            .formatted(key);
            return Base64.getEncoder().encodeToString(account.getBytes(UTF_8));
        }

        private static JsonNode status(BrokerProcess broker, String name) throws Exception {
            return JSON.readTree(broker.command("connector", "status", name, "-o", "json"))
                    .required("status");
        }

        private static void assertAllRetry(
                BrokerProcess broker, Map<String, Map<String, Object>> table) throws Exception {
            Instant deadline = Instant.now().plus(PATIENCE);
            Map<String, String> waiting = new TreeMap<>();
            table.keySet().forEach(type -> waiting.put(type, ""));
            while (!waiting.isEmpty()) {
                assertThat(Instant.now())
                        .as("a failed connection of %s", waiting)
                        .isBefore(deadline);
                Thread.sleep(1_000);
                for (String type : List.copyOf(waiting.keySet())) {
                    JsonNode status = status(broker, type);
                    String text = status.path("state").asText() + " " + status.path("lastError");
                    Object error =
                            requireNonNull(table.get(type)).getOrDefault(ERROR, NO_CONNECTION);
                    assertThat(text).as(type).doesNotStartWith("FAILED");
                    waiting.put(type, text);
                    if (text.matches("RETRYING .*(" + error + ").*")) {
                        waiting.remove(type);
                    }
                }
            }
        }

        private static void assertRejectsWhatIsNotJson(
                BrokerProcess broker, Path directory, Map<String, Object> given) throws Exception {
            produce(broker, "text", "not JSON");
            Map<String, Object> settings = new HashMap<>(given);
            settings.put("errors.tolerance", "all");
            create(broker, directory, "sap-hana-sink", "text", settings);
            Instant deadline = Instant.now().plus(PATIENCE);
            while (status(broker, "sap-hana-sink").path("rejected").asInt() != 1) {
                assertThat(Instant.now()).as("the rejection").isBefore(deadline);
                Thread.sleep(100);
            }
            broker.command("connector", "delete", "sap-hana-sink");
        }
    }
}
