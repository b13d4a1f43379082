// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.ValidationOptions;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.bson.BsonDocument;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the settings of the sink do to the documents of a replica set. */
@Tag("system")
class MongoSinkTest {
    private static MongoServer server;
    private static int made;

    private String topic;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MongoServer(true);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @BeforeEach
    void freshTopic() {
        topic = "orders" + made++;
    }

    /** Key and value in turns, carried with these settings; answers what was rejected. */
    private List<String> carry(Map<String, String> more, @Nullable String... keysAndValues)
            throws Exception {
        var settings = new HashMap<>(more);
        settings.put("connection.uri", server.uri());
        settings.put("database", MongoServer.DATABASE);
        settings.putIfAbsent("errors.tolerance", "all");
        try (var harness = new SinkHarness(new MongoSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            for (int i = 0; i < keysAndValues.length; i += 2) {
                String value = keysAndValues[i + 1];
                harness.append(
                        0, i / 2, keysAndValues[i], value == null ? null : value.getBytes(UTF_8));
            }
            run.finish();
            return run.rejected().stream()
                    .map(it -> it.source().offset() + ": " + it.why())
                    .toList();
        }
    }

    @Test
    void theKeyReplacesTheValuesIdIfConflictsOnlyWarn() throws Exception {
        var settings = Map.of("document.id.strategy", "key", "key.conflicts", "warn");
        assertThat(carry(settings, "hall", "{\"_id\": \"pump-7\", \"n\": 1}")).isEmpty();
        assertThat(server.documents(topic)).containsExactly("{\"_id\": \"hall\", \"n\": 1}");
    }

    @Test
    void aKeyThatContradictsTheValuesIdIsRejected() throws Exception {
        assertThat(
                        carry(
                                Map.of("document.id.strategy", "key"),
                                "hall",
                                "{\"_id\": \"pump-7\"}",
                                "7",
                                "{\"_id\": 7}",
                                "{\"id\": 8}",
                                "{\"_id\": 8}",
                                "\"tea\"",
                                "{\"_id\": \"tea\"}",
                                "{\"id\": \"{\\\"$oid\\\": \\\"65f1a2b3c4d5e6f708091a2b\\\"}\"}",
                                "{\"_id\": {\"$oid\": \"65f1a2b3c4d5e6f708091a2b\"}}"))
                .singleElement()
                .asString()
                .startsWith("0: the value's _id differs");
        assertThat(server.collection(topic).countDocuments()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "capped: true, size: 100000 | capped",
                "viewOn: \"other\", pipeline: [] | view",
                "timeseries: {timeField: \"t\"} | time-series"
            })
    void aCollectionThatTakesNoWritesFailsTheSinkAndRejectsNoRecord(String options, String named) {
        server.database()
                .runCommand(BsonDocument.parse("{create: '%s', %s}".formatted(topic, options)));
        assertThatThrownBy(() -> carry(Map.of(), null, "{\"n\": 1}"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(named);
    }

    /** Writes a timestamp with microseconds and one without, and returns the stored values. */
    private List<String> carryTimestamps(String type, long offset) throws Exception {
        var settings =
                new HashMap<>(
                        Map.of("connection.uri", server.uri(), "database", MongoServer.DATABASE));
        if (!type.isEmpty()) {
            settings.put("timestamp.type", type);
        }
        byte[] value =
                "{'_id':1,'a':'2026-12-23T10:00:00.123956Z','b':'2026-12-23T10:00:00.123Z'}"
                        .replace('\'', '"')
                        .getBytes(UTF_8);
        var types = new Header(FieldTypes.HEADER, "a=timestamp&b=timestamp".getBytes(UTF_8));
        try (var harness = new SinkHarness(new MongoSink(), topic, settings, topic);
                SinkRun run = harness.task()) {
            harness.append(new SinkRecord(topic, topic, 0, offset, 1, null, value, List.of(types)));
            run.finish();
        }
        BsonDocument stored = server.collection(topic).find().first();
        return Stream.of(stored.get("a"), stored.get("b"))
                .map(
                        it ->
                                it.isDateTime()
                                        ? "date " + it.asDateTime().getValue() % 1000
                                        : "text " + it.asString().getValue().substring(20))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'', date 123, date 123",
        "text, text 123956Z, text 123Z",
        "mixed, text 123956Z, date 123"
    })
    void timestampsHaveTheConfiguredTypeAlsoAfterARestart(String type, String fine, String coarse)
            throws Exception {
        assertThat(carryTimestamps(type, 0)).containsExactly(fine, coarse);
        assertThat(carryTimestamps(type, 1)).containsExactly(fine, coarse);
    }

    @Test
    void aConnectorOfAnEarlierReleaseKeepsMixedTimestampsUntilTheTypeIsSet() throws Exception {
        server.collection("mortise_offsets")
                .insertOne(
                        BsonDocument.parse(
                                """
                                {_id: {connector: '%s', topic: '%1$s', partition: 0},
                                 epoch: {$numberLong: '0'}, next_offset: {$numberLong: '0'}}
                                """
                                        .formatted(topic)));
        assertThat(carryTimestamps("", 0)).containsExactly("text 123956Z", "date 123");
        assertThat(carryTimestamps("", 1)).containsExactly("text 123956Z", "date 123");
        assertThat(carryTimestamps("date", 2)).containsExactly("date 123", "date 123");
    }

    @Test
    void eachRecordIsADocumentOfItsOwnUnlessItSaysWhichItIs() throws Exception {
        assertThat(
                        carry(
                                Map.of(),
                                "a",
                                "{\"n\":1}",
                                "a",
                                "{\"n\":2}",
                                "a",
                                "{\"_id\":7,\"n\":3}",
                                "a",
                                "{\"_id\":7,\"m\":4}"))
                .isEmpty();
        assertThat(server.documents(topic))
                .containsExactly(
                        "{\"_id\": 7, \"m\": 4}",
                        "{\"_id\": \"" + topic + "#0#0\", \"n\": 1}",
                        "{\"_id\": \"" + topic + "#0#1\", \"n\": 2}");
    }

    @Test
    void whatIsCarriedAgainTakesThePlaceOfWhatThereIs() throws Exception {
        carry(Map.of(), "a", "{\"n\":1}", "a", "{\"n\":2}");
        server.collection("mortise_offsets").deleteMany(new Document());
        carry(Map.of(), "a", "{\"n\":3}", "a", "{\"n\":4}", "a", "{\"n\":5}");
        assertThat(server.documents(topic))
                .containsExactly(
                        "{\"_id\": \"" + topic + "#0#0\", \"n\": 3}",
                        "{\"_id\": \"" + topic + "#0#1\", \"n\": 4}",
                        "{\"_id\": \"" + topic + "#0#2\", \"n\": 5}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replace | {\"_id\": \"a\", \"n\": 2}",
                "update  | {\"_id\": \"a\", \"m\": 1, \"n\": 2}",
                "insert  | {\"_id\": \"a\", \"m\": 1, \"n\": 1}"
            })
    void theKeyIsTheIdAndTheModeSaysWhatASecondRecordDoes(String mode, String then)
            throws Exception {
        List<String> rejected =
                carry(
                        Map.of("document.id.strategy", "key", "writemodel.strategy", mode),
                        "a",
                        "{\"m\":1,\"n\":1}",
                        "a",
                        "{\"n\":2}",
                        "b",
                        "{\"n\":3}");
        assertThat(server.documents(topic)).containsExactly(then, "{\"_id\": \"b\", \"n\": 3}");
        assertThat(rejected).hasSize(mode.equals("insert") ? 1 : 0);
        assertThat(rejected).allMatch(it -> it.startsWith("1: E11000 duplicate key"));
    }

    @Test
    void aRecordWithoutAValueDeletes() throws Exception {
        assertThat(
                        carry(
                                Map.of(
                                        "document.id.strategy", "key",
                                        "delete.on.null.values", "true"),
                                "a",
                                "{\"n\":1}",
                                "{\"_id\":{\"$oid\":\"507f1f77bcf86cd799439011\"}}",
                                "{\"n\":2}",
                                "a",
                                null))
                .isEmpty();
        assertThat(server.documents(topic))
                .containsExactly("{\"_id\": {\"$oid\": \"507f1f77bcf86cd799439011\"}, \"n\": 2}");
    }

    @Test
    void theIdIsMadeOfFieldsAndTextBecomesADate() throws Exception {
        assertThat(
                        carry(
                                Map.of(
                                        "document.id.strategy", "fields",
                                        "document.id.fields", "id, line.no",
                                        "date.fields", "at,line.at"),
                                null,
                                "{\"id\":1,\"line\":{\"no\":2,\"at\":1000},\"at\":\"2026-12-23"
                                        + " 10:00:00+02:00\"}",
                                null,
                                "{\"id\":1}"))
                .containsExactly("1: it has no field 'line.no', which document.id.fields names");
        assertThat(server.documents(topic))
                .containsExactly(
                        "{\"_id\": {\"id\": 1, \"line_no\": 2}, \"id\": 1, \"line\": {\"no\": 2,"
                            + " \"at\": {\"$date\": \"1970-01-01T00:00:01Z\"}}, \"at\": {\"$date\":"
                            + " \"2026-12-23T08:00:00Z\"}}");
    }

    @ParameterizedTest
    @CsvSource({"replace", "update", "insert"})
    void namesWithDotsAndDollarsAreNames(String mode) throws Exception {
        var settings = Map.of("document.id.strategy", "key", "writemodel.strategy", mode);
        assertThat(carry(settings, "a", "{\"$set\":{\"x\":1},\"b.c\":\"$d\",\"\":0}")).isEmpty();
        assertThat(server.documents(topic))
                .containsExactly(
                        "{\"_id\": \"a\", \"$set\": {\"x\": 1}, \"b.c\": \"$d\", \"\": 0}");
    }

    @ParameterizedTest
    @CsvSource({"position,replace", "key,replace", "key,update", "key,insert"})
    void theTimestampZeroAndADbPointerAreExactOrRejected(String strategy, String mode)
            throws Exception {
        String json =
                """
                {"at": {"$timestamp": {"t": 0, "i": 0}},
                 "to": {"$dbPointer": {"$ref": "a.b", "$id": {"$oid": "507f1f77bcf86cd799439011"}}}}
                """;
        var settings = Map.of("document.id.strategy", strategy, "writemodel.strategy", mode);
        List<String> rejected = carry(settings, "new", json, "old", "{}", "old", json);
        boolean inserts = mode.equals("insert");
        assertThat(rejected).hasSize(inserts ? 2 : 0).allMatch(it -> it.contains("timestamp 0"));
        assertThat(
                        server.collection(topic)
                                .find(Filters.exists("at"))
                                .projection(Projections.excludeId()))
                .hasSize(inserts ? 0 : 2)
                .allMatch(BsonDocument.parse(json)::equals);
    }

    /** With three failures, four records are halved twice, and the first then fails alone. */
    @ParameterizedTest
    @CsvSource({"1,0", "3,1"})
    void aTransactionThatExceedsTheCacheIsDivided(int failures, int rejections) throws Exception {
        server.client()
                .getDatabase("admin")
                .runCommand(
                        BsonDocument.parse(
                                """
                                {configureFailPoint: 'failCommand', mode: {times: %d}, data:
                                 {failCommands: ['insert'], namespace: '%s.%s', errorCode: 388}}
                                """
                                        .formatted(failures, MongoServer.DATABASE, topic)));
        assertThat(carry(Map.of(), "a", "{}", "b", "{}", "c", "{}", "d", "{}"))
                .hasSize(rejections)
                .allSatisfy(
                        it -> assertThat(it).contains("0: the document is too large", "code 388"));
        assertThat(server.collection(topic).countDocuments()).isEqualTo(4 - rejections);
    }

    @ParameterizedTest
    @CsvSource({"'a.b,a_b',1", "'a.b_c,x,a_b.c',1", "'a.b,a.c,a.b',0"})
    void idFieldsMustHaveDifferentNamesInTheId(String fields, int faults) {
        var settings =
                new Settings(
                        Map.of(
                                "connection.uri", server.uri(),
                                "database", "shop",
                                "collection", "orders",
                                "document.id.strategy", "fields",
                                "document.id.fields", fields,
                                "delete.on.null.values", "false"));
        assertThat(new MongoSink().validate(settings))
                .hasSize(faults)
                .allMatch(it -> it.setting().equals("document.id.fields"));
    }

    @Test
    void whatTheServerRefusesTakesNoNeighboursAlong() throws Exception {
        server.database()
                .createCollection(
                        topic,
                        new CreateCollectionOptions()
                                .validationOptions(
                                        new ValidationOptions()
                                                .validator(Document.parse("{n: {$gt: 0}}"))));
        server.collection(topic)
                .createIndex(new Document("u", 1), new IndexOptions().unique(true).sparse(true));
        List<String> rejected =
                carry(
                        Map.of(),
                        null,
                        "{\"n\":1,\"u\":1}",
                        null,
                        "{\"n\":-1}",
                        null,
                        "{\"n\":2,\"u\":1}",
                        null,
                        "{\"n\":3,\"big\":\"" + "x".repeat(17 << 20) + "\"}",
                        null,
                        "{\"n\":4,\"_id\":[1]}",
                        null,
                        "{\"n\":5}");
        assertThat(server.collection(topic).distinct("n", Integer.class))
                .containsExactlyInAnyOrder(1, 5);
        assertThat(rejected).hasSize(4);
        assertThat(rejected.get(0)).contains("1: Document failed validation", "code 121");
        assertThat(rejected.get(1)).contains("2: ", "E11000 duplicate key");
        assertThat(rejected.get(2)).contains("3: the document is too large", "16777216");
        assertThat(rejected.get(3)).contains("4: its _id would be of type ARRAY");
    }

    @Test
    void manyThatAreRefusedAreFoundInReasonableTime() throws Exception {
        server.collection(topic).createIndex(new Document("u", 1), new IndexOptions().unique(true));
        String[] records = new String[400];
        for (int i = 0; i < records.length; i += 2) {
            records[i + 1] = "{\"u\":" + i / 4 + "}";
        }
        assertThat(carry(Map.of(), records)).hasSize(100);
        assertThat(server.collection(topic).countDocuments()).isEqualTo(100);
    }

    @Test
    void eventsOfMongoAreApplied() throws Exception {
        String key = "\"documentKey\":{\"_id\":1}";
        assertThat(
                        carry(
                                Map.of("change.data.capture.handler", "mongodb"),
                                null,
                                "{\"operationType\":\"insert\","
                                        + key
                                        + ",\"fullDocument\":{\"_id\":1,\"a\":[1,2,3],\"b\":{\"c\":1},\"d\":1}}",
                                null,
                                "{\"operationType\":\"update\","
                                        + key
                                        + ",\"updateDescription\":{\"updatedFields\":{\"b.c\":2},"
                                        + "\"removedFields\":[\"d\"],\"truncatedArrays\":[{\"field\":\"a\",\"newSize\":1}]}}",
                                null,
                                "{\"operationType\":\"insert\",\"documentKey\":{\"_id\":2},"
                                        + "\"fullDocument\":{\"_id\":2}}",
                                null,
                                "{\"operationType\":\"delete\",\"documentKey\":{\"_id\":2}}",
                                null,
                                "{\"operationType\":\"drop\"}",
                                null,
                                "{\"n\":1}"))
                .singleElement()
                .asString()
                .startsWith("5: not an event of a change stream");
        assertThat(server.documents(topic))
                .containsExactly("{\"_id\": 1, \"a\": [1], \"b\": {\"c\": 2}}");
    }

    @Test
    void eventsOfDebeziumAreApplied() throws Exception {
        String mongo = "\"source\":{\"connector\":\"mongodb\"}";
        assertThat(
                        carry(
                                Map.of("change.data.capture.handler", "debezium"),
                                "{\"id\":1}",
                                "{\"schema\":{},\"payload\":{\"op\":\"c\",\"after\":{\"id\":1,\"n\":1}}}",
                                "{\"id\":1}",
                                "{\"op\":\"u\",\"after\":{\"id\":1,\"n\":2}}",
                                "{\"id\":2}",
                                "{\"op\":\"r\",\"after\":{\"id\":2}}",
                                "{\"id\":2}",
                                "{\"op\":\"d\",\"after\":null}",
                                "{\"id\":2}",
                                null,
                                "{\"id\":\"{\\\"$oid\\\": \\\"507f1f77bcf86cd799439011\\\"}\"}",
                                "{\"op\":\"c\",\"after\":\"{\\\"n\\\": {\\\"$numberLong\\\":"
                                        + " \\\"3\\\"}}\","
                                        + mongo
                                        + "}"))
                .isEmpty();
        assertThat(server.documents(topic))
                .containsExactly(
                        "{\"_id\": {\"id\": 1}, \"id\": 1, \"n\": 2}",
                        "{\"_id\": {\"$oid\": \"507f1f77bcf86cd799439011\"}, \"n\": 3}");
    }

    @Test
    void theFirstThatDoesNotFitIsNamedAndWhatWasBeforeItIsThere() {
        assertThatThrownBy(
                        () ->
                                carry(
                                        Map.of("errors.tolerance", "none"),
                                        null,
                                        "{\"n\":1}",
                                        null,
                                        "n=2",
                                        null,
                                        "{\"n\":3}"))
                .isInstanceOf(RejectedRecordException.class)
                .hasMessageContaining("not JSON");
        assertThat(server.documents(topic)).hasSize(1);
    }

    @Test
    void wrongSettingsAreNamed() {
        var settings =
                new Settings(
                        Map.of(
                                "connection.uri", "mongodb://ann:se/cret@127.0.0.1",
                                "database", "my shop",
                                "collection", "$x",
                                "document.id.strategy", "position",
                                "change.data.capture.handler", "none",
                                "delete.on.null.values", "true"));
        assertThat(new MongoSink().validate(settings))
                .extracting(SettingFault::setting)
                .containsExactly(
                        "connection.uri", "database", "collection", "delete.on.null.values");
        assertThat(new MongoSink().validate(settings).toString()).doesNotContain("cret");
    }

    /** The first exceeds 16 MiB only with its _id, and the second exceeds the server's cache. */
    @Test
    void documentsNearTheLimitStopNoOthers() throws Exception {
        List<String> rejected =
                carry(
                        Map.of(),
                        "a",
                        "{\"t\":\"" + "x".repeat((16 << 20) - 13) + "\"}",
                        "a",
                        "{\"t\":\"" + "x".repeat(15_900_000) + "\"}",
                        "a",
                        "{\"n\":1}");
        assertThat(rejected.getFirst()).startsWith("0: ").contains("too large");
        assertThat(server.collection(topic).countDocuments())
                .isPositive()
                .isEqualTo(3L - rejected.size());
    }

    @Test
    void updatesOfFieldsWithDotsInTheirNames() throws Exception {
        assertThat(
                        carry(
                                Map.of("change.data.capture.handler", "mongodb"),
                                "a",
                                """
                                {"operationType": "insert", "documentKey": {"_id": 1}, "fullDocument":
                                 {"a.b": 1, "c.d": 1, "list": [{"e.f": 1}, 2], "cut": [1, 2]}}
                                """,
                                "a",
                                """
                                {"operationType": "update", "documentKey": {"_id": 1}, "updateDescription": {
                                 "updatedFields": {"a.b": "$x", "list.0.e.f": 2, "list.2": 3}, "removedFields": ["c.d"],
                                 "truncatedArrays": [{"field": "cut", "newSize": 1}], "disambiguatedPaths":
                                 {"a.b": ["a.b"], "c.d": ["c.d"], "list.0.e.f": ["list", 0, "e.f"]}}}
                                """))
                .isEmpty();
        assertThat(server.collection(topic).find().first())
                .isEqualTo(
                        BsonDocument.parse(
                                "{_id: 1, 'a.b': '$x', list: [{'e.f': 2}, 2, 3], cut: [1]}"));
    }
}
