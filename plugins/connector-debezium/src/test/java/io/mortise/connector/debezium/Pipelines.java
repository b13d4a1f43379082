// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.s3.MinioServer;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TlsCheck;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A broker with the database connectors, and real servers that start when a test first needs them.
 */
final class Pipelines implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper EXACT_JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    private static final String[] PLUGINS = {
        "connector-debezium", "connector-jdbc", "connector-mongodb", "connector-s3"
    };

    /** The systems that hold rows. */
    enum Store {
        POSTGRESQL,
        MYSQL,
        MARIADB,
        MONGODB,
        PARQUET
    }

    private final Path folder = Files.createTempDirectory("mortise-pipelines");
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Map<Store, String> urls = new EnumMap<>(Store.class);
    private final Map<Store, MySqlServer> mysqlServers = new EnumMap<>(Store.class);
    private final List<String> connectors = new ArrayList<>();
    final ConnectorBroker broker;
    private @Nullable PostgresServer postgres;
    private @Nullable MongoReplicaSet mongo;
    private @Nullable MinioServer minio;
    private int serverId = 100;

    Pipelines() throws Exception {
        Path drivers = Files.createDirectories(folder.resolve("connector-debezium/drivers"));
        for (Class<?> driver :
                List.of(com.mysql.cj.jdbc.Driver.class, org.mariadb.jdbc.Driver.class)) {
            Path jar = Path.of(driver.getProtectionDomain().getCodeSource().getLocation().toURI());
            Files.copy(jar, drivers.resolve(jar.getFileName()));
        }
        broker = ConnectorBroker.start(folder, PLUGINS);
    }

    static ConnectorBroker otherBroker(Path data) throws Exception {
        return ConnectorBroker.start(data, "connector-jdbc", "connector-mongodb");
    }

    MongoReplicaSet mongo() throws Exception {
        if (mongo == null) {
            mongo = new MongoReplicaSet();
            started.push(mongo);
        }
        return mongo;
    }

    MinioServer minio() throws Exception {
        if (minio == null) {
            minio = new MinioServer();
            started.push(minio);
        }
        return minio;
    }

    private String url(Store store) throws Exception {
        if (!urls.containsKey(store)) {
            urls.put(store, store == Store.POSTGRESQL ? startPostgres() : startMySql(store));
        }
        return urls.get(store);
    }

    private String startPostgres() throws Exception {
        var server = new PostgresServer();
        postgres = server;
        started.push(server);
        server.execute("ALTER SYSTEM SET wal_level = logical");
        server.execute("ALTER SYSTEM SET max_replication_slots = 50");
        server.stop();
        server.start();
        server.execute(
                """
                CREATE EXTENSION hstore;
                CREATE TYPE mood AS ENUM ('good', 'bad');
                CREATE TYPE pair AS (n int, note text);
                CREATE DOMAIN price AS numeric(10,2);
                -- Text that does not compress, so that it is stored outside of its row.
                CREATE FUNCTION noise() RETURNS text LANGUAGE sql AS
                  $$ SELECT string_agg(md5(n::text), '') FROM generate_series(1, 400) n $$
                """);
        return server.url();
    }

    private String startMySql(Store store) throws Exception {
        MySqlServer server = store == Store.MYSQL ? MySqlServer.mysql() : MySqlServer.mariadb();
        mysqlServers.put(store, server);
        started.push(server);
        try (Connection connection = DriverManager.getConnection(server.url(""), "root", "");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE shop CHARACTER SET utf8mb4");
            statement.execute(
                    "SET GLOBAL sql_mode = 'STRICT_ALL_TABLES', GLOBAL time_zone = '+00:00'");
            if (store == Store.MARIADB) {
                loadTimeZone(statement);
            }
        }
        return server.url("shop");
    }

    /** Debezium sets the session of MariaDB to the broker's zone, which the server has to know. */
    private static void loadTimeZone(Statement statement) throws SQLException {
        statement.execute("INSERT INTO mysql.time_zone VALUES (1, 'N')");
        statement.execute("INSERT INTO mysql.time_zone_name VALUES ('Europe/Berlin', 1)");
        statement.execute(
                "INSERT INTO mysql.time_zone_transition_type VALUES (1, 0, 3600, 0, 'CET'), (1, 1,"
                        + " 7200, 1, 'CEST')");
        statement.execute(
                "INSERT INTO mysql.time_zone_transition VALUES (1, 1774746000, 1), (1, 1792890000,"
                        + " 0)");
    }

    /** Restarts a running server so that it requires TLS. Not for a shared instance. */
    void requireTls(Store store, TlsCheck tls) throws Exception {
        if (store != Store.POSTGRESQL) {
            Objects.requireNonNull(mysqlServers.get(store))
                    .requireTls(tls.certificate(), tls.key());
            urls.put(
                    store,
                    url(store) + "?sslMode=" + (store == Store.MYSQL ? "REQUIRED" : "trust"));
            return;
        }
        PostgresServer server = Objects.requireNonNull(postgres);
        Path data = Path.of(server.rows("SHOW data_directory").getFirst());
        Files.setOwner(
                Files.copy(tls.certificate(), data.resolve("server.crt")), Files.getOwner(data));
        Files.setOwner(Files.copy(tls.key(), data.resolve("server.key")), Files.getOwner(data));
        Files.writeString(data.resolve("pg_hba.conf"), "hostssl all all 127.0.0.1/32 trust\n");
        server.execute("ALTER SYSTEM SET ssl = on");
        server.stop();
        server.start();
    }

    private static String user(Store store) {
        return store == Store.POSTGRESQL ? "shop" : "root";
    }

    Connection connect(Store store) throws Exception {
        return DriverManager.getConnection(url(store), user(store), "");
    }

    void execute(Store store, String... statements) throws Exception {
        try (Connection connection = connect(store);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Waits until a query returns these values in its first column. */
    void awaitRows(Store store, String query, String... expected) throws Exception {
        try (Connection connection = connect(store);
                Statement statement = connection.createStatement()) {
            awaitEqual(
                    () -> {
                        List<String> found = new ArrayList<>();
                        try (ResultSet rows = statement.executeQuery(query)) {
                            while (rows.next()) {
                                found.add(rows.getString(1));
                            }
                        }
                        return found;
                    },
                    List.of(expected));
        }
    }

    /** Waits for a result, and fails early if a connector fails. */
    <T> void awaitEqual(Callable<T> actual, T expected) {
        var last = new AtomicReference<T>();
        List<String> states = new ArrayList<>();
        ConnectorBroker.await(
                () -> {
                    TimeUnit.MILLISECONDS.sleep(100);
                    states.clear();
                    for (String name : connectors) {
                        JsonNode status = broker.status(name);
                        states.add(
                                name
                                        + " "
                                        + status.path("lastError")
                                        + status.path("lastRejected"));
                        assertThat(status.path("state").asText())
                                .as(states.getLast())
                                .isNotEqualTo("FAILED");
                    }
                    last.set(actual.call());
                    return expected.equals(last.get());
                },
                () -> "expected " + expected + " but found " + last + "; connectors: " + states);
    }

    /** Stops a connector and starts it again, so that it resumes from its stored position. */
    void restart(String connector) throws IOException {
        broker.request("POST", "/connectors/" + connector + "/pause", null);
        broker.awaitState(connector, "PAUSED");
        broker.request("POST", "/connectors/" + connector + "/resume", null);
    }

    /** Returns the values of a topic as soon as it has at least {@code count} records. */
    List<JsonNode> awaitValues(String topic, int count) throws IOException {
        List<JsonNode> values = new ArrayList<>();
        try {
            for (var record : broker.read(topic, count)) {
                values.add(EXACT_JSON.readTree(record.value()));
            }
        } catch (AssertionError missing) {
            for (String name : connectors) {
                missing.addSuppressed(new AssertionError(name + ": " + broker.status(name)));
            }
            throw missing;
        }
        return values;
    }

    void awaitRejected(String connector, long count) {
        awaitEqual(() -> broker.status(connector).path("rejected").asLong(), count);
    }

    /** Returns the settings that reach a store, with more settings as NAME=VALUE. */
    String settings(Store store, String... more) throws Exception {
        return json(
                switch (store) {
                    case MONGODB -> Map.of("connection.uri", mongo().uri(), "database", "shop");
                    case PARQUET -> minio().settings();
                    default -> Map.of("connection.url", url(store), "connection.user", user(store));
                },
                more);
    }

    private static String json(Map<String, String> settings, String... more) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        for (String setting : more) {
            String[] parts = setting.split("=", 2);
            all.put(parts[0], parts[1]);
        }
        return JSON.writeValueAsString(all);
    }

    /** Creates a sink, or a source if {@code topic} is empty. */
    void connector(String name, Store store, String topic, String... more) throws Exception {
        String plugin =
                switch (store) {
                    case MONGODB -> "connector-mongodb";
                    case PARQUET -> "connector-s3";
                    default -> "connector-jdbc";
                };
        broker.connector(name, plugin, topic, settings(store, more));
        connectors.add(name);
    }

    /**
     * Captures the changes of a table with a connector of the same name, and returns their topic.
     */
    String capture(Store store, String table, String... more) throws Exception {
        String qualified = (store == Store.POSTGRESQL ? "public." : "shop.") + table;
        Map<String, String> settings =
                new HashMap<>(
                        Map.of("type", store.name(), "unwrap", "true", "poll.interval.ms", "50"));
        if (store == Store.MONGODB) {
            settings.putAll(
                    Map.of(
                            "mongodb.connection.string",
                            mongo().uri(),
                            "collection.include.list",
                            qualified));
        } else {
            settings.putAll(
                    Map.of(
                            "database.hostname",
                            "127.0.0.1",
                            "database.port",
                            url(store).replaceAll(".*:(\\d+)/.*", "$1"),
                            "database.user",
                            user(store),
                            "table.include.list",
                            qualified));
            settings.putAll(
                    store == Store.POSTGRESQL
                            ? Map.of(
                                    "database.dbname",
                                    "postgres",
                                    "slot.name",
                                    table,
                                    "publication.autocreate.mode",
                                    "filtered")
                            : Map.of("database.server.id", Integer.toString(serverId++)));
        }
        String topic = table + "." + qualified;
        broker.topic(topic, 1);
        broker.connector(table, "connector-debezium", "", json(settings, more));
        connectors.add(table);
        return topic;
    }

    void deleteConnectors() throws IOException {
        for (String name : connectors) {
            broker.request("POST", "/connectors/" + name + "/pause", null);
            broker.awaitState(name, "PAUSED");
            broker.request("DELETE", "/connectors/" + name, null);
        }
        connectors.clear();
    }

    @Override
    public void close() throws Exception {
        broker.close();
        for (AutoCloseable server : started) {
            server.close();
        }
        ServerProcess.delete(folder);
    }
}
