// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.MongoNamespace;
import com.mongodb.client.model.ChangeStreamPreAndPostImagesOptions;
import com.mongodb.client.model.CreateCollectionOptions;

import io.mortise.connector.mongodb.source.MongoSource;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What the settings of the source make of documents and events. */
@Tag("system")
class MongoSourceTest {
    private static MongoServer server;
    private static int made;

    private String name;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MongoServer(true);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @BeforeEach
    void freshName() {
        name = "items" + made++;
    }

    private SourceHarness harness(String... settings) {
        var all = new HashMap<String, String>();
        all.put("connection.uri", server.uri());
        all.put("database", MongoServer.DATABASE);
        all.put("collection", name);
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return new SourceHarness(new MongoSource(), name, all);
    }

    private static void begin(SourceRun run) throws Exception {
        run.start();
        assertThat(run.poll()).isEmpty();
    }

    private static List<BsonDocument> values(SourceHarness harness) {
        List<BsonDocument> values = new ArrayList<>();
        for (SourceRecord record : harness.records()) {
            values.add(
                    record.value() == null
                            ? new BsonDocument()
                            : BsonDocument.parse(new String(record.value(), UTF_8)));
        }
        return values;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    @Test
    void aDbPointerKeepsItsType() throws Exception {
        String pointer =
                "{'$dbPointer': {'$ref': 'a.b', '$id': {'$oid': '507f1f77bcf86cd799439011'}}}";
        var document = BsonDocument.parse("{_id: %1$s, list: [%1$s, 1]}".formatted(pointer));
        server.collection(name).insertOne(document);
        try (SourceHarness harness =
                        harness(
                                "startup.mode",
                                "copy_existing",
                                "publish.full.document.only",
                                "true");
                SourceRun run = harness.task()) {
            run.bring(records -> !records.isEmpty());
            assertThat(values(harness).getFirst()).isEqualTo(document);
            assertThat(text(harness.records().getFirst().key())).contains("$dbPointer");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "all"})
    void aDocumentWithInvalidUtf8IsRejected(String tolerance) throws Exception {
        var raw = RawBsonDocument.parse("{_id: 2, text: 'x'}");
        byte[] bytes = new byte[raw.getByteBuffer().remaining()];
        raw.getByteBuffer().get(bytes);
        bytes[bytes.length - 3] = (byte) 0xc1;
        server.collection(name)
                .insertMany(
                        List.of(
                                BsonDocument.parse("{_id: 1, text: '\\ufffd'}"),
                                new RawBsonDocument(bytes),
                                BsonDocument.parse("{_id: 3}")));
        try (SourceHarness harness =
                        harness("startup.mode", "copy_existing", "errors.tolerance", tolerance);
                SourceRun run = harness.task()) {
            run.start();
            List<String> keys = run.poll().stream().map(it -> text(it.key())).toList();
            if (tolerance.equals("all")) {
                assertThat(keys).startsWith("{\"_id\": 1}", "{\"_id\": 3}");
            } else {
                assertThat(keys).containsExactly("{\"_id\": 1}");
                assertThatThrownBy(run::poll)
                        .hasMessageContainingAll("{\"_id\": 2}", "not valid UTF-8");
            }
        }
    }

    @Test
    void aCopyIsFollowedByWhatChangedMeanwhile() throws Exception {
        var mixed = new ArrayList<BsonDocument>();
        for (int i = 0; i < 3_000; i++) {
            mixed.add(
                    new BsonDocument(
                                    "_id",
                                    i % 2 == 0 ? new BsonInt32(i) : new BsonString("text " + i))
                            .append("n", new BsonInt32(i)));
        }
        server.collection(name).insertMany(mixed);
        try (SourceHarness harness =
                harness("startup.mode", "copy_existing", "publish.full.document.only", "true")) {
            try (SourceRun run = harness.task()) {
                run.start();
                List<SourceRecord> first = run.poll();
                assertThat(first).hasSizeBetween(1, 2_500);
                run.commit(first);
                server.collection(name).deleteOne(Document.parse("{_id: 0}"));
                server.collection(name).insertOne(BsonDocument.parse("{_id: -1, n: 3000}"));
            }
            try (SourceRun run = harness.task()) { // goes on within the copy
                run.bring(records -> records.size() >= 3_002);
            }
            List<BsonDocument> values = values(harness);
            assertThat(values.subList(0, 3_000))
                    .extracting(it -> it.getInt32("n").getValue())
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 3_000).boxed().toList());
            assertThat(values.subList(3_000, 3_002))
                    .extracting(BsonDocument::toJson)
                    .containsExactly("{}", "{\"_id\": -1, \"n\": 3000}");
            assertThat(text(harness.records().get(3_000).key())).isEqualTo("{\"_id\": 0}");
        }
    }

    /** The write is in another collection, or the pipeline excludes it. */
    @ParameterizedTest
    @ValueSource(strings = {"_other", ""})
    void anExcludedWriteAtTheStartOfACopyDoesNotBecomeThePosition(String suffix) throws Exception {
        server.collection(name).insertOne(BsonDocument.parse("{_id: 1}"));
        try (SourceHarness harness =
                        harness(
                                "startup.mode",
                                "copy_existing",
                                "pipeline",
                                "[{$match: {'fullDocument.hidden': {$ne: true}}}]");
                SourceRun run = harness.task()) {
            var written =
                    server.beforeNextGetMore(
                            () ->
                                    server.collection(name + suffix)
                                            .insertOne(BsonDocument.parse("{hidden: true}")));
            run.start();
            written.get();
            run.bring(records -> !records.isEmpty());
            server.collection(name).insertOne(BsonDocument.parse("{_id: 2}"));
            run.bring(records -> records.size() >= 2);
            assertThat(harness.records())
                    .extracting(it -> text(it.key()))
                    .containsExactly("{\"_id\": 1}", "{\"_id\": 2}");
        }
    }

    @Test
    void aPositionOfAnotherStreamFailsWithTheRemedy() throws Exception {
        List<SourceRecord> ofOther;
        try (SourceHarness harness = harness("collection", name + "_other");
                SourceRun run = harness.task()) {
            begin(run);
            server.collection(name + "_other").insertOne(new BsonDocument());
            run.bring(records -> !records.isEmpty());
            ofOther = harness.records();
        }
        server.collection(name).insertOne(new BsonDocument());
        try (SourceHarness harness = harness();
                SourceRun run = harness.task()) {
            run.commit(ofOther);
            assertThatThrownBy(() -> run.bring(records -> records.size() > 1))
                    .hasMessageContainingAll(
                            "does not contain the event", "startup.mode=copy_existing");
        }
    }

    @Test
    void eventsSayWhatChangedAndWhatWasBefore() throws Exception {
        server.database()
                .createCollection(
                        name,
                        new CreateCollectionOptions()
                                .changeStreamPreAndPostImagesOptions(
                                        new ChangeStreamPreAndPostImagesOptions(true)));
        try (SourceHarness harness =
                        harness(
                                "change.stream.full.document", "required",
                                "change.stream.full.document.before.change", "whenAvailable",
                                "topic", "all of ${database}");
                SourceRun run = harness.task()) {
            begin(run);
            server.collection(name).insertOne(BsonDocument.parse("{_id: 1, a: 1}"));
            server.collection(name)
                    .updateOne(Document.parse("{_id: 1}"), Document.parse("{$set: {a: 2}}"));
            server.collection(name).deleteOne(Document.parse("{_id: 1}"));
            run.bring(records -> records.size() == 3);
            List<BsonDocument> events = values(harness);
            assertThat(events)
                    .extracting(it -> it.getString("operationType").getValue())
                    .containsExactly("insert", "update", "delete");
            assertThat(events.get(1).getDocument("fullDocument").toJson())
                    .isEqualTo("{\"_id\": 1, \"a\": 2}");
            assertThat(events.get(1).getDocument("fullDocumentBeforeChange").toJson())
                    .isEqualTo("{\"_id\": 1, \"a\": 1}");
            assertThat(harness.records())
                    .allSatisfy(it -> assertThat(it.topic()).isEqualTo("all_of_shop"))
                    .allSatisfy(it -> assertThat(text(it.key())).isEqualTo("{\"_id\": 1}"));
        }
    }

    @Test
    @Tag("deep")
    void eventsOfMoreThan16MegabytesArriveWhole() throws Exception {
        server.database()
                .createCollection(
                        name,
                        new CreateCollectionOptions()
                                .changeStreamPreAndPostImagesOptions(
                                        new ChangeStreamPreAndPostImagesOptions(true)));
        try (SourceHarness harness =
                        harness(
                                "change.stream.full.document", "required",
                                "change.stream.full.document.before.change", "required");
                SourceRun run = harness.task()) {
            begin(run);
            server.collection(name)
                    .insertOne(
                            new BsonDocument("_id", new BsonInt32(1))
                                    .append("a", new BsonString("x".repeat(10 << 20))));
            server.collection(name)
                    .updateOne(Document.parse("{_id: 1}"), Document.parse("{$set: {b: 2}}"));
            run.bring(records -> records.size() == 2);
            BsonDocument update = values(harness).get(1);
            assertThat(update).doesNotContainKey("splitEvent");
            assertThat(update.getDocument("fullDocument")).hasSize(3);
            assertThat(update.getDocument("fullDocumentBeforeChange")).hasSize(2);
        }
    }

    @Test
    void aCollectionThatIsDroppedAndMadeAgainGoesOn() throws Exception {
        try (SourceHarness harness = harness();
                SourceRun run = harness.task()) {
            begin(run);
            server.collection(name).insertOne(BsonDocument.parse("{_id: 1}"));
            server.collection(name).drop();
            server.collection(name).insertOne(BsonDocument.parse("{_id: 2}"));
            run.bring(records -> records.size() == 4);
            assertThat(values(harness))
                    .extracting(it -> it.getString("operationType").getValue())
                    .containsExactly("insert", "drop", "invalidate", "insert");
            assertThat(harness.records())
                    .allSatisfy(it -> assertThat(it.topic()).isEqualTo("shop." + name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop", "rename", "dropDatabase"})
    void continuesAfterAnInvalidationThatThePipelineHides(String operation) throws Exception {
        var database = server.client().getDatabase(name);
        var collection = database.getCollection(name);
        try (SourceHarness harness =
                        harness(
                                "database",
                                name,
                                "pipeline",
                                "[{$match: {operationType: 'insert'}}]");
                SourceRun run = harness.task()) {
            begin(run);
            for (int id = 1; id <= 4; id++) {
                int count = id;
                collection.insertOne(new Document("_id", id));
                switch (operation) {
                    case "drop" -> collection.drop();
                    case "rename" ->
                            collection.renameCollection(new MongoNamespace(name, "old" + id));
                    default -> database.drop();
                }
                run.bring(records -> records.size() >= count);
                if (id >= 2) {
                    run.stop();
                }
            }
            assertThat(values(harness))
                    .extracting(it -> it.getDocument("documentKey").getInt32("_id").getValue())
                    .containsExactly(1, 2, 3, 4);
        }
    }

    @Test
    void anUpdateWithoutAPostImageIsRejected() throws Exception {
        List<SourceRecord> delivered;
        try (SourceHarness harness =
                        harness(
                                "publish.full.document.only",
                                "true",
                                "change.stream.full.document",
                                "whenAvailable");
                SourceRun run = harness.task()) {
            begin(run);
            server.collection(name).insertOne(BsonDocument.parse("{_id: 1, a: 1}"));
            server.collection(name)
                    .updateOne(Document.parse("{_id: 1}"), Document.parse("{$set: {a: 2}}"));
            assertThatThrownBy(() -> run.bring(records -> records.size() > 1))
                    .hasMessageContainingAll("{\"_id\": 1}", "no post-image", "updateLookup");
            delivered = harness.records();
        }
        try (SourceHarness harness =
                        harness(
                                "publish.full.document.only",
                                "true",
                                "change.stream.full.document",
                                "updateLookup");
                SourceRun run = harness.task()) {
            run.commit(delivered);
            run.bring(records -> records.size() > 1);
            assertThat(values(harness))
                    .extracting(it -> it.getInt32("a").getValue())
                    .containsExactly(1, 2);
        }
    }

    @Test
    void aWholeDeploymentIsReadThroughAPipeline() throws Exception {
        try (SourceHarness harness =
                        harness(
                                "database", "",
                                "collection", "",
                                "pipeline",
                                        "[{\"$match\": {\"ns.db\": {\"$regex\": \"^"
                                                + name
                                                + "\"}, \"fullDocument.n\": {\"$gt\": 1}}}]",
                                "publish.full.document.only", "true",
                                "output.json.formatter", "simplified");
                SourceRun run = harness.task()) {
            begin(run);
            var one = server.client().getDatabase(name + "a").getCollection("x y");
            one.insertOne(Document.parse("{_id: 1, n: 1}"));
            one.insertOne(
                    Document.parse(
                            "{_id: {$oid: '507f1f77bcf86cd799439011'}, n: {$numberDecimal: '2.50'},"
                                    + " at: {$date: 1000}}"));
            server.client()
                    .getDatabase(name + "b")
                    .getCollection("y")
                    .insertOne(Document.parse("{_id: 3, n: {$numberLong: '9007199254740993'}}"));
            run.bring(records -> records.size() == 2);
            assertThat(harness.records())
                    .extracting(SourceRecord::topic)
                    .containsExactly(name + "a.x_y", name + "b.y");
            assertThat(text(harness.records().get(0).value()))
                    .isEqualTo(
                            "{\"_id\": \"507f1f77bcf86cd799439011\", \"n\": \"2.50\", \"at\":"
                                    + " \"1970-01-01T00:00:01Z\"}");
            assertThat(text(harness.records().get(1).value())).contains("9007199254740993");
        }
    }

    /** A restart before the first event must not lose what comes in between. */
    @Test
    void theBeginningIsKeptThoughNothingCame() throws Exception {
        try (SourceHarness harness = harness("publish.full.document.only", "true")) {
            try (SourceRun run = harness.task()) {
                begin(run);
            }
            server.collection(name).insertOne(BsonDocument.parse("{_id: 1}"));
            try (SourceRun run = harness.task()) {
                run.bring(records -> records.size() == 1);
            }
        }
    }

    @Test
    @Tag("deep")
    void aPlaceThatTheOplogHasLostIsNamed() throws Exception {
        try (SourceHarness harness = harness()) {
            try (SourceRun run = harness.task()) {
                begin(run);
                server.collection(name).insertOne(BsonDocument.parse("{_id: 1}"));
                run.bring(records -> records.size() == 1);
            }
            server.forget();
            assertThatThrownBy(
                            () -> {
                                try (SourceRun run = harness.task()) {
                                    run.bring(records -> records.size() == 2);
                                }
                            })
                    .hasMessageContaining("oplog no longer reaches back")
                    .hasMessageContaining("startup.mode=copy_existing");
        }
    }

    @Test
    @Tag("deep")
    void aToleratedGapContinuesWithTheOldestChange() throws Exception {
        try (SourceHarness harness = harness("errors.tolerance", "all")) {
            try (SourceRun run = harness.task()) {
                begin(run);
            }
            server.collection(name).insertOne(BsonDocument.parse("{_id: 'lost'}"));
            server.forget();
            server.collection(name).insertOne(BsonDocument.parse("{_id: 'kept'}"));
            try (SourceRun run = harness.task()) {
                run.bring(records -> !records.isEmpty());
            }

            assertThat(values(harness)).singleElement().asString().contains("kept");
        }
    }

    @Test
    void wrongSettingsAreNamed() {
        var settings =
                new Settings(
                        Map.of(
                                "connection.uri", "localhost",
                                "collection", "x",
                                "pipeline", "{\"$match\": 1}"));
        assertThat(new MongoSource().validate(settings))
                .extracting(SettingFault::setting)
                .containsExactly("connection.uri", "database", "pipeline");
    }
}
