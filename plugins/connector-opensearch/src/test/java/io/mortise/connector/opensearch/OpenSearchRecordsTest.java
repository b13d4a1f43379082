// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.opensearch.mapping.ActionMapper;
import io.mortise.connector.opensearch.sink.OpenSearchSink;
import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** What records become in OpenSearch. */
@Tag("system")
class OpenSearchRecordsTest {
    private static int made;

    @RegisterExtension
    static final SharedServer<OpenSearchServer> OPENSEARCH =
            new SharedServer<>(OpenSearchServer.class, OpenSearchServer::new);

    private final OpenSearchServer server = OPENSEARCH.server();

    private String topic;

    @BeforeEach
    void freshTopic() {
        topic = "t" + made++;
    }

    /** Key and value in turns, from this offset on; answers what was rejected. */
    private List<String> carry(
            long offset, Map<String, String> more, @Nullable String... keysAndValues)
            throws Exception {
        var settings = new HashMap<>(more);
        settings.putIfAbsent("connection.url", server.url());
        settings.put("errors.tolerance", "all");
        try (var harness = new SinkHarness(new OpenSearchSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            for (int i = 0; i < keysAndValues.length; i += 2) {
                String value = keysAndValues[i + 1];
                harness.append(
                        0,
                        offset + i / 2,
                        keysAndValues[i],
                        value == null ? null : value.getBytes(UTF_8));
            }
            run.finish();
            return run.rejected().stream()
                    .map(it -> it.source().offset() + ": " + it.why())
                    .toList();
        }
    }

    private List<String> sources(String index) throws Exception {
        return server.documents(index).stream()
                .map(it -> it.path("_source").toString())
                .sorted()
                .toList();
    }

    @Test
    void aRestoreStopsTheSinkUntilItsPositionsAreSet(@TempDir Path folder) throws Exception {
        String plugin = "connector-opensearch";
        Path backup = folder.resolve("backup");
        try (var broker = ConnectorBroker.start(folder.resolve("old"), plugin)) {
            broker.topic(topic, 1);
            broker.connector(
                    "out", plugin, topic, "{\"connection.url\": \"%s\"}".formatted(server.url()));
            broker.awaitState("out", "RUNNING");
            broker.backup(backup);
            broker.produce(topic, "k", "{\"n\":1}");
            awaitSources(topic, "{\"n\":1}");
        }
        try (var broker = ConnectorBroker.restore(backup, folder.resolve("new"), plugin)) {
            broker.produce(topic, "k", "{\"n\":2}");
            assertThat(broker.awaitState("out", "FAILED").toString())
                    .contains("positions out --set " + topic + "-0=0");
            assertThat(sources(topic)).containsExactly("{\"n\":1}");

            broker.request("POST", "/connectors/out/pause", null);
            broker.request(
                    "PATCH",
                    "/connectors/out/positions",
                    "{\"positions\": {\"%s-0\": \"0\"}}".formatted(topic));
            broker.request("POST", "/connectors/out/resume", null);
            awaitSources(topic, "{\"n\":2}");
        }
        try (var broker = ConnectorBroker.start(folder.resolve("new"), plugin)) {
            broker.produce(topic, "k", "{\"n\":3}");
            awaitSources(topic, "{\"n\":2}", "{\"n\":3}");
        }
    }

    @Test
    void anOpenTransactionHoldsBackOnlyDocumentsByKey(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-opensearch")) {
            broker.topic(topic, 1);
            try (var producer = broker.beginTransaction(topic, "k", "{\"n\":0}", 600_000)) {
                broker.publish(topic + "/k", "{\"n\":1}");
                for (String id : List.of("key", "position")) {
                    broker.connector(
                            id,
                            "connector-opensearch",
                            topic,
                            """
                            {"connection.url": "%s", "index": "%s", "document.id.strategy": "%s"}
                            """
                                    .formatted(server.url(), topic + id, id));
                    broker.awaitState(id, "RUNNING");
                }
                awaitSources(topic + "position", "{\"n\":1}");
                assertThat(sources(topic + "key")).isEmpty();

                producer.commitTransaction();
            }
            awaitSources(topic + "position", "{\"n\":0}", "{\"n\":1}");
            awaitSources(topic + "key", "{\"n\":1}");
        }
    }

    private void awaitSources(String index, String... expected) {
        ConnectorBroker.await(
                () -> sources(index).equals(List.of(expected)),
                () -> index + " does not have " + List.of(expected));
    }

    @Test
    void theDocumentedTemplateIndexesAFractionAfterAWholeNumber() throws Exception {
        Path page = Path.of(System.getProperty("mortise.root"), "docs/connectors/opensearch.md");
        String template = Files.readString(page).split(" -d '")[1].split("'")[0];
        server.ask("PUT", "_index_template/telemetry", template);

        assertThat(carry(0, Map.of("index", "telemetry-1"), "a", "{\"t\":21}", "a", "{\"t\":21.5}"))
                .isEmpty();

        assertThat(sources("telemetry-1")).hasSize(2);
        String query = "{\"aggs\": {\"t\": {\"sum\": {\"field\": \"t\"}}}}";
        assertThat(
                        server.ask("POST", "telemetry-1/_search", query)
                                .at("/aggregations/t/value")
                                .asDouble())
                .isEqualTo(42.5);
    }

    @Test
    void anOlderRecordNeverTakesThePlaceOfANewerOne() throws Exception {
        Map<String, String> byKey =
                Map.of("document.id.strategy", "key", "delete.on.null.values", "true");
        assertThat(carry(5, byKey, "a", "{\"n\":5}", "b", "{\"n\":6}", "b", null)).isEmpty();
        assertThat(
                        carry(
                                0,
                                byKey,
                                "a",
                                "{\"n\":0}",
                                "b",
                                "{\"n\":1}",
                                "c",
                                "{\n \"n\": 0.12345678901234567891 }"))
                .isEmpty();
        assertThat(sources(topic)).containsExactly("{\"n\":0.12345678901234567891}", "{\"n\":5}");
    }

    @Test
    void whatTheClusterRefusesTakesNoNeighboursAlong() throws Exception {
        server.ask("PUT", topic, "{\"mappings\":{\"properties\":{\"n\":{\"type\":\"integer\"}}}}");
        List<String> rejected =
                carry(
                        0,
                        Map.of(),
                        null,
                        "{\"n\":1}",
                        null,
                        "{\"n\":\"many\"}",
                        null,
                        "{\"text\":\"" + "x".repeat(2 << 20) + "\"}",
                        null,
                        "[2]",
                        null,
                        "{\"n\":3}");
        assertThat(sources(topic)).containsExactly("{\"n\":1}", "{\"n\":3}");
        assertThat(rejected).hasSize(3);
        assertThat(rejected.get(0)).startsWith("1: 400 mapper_parsing_exception");
        assertThat(rejected.get(1)).contains("2: the cluster does not accept a request of 20");
        assertThat(rejected.get(2)).isEqualTo("3: the value is not a JSON object");
    }

    @Test
    void fieldsAreChangedOneByOneInAnIndexOfTheMonth() throws Exception {
        Map<String, String> settings =
                Map.of(
                        "document.id.strategy", "key",
                        "write.method", "upsert",
                        "index", "Of-${topic}-${date:yyyy-MM}");
        assertThat(carry(0, settings, "a", "{\"n\":1,\"m\":1}", "a", "{\"n\":2}")).isEmpty();
        String month = DateTimeFormatter.ofPattern("yyyy-MM").format(LocalDate.now(ZoneOffset.UTC));
        assertThat(sources("of-" + topic + "-" + month)).containsExactly("{\"n\":2,\"m\":1}");
    }

    @Test
    void aDataStreamGetsTheTimeOfTheRecord() throws Exception {
        server.ask(
                "PUT",
                "_index_template/" + topic,
                "{\"index_patterns\":[\"" + topic + "\"],\"data_stream\":{}}");
        Map<String, String> settings = Map.of("write.method", "data_stream");
        String timed = "{\"@timestamp\":\"2026-01-01T00:00:00Z\"}";
        assertThat(carry(0, settings, null, "{\"n\":1}", null, timed)).isEmpty();
        assertThat(carry(0, settings, null, "{\"n\":1}")).isEmpty();
        assertThat(sources(topic)).hasSize(2).contains(timed);
        assertThat(sources(topic).getLast()).startsWith("{\"n\":1,\"@timestamp\":\"20");
    }

    /** A cluster that takes the second document only when it is sent a third time. */
    @Test
    void whatTheClusterIsTooBusyForIsSentAgain() throws Exception {
        List<Integer> sent = new ArrayList<>();
        HttpServer busy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        busy.createContext(
                "/",
                exchange -> {
                    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                    int documents = (int) body.lines().count() / 2;
                    String items = "{}";
                    if (documents > 0) {
                        sent.add(documents);
                        String refused =
                                "{\"index\":{\"status\":429,\"error\":{\"type\":\"rejected\"}}}";
                        String taken = "{\"index\":{\"status\":201}}";
                        items =
                                switch (sent.size()) {
                                    case 1 -> taken + "," + refused + "," + taken;
                                    case 2 -> refused;
                                    default -> taken;
                                };
                        items = "{\"items\":[" + items + "]}";
                    }
                    byte[] answer = items.getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        busy.start();
        try {
            String url = "http://127.0.0.1:" + busy.getAddress().getPort();
            assertThat(
                            carry(
                                    0,
                                    Map.of("connection.url", url),
                                    null,
                                    "{\"n\":1}",
                                    null,
                                    "{\"n\":2}",
                                    null,
                                    "{\"n\":3}"))
                    .isEmpty();
            assertThat(sent).containsExactly(3, 1, 1);
        } finally {
            busy.stop(0);
        }
    }

    @Test
    void documentsAreThereOnceThoughBrokerAndClusterGo(@TempDir Path data) throws Exception {
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-opensearch")) {
            broker.topic(topic, 2);
            broker.connector(
                    "to-opensearch",
                    "connector-opensearch",
                    topic,
                    "{\"connection.url\": \"" + server.url() + "\"}");
            publish(broker, 0, 20);
            awaitDocuments(20);
            server.gate().close();
            publish(broker, 20, 40);
            server.gate().reopen();
            awaitDocuments(40);
            publish(broker, 40, 60);
        }
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-opensearch")) {
            publish(broker, 60, 80);
            awaitDocuments(80);
        }
        assertThat(sources(topic)).hasSize(80).doesNotHaveDuplicates();
    }

    private void publish(ConnectorBroker broker, int from, int to) {
        for (int n = from; n < to; n++) {
            broker.publish(topic + "/line" + n % 7, "{\"n\": " + n + "}");
        }
    }

    private void awaitDocuments(int count) {
        ConnectorBroker.await(
                () -> server.documents(topic).size() >= count,
                () -> topic + " has not " + count + " documents");
    }

    @Test
    void wrongSettingsAreNamed() {
        var settings =
                new Settings(
                        Map.of(
                                "connection.url", "http://ann:secret@x:9200,localhost:9200",
                                "connection.ca.certificate", "none",
                                "index", "${id}",
                                "write.method", "data_stream",
                                "document.id.strategy", "key"));
        List<SettingFault> faults = new OpenSearchSink().validate(settings);
        assertThat(faults)
                .extracting(SettingFault::setting)
                .containsExactly(
                        "connection.url",
                        "connection.url",
                        "connection.ca.certificate",
                        "index",
                        "document.id.strategy");
        assertThat(faults.toString()).doesNotContain("secret");
    }

    @Test
    void keysAndNumbersThatCannotBeSentTakeNoNeighboursAlong() throws Exception {
        String[] records = {
            "",
            "{}",
            "k".repeat(513),
            "{}",
            "a",
            "{\"n\":1e99999999999}",
            "k".repeat(512),
            "{\"n\":1}"
        };
        assertThat(carry(0, Map.of("document.id.strategy", "key"), records)).hasSize(3);
        assertThat(sources(topic)).containsExactly("{\"n\":1}");
    }

    @Test
    void aKeyThatIsNoTextDoesNotFit() {
        var mapper =
                new ActionMapper(new Settings(Map.of("document.id.strategy", "key")), name -> name);
        byte[] key = {0, 0, 0, (byte) 200};
        var record = new SinkRecord(topic, topic, 0, 0, 0, key, "{}".getBytes(UTF_8), List.of());
        assertThat(mapper.map(record).rejectionReason()).contains("the key is not a valid _id");
    }

    /** Answers are matched to updates by their order, so a refused one must leave no gap. */
    @Test
    void updatesAreSentAgainWithoutThoseThatWereRefused() throws Exception {
        var first = new AtomicBoolean(true);
        HttpServer busy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        busy.createContext(
                "/",
                exchange -> {
                    List<String> lines =
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                                    .lines()
                                    .toList();
                    List<String> items = new ArrayList<>();
                    for (int i = 1; i < lines.size(); i += 2) {
                        int status = lines.get(i).contains("bad") ? 400 : 200;
                        items.add(
                                "{\"update\":{\"status\":%d,\"error\":{\"type\":\"parse_exception\"}}}"
                                        .formatted(first.getAndSet(false) ? 429 : status));
                    }
                    byte[] answer = ("{\"items\":" + items + "}").getBytes(UTF_8);
                    exchange.sendResponseHeaders(
                            lines.isEmpty() && !first.get() ? 400 : 200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        busy.start();
        try {
            String url = "http://127.0.0.1:" + busy.getAddress().getPort();
            var settings = Map.of("connection.url", url, "write.method", "upsert");
            assertThat(carry(0, settings, "a", "{}", "b", "{\"bad\":1}"))
                    .singleElement()
                    .asString()
                    .startsWith("1: 400");
        } finally {
            busy.stop(0);
        }
    }

    @Tag("deep")
    @ParameterizedTest
    @ValueSource(strings = {"index_closed", "shards open", "does not exist"})
    void aStateOfTheClusterRejectsNoRecord(String state) throws Exception {
        server.ask("PUT", topic + "-other", "");
        var settings = Map.of("connection.url", server.url(), "errors.tolerance", "all");
        try (var harness = new SinkHarness(new OpenSearchSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, null, "{}".getBytes(UTF_8));
            run.start();
            try {
                setState(state, true);
                assertThatThrownBy(() -> run.put(1))
                        .isInstanceOf(RetriableException.class)
                        .hasMessageContaining(state);
            } finally {
                setState(state, false);
            }
            run.finish();
            assertThat(run.rejected()).isEmpty();
        }
        assertThat(sources(topic)).containsExactly("{}");
    }

    private void setState(String state, boolean broken) throws Exception {
        if (state.equals("shards open")) {
            server.ask(
                    "PUT",
                    "_cluster/settings",
                    "{\"transient\":{\"cluster.max_shards_per_node\":%s}}"
                            .formatted(broken ? "1" : "null"));
            return;
        }
        server.ask("PUT", topic, "");
        if (state.equals("index_closed")) {
            server.ask("POST", topic + (broken ? "/_close" : "/_open"), "");
        } else {
            server.ask(
                    "PUT",
                    topic + "/_settings",
                    "{\"default_pipeline\":\"%s\"}".formatted(broken ? "missing" : "_none"));
        }
    }

    @Test
    void aVersionConflictIsReportedUnlessItIsARepeat(@TempDir Path data) throws Exception {
        String settings =
                """
                {"connection.url": "%s", "index": "%s", "document.id.strategy": "key",
                 "errors.tolerance": "all"}
                """
                        .formatted(server.url(), topic);
        try (var broker = ConnectorBroker.start(data, "connector-opensearch")) {
            broker.publish("a/k", "{\"n\":1}");
            broker.publish("a/k", "{\"n\":2}");
            for (String name : List.of("first", "repeat")) {
                broker.connector(name, "connector-opensearch", "a", settings);
                ConnectorBroker.await(
                        () -> broker.status(name).path("written").asInt() == 2,
                        () -> name + " has not written both records");
            }
            broker.publish("b/k", "{\"n\":3}");
            broker.connector("moved", "connector-opensearch", "b", settings);
            ConnectorBroker.await(
                    () -> broker.status("moved").toString().contains("from another partition"),
                    () -> "the conflict is not reported");
        }
        assertThat(sources(topic)).containsExactly("{\"n\":2}");
    }

    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        try (var tls = new TlsCheck(URI.create(server.directUrl()).getPort())) {
            tls.verify(
                    new OpenSearchSink(),
                    address -> Map.of("connection.url", "https://" + address));
        }
    }

    @Test
    void anUpsertRejectsWhatTheClusterWouldRound() throws Exception {
        Map<String, String> settings =
                Map.of("document.id.strategy", "key", "write.method", "upsert");
        assertThat(carry(0, settings, "a", "{\"n\":19.99}", "a", "{\"m\":[123456789012.345678]}"))
                .singleElement()
                .asString()
                .startsWith("1: an upsert would round");
        assertThat(sources(topic)).containsExactly("{\"n\":19.99}");
    }

    @Test
    void anUpsertClearsAFieldThatTheSourceRemoved() throws Exception {
        var settings =
                Map.of(
                        "connection.url",
                        server.url(),
                        "document.id.strategy",
                        "key",
                        "write.method",
                        "upsert");
        try (var harness = new SinkHarness(new OpenSearchSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, "x", "{\"a\":1,\"b\":2}".getBytes(UTF_8));
            harness.append(
                    new SinkRecord(
                            topic,
                            topic,
                            0,
                            1,
                            0,
                            "x".getBytes(UTF_8),
                            "{\"a\":3}".getBytes(UTF_8),
                            List.of(new Header(FieldTypes.HEADER, "b=removed".getBytes(UTF_8)))));
            run.finish();
        }
        assertThat(sources(topic)).containsExactly("{\"a\":3,\"b\":null}");
    }

    @Test
    void aReplayedUpsertDoesNotReplaceANewerOne(@TempDir Path data) throws Exception {
        server.ask(
                "PUT",
                topic,
                "{\"mappings\":{\"dynamic\":\"strict\",\"properties\":{\"s\":{\"type\":\"text\"}}}}");
        try (var broker = ConnectorBroker.start(data, "connector-opensearch")) {
            broker.topic(topic, 1);
            broker.publish(topic + "/k", "{\"s\":\"old\",\"x\":1}");
            broker.publish(topic + "/k", "{\"s\":\"new\"}");
            broker.connector(
                    "c",
                    "connector-opensearch",
                    topic,
                    """
                    {"connection.url": "%s", "document.id.strategy": "key", "write.method": "upsert",
                     "errors.tolerance": "all", "errors.deadletterqueue.topic.name": "dead"}
                    """
                            .formatted(server.url()));
            broker.read("dead", 1);
            server.ask("PUT", topic + "/_mapping", "{\"dynamic\":true}");
            broker.request("POST", "/connectors/c/replay", null);
            assertThat(broker.read("dead", 2)).hasSize(2);
            assertThat(sources(topic)).containsExactly("{\"s\":\"new\"}");
        }
    }

    @Test
    void overlongUtf8IsRejected() throws Exception {
        var settings = Map.of("connection.url", server.url());
        try (var harness = new SinkHarness(new OpenSearchSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, null, AwkwardValues.overlongJson());
            assertThatThrownBy(run::finish).hasMessageContaining("Invalid UTF-8");
        }
    }

    @Test
    void aSecondBrokerWithTheSameNamesReplacesNoDocument(@TempDir Path data) throws Exception {
        for (String site : List.of("1", "2")) {
            try (var broker = ConnectorBroker.start(data.resolve(site), "connector-opensearch")) {
                broker.topic(topic, 1);
                broker.produce(topic, null, "{\"site\":" + site + "}");
                broker.connector(
                        "sites",
                        "connector-opensearch",
                        topic,
                        "{\"connection.url\": \"%s\"}".formatted(server.url()));
                ConnectorBroker.await(
                        () -> broker.status("sites").path("written").asInt() == 1,
                        () -> "broker " + site + " has not written its record");
            }
        }
        assertThat(sources(topic)).containsExactly("{\"site\":1}", "{\"site\":2}");
    }

    @ParameterizedTest
    @CsvSource({"auto,'{\"a\":3,\"c\":4}'", "keep,'{\"a\":3,\"b\":2,\"c\":4}'"})
    void aReplacedDocumentReplacesAnUpsertedOne(String missingFields, String expected)
            throws Exception {
        var settings =
                Map.of(
                        "connection.url",
                        server.url(),
                        "document.id.strategy",
                        "key",
                        "write.method",
                        "upsert",
                        "missing.fields",
                        missingFields);
        try (var harness = new SinkHarness(new OpenSearchSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(0, 0, "x", "{\"a\":1,\"b\":2}".getBytes(UTF_8));
            harness.append(
                    new SinkRecord(
                            topic,
                            topic,
                            0,
                            1,
                            0,
                            "x".getBytes(UTF_8),
                            "{\"a\":3}".getBytes(UTF_8),
                            List.of(new FieldTypes(Map.of(), true).toHeader())));
            harness.append(0, 2, "x", "{\"c\":4}".getBytes(UTF_8));
            run.finish();
        }
        assertThat(sources(topic)).containsExactly(expected);
    }
}
