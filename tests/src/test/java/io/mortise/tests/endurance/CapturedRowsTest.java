// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.OtherSystem;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Captures a PostgreSQL table with every column type, as snapshot, insert, partial update and
 * delete, and compares what each sink that is not a database has stored with the topic's records.
 * {@code TypeMatrixTest} covers the way from the table to the topic, and the database sinks.
 */
@Tag("deep")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
class CapturedRowsTest {
    private static final String MATRIX =
            "plugins/connector-debezium/src/test/resources/matrix/postgresql.txt";
    private static final String TABLE = "matrix";
    private static final String TOPIC = "matrix.public.matrix";
    private static final int UPDATED_ID = 1;
    private static final int DELETED_ID = 2;
    private static final JsonFactory JSON = new JsonFactory();
    private static final Set<String> INSTALLED = new HashSet<>();
    private static final Resources SHARED = new Resources();

    @TempDir private static Path directory;
    private static PackagedBroker broker;
    private static int connectors;

    /** The values of the topic's records. The delete is null. */
    private static List<@Nullable String> values;

    private final Resources resources = new Resources();

    @BeforeAll
    static void capture() throws Exception {
        PostgresServer postgres = SHARED.add(new PostgresServer());
        postgres.execute("ALTER SYSTEM SET wal_level = logical");
        postgres.stop();
        postgres.start();
        List<String> rows = createTable(postgres);
        insert(postgres, rows, 0);

        broker = SHARED.add(new PackagedBroker(directory, List.of()));
        broker.request("POST", "/topics", Map.of("name", TOPIC, "partitions", 1));
        int port = URI.create(postgres.url().substring("jdbc:".length())).getPort();
        connect(route("debezium_postgres_source"), TABLE, TABLE, port, "unwrap=true");
        awaitRecords(rows.size());
        insert(postgres, rows, rows.size());
        postgres.execute("DELETE FROM matrix WHERE id = " + DELETED_ID);
        postgres.execute("UPDATE matrix SET revision = 1 WHERE id = " + UPDATED_ID);
        awaitRecords(2 * rows.size() + 2);
        broker.request("DELETE", "/connectors/" + TABLE, null);

        values = broker.consume(TOPIC);
        assertThat(values).hasSize(2 * rows.size() + 2).containsOnlyOnce((String) null);
        assertThat(fields(values.getLast()).size())
                .as("the fields of the update, which must lack its large values")
                .isLessThan(fields(values.getFirst()).size());
    }

    /**
     * Creates the table, and returns the SQL values of its rows: the ordinary value of every
     * column, and one row for each other value.
     */
    private static List<String> createTable(PostgresServer postgres) throws Exception {
        var definition = new StringJoiner(", ");
        List<List<String>> columns = new ArrayList<>();
        for (String line :
                Files.readAllLines(Path.of(System.getProperty("mortise.root"), MATRIX))) {
            if (!line.startsWith("#")) {
                List<String> parts = List.of(line.split(" \\| \\??", -1));
                definition.add("c" + columns.size() + " " + parts.get(1));
                columns.add(parts.subList(2, parts.size()));
            }
        }
        postgres.execute(
                """
                CREATE EXTENSION hstore;
                CREATE TYPE mood AS ENUM ('good', 'bad');
                CREATE TYPE pair AS (n int, note text);
                CREATE DOMAIN price AS numeric(10,2);
                CREATE FUNCTION noise() RETURNS text LANGUAGE sql AS
                  $$ SELECT string_agg(md5(n::text), '') FROM generate_series(1, 400) n $$;
                CREATE TABLE matrix (id int PRIMARY KEY, revision int, %s)
                """
                        .formatted(definition));
        List<String> rows = new ArrayList<>();
        rows.add(String.join(", ", columns.stream().map(List::getFirst).toList()));
        for (int i = 0; i < columns.size(); i++) {
            for (String value : columns.get(i).subList(1, columns.get(i).size())) {
                rows.add("DEFAULT, ".repeat(i) + value);
            }
        }
        return rows;
    }

    private static void insert(PostgresServer postgres, List<String> rows, int lastId)
            throws Exception {
        var statements = new StringJoiner(";");
        for (int i = 0; i < rows.size(); i++) {
            statements.add(
                    "INSERT INTO matrix VALUES (%d, 0, %s)".formatted(lastId + i + 1, rows.get(i)));
        }
        postgres.execute(statements.toString());
    }

    private static void awaitRecords(int count) {
        ConnectorBroker.await(
                () -> status(TABLE).path("written").asInt() >= count,
                () -> "fewer than " + count + " records: " + status(TABLE));
    }

    @AfterEach
    void stopSink() throws Exception {
        resources.close();
    }

    @AfterAll
    static void stop() throws Exception {
        SHARED.close();
    }

    /**
     * The second argument is the body of the delete: null, or empty if the protocol has no null.
     */
    @ParameterizedTest
    @CsvSource({"kafka_sink,", "pulsar_sink,", "mqtt_sink,''", "amqp_sink,''"})
    void brokersReceiveTheSameBytes(String route, @Nullable String delete) throws Exception {
        assertMessages(carry(route, 0, ""), records(delete));
    }

    @Test
    void webhooksHaveTheSameBytes() throws Exception {
        assertMessages(carry("http_sink", 0, "", "body=value"), records(""));
    }

    @Test
    void batchesOfWebhooksHaveTheSameBytes() throws Exception {
        assertLines(carry("http_sink", 0, ""), records("null"), line -> line);
    }

    @Test
    void filesHaveTheSameValues() throws Exception {
        assertLines(
                carry("file_sink", 0, ""),
                records("null").stream().map(CapturedRowsTest::parse).toList(),
                CapturedRowsTest::parse);
    }

    @Test
    void objectsHaveTheSameValuesAndRejectTheDelete() throws Exception {
        assertLines(carry("s3_sink", 1, "no value"), changes(), CapturedRowsTest::fields);
    }

    @Test
    void envelopesHaveTheSameKeysAndValues() throws Exception {
        List<Object> expected = new ArrayList<>();
        for (String value : records("null")) {
            Object id = value.equals("null") ? parse("" + DELETED_ID) : fields(value).get("id");
            expected.add(List.of(Map.of("id", id), parse(value)));
        }
        assertLines(
                carry("s3_sink", 0, "", "object.format=envelope"),
                expected,
                line ->
                        List.of(
                                parse((String) fields(line).get("key")),
                                fields(line).get("value")));
    }

    @Test
    void streamEntriesHaveTheSameFieldsAndRejectTheDelete() throws Exception {
        List<Map<String, Object>> changes = changes();
        List<String> entries = read(carry("redis_sink", 1, "no value"), changes.size());
        assertThat(entries).hasSameSizeAs(changes);
        for (int i = 0; i < changes.size(); i++) {
            assertRedisFields(entries.get(i), changes.get(i));
        }
    }

    @Test
    void hashesEqualTheRows() throws Exception {
        Map<Object, Map<String, Object>> rows = rows();
        List<String> hashes = carry("redis_sink", 0, "", "redis.type=hash").read(TOPIC);
        assertThat(hashes).hasSize(rows.size());
        for (String hash : hashes) {
            Map<String, Object> row = rows.remove(parse((String) fields(hash).get("id")));
            row.values().removeIf(Literal.NULL::equals);
            assertRedisFields(hash, row);
        }
    }

    /** Redis has only strings, so the values that are not strings are stored as JSON. */
    private static void assertRedisFields(String stored, Map<String, Object> expected) {
        Map<String, Object> actual = fields(stored);
        actual.replaceAll(
                (name, text) -> expected.get(name) instanceof String ? text : parse((String) text));
        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void documentsByPositionHaveTheSameValuesAndRejectTheDelete() throws Exception {
        assertThat(documents(carry("opensearch_sink", 1, "no value")))
                .containsExactlyInAnyOrderElementsOf(
                        changes().stream().map(CapturedRowsTest::numeric).toList());
    }

    @Test
    void upsertedDocumentsEqualTheRowsUnlessTheClusterWouldRound() throws Exception {
        Collection<Map<String, Object>> rows = rows().values();
        int all = rows.size();
        rows.removeIf(row -> row.values().stream().anyMatch(CapturedRowsTest::exceedsDouble));
        OtherSystem cluster =
                carry(
                        "opensearch_sink",
                        all - rows.size(),
                        "would round",
                        "write.method=upsert",
                        "document.id.strategy=key",
                        "delete.on.null.values=true");
        assertThat(documents(cluster))
                .containsExactlyInAnyOrderElementsOf(
                        rows.stream().map(CapturedRowsTest::numeric).toList());
    }

    private static boolean exceedsDouble(Object value) {
        if (value instanceof Literal(String text) && text.contains(".")) {
            var exact = new BigDecimal(text);
            return BigDecimal.valueOf(exact.doubleValue()).compareTo(exact) != 0;
        }
        return false;
    }

    private static List<Object> documents(OtherSystem cluster) throws Exception {
        return cluster.read(TOPIC).stream().map(it -> numeric(fields(it).get("_source"))).toList();
    }

    /** Replaces the text of each number by its value, because OpenSearch may reformat numbers. */
    private static Object numeric(Object value) {
        return switch (value) {
            case Literal(String text) when text.matches("-?\\d.*") ->
                    new BigDecimal(text).stripTrailingZeros();
            case List<?> list -> list.stream().map(CapturedRowsTest::numeric).toList();
            case Map<?, ?> object -> {
                Map<Object, Object> copy = new HashMap<>(object);
                copy.replaceAll((_, member) -> numeric(member));
                yield copy;
            }
            default -> value;
        };
    }

    /** Returns the values of all records, with the given value for the delete. */
    private static List<@Nullable String> records(@Nullable String delete) {
        return values.stream().map(it -> it == null ? delete : it).toList();
    }

    /** Returns the fields of all records except the delete. */
    private static List<Map<String, Object>> changes() {
        return values.stream().filter(Objects::nonNull).map(CapturedRowsTest::fields).toList();
    }

    /** Returns the rows by id, after all records are applied. */
    private static Map<Object, Map<String, Object>> rows() {
        Map<Object, Map<String, Object>> rows = new HashMap<>();
        for (Map<String, Object> change : changes()) {
            rows.computeIfAbsent(change.get("id"), _ -> new TreeMap<>()).putAll(change);
        }
        rows.remove(parse("" + DELETED_ID));
        return rows;
    }

    /**
     * Starts a server, and runs a sink until it has written or rejected every record.
     *
     * @param rejected the expected number of rejected records
     * @param reason a part of the expected reason for the last rejection
     */
    private OtherSystem carry(String routeName, int rejected, String reason, String... settings)
            throws Exception {
        Route route = route(routeName);
        OtherSystem system = resources.add(route.server().start(broker.data()));
        system.prepareSink(TOPIC);
        String name = "sink" + connectors++;
        connect(route, name, TOPIC, system.port(), settings);
        resources.add(() -> broker.request("DELETE", "/connectors/" + name, null));
        ConnectorBroker.await(
                () -> {
                    JsonNode status = status(name);
                    return status.path("written").asInt() + status.path("rejected").asInt()
                            >= values.size();
                },
                () -> "the sink has not finished: " + status(name));
        JsonNode status = status(name);
        assertThat(status.path("rejected").asInt()).as("%s", status).isEqualTo(rejected);
        assertThat(status.path("lastRejected").toString()).contains(reason);
        return system;
    }

    private static Route route(String name) throws IOException {
        return Route.all().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
    }

    /** Creates a connector with the settings of its route, and more settings as NAME=VALUE. */
    private static void connect(Route route, String name, String place, int port, String... more)
            throws Exception {
        Map<String, String> settings = new HashMap<>(route.settings());
        settings.replaceAll(
                (_, value) -> value.replace("NAME", place).replace("PORT", Integer.toString(port)));
        if (route.isSink()) {
            settings.put("errors.tolerance", "all");
        }
        for (String setting : more) {
            String[] parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        if (INSTALLED.add(route.plugin())) {
            broker.install(route.plugin());
        }
        broker.request(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        name,
                        "plugin",
                        route.plugin(),
                        "topics",
                        route.isSink() ? List.of(TOPIC) : List.of(),
                        "settings",
                        settings));
    }

    private static JsonNode status(String connector) {
        try {
            return broker.request("GET", "/connectors/" + connector, null).path("status");
        } catch (Exception e) {
            throw new AssertionError("cannot read the status of " + connector, e);
        }
    }

    /** Waits until a subscriber of the server has received enough messages, and returns them. */
    private static List<String> read(OtherSystem system, int count) throws Exception {
        ConnectorBroker.await(
                () -> system.read(TOPIC).size() >= count,
                () -> "the server has fewer than " + count + " messages");
        return system.read(TOPIC);
    }

    private static void assertMessages(OtherSystem system, List<@Nullable String> expected)
            throws Exception {
        assertThat(read(system, expected.size())).isEqualTo(expected);
    }

    private static void assertLines(
            OtherSystem system, List<?> expected, Function<String, Object> parser)
            throws Exception {
        assertThat(system.read(TOPIC).stream().flatMap(String::lines).map(parser).toList())
                .isEqualTo(expected);
    }

    /** A JSON number, boolean or null with its exact text. */
    private record Literal(String text) {
        static final Literal NULL = new Literal("null");
    }

    @SuppressWarnings("unchecked") // parse returns a JSON object as a map by name
    private static Map<String, Object> fields(String json) {
        return (Map<String, Object>) parse(json);
    }

    /** Parses JSON into maps, lists, strings and literals, so that no number is rounded. */
    private static Object parse(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            return parseValue(parser);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object parseValue(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            Map<String, Object> object = new TreeMap<>();
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                parser.nextToken();
                object.put(name, parseValue(parser));
            }
            return object;
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            List<Object> array = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(parseValue(parser));
            }
            return array;
        }
        String text = parser.getText();
        return parser.hasToken(JsonToken.VALUE_STRING) ? text : new Literal(text);
    }
}
