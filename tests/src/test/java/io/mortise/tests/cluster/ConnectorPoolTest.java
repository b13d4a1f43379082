// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the placement of tasks while nodes with the role {@code connectors} join and leave. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
class ConnectorPoolTest {
    private static final List<Integer> ON_ACTIVE_NODE = List.of(-1);

    @TempDir private Path folder;
    @AutoClose private PostgresServer postgres;
    @AutoClose private ClusterProcesses cluster;

    @SuppressWarnings("UnusedVariable") // JUnit reads it.
    @AutoClose
    private AutoCloseable receiver = () -> {};

    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private PooledConnectors pool;
    private int produced;

    @BeforeEach
    void start() throws Exception {
        postgres = new PostgresServer();
        postgres.execute("CREATE TABLE orders (id INT)");
        cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000").start();
        pool = new PooledConnectors(cluster);
        cluster.awaitInSync();
        pool.run("topic", "create", "orders", "--partitions", "4");
    }

    private void createSink(String name, String... settings) throws InterruptedException {
        pool.create(
                name,
                "connector-jdbc",
                "orders",
                Stream.concat(
                                Stream.of(
                                        "connection.url=" + postgres.url(),
                                        "connection.user=" + postgres.user(),
                                        "insert.mode=insert"),
                                Stream.of(settings))
                        .toArray(String[]::new));
    }

    private int addNode() throws Exception {
        int index = cluster.addBrokerNode();
        pool.dedicate(index);
        cluster.start();
        return index;
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.node(0).bootstrap(), "transactional.id", "t"),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Writes an aborted and a committed transaction, and waits for the rows of the second. */
    private void assertNewRowsArriveOnce() throws Exception {
        try (var producer = producer()) {
            producer.initTransactions();
            for (boolean commit : List.of(false, true)) {
                producer.beginTransaction();
                for (int i = 0; i < 40; i++) {
                    String row = "{\"id\": %d}".formatted(commit ? produced++ : -1);
                    var _ = producer.send(new ProducerRecord<>("orders", i % 4, null, row));
                }
                producer.flush();
                if (commit) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        cluster.await("the rows", () -> rows().size() >= produced);
        assertThat(rows())
                .isEqualTo(IntStream.range(0, produced).mapToObj("%d"::formatted).toList());
    }

    private List<String> rows() {
        try {
            return postgres.rows("SELECT id FROM orders ORDER BY id");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitNodes(String connector, Predicate<List<Integer>> test) throws Exception {
        cluster.await("the nodes of " + connector, () -> test.test(pool.nodes(connector)));
    }

    @Test
    void theTasksOfASinkSpreadOverTheNodesAndWaitWithoutThem() throws Exception {
        createSink("sink", "tasks.max=4");
        pool.create("file", "connector-file", "orders", "type=sink", "path=out");
        assertNewRowsArriveOnce();
        assertThat(pool.run("connector", "pool")).contains("there is no connector pool");

        int first = addNode();
        awaitNodes("sink", Collections.nCopies(4, pool.idOf(first))::equals);
        assertNewRowsArriveOnce();
        int second = addNode();
        awaitNodes("sink", it -> Collections.frequency(it, pool.idOf(second)) == 2);
        assertNewRowsArriveOnce();
        assertThat(pool.nodes("file")).isEqualTo(ON_ACTIVE_NODE);
        assertThat(pool.run("connector", "status", "sink")).containsPattern("3 +100[01] +RUNNING");
        assertThatThrownBy(() -> pool.run("connector", "pool", "--remove"))
                .hasMessageContaining("First stop them");

        cluster.kill(first);
        assertNewRowsArriveOnce();
        cluster.stop(second);
        pool.awaitStatus("sink", "no node with the role 'connectors' is connected");
        cluster.stop(cluster.awaitActive());
        cluster.restart(IntStream.range(0, 3).filter(it -> !cluster.node(it).isAlive()).sum());
        pool.awaitStatus("sink", "no node with the role 'connectors' is connected");
        cluster.await("the alarm", () -> statusOfCluster().contains("connector-waiting"));

        pool.run("connector", "pool", "--fall-back", "true");
        awaitNodes("sink", Collections.nCopies(4, -1)::equals);
        cluster.awaitInSync();
        assertNewRowsArriveOnce();
        pool.run("connector", "pool", "--fall-back", "false");
        pool.awaitStatus("sink", "UNASSIGNED");
        pool.run("connector", "pool", "--remove");
        assertNewRowsArriveOnce();
    }

    private String statusOfCluster() throws InterruptedException {
        try {
            return pool.run("status");
        } catch (UncheckedIOException withAlarm) {
            return withAlarm.toString();
        }
    }

    @Test
    void aNodeGetsOnlyWhatItCanRunAndANewOneMovesNothingElse() throws Exception {
        for (int id = 0; id < cluster.size(); id++) {
            writeSecret(id, "secret");
        }
        int first = addNode();
        createSink(
                "sink",
                "connection.password=${file:password}",
                "errors.tolerance=all",
                "errors.deadletterqueue.topic.name=dead");
        pool.awaitStatus("sink", "node " + pool.idOf(first) + " cannot run it");
        assertThat(pool.status("sink").path("lastError").asText()).contains("connection.password");

        writeSecret(first, "secret");
        assertNewRowsArriveOnce();
        pool.run("publish", "orders", "not JSON");
        pool.awaitStatus("sink", "\"rejected\":1");
        assertThat(pool.run("consume", "dead", "--from-beginning", "--max-messages", "1"))
                .contains("not JSON");
        pool.run("connector", "replay", "sink");
        pool.awaitStatus("sink", "\"rejected\":2");

        pool.create("copy", "connector-copy", "orders", "output.topic=copies");
        awaitNodes("copy", List.of(pool.idOf(first))::equals);
        int second = addNode();
        awaitNodes("copy", List.of(pool.idOf(second))::equals);
        assertThat(pool.status("sink").path("rejected").asInt()).as("not restarted").isEqualTo(2);
    }

    @Test
    void aNodeWithOtherPluginSettingsGetsNoTask() throws Exception {
        int index = cluster.addBrokerNode();
        pool.dedicate(index);
        cluster.reconfigure(
                index, "\\z", "plugins: {connector-http: {deniedAddresses: 10.0.0.0/8}}\n");
        cluster.start();
        cluster.await("the pool", () -> pool.run("connector", "pool").contains("1000"));

        pool.create("hook", "connector-http", "orders", "url=http://127.0.0.1:" + FreePorts.next());

        pool.awaitStatus(
                "hook", "differs from the active node's in plugins.connector-http.deniedAddresses");
    }

    /** Creates the connector {@code hook}, whose receiver takes 20 ms for each number. */
    private void createWebhook(String setting) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        receiver = () -> server.stop(0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String number = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                        boolean allowed =
                                "secret"
                                        .equals(
                                                exchange.getRequestHeaders()
                                                        .getFirst("Authorization"));
                        if (allowed) {
                            received.add(Integer.valueOf(number));
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                        exchange.sendResponseHeaders(allowed ? 204 : 404, -1);
                    }
                });
        server.start();
        pool.create(
                "hook",
                "connector-http",
                "orders",
                "url=http://127.0.0.1:" + server.getAddress().getPort(),
                setting);
    }

    @Test
    void aTaskCarriesNoRecordAfterItsAuthorHasLostTheRight() throws Exception {
        int index = addNode();
        createWebhook("header.Authorization=secret");
        adoptAsOperator("hook");
        for (int round = 0; round < 6; round++) {
            int secret = round;
            awaitNodes("hook", List.of(pool.idOf(index))::equals);
            // A suspended node finds the record together with the command to stop.
            boolean lags = round % 2 == 0;
            if (lags) {
                cluster.suspend(index);
            }
            pool.run("user", "role", "ann", "none");
            pool.run("publish", "orders", Integer.toString(secret));
            if (lags) {
                cluster.resume(index);
            }
            pool.awaitStatus("hook", "has lost a right");
            assertThat(received).doesNotContain(secret);

            pool.run("user", "role", "ann", "operator");
            cluster.await("the record", () -> received.contains(secret));
        }
    }

    @Test
    void aSourceWritesNoRecordAfterItsAuthorHasLostTheRight() throws Exception {
        int index = addNode();
        pool.run("topic", "create", "rows", "--partitions", "1");
        pool.create(
                "source",
                "connector-jdbc",
                "rows",
                "type=source",
                "connection.url=" + postgres.url(),
                "connection.user=" + postgres.user(),
                "table.whitelist=orders",
                "incrementing.column.name=id",
                "topic=rows",
                "poll.interval.ms=10",
                "timestamp.delay.interval.ms=0");
        adoptAsOperator("source");
        List<String> expected = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            awaitNodes("source", List.of(pool.idOf(index))::equals);
            // A suspended node finds the row together with the command to stop.
            cluster.suspend(index);
            pool.run("user", "role", "ann", "none");
            postgres.execute("INSERT INTO orders VALUES (%d)".formatted(round));
            cluster.resume(index);
            pool.awaitStatus("source", "has lost a right");
            assertThat(values("rows")).isEqualTo(expected);

            pool.run("user", "role", "ann", "operator");
            expected.add("{\"id\":%d}".formatted(round));
            cluster.await("the row", () -> values("rows").size() >= expected.size());
            assertThat(values("rows")).isEqualTo(expected);
        }
    }

    private List<String> values(String topic) throws InterruptedException {
        return pool.run("consume", topic, "--from-beginning", "--format", "value")
                .lines()
                .filter(it -> it.startsWith("{"))
                .toList();
    }

    /** Makes the new user {@code ann} the author of a connector. */
    private void adoptAsOperator(String connector) throws Exception {
        Matcher password =
                Pattern.compile("[\\w-]{43}")
                        .matcher(
                                pool.run("user", "put", "ann", "--generate", "--role", "operator"));
        assertThat(password.find()).isTrue();
        byte[] login = ("ann:" + password.group()).getBytes(UTF_8);
        int port = cluster.node(cluster.awaitActive()).adminPort();
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + port
                                                + "/api/v1/connectors/"
                                                + connector))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(login))
                        .header("Content-Type", "application/json")
                        .method("PATCH", HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    @Test
    void aTaskAbandonsItsBatchWhenItsNodeLosesTheActiveNode() throws Exception {
        try (var producer = producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 400; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", 0, null, Integer.toString(i)));
            }
            producer.commitTransaction();
        }
        int first = addNode();
        cluster.await("the pool", () -> pool.run("connector", "pool").contains("1000"));
        addNode();
        cluster.await("the pool", () -> pool.run("connector", "pool").contains("1001"));
        createWebhook("header.Authorization=secret");
        cluster.await("the first requests", () -> received.size() > 10);
        assertThat(pool.nodes("hook")).containsExactly(pool.idOf(first));

        cluster.suspend(first);
        cluster.await("the successor's requests", () -> received.contains(399));
        int before = received.size();
        cluster.resume(first);
        cluster.await(
                "the end of the old task",
                () -> cluster.node(first).log().contains("Connector hook was interrupted"));

        assertThat(received.size() - before).as("requests of the old task").isLessThan(20);
    }

    @Test
    void aConnectorThatFailsOnANewNodeMovesBack() throws Exception {
        int first = addNode();
        for (int index = 0; index <= first; index++) {
            writeSecret(index, "secret");
        }
        createWebhook("header.Authorization=${file:password}");
        pool.create("other", "connector-copy", "orders", "output.topic=copies");
        awaitNodes("other", List.of(pool.idOf(first))::equals);
        int second = cluster.addBrokerNode();
        pool.dedicate(second);
        writeSecret(second, "outdated");
        cluster.start();
        awaitNodes("hook", it -> it.equals(List.of(pool.idOf(second))));

        pool.run("publish", "orders", "7");

        cluster.await("the request", () -> received.contains(7));
        awaitNodes("other", List.of(pool.idOf(second))::equals);
        assertThat(pool.nodes("hook")).containsExactly(pool.idOf(first));
    }

    @Test
    void aLargeStateMovesWithItsQuery() throws Exception {
        int first = addNode();
        pool.create(
                "changes",
                "connector-sql",
                "orders",
                "output.topic=changes",
                "sql=SELECT key FROM input WHERE changed(payload.text)");
        String text = "{\"text\": \"" + "é".repeat(100) + "\"}";
        produceKeys(20_000, text);
        pool.awaitStatus("changes", "\"emitted_records\":20000");
        int second = addNode();

        cluster.kill(first);
        produceKeys(20_001, text);

        awaitNodes("changes", List.of(pool.idOf(second))::equals);
        pool.awaitStatus("changes", "\"written\":20001");
        assertThat(pool.status("changes").at("/counters/emitted_records").asInt()).isEqualTo(1);
    }

    @Test
    void aFullHeapEndsOnlyTheNodeOfItsTask() throws Exception {
        int small = cluster.addBrokerNode();
        pool.dedicate(small);
        cluster.node(small).under("env", "MORTISE_JAVA_OPTS=-Xmx80m");
        int active = cluster.start().awaitInSync();
        createSink("sink");
        assertNewRowsArriveOnce();
        var device =
                Mqtt5Client.builder().serverPort(cluster.node(active).mqttPort()).buildBlocking();
        device.connect();
        String row = "{\"id\": %d" + " ".repeat(500_000) + "}";

        try (var producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers", cluster.node(active).bootstrap(),
                                "compression.type", "gzip",
                                "batch.size", 70_000_000,
                                "buffer.memory", 70_000_000,
                                "max.request.size", 70_000_000,
                                "linger.ms", 60_000),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < 120; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>("orders", 0, null, row.formatted(produced++)));
            }
        }

        Await.until("the end of the node", () -> !cluster.node(small).isAlive());
        assertThat(cluster.node(small).log()).contains("OutOfMemoryError");
        cluster.kill(small);
        pool.awaitStatus("sink", "has left the pool while it ran sink");
        device.publishWith().topic("alive").qos(MqttQos.AT_LEAST_ONCE).send();
        device.disconnect();
        assertThat(cluster.node(active).log()).containsOnlyOnce(" is active in term ");
        addNode();
        assertNewRowsArriveOnce();
    }

    private void produceKeys(int count, String value) {
        try (var producer = producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int key = 0; key < count; key++) {
                var _ = producer.send(new ProducerRecord<>("orders", "device-" + key, value));
            }
            producer.commitTransaction();
        }
    }

    private void writeSecret(int index, String text) throws IOException {
        Path secrets = cluster.node(index).data().resolveSibling("conf/secrets");
        Files.writeString(Files.createDirectories(secrets).resolve("password"), text);
    }

    /** Prints the active node's CPU for each record of a backlog, without and with a pool. */
    @Test
    @Tag("deep")
    void measuresTheWorkOfTheActiveNode() throws Exception {
        int records = 1_000_000;
        postgres.execute("ALTER TABLE orders ADD site TEXT, ADD celsius REAL, ADD ok BOOLEAN");
        try (var producer = producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int id = 0; id < records; id++) {
                String row =
                        "{\"id\": %d, \"site\": \"hall 7\", \"celsius\": %d.5, \"ok\": true}"
                                .formatted(id, id % 100);
                var _ = producer.send(new ProducerRecord<>("orders", row));
            }
            producer.commitTransaction();
        }
        var active = ProcessHandle.of(cluster.node(cluster.awaitActive()).pid()).orElseThrow();
        for (int round = 0; round < 6; round++) {
            if (round == 3) {
                String id = Integer.toString(pool.idOf(addNode()));
                cluster.await("the pool", () -> pool.run("connector", "pool").contains(id));
            }
            for (String name : List.of("sink" + round, "query" + round)) {
                Duration before = active.info().totalCpuDuration().orElseThrow();
                if (name.startsWith("sink")) {
                    createSink(name);
                } else {
                    pool.create(
                            name,
                            "connector-sql",
                            "orders",
                            "output.topic=" + name,
                            "sql=SELECT payload.id FROM input WHERE payload.celsius > 90");
                }
                cluster.await(
                        "all records",
                        () -> {
                            TimeUnit.SECONDS.sleep(1); // The active node also answers this.
                            return pool.status(name).path("written").asInt() == records;
                        });
                Duration used = active.info().totalCpuDuration().orElseThrow().minus(before);
                System.out.printf(
                        "%s on %s: %d ns%n", name, pool.nodes(name), used.toNanos() / records);
                pool.run("connector", "delete", name);
            }
        }
        assertThat(postgres.rows("SELECT count(*) FROM orders")).containsExactly("6000000");
    }
}
