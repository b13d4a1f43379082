// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.process.TableChanges.Change;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Acceptance: from PostgreSQL through Debezium's published connector in the Connect host, a topic
 * and connector-jdbc to MySQL, in the packaged broker. Triggers in MySQL note every write.
 */
@Tag("deep")
@Tag("no-rerun")
class ChangeCaptureTest {
    private static final int ROWS = 100_000;
    private static final int KILLS = 10;
    private static final long MEASURED_SECONDS = 30;
    private static final long DEADLINE_SECONDS = 300;
    private static final String HOST = "connector-kafka-connect";
    private static final String TOPIC = "shop.public.item";
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir Path directory;
    @AutoClose private PostgresServer postgres;
    @AutoClose private MySqlServer mysql;
    private Connection target;
    private BrokerProcess broker;

    /** What MySQL has committed, in its order, as far as the test has looked. */
    private final List<Change> applied = new ArrayList<>();

    private final Map<Change, Long> seenNanos = new HashMap<>();
    private long lastAudited;

    @BeforeEach
    void start() throws Exception {
        postgres = new PostgresServer();
        fillSource();
        mysql = MySqlServer.mysql();
        target = DriverManager.getConnection(mysql.url(""), "root", "");
        createTarget();
        broker =
                new BrokerProcess(
                        directory, "  kafka-connect:\n    port: " + FreePorts.next() + "\n");
        broker.start();
        install();
        createConnectors();
    }

    @AfterEach
    void stop() throws Exception {
        if (broker != null) {
            broker.close();
            target.close();
        }
    }

    @Test
    void tenKillsApplyNothingTwice() throws Exception {
        long seed = Seeds.choose(getClass());
        var random = new Random(seed);
        await(() -> applied.size() >= ROWS);
        Set<Change> made = new HashSet<>();
        try (var changes = new TableChanges(postgres, ROWS)) {
            for (int i = 0; i < KILLS; i++) {
                // Every third kill meets connectors that start, the others meet rows on their way.
                if (i % 3 != 2) {
                    readAudit();
                    int before = applied.size();
                    await(() -> applied.size() > before);
                }
                TimeUnit.MILLISECONDS.sleep(random.nextInt(3_000));
                broker.kill();
                broker.start();
            }
            made.addAll(changes.finish().keySet());
        }
        System.out.println("ChangeCaptureTest: " + made.size() + " changes");
        LongStream.rangeClosed(-1, ROWS - 1).forEach(id -> made.add(new Change(id, 0)));

        assertEqualTables();
        List<Change> inTopic = readTopic();
        assertThat(repeated(inTopic)).as("twice in the topic").isEmpty();
        assertThat(repeated(applied)).as("applied twice").isEmpty();
        assertThat(lacking(made, inTopic)).as("not in the topic").isEmpty();
        assertThat(inTopic.size()).isEqualTo(made.size());
    }

    /** Debezium begins such a snapshot again, so its rows repeat; the sink adds no repeat. */
    @Test
    void killInTheSnapshotLosesNothing() throws Exception {
        await(() -> !applied.isEmpty());
        broker.kill();
        broker.start();
        await(() -> seenNanos.size() >= ROWS);

        assertEqualTables();
        assertThat(applied.size()).isLessThanOrEqualTo(readTopic().size());
    }

    /** From the moment at which a change is due until a reader of MySQL sees it. */
    @Test
    void latency() throws Exception {
        long created = System.nanoTime();
        await(() -> applied.size() >= ROWS);
        long begun = System.nanoTime();
        Map<Change, Long> dueNanos;
        try (var changes = new TableChanges(postgres, ROWS)) {
            await(() -> System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(MEASURED_SECONDS));
            dueNanos = changes.finish();
        }
        assertEqualTables();

        assertThat(lacking(dueNanos.keySet(), applied)).as("never applied").isEmpty();
        long[] millis =
                dueNanos.entrySet().stream()
                        .mapToLong(
                                due ->
                                        Objects.requireNonNull(seenNanos.get(due.getKey()))
                                                - due.getValue())
                        .map(TimeUnit.NANOSECONDS::toMillis)
                        .sorted()
                        .toArray();
        System.out.printf(
                "ChangeCaptureTest: snapshot in %d ms; %d changes in %d s: p50 %d ms, p99 %d ms,"
                        + " max %d ms%n",
                TimeUnit.NANOSECONDS.toMillis(begun - created),
                millis.length,
                MEASURED_SECONDS,
                millis[millis.length / 2],
                millis[millis.length * 99 / 100],
                millis[millis.length - 1]);
    }

    private void fillSource() throws Exception {
        postgres.execute("ALTER SYSTEM SET wal_level = logical");
        postgres.stop();
        postgres.start();
        postgres.execute("CREATE TABLE item (id bigint PRIMARY KEY, version bigint, text text)");
        postgres.execute(
                "INSERT INTO item SELECT n, 0, md5(n::text) FROM generate_series(0, %d) n"
                        .formatted(ROWS - 1));
    }

    /** BEFORE INSERT fires for each upsert, also for one that changes nothing. */
    private void createTarget() throws SQLException {
        String script =
                """
                CREATE DATABASE shop;
                USE shop;
                CREATE TABLE item (id bigint PRIMARY KEY, version bigint, text varchar(32));
                CREATE TABLE audit (n bigint AUTO_INCREMENT PRIMARY KEY, id bigint, version bigint);
                CREATE TRIGGER written BEFORE INSERT ON item FOR EACH ROW
                    INSERT INTO audit (id, version) VALUES (NEW.id, NEW.version);
                CREATE TRIGGER deleted AFTER DELETE ON item FOR EACH ROW
                    INSERT INTO audit (id, version) VALUES (OLD.id, -1)
                """;
        try (Statement statement = target.createStatement()) {
            for (String sql : script.split(";", -1)) {
                statement.execute(sql);
            }
        }
    }

    private void install() throws Exception {
        broker.command("plugin", "install", HOST);
        String jars = ConnectorArchive.catalogJars().toString();
        broker.command("connector", "install", "debezium-postgres", "--from", jars);
        broker.command("connector", "install", "mysql-driver", "--from", jars);
        Path secrets = Files.createDirectories(directory.resolve("conf/secrets"));
        Files.writeString(secrets.resolve("shop-password"), "secret\n");
    }

    /** As docs/connectors/kafka-connect.md has them. */
    private void createConnectors() throws Exception {
        broker.command("topic", "create", TOPIC, "--partitions", "4");
        create(
                "copy",
                "connector-jdbc",
                """
                {"topics": "shop.public.item", "table.name.format": "item",
                 "connection.url": "%s", "connection.user": "root",
                 "pk.fields": "id", "delete.enabled": true}
                """
                        .formatted(mysql.url("shop")));
        create(
                "shop",
                HOST,
                """
                {"name": "shop", "config": {
                  "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
                  "database.hostname": "127.0.0.1", "database.port": "%s", "database.user": "shop",
                  "database.password": "${file:shop-password}", "database.dbname": "postgres",
                  "plugin.name": "pgoutput", "topic.prefix": "shop", "poll.interval.ms": "50",
                  "transforms": "unwrap",
                  "transforms.unwrap.type": "io.debezium.transforms.ExtractNewRecordState",
                  "transforms.unwrap.delete.tombstone.handling.mode": "delete-to-tombstone"}}
                """
                        .formatted(postgres.rows("SHOW port").getFirst()));
    }

    private void create(String name, String plugin, String config) throws Exception {
        Path file = Files.writeString(directory.resolve(name + ".json"), config);
        broker.command(
                "connector", "create", name, "--plugin", plugin, "--config", file.toString());
    }

    private void readAudit() throws SQLException {
        try (Statement statement = target.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT * FROM audit WHERE n > " + lastAudited + " ORDER BY n")) {
            long now = System.nanoTime();
            while (rows.next()) {
                lastAudited = rows.getLong("n");
                var change = new Change(rows.getLong("id"), rows.getLong("version"));
                applied.add(change);
                seenNanos.putIfAbsent(change, now);
            }
        }
    }

    private void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(
                        "stuck after " + applied.size() + " writes:\n" + broker.log());
            }
            TimeUnit.MILLISECONDS.sleep(20);
            readAudit();
        }
    }

    /** The row -1 comes last; other partitions than its own may take a little longer. */
    private void assertEqualTables() throws Exception {
        postgres.execute("INSERT INTO item VALUES (-1, 0, 'last')");
        await(() -> seenNanos.containsKey(new Change(-1, 0)));
        await(this::sinkIsAtTheEnd);
        readAudit();
        String query = "SELECT concat_ws('|', id, version, text) FROM item";
        List<String> originals = postgres.rows(query);
        List<String> copies = new ArrayList<>();
        try (Statement statement = target.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                copies.add(rows.getString(1));
            }
        }
        assertThat(lacking(originals, copies)).as("in PostgreSQL only").isEmpty();
        assertThat(lacking(copies, originals)).as("in MySQL only").isEmpty();
    }

    private boolean sinkIsAtTheEnd() throws Exception {
        JsonNode partitions =
                JSON.readTree(broker.command("connector", "status", "copy", "-o", "json"))
                        .findPath("lag");
        return !partitions.isEmpty()
                && partitions.valueStream().allMatch(it -> it.path("lag").asLong() == 0);
    }

    private List<Change> readTopic() throws Exception {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "max.poll.records",
                        10_000);
        List<Change> changes = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(TOPIC).stream()
                            .map(it -> new TopicPartition(TOPIC, it.partition()))
                            .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            await(
                    () -> {
                        for (var record : consumer.poll(Duration.ofMillis(200))) {
                            changes.add(change(record));
                        }
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return changes;
    }

    private static Change change(ConsumerRecord<String, String> record) throws IOException {
        return new Change(
                JSON.readTree(record.key()).path("id").asLong(),
                record.value() == null
                        ? TableChanges.DELETED
                        : JSON.readTree(record.value()).path("version").asLong());
    }

    private static List<Change> repeated(List<Change> changes) {
        Set<Change> seen = new HashSet<>();
        return changes.stream().filter(it -> !seen.add(it)).limit(20).toList();
    }

    private static <T> List<T> lacking(Collection<T> wanted, Collection<T> found) {
        Set<T> there = new HashSet<>(found);
        return wanted.stream().filter(it -> !there.contains(it)).limit(20).toList();
    }
}
