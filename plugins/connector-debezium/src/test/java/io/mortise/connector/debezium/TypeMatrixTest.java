// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.client.MongoCollection;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.debezium.StoredRows.Cell;
import io.mortise.connector.testing.SharedServer;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;

/**
 * Carries every type from each source into each sink, as snapshot, insert, partial update and
 * delete, and compares the copies with the original.
 */
@Tag("system")
class TypeMatrixTest {
    private static final List<Store> SINKS =
            Stream.of(Store.values())
                    .filter(it -> it != Store.MARIADB || Boolean.getBoolean("mortise.deep"))
                    .toList();

    private static final String ORDINARY_ROW = "20";

    private static final String EVERY_BSON_TYPE =
            """
            {small: {$numberLong: '5'}, big: {$numberLong: '9007199254740993'}, n: 5, whole: 5.0,
             amount: {$numberDecimal: '123456789012.345678'}, note: 'Grüße 😀', ok: true,
             born: {$date: '1950-03-29T02:30:00.123Z'}, seen: {$date: '2026-03-29T02:30:00Z'},
             raw: {$binary: {base64: 'AP8=', subType: '00'}}, ref: {$oid: '507f1f77bcf86cd799439011'},
             other: {nothing: null, longs: [1, {$numberLong: '2'}], 'a.b': {$numberLong: '3'},
               nan: {$numberDouble: 'NaN'}, min: {$minKey: 1}, max: {$maxKey: 1},
               uuid: {$binary: {base64: 'ERERESIiMzNERFVVVVVVVQ==', subType: '04'}},
               at: {$timestamp: {t: 1, i: 2}}, code: {$code: 'f()'}, symbol: {$symbol: 's'},
               scoped: {$code: 'f()', $scope: {a: 1}}, undefined: {$undefined: true},
               pattern: {$regularExpression: {pattern: '^a', options: 'i'}}}}
            """;

    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    private final TimeZone machineZone = TimeZone.getDefault();

    /** This zone has no 02:30 on 29 March 2026, which is among the values. */
    @BeforeEach
    void leaveUtc() {
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    }

    @AfterEach
    void cleanUp() throws Exception {
        TimeZone.setDefault(machineZone);
        pipelines.deleteConnectors();
    }

    @Test
    void changeCaptureOfPostgreSql() throws Exception {
        copyTable(Store.POSTGRESQL, true);
    }

    @Test
    void changeCaptureOfMySql() throws Exception {
        copyTable(Store.MYSQL, true);
    }

    @Test
    @Tag("deep")
    void changeCaptureOfMariaDb() throws Exception {
        copyTable(Store.MARIADB, true);
    }

    @Tag("deep")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void polling(Store source) throws Exception {
        copyTable(source, false);
    }

    private void copyTable(Store source, boolean capture) throws Exception {
        String name = (capture ? "captured_" : "polled_") + source.name().toLowerCase(Locale.ROOT);
        var table = new MatrixTable(source, name, capture);
        pipelines.execute(source, table.create());
        pipelines.execute(source, table.inserts());
        String topic = name;
        if (capture) {
            topic = pipelines.capture(source, name);
        } else {
            pipelines.broker.topic(topic, 1);
            pipelines.connector(
                    name,
                    source,
                    "",
                    "type=source",
                    "table.whitelist=" + name,
                    "incrementing.column.name=revision",
                    "poll.interval.ms=20",
                    "timestamp.delay.interval.ms=0");
        }
        createSinks(topic, name, "id");
        assertCopies(source, name, table.comparisons());

        pipelines.execute(source, table.inserts());
        if (capture) {
            pipelines.execute(source, "DELETE FROM " + name + " WHERE id = 30");
        }
        pipelines.execute(
                source, "UPDATE " + name + " SET revision = 1000 WHERE id = " + ORDINARY_ROW);
        assertCopies(source, name, table.comparisons());
        pipelines.deleteConnectors();
        pipelines.execute(source, "DROP TABLE " + name);
    }

    @Test
    void documents() throws Exception {
        copyDocuments("documents", false);
    }

    @Test
    @Tag("deep")
    void changeCaptureOfMongoDb() throws Exception {
        copyDocuments("captured_documents", true);
    }

    private void copyDocuments(String name, boolean debezium) throws Exception {
        MongoCollection<BsonDocument> original = pipelines.mongo().collection(name);
        original.insertMany(List.of(document(20), document(30)));
        String topic = name;
        if (debezium) {
            topic = pipelines.capture(Store.MONGODB, name, "unwrap.key=true");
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
        createSinks(topic, name, "_id");
        var fields =
                Map.of(
                        "small",
                        Comparison.INTEGER,
                        "big",
                        Comparison.INTEGER,
                        "whole",
                        Comparison.DOUBLE,
                        "amount",
                        Comparison.DECIMAL,
                        "note",
                        Comparison.TEXT,
                        "ok",
                        Comparison.BOOLEAN,
                        "born",
                        Comparison.TIMESTAMP,
                        "seen",
                        Comparison.TIMESTAMP,
                        "raw",
                        Comparison.BYTES,
                        "ref",
                        Comparison.TEXT);
        assertCopies(Store.MONGODB, name, fields);
        change(original);
        assertCopies(Store.MONGODB, name, fields);
        awaitSameDocuments(name);
        assertNestedValues(name, original);
    }

    /** The BSON types without a column type are extended JSON in the other sinks. */
    private void assertNestedValues(String name, MongoCollection<BsonDocument> original)
            throws Exception {
        for (Store sink : SINKS) {
            if (sink != Store.MONGODB) {
                var copies = StoredRows.read(pipelines, sink, name + "_copy");
                for (BsonDocument document : original.find()) {
                    var row = copies.get(Long.toString(document.getInt64("id").getValue()));
                    String copy =
                            sink == Store.PARQUET
                                    ? Comparison.JSON.normalize(
                                            BsonDocument.parse(
                                                            new String(
                                                                    HexFormat.of()
                                                                            .parseHex(
                                                                                    row.get(
                                                                                                    "_value")
                                                                                            .text()),
                                                                    UTF_8))
                                                    .getDocument("other")
                                                    .toJson())
                                    : Comparison.JSON.normalize(row.get("other").text());
                    assertThat(copy)
                            .as("the nested values in %s", sink)
                            .isEqualTo(
                                    Comparison.JSON.normalize(
                                            document.getDocument("other").toJson()));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mongodb", "debezium"})
    void changeEventsOfDocuments(String handler) throws Exception {
        String name = "events_" + handler;
        MongoCollection<BsonDocument> original = pipelines.mongo().collection(name);
        original.insertMany(List.of(document(20), document(30)));
        String topic = name;
        if (handler.equals("debezium")) {
            topic = pipelines.capture(Store.MONGODB, name, "unwrap=false");
        } else {
            pipelines.broker.topic(name, 1);
            pipelines.connector(
                    name,
                    Store.MONGODB,
                    "",
                    "type=source",
                    "collection=" + name,
                    "topic=" + name,
                    "startup.mode=copy_existing");
        }
        pipelines.connector(
                name + "_copy",
                Store.MONGODB,
                topic,
                "collection=" + name + "_copy",
                "change.data.capture.handler=" + handler);
        awaitSameDocuments(name);
        original.insertOne(
                document(50)
                        .append(
                                "many",
                                new BsonArray(Collections.nCopies(2_000, new BsonInt64(1)))));
        change(original);
        awaitSameDocuments(name);
    }

    private static BsonDocument document(long id) {
        return BsonDocument.parse(EVERY_BSON_TYPE)
                .append("_id", new BsonInt64(id))
                .append("id", new BsonInt64(id))
                .append("revision", new BsonInt64(id));
    }

    private static void change(MongoCollection<BsonDocument> collection) {
        collection.insertOne(document(40));
        collection.deleteOne(BsonDocument.parse("{_id: 30}"));
        collection.updateOne(
                BsonDocument.parse("{_id: 20}"),
                Stream.of(
                                "{$set: {other: {$setField: {input: '$other', field: 'a.b', value:"
                                        + " 4}}}}",
                                "{$set: {revision: {$numberLong: '1000'}, 'other.longs': [1,"
                                        + " {$numberLong: '2'}, 3]}}",
                                "{$unset: 'other.min'}")
                        .map(BsonDocument::parse)
                        .toList());
    }

    private void awaitSameDocuments(String name) throws Exception {
        MongoReplicaSet mongo = pipelines.mongo();
        pipelines.awaitEqual(
                () -> mongo.collection(name + "_copy").find().into(new HashSet<>()),
                mongo.collection(name).find().into(new HashSet<>()));
    }

    private void createSinks(String topic, String name, String key) throws Exception {
        String copy = name + "_copy";
        for (Store sink : SINKS) {
            String[] settings =
                    switch (sink) {
                        case MONGODB ->
                                new String[] {
                                    "errors.tolerance=all",
                                    "collection=" + copy,
                                    "document.id.strategy=key",
                                    "delete.on.null.values=true"
                                };
                        case PARQUET ->
                                new String[] {
                                    "object.format=parquet",
                                    "object.max.age.ms=500",
                                    "object.name=" + copy + "/${topic}/${partition}/${offset}"
                                };
                        default ->
                                new String[] {
                                    "errors.tolerance=all",
                                    "table.name.format=${table}_copy",
                                    "auto.create=true",
                                    "pk.fields=" + key,
                                    "delete.enabled=true"
                                };
                    };
            pipelines.connector(name + sink, sink, topic, settings);
        }
    }

    private void assertCopies(Store source, String name, Map<String, Comparison> columns)
            throws Exception {
        Map<String, Map<String, Cell>> originals = StoredRows.read(pipelines, source, name);
        List<String> faults = new ArrayList<>();
        for (Store sink : SINKS) {
            pipelines.awaitEqual(
                    () -> newestRevision(StoredRows.read(pipelines, sink, name + "_copy")),
                    newestRevision(originals));
            Map<String, Map<String, Cell>> copies =
                    StoredRows.read(pipelines, sink, name + "_copy");
            assertThat(originals.keySet()).as("rows of %s", sink).containsAll(copies.keySet());
            for (var original : originals.entrySet()) {
                String id = original.getKey();
                if (copies.containsKey(id)) {
                    for (var column : columns.entrySet()) {
                        Cell copy =
                                copies.get(id)
                                        .getOrDefault(column.getKey(), new Cell("0", "missing"));
                        String fault =
                                compare(
                                        column.getValue(),
                                        expected(
                                                sink,
                                                column.getValue(),
                                                original.getValue().get(column.getKey())),
                                        copy,
                                        source,
                                        id.equals(ORDINARY_ROW));
                        // MariaDB has no negative zero.
                        if (!fault.isEmpty()
                                && !(sink == Store.MARIADB && fault.equals("-0.0 became 0.0"))) {
                            faults.add(
                                    "%s row %s %s: %s".formatted(sink, id, column.getKey(), fault));
                        }
                    }
                } else if (!MatrixTable.mayBeRejected(id)) {
                    faults.add(
                            sink
                                    + " lacks row "
                                    + id
                                    + ": "
                                    + pipelines.broker.status(name + sink).path("lastRejected"));
                }
            }
            if (sink != Store.PARQUET) {
                pipelines.awaitRejected(name + sink, originals.size() - copies.size());
            }
        }
        assertThat(faults).isEmpty();
    }

    private static int newestRevision(Map<String, Map<String, Cell>> rows) {
        return rows.entrySet().stream()
                .filter(it -> !MatrixTable.mayBeRejected(it.getKey()))
                .mapToInt(it -> Integer.parseInt(it.getValue().get("revision").text()))
                .max()
                .orElse(0);
    }

    /** MongoDB's dates have only milliseconds. */
    private static Cell expected(Store sink, Comparison comparison, Cell original) {
        return sink == Store.MONGODB
                        && comparison == Comparison.TIMESTAMP
                        && original.text() != null
                ? new Cell(original.text().replaceFirst("(\\.\\d{3})\\d+", "$1"), original.type())
                : original;
    }

    /** Returns what is wrong with a copy, or an empty text. */
    private static String compare(
            Comparison comparison, Cell original, Cell copy, Store source, boolean checkType)
            throws Exception {
        // Polling brings money as text, and change capture does so with MariaDB's JSON.
        boolean mayBeText =
                original.type().equals("money")
                        || (source == Store.MARIADB && comparison == Comparison.JSON);
        if (copy.type().equals("missing")
                || (checkType && !mayBeText && !comparison.isStoredAs(copy.type()))) {
            return "the type is " + copy.type();
        }
        boolean jsonString =
                comparison == Comparison.JSON && copy.type().equals("string") && !mayBeText;
        String expected = comparison.normalize(original.text());
        String actual = comparison.normalize(jsonString ? '"' + copy.text() + '"' : copy.text());
        return expected.equals(actual) ? "" : "%.80s became %.80s".formatted(expected, actual);
    }
}
