// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static io.mortise.tests.process.ChildProcess.run;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.EmbeddedCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One broker with traffic of every protocol, its statistics, and a real Prometheus that scrapes it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class PrometheusTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final Path SHIPPED = ROOT.resolve("distribution/src/main/monitoring");
    private static final Path RULE_TESTS =
            ROOT.resolve("tests/src/test/resources/monitoring/alerts-test.yml");
    private static final int MESSAGES = 20;
    private static final int BYTES = 2_000;
    private static final String USERS =
            """
            users:
              - {name: prometheus, password: secret}
              - {name: ann, password: secret}
            rules:
              - {principal: "User:ANONYMOUS", resource: all, pattern: "*"}
              - {principal: "User:ann", resource: all, pattern: "*"}
              - {principal: "User:prometheus", resource: cluster, pattern: broker, operation: describe}
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> memberPorts =
            EmbeddedCluster.NODES.stream().map(_ -> FreePorts.next()).toList();
    private final List<Integer> journalPorts =
            EmbeddedCluster.NODES.stream().map(_ -> FreePorts.next()).toList();
    private final int brokerNodePort = FreePorts.next();
    private EmbeddedCluster cluster;
    private EmbeddedCluster group;
    private EmbeddedBroker brokerNode;
    private WatchedBroker broker;
    private ServerProcess prometheus;
    private int prometheusPort;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        run(
                "cd "
                        + home
                        + " && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                        + " -subj /CN=localhost -keyout server.key -out server.crt");
        String config =
                """
                listeners:
                  mqtts: {protocol: mqtt, port: %d, tls: {certificate: server.crt, key: server.key}}
                monitoring: {sysIntervalSeconds: 0}
                plugins:
                  auth-builtin: {iterations: 10000}
                  protocol-kafka: {group.initial.rebalance.delay.ms: 0}
                """
                        .formatted(FreePorts.next());
        broker =
                new WatchedBroker(
                        EmbeddedBroker.builder(home.resolve("data"))
                                .home(home)
                                .plugins(
                                        "protocol-mqtt",
                                        "protocol-kafka",
                                        "protocol-amqp",
                                        "protocol-rocketmq",
                                        "storage-segment",
                                        "storage-rocksdb",
                                        "storage-memory",
                                        "auth-builtin",
                                        "admin-http",
                                        "connector-jdbc")
                                .config(config)
                                .users(UsersFile.read("users.yaml", USERS))
                                .start());
        UsersFile users = UsersFile.read("users.yaml", USERS);
        startCluster(home, users);
        startPrometheus(Files.createDirectory(home.resolve("prometheus")));
        useMqtt();
        useKafka();
        useAmqp();
        // A sink that finds no database at the broker's own port: it runs, and lags.
        String sink =
                """
                {"name": "archive", "plugin": "connector-jdbc", "topics": ["orders"], "settings":
                 {"connection.url": "jdbc:postgresql://127.0.0.1:%d/x", "pk.fields": "id"}}
                """
                        .formatted(broker.embedded().port("amqp-prometheus"));
        assertThat(broker.ask("POST", "/connectors", Map.of(), sink).status()).isEqualTo(200);
    }

    /** Starts three members, a broker node and a journal group. */
    private void startCluster(Path home, UsersFile users) throws Exception {
        String withStore =
                """
                remoteStorage: {store: directory}
                plugins: {auth-builtin: {iterations: 10000}, storage-directory: {path: '%s'}}
                """
                        .formatted(Files.createDirectory(home.resolve("bucket")));
        cluster =
                new EmbeddedCluster(
                                home.resolve("cluster"),
                                withStore,
                                (id, builder) -> {
                                    builder.plugins(
                                            "storage-segment",
                                            "storage-tiered",
                                            "storage-directory",
                                            "auth-builtin",
                                            "admin-http",
                                            "protocol-kafka");
                                    if (id < memberPorts.size()) {
                                        builder.users(users).port("admin", memberPorts.get(id));
                                    } else {
                                        builder.port("admin", brokerNodePort);
                                    }
                                })
                        .start();
        brokerNode = cluster.startBrokerNode(100, withStore);
        group =
                cluster.startGroup(
                        1,
                        "plugins: {auth-builtin: {iterations: 10000}}",
                        (id, builder) ->
                                builder.plugins("storage-segment", "auth-builtin", "admin-http")
                                        .users(users)
                                        .port("admin", journalPorts.get(id)));
    }

    /** With the shipped configuration, but quicker. */
    private void startPrometheus(Path folder) throws Exception {
        String config =
                Files.readString(SHIPPED.resolve("prometheus.yml"))
                        .replace("15s", "1s")
                        .replace(
                                "localhost:8080", singleNode() + "\", \"" + clusterNodes("\", \""));
        Files.writeString(folder.resolve("prometheus.yml"), config);
        Files.writeString(folder.resolve("password"), "secret\n");
        Files.copy(SHIPPED.resolve("alerts.yml"), folder.resolve("alerts.yml"));
        prometheusPort = FreePorts.next();
        prometheus =
                ServerProcess.start(
                        folder,
                        prometheusPort,
                        List.of(
                                TestTools.program("prometheus", "prometheus").toString(),
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=tsdb",
                                "--web.listen-address=127.0.0.1:" + prometheusPort));
    }

    private String singleNode() {
        return "127.0.0.1:" + broker.embedded().port("admin");
    }

    private String clusterNodes(String separator) {
        return String.join(
                separator,
                addresses(memberPorts, separator),
                addresses(journalPorts, separator),
                "127.0.0.1:" + brokerNodePort);
    }

    private static String addresses(List<Integer> ports, String separator) {
        return ports.stream().map(it -> "127.0.0.1:" + it).collect(Collectors.joining(separator));
    }

    private static String lines() {
        return "for i in $(seq " + MESSAGES + "); do printf '%0" + BYTES + "d\\n' $i; done | ";
    }

    private void useMqtt() throws Exception {
        String sub = "mosquitto_sub" + broker.mqtt() + "-c -i reader -q 1 -t 'plant/#' ";
        run(sub + "-E && " + lines() + "mosquitto_pub" + broker.mqtt() + "-l -q 1 -t plant/a");
        assertThat(run(sub + "-C " + MESSAGES)).hasSize(MESSAGES);
    }

    /** A group reads the first half, and is behind by the second. */
    private void useKafka() throws Exception {
        String produce =
                lines().replace("seq " + MESSAGES, "seq " + MESSAGES / 2)
                        + broker.kcat()
                        + "-P -t orders -p 0";
        run(produce);
        assertThat(run(broker.kcat() + "-G billing -X auto.offset.reset=earliest -e orders"))
                .hasSize(MESSAGES / 2);
        run(produce);
        assertThat(run(broker.kcat() + "-C -t orders -p 0 -e -o " + MESSAGES / 2))
                .hasSize(MESSAGES / 2);
    }

    private void useAmqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHandshakeTimeout(60_000);
        factory.setUri("amqp://ann:secret@127.0.0.1:" + broker.embedded().port("amqp"));
        try (var connection = factory.newConnection();
                var channel = connection.createChannel()) {
            channel.queueDeclare("work", true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", "work", null, new byte[BYTES]);
            }
            channel.waitForConfirmsOrDie();
            channel.basicConsume("work", true, (_, _) -> {}, _ -> {});
            broker.await("mortise_amqp_deliveries_total", MESSAGES);
        }
    }

    @AfterAll
    void stop() throws Exception {
        try (http;
                var _ = group;
                var _ = cluster;
                var _ = brokerNode;
                var _ = broker) {
            if (prometheus != null) {
                prometheus.kill();
            }
        }
    }

    @Test
    void everyProtocolCountsItsMessagesAndBytes() {
        for (String protocol : List.of("mortise_mqtt_", "mortise_kafka_", "mortise_amqp_")) {
            broker.await(protocol + "connections", 0);
            broker.await(protocol + "publishes_total", MESSAGES);
            broker.await(protocol + "deliveries_total", MESSAGES);
            for (String bytes : List.of("received_bytes_total", "sent_bytes_total")) {
                assertThat((int) broker.metric(protocol + bytes))
                        .as(protocol + bytes)
                        .isBetween(MESSAGES * BYTES, MESSAGES * BYTES * 2);
            }
        }
        broker.await(
                "mortise_consumer_group_lag_records{group=\"billing\",tenant=\"default\"}",
                MESSAGES / 2);
    }

    @Test
    void statisticsShowTheSameAsRates() {
        long next = broker.statistics(Map.of()).path("next").asLong();
        Await.until(
                "a sample after the traffic",
                () -> !broker.statistics(Map.of("from", "" + next)).path("samples").isEmpty());
        JsonNode samples = broker.statistics(Map.of()).path("samples");

        for (String protocol : List.of("mqtt", "kafka", "amqp")) {
            for (String rate : List.of("messagesIn", "messagesOut", "bytesIn", "bytesOut")) {
                assertThat(samples)
                        .as(protocol + " " + rate)
                        .anyMatch(
                                it ->
                                        it.path("protocols").path(protocol).path(rate).asDouble()
                                                > 0);
            }
        }
        JsonNode last = samples.get(samples.size() - 1);
        assertThat(last.path("protocols")).hasSize(4);
        assertThat(last.path("sessions").asInt()).isEqualTo(1);
        assertThat(last.path("topics").asInt()).isBetween(2, 3);
        assertThat(last.path("heapBytes").asLong()).isPositive();
        assertThat(samples).anyMatch(it -> it.path("cpu").asDouble() > 0);
        assertThat(broker.ask("GET", "/statistics", Map.of("seconds", "0"), "").status())
                .isEqualTo(400);
        assertThat(broker.ask("GET", "/statistics", Map.of("from", "x"), "").status())
                .isEqualTo(400);
    }

    @Test
    void aScrapePleasesPromtoolAndIsInTheManual(@TempDir Path folder) throws Exception {
        String scrape = scrape();
        assertThat(
                        run(
                                "promtool check metrics < "
                                        + Files.writeString(folder.resolve("scrape"), scrape)))
                .isEmpty();

        String manual = Files.readString(ROOT.resolve("docs/metrics.md"));
        assertThat(matches("(?<=# TYPE )\\w+", scrape))
                .isNotEmpty()
                .filteredOn(
                        name ->
                                !manual.contains(
                                        "`" + name.replaceFirst("_seconds_max$", "_seconds") + "`"))
                .as("metrics that docs/metrics.md lacks")
                .isEmpty();
    }

    @Test
    void everyAlertIsTestedAndAsksForMetricsThatExist() throws Exception {
        run("promtool check rules " + SHIPPED.resolve("alerts.yml"));
        run("promtool test rules " + RULE_TESTS);

        String rules = Files.readString(SHIPPED.resolve("alerts.yml"));
        assertThat(Files.readString(RULE_TESTS)).contains(matches("(?<=alert: )\\w+", rules));
        assertThat(matches("(?m)^mortise_\\w+", scrape()))
                .containsAll(matches("mortise_(?!cluster_)\\w+", rules));
        for (String metric : matches("mortise_cluster_\\w+", rules)) {
            Await.until(metric, () -> givesData(metric));
        }
    }

    @Test
    void everyExpressionOfTheDashboardsGivesData() throws Exception {
        List<String> expressions = new ArrayList<>();
        try (var dashboards = Files.list(SHIPPED.resolve("dashboards"))) {
            for (Path dashboard : dashboards.toList()) {
                expressions.addAll(
                        WatchedBroker.JSON.readTree(dashboard.toFile()).findValuesAsText("expr"));
            }
        }
        assertThat(expressions).hasSizeGreaterThan(50);
        Await.until("Prometheus scrapes", () -> givesData("sum(up) == 8"));
        cluster.createTopic("timed-between-two-scrapes", Map.of());
        String write =
                "{\"topic\": \"plant\", \"value\": \"so that a write is timed between two"
                        + " scrapes\"}";
        assertThat(broker.ask("POST", "/messages", Map.of(), write).status()).isEqualTo(200);

        for (String expression : expressions) {
            String instances =
                    expression.matches(".*mortise_(cluster|journal|append)_.*")
                            ? clusterNodes("|")
                            : singleNode();
            String query =
                    expression.replace("$instance", instances).replace("$__rate_interval", "5m");
            Await.until(query, () -> givesData(query));
        }
    }

    /** As the user of Prometheus, when connector and group are there. */
    @Test
    void replicationMetricsDescribeTheCluster() {
        for (String query :
                List.of(
                        "sum(mortise_cluster_role{role='active', MEMBERS}) == 1",
                        "sum(mortise_cluster_role{role='passive', MEMBERS}) == 2",
                        "count(mortise_cluster_tolerated_failures{MEMBERS} == 1) == 3",
                        "count(mortise_cluster_lag_entries{MEMBERS} == 0) == 9",
                        "count(mortise_cluster_elections_total{MEMBERS} > 0) == 3",
                        "count(mortise_cluster_raft_log_bytes{MEMBERS} > 0) == 3",
                        "sum(mortise_journal_groups{state='ready'}) == 1",
                        "count(mortise_journal_stored_bytes) == 3")) {
            String members = "instance=~'" + addresses(memberPorts, "|") + "'";
            Await.until(query, () -> givesData(query.replace("MEMBERS", members)));
        }
    }

    private String scrape() {
        Await.until(
                "a connector",
                () -> broker.embedded().administration().metrics().contains("connector_lag"));
        broker.await("mortise_consumer_groups", 1);
        String login = Base64.getEncoder().encodeToString("prometheus:secret".getBytes(UTF_8));
        return get(
                request(broker.embedded().port("admin"), "/metrics")
                        .header("Authorization", "Basic " + login));
    }

    private boolean givesData(String query) {
        try {
            String answer =
                    get(
                            request(
                                    prometheusPort,
                                    "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8)));
            if (!answer.startsWith("{")) {
                return false; // it is starting
            }
            JsonNode json = WatchedBroker.JSON.readTree(answer);
            assertThat(json.path("status").asText()).as(answer).isEqualTo("success");
            return json.findValues("value").stream()
                    .anyMatch(it -> !it.get(1).asText().equals("NaN"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private String get(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString()).join().body();
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(MatchResult::group).toList();
    }
}
