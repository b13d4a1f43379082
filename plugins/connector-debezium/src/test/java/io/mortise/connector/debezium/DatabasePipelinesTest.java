// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Pipelines into and out of databases that must not lose or overwrite rows unnoticed. */
@Tag("system")
class DatabasePipelinesTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    private void postgres(String... statements) throws Exception {
        pipelines.execute(Store.POSTGRESQL, statements);
    }

    private void awaitField(String collection, String field, String... expected) {
        pipelines.awaitEqual(
                () ->
                        pipelines
                                .mongo()
                                .collection(collection)
                                .find()
                                .into(new ArrayList<>())
                                .stream()
                                .map(it -> it.getString(field).getValue())
                                .sorted()
                                .toList(),
                List.of(expected));
    }

    private String lastRejected(String connector) throws Exception {
        return pipelines.broker.status(connector).path("lastRejected").toString();
    }

    /** Connectors of release 0.4.0 have their slots on the publication dbz_publication. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoPostgresConnectorsKeepTheirTables(boolean existingSlots) throws Exception {
        List<String> tables = List.of("pa_" + existingSlots, "pb_" + existingSlots);
        if (existingSlots) {
            postgres("CREATE PUBLICATION dbz_publication");
        }
        for (String table : tables) {
            postgres(
                    "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                    "INSERT INTO " + table + " VALUES (1)");
            if (existingSlots) {
                postgres("SELECT pg_create_logical_replication_slot('" + table + "', 'pgoutput')");
            }
            pipelines.broker.read(pipelines.capture(Store.POSTGRESQL, table), 1);
        }
        for (String table : tables) {
            postgres("INSERT INTO " + table + " VALUES (2)");
            assertThat(pipelines.broker.read(table + ".public." + table, 2).getLast().value())
                    .isEqualTo("{\"id\":2}");
        }
    }

    @Test
    void changesThatACopyCannotFollowAreReported() throws Exception {
        postgres(
                "CREATE TABLE notes (id int PRIMARY KEY, body text, at timestamp, days date[],"
                        + " files bytea[])",
                "INSERT INTO notes VALUES (1, noise(), '2026-07-01 02:30', '{2026-03-29}',"
                        + " ARRAY['\\x00ff'::bytea])");
        String topic = pipelines.capture(Store.POSTGRESQL, "notes", "errors.tolerance=all");
        pipelines.connector(
                "notes-sql",
                Store.POSTGRESQL,
                topic,
                "table.name.format=notes_copy",
                "auto.create=true",
                "pk.fields=id",
                "delete.enabled=true",
                "errors.tolerance=all",
                "db.timezone=Europe/Berlin",
                "transforms=name",
                "transforms.name.type=ReplaceField",
                "transforms.name.renames=at:written,body:content");
        pipelines.connector(
                "notes-mongo",
                Store.MONGODB,
                topic,
                "document.id.strategy=key",
                "delete.on.null.values=true",
                "errors.tolerance=all");
        pipelines.awaitRows(
                Store.POSTGRESQL,
                "SELECT concat_ws(' ', written, days, files[1]) FROM notes_copy",
                "2026-07-01 02:30:00 {2026-03-29} \\x00ff");

        postgres("UPDATE notes SET id = 2", "TRUNCATE notes");
        for (String sink : List.of("notes-sql", "notes-mongo")) {
            pipelines.awaitRejected(sink, 1);
            assertThat(lastRejected(sink)).contains("REPLICA IDENTITY FULL");
        }
        pipelines.awaitRejected("notes", 1);
        assertThat(lastRejected("notes")).contains("truncated");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeEventsKeepNullsAndLargeValues(boolean schemas) throws Exception {
        String table = "events_" + schemas;
        postgres(
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, state text, n int DEFAULT 10, day date, body"
                        + " text)",
                "INSERT INTO " + table + " VALUES (1, 'new', NULL, '2026-03-29', noise())");
        String topic =
                pipelines.capture(
                        Store.POSTGRESQL, table, "unwrap=false", "schemas.enable=" + schemas);
        pipelines.connector(
                table + "-copy",
                Store.MONGODB,
                topic,
                "change.data.capture.handler=debezium",
                "date.fields=" + (schemas ? "day" : ""));
        awaitField(topic, "state", "new");
        postgres("UPDATE " + table + " SET state = 'paid'");
        awaitField(topic, "state", "paid");
        BsonDocument copy = pipelines.mongo().collection(topic).find().first();
        assertThat(copy.getString("body").getValue()).hasSize(12_800);
        assertThat(copy)
                .containsAllEntriesOf(
                        BsonDocument.parse(
                                "{_id: {id: 1}, n: null, day: {$date: '2026-03-29T00:00:00Z'}}"));
        assertThat(pipelines.broker.read(topic, 2).getLast().value())
                .contains("\"snapshot\":\"false\"");
    }

    @Test
    void twoBrokersWriteToOneDatabase(@TempDir Path data) throws Exception {
        postgres("CREATE TABLE sites (name text)");
        List<String> sent = new ArrayList<>();
        for (String site : List.of("a", "b")) {
            try (ConnectorBroker broker = Pipelines.otherBroker(data.resolve(site))) {
                broker.topic("sites", 1);
                for (String name : List.of(site + 1, site + 2)) {
                    broker.produce("sites", null, "{\"name\":\"" + name + "\"}");
                    sent.add(name);
                }
                broker.connector(
                        "sql",
                        "connector-jdbc",
                        "sites",
                        pipelines.settings(Store.POSTGRESQL, "insert.mode=insert"));
                broker.connector(
                        "mongo", "connector-mongodb", "sites", pipelines.settings(Store.MONGODB));
                pipelines.awaitRows(
                        Store.POSTGRESQL,
                        "SELECT name FROM sites ORDER BY 1",
                        sent.toArray(String[]::new));
                awaitField("sites", "name", sent.toArray(String[]::new));
            }
        }
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", pipelines.broker.bootstrap()),
                new StringSerializer(),
                new StringSerializer());
    }

    @Test
    void theNewestRecordWinsAcrossPartitions() throws Exception {
        pipelines.broker.topic("orders", 4);
        long now = System.currentTimeMillis();
        try (var producer = producer()) {
            for (int step = 1; step <= 8; step++) {
                for (int id = 0; id < 4; id++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            "orders",
                                            (id + step) % 4,
                                            now + step,
                                            null,
                                            "{\"id\":%d,\"step\":\"%d\"}".formatted(id, step)));
                }
            }
        }
        pipelines.connector(
                "orders-sql",
                Store.POSTGRESQL,
                "orders",
                "pk.mode=record_value",
                "pk.fields=id",
                "auto.create=true",
                "tasks.max=2",
                "batch.max.records=5");
        pipelines.connector(
                "orders-mongo",
                Store.MONGODB,
                "orders",
                "document.id.strategy=fields",
                "document.id.fields=id",
                "tasks.max=2");
        pipelines.awaitRows(Store.POSTGRESQL, "SELECT step FROM orders", "8", "8", "8", "8");
        awaitField("orders", "step", "8", "8", "8", "8");
    }

    @Test
    void aReplayDoesNotOverwriteANewerRow() throws Exception {
        pipelines.broker.topic("states", 2);
        postgres("CREATE TABLE states (id int PRIMARY KEY, state text)");
        long time = System.currentTimeMillis();
        try (var producer = producer()) {
            // Partition, id and state. Both sinks reject the field "extra" at first.
            for (String record :
                    List.of(
                            "0 3 new",
                            "0 3 waiting",
                            "0 3 waiting-longer",
                            "0 1 waiting",
                            "0 1 shipped",
                            "0 2 waiting",
                            "1 2 shipped")) {
                String[] parts = record.split(" ", -1);
                String value =
                        "{\"id\":%s,\"state\":\"%s\"%s}"
                                .formatted(
                                        parts[1],
                                        parts[2],
                                        parts[2].startsWith("waiting") ? ",\"extra\":true" : "");
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "states", Integer.valueOf(parts[0]), time++, null, value));
            }
        }
        pipelines.connector(
                "states-sql",
                Store.POSTGRESQL,
                "states",
                "pk.mode=record_value",
                "pk.fields=id",
                "errors.tolerance=all",
                "errors.deadletterqueue.topic.name=dead-sql");
        pipelines.connector(
                "states-mongo",
                Store.MONGODB,
                "states",
                "document.id.strategy=fields",
                "document.id.fields=id",
                "date.fields=extra",
                "errors.tolerance=all",
                "errors.deadletterqueue.topic.name=dead-mongo");
        String query = "SELECT state FROM states ORDER BY 1";
        pipelines.awaitRows(Store.POSTGRESQL, query, "new", "shipped", "shipped");
        awaitField("states", "state", "new", "shipped", "shipped");

        for (var repair :
                Map.of(
                                "states-sql",
                                "{\"unknown.fields\":\"ignore\"}",
                                "states-mongo",
                                "{\"date.fields\":null}")
                        .entrySet()) {
            String sink = repair.getKey();
            pipelines.broker.request(
                    "PATCH", "/connectors/" + sink, "{\"settings\":" + repair.getValue() + "}");
            pipelines.awaitRejected(sink, 0);
            pipelines.broker.awaitState(sink, "RUNNING");
            pipelines.broker.request("POST", "/connectors/" + sink + "/replay", null);
            pipelines.awaitRejected(sink, 2);
            assertThat(lastRejected(sink))
                    .contains("states-0 offset 4 is a newer", "states-1 offset 0 is a newer");
        }
        pipelines.awaitRows(Store.POSTGRESQL, query, "shipped", "shipped", "waiting-longer");
        awaitField("states", "state", "shipped", "shipped", "waiting-longer");
        pipelines.awaitRows(
                Store.POSTGRESQL,
                "SELECT sum(next_offset) FROM mortise_offsets WHERE topic = 'dead-sql'",
                "4");
    }

    @Test
    void clearingARetainedMessageStopsNoSink() throws Exception {
        pipelines.broker.topic("devices", 1);
        pipelines.broker.publish("devices/a", "{\"state\":\"on\"}");
        pipelines.broker.clearRetained("devices/a");
        pipelines.broker.clearRetained("devices");
        pipelines.broker.publish("devices/b", "{\"state\":\"off\"}");
        pipelines.connector(
                "keeping", Store.POSTGRESQL, "devices", "pk.fields=id", "auto.create=true");
        pipelines.connector(
                "deleting",
                Store.POSTGRESQL,
                "devices",
                "pk.fields=id",
                "auto.create=true",
                "table.name.format=present",
                "delete.enabled=true");
        pipelines.connector("history", Store.MONGODB, "devices");
        pipelines.awaitRows(Store.POSTGRESQL, "SELECT id FROM devices ORDER BY 1", "a", "b");
        pipelines.awaitRows(Store.POSTGRESQL, "SELECT id FROM present", "b");
        awaitField("devices", "state", "off", "on");
    }

    @Test
    void epochNumbersFitTimestampColumnsIfTheirUnitIsKnown() throws Exception {
        postgres("CREATE TABLE epochs (plain timestamp, converted timestamp)");
        pipelines.broker.publish("epochs", "{\"plain\":1700000000123,\"converted\":60}");
        pipelines.broker.publish("epochs", "{\"plain\":1700000000}");
        pipelines.connector(
                "epochs",
                Store.POSTGRESQL,
                "epochs",
                "insert.mode=insert",
                "errors.tolerance=all",
                "transforms=t",
                "transforms.t.type=TimestampConverter",
                "transforms.t.field=converted",
                "transforms.t.unix.precision=seconds",
                "transforms.t.target.type=Timestamp");
        pipelines.awaitRows(
                Store.POSTGRESQL,
                "SELECT concat(plain, '|', converted) FROM epochs",
                "2023-11-14 22:13:20.123|1970-01-01 00:01:00");
        pipelines.awaitRejected("epochs", 1);
        assertThat(lastRejected("epochs")).contains("TimestampConverter");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFieldThatIsRemovedFromADocumentBecomesNull(boolean debezium) throws Exception {
        String name = "removed_" + debezium;
        var documents = pipelines.mongo().collection(name);
        documents.insertOne(BsonDocument.parse("{_id: 1, a: 'a', b: 'b', c: 'c'}"));
        String topic = name;
        if (debezium) {
            topic = pipelines.capture(Store.MONGODB, name);
        } else {
            pipelines.broker.topic(name, 1);
            pipelines.connector(
                    name,
                    Store.MONGODB,
                    "",
                    "type=source",
                    "collection=" + name,
                    "topic=" + name,
                    "startup.mode=copy_existing",
                    "publish.full.document.only=true");
        }
        for (String missing : List.of("auto", "keep", "clear")) {
            String table = name + missing;
            postgres(
                    "CREATE TABLE "
                            + table
                            + " (_id int PRIMARY KEY, a text, b text, c text, own text, filled text"
                            + " DEFAULT '!')",
                    "INSERT INTO " + table + " (_id, own) VALUES (1, '+')");
            pipelines.connector(
                    table,
                    Store.POSTGRESQL,
                    topic,
                    "table.name.format=" + table,
                    "pk.mode=record_value",
                    "pk.fields=_id",
                    "missing.fields=" + missing,
                    "transforms=t",
                    "transforms.t.type=Cast",
                    "transforms.t.spec=a:string");
        }
        String query = "SELECT concat(a, b, c, own, filled) FROM " + name;
        pipelines.awaitRows(Store.POSTGRESQL, query + "keep", "abc+!");
        documents.updateOne(new BsonDocument(), BsonDocument.parse("{$unset: {a: 1}}"));
        pipelines.awaitRows(Store.POSTGRESQL, query + "keep", "bc+!");
        pipelines.awaitRows(Store.POSTGRESQL, query + "auto", "bc+!");
        documents.replaceOne(new BsonDocument(), BsonDocument.parse("{c: 'C'}"));
        pipelines.awaitRows(Store.POSTGRESQL, query + "clear", "C!");
        pipelines.awaitRows(Store.POSTGRESQL, query + "auto", "C!");
        pipelines.awaitRows(Store.POSTGRESQL, query + "keep", "bC+!");
    }

    @Test
    void exactArrayElementsAreRoundedOnlyOnRequest() throws Exception {
        pipelines.broker.topic("elements", 1);
        for (String value :
                List.of(
                        "{'n':[[1.5],[1.239]]}",
                        "{'t':['10:00:00.26']}",
                        "{'n':[1.230,null,'NaN'],'r':[52.5200066,-0.0],'t':['10:00:00.50']}")) {
            pipelines.broker.produce("elements", null, value.replace('\'', '"'));
        }
        for (boolean round : List.of(false, true)) {
            String table = "round_" + round;
            postgres("CREATE TABLE " + table + " (n numeric(10,2)[], r real[], t time(1)[])");
            pipelines.connector(
                    table,
                    Store.POSTGRESQL,
                    "elements",
                    "table.name.format=" + table,
                    "insert.mode=insert",
                    "errors.tolerance=all",
                    "round.values=" + round);
        }
        pipelines.awaitRows(
                Store.POSTGRESQL,
                "SELECT concat(n, r, t) FROM round_false",
                "{1.23,NULL,NaN}{52.520008,-0}{10:00:00.5}");
        pipelines.awaitRejected("round_false", 2);
        assertThat(lastRejected("round_false")).contains("all digits of an element");
        pipelines.awaitRows(Store.POSTGRESQL, "SELECT count(*) FROM round_true", "3");
    }

    private void poll(Store store, String table) throws Exception {
        pipelines.broker.topic(table, 1);
        pipelines.connector(
                table,
                store,
                "",
                "type=source",
                "table.whitelist=" + table,
                "timestamp.delay.interval.ms=0");
    }

    @Test
    void pollingTellsJsonNullFromSqlNull() throws Exception {
        postgres(
                "CREATE TABLE nulls (id int PRIMARY KEY, j jsonb)",
                "INSERT INTO nulls VALUES (1, 'null'), (2, NULL), (3, '\"null\"')");
        poll(Store.POSTGRESQL, "nulls");
        pipelines.connector(
                "nulls-sql",
                Store.POSTGRESQL,
                "nulls",
                "table.name.format=nulls_copy",
                "pk.fields=id",
                "auto.create=true");
        pipelines.awaitRows(
                Store.POSTGRESQL,
                "SELECT coalesce(jsonb_typeof(j), 'absent') FROM nulls_copy ORDER BY id",
                "null",
                "absent",
                "string");
    }

    @Test
    @Tag("deep")
    void pollingKeepsEveryByteOfLatin1() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE latin (id int PRIMARY KEY, a text CHARACTER SET latin1)",
                "INSERT INTO latin VALUES (1, _latin1 x'80818d8f909d')");
        poll(Store.MYSQL, "latin");
        assertThat(pipelines.broker.read("latin", 1).getFirst().value())
                .contains("€\u0081\u008d\u008f\u0090\u009d");
    }

    @Test
    void pollingKeepsDatesBeforeTheCommonEraAndPlainJson() throws Exception {
        postgres(
                "CREATE TABLE ancient (id int PRIMARY KEY, at timestamp, j jsonb)",
                "INSERT INTO ancient VALUES (1, '0044-03-15 10:00 BC', '{\"$numberLong\":\"5\"}')");
        poll(Store.POSTGRESQL, "ancient");
        pipelines.connector(
                "ancient-mongo",
                Store.MONGODB,
                "ancient",
                "document.id.strategy=key",
                "writemodel.strategy=update");
        awaitField("ancient", "at", "0044-03-15 10:00:00 BC");
        assertThat(pipelines.mongo().collection("ancient").find().first().get("j"))
                .isEqualTo(new BsonDocument("$numberLong", new BsonString("5")));
    }

    @Test
    void pollingKeepsTheZeroDatesOfMySql() throws Exception {
        pollZeroDates(Store.MYSQL, "zeros_mysql");
    }

    @Test
    @Tag("deep")
    void pollingKeepsTheZeroDatesOfMariaDb() throws Exception {
        pollZeroDates(Store.MARIADB, "zeros_mariadb");
    }

    private void pollZeroDates(Store store, String table) throws Exception {
        pipelines.execute(
                store,
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, a date, b date, c datetime, d datetime, e"
                        + " timestamp NULL, f date)",
                "INSERT INTO "
                        + table
                        + " VALUES (1, 0, '2026-00-05', 0, '2026-03-00 10:00', 0, NULL)");
        poll(store, table);
        assertThat(pipelines.broker.read(table, 1).getFirst().value().replace('"', '\''))
                .isEqualTo(
                        "{'id':1,'a':'0000-00-00','b':'2026-00-05','c':'0000-00-00T00:00:00',"
                                + "'d':'2026-03-00T10:00:00','e':'0000-00-00T00:00:00Z','f':null}");
    }

    @Test
    void aNestedArrayWithSchemasStopsTheConnector() throws Exception {
        String row =
                "'{1,NULL}', '{2}', '{3}', '{0.5}', '{1.5}', '{t}', '{a}', '{b}', ARRAY[noise()])";
        postgres(
                "CREATE TABLE nested (id int PRIMARY KEY, a int[] DEFAULT '{}', b int2[], c int8[],"
                        + " d real[], e float8[], f bool[], g char[], h varchar[], i text[])",
                "INSERT INTO nested VALUES (1, " + row);
        String topic = pipelines.capture(Store.POSTGRESQL, "nested", "schemas.enable=true");
        pipelines.broker.read(topic, 1);
        postgres("UPDATE nested SET a = a");
        var records = pipelines.broker.read(topic, 2);
        assertThat(records)
                .extracting(it -> it.value().replace('"', '\''))
                .allSatisfy(
                        it ->
                                assertThat(it)
                                        .contains(
                                                "'a':[1,null],'b':[2],'c':[3],'d':[0.5],'e':[1.5]",
                                                "'f':[true],'g':['a'],'h':['b']"));
        assertThat(records.getLast().value()).contains("[\"__debezium_unavailable_value\"]");
        postgres("UPDATE nested SET a = '{{1},{2}}'");
        pipelines.broker.awaitState("nested", "FAILED");
        assertThat(pipelines.broker.status("nested").toString()).contains("several dimensions");
    }

    @Test
    void theUncopiedRowsOfAnAddedTableAreReported() throws Exception {
        for (String table : List.of("early", "late")) {
            postgres(
                    "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                    "INSERT INTO " + table + " VALUES (1)");
        }
        pipelines.broker.topic("early.public.late", 1);
        pipelines.broker.read(pipelines.capture(Store.POSTGRESQL, "early"), 1);
        pipelines.broker.request(
                "PATCH",
                "/connectors/early",
                "{\"settings\":{\"table.include.list\":\"public.early,public.late\"}}");
        pipelines.awaitRejected("early", 1);
        assertThat(lastRejected("early"))
                .contains("(public.late was added to table.include.list)", "snapshot.mode=always");
        pipelines.broker.request(
                "PATCH", "/connectors/early", "{\"settings\":{\"snapshot.mode\":\"always\"}}");
        assertThat(pipelines.broker.read("early.public.late", 1).getFirst().value())
                .isEqualTo("{\"id\":1}");
    }

    @Test
    void withoutSourceTypesMongoDbKeepsTheTypesOfJson() throws Exception {
        postgres(
                "CREATE TABLE untyped (id bigint PRIMARY KEY, day date, raw bytea)",
                "INSERT INTO untyped VALUES (1, '2026-03-29', '\\x00ff')");
        poll(Store.POSTGRESQL, "untyped");
        pipelines.connector("untyped-mongo", Store.MONGODB, "untyped", "source.types=false");
        awaitField("untyped", "day", "2026-03-29");
        assertThat(pipelines.mongo().collection("untyped").find().first())
                .containsAllEntriesOf(BsonDocument.parse("{id: 1, raw: 'AP8='}"));
    }

    @Tag("deep")
    @ParameterizedTest
    @ValueSource(strings = {"inet4", "inet6"})
    void anAddressColumnOfMariaDbStopsChangeCapture(String type) throws Exception {
        String table = "hosts_" + type;
        pipelines.execute(
                Store.MARIADB,
                "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                "INSERT INTO " + table + " VALUES (1)");
        try {
            pipelines.broker.read(pipelines.capture(Store.MARIADB, table), 1);
            pipelines.execute(Store.MARIADB, "ALTER TABLE " + table + " ADD address " + type);
            pipelines.broker.awaitState(table, "FAILED");
            assertThat(pipelines.broker.status(table).toString()).contains("inet4 and inet6");
        } finally {
            pipelines.execute(Store.MARIADB, "DROP TABLE " + table);
        }
    }
}
