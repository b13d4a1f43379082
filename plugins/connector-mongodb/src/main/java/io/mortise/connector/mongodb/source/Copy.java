// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoDatabase;

import io.mortise.spi.connector.Settings;

import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * Reads existing documents as synthetic insert events. Collections are read one at a time in
 * ascending id order, so the copy can resume after any document.
 */
final class Copy implements AutoCloseable {
    private static final int BATCH = 1_000;
    private static final Set<String> OF_THE_SERVER = Set.of("admin", "config", "local");

    private final MongoClient client;
    private final ClientSession session;
    private final Settings settings;
    private final Deque<Namespace> left = new ArrayDeque<>();
    private @Nullable BsonValue resumeAfterId;
    private @Nullable MongoCursor<RawBsonDocument> cursor;

    private record Namespace(String database, String collection) implements Comparable<Namespace> {
        @Override
        public int compareTo(Namespace other) {
            int databases = database.compareTo(other.database);
            return databases == 0 ? collection.compareTo(other.collection) : databases;
        }
    }

    /**
     * Creates a copy of the configured collections.
     *
     * @param last the {@code _id} of the event from {@link #next} after which to resume, or null to
     *     copy all documents
     */
    Copy(
            MongoClient client,
            ClientSession session,
            Settings settings,
            @Nullable BsonDocument last) {
        this.client = client;
        this.session = session;
        this.settings = settings;
        List<Namespace> all = new ArrayList<>();
        if (settings.has(SourceSettings.DATABASE)) {
            add(settings.text(SourceSettings.DATABASE), all);
        } else {
            for (String database : client.listDatabaseNames()) {
                if (!OF_THE_SERVER.contains(database)) {
                    add(database, all);
                }
            }
        }
        Collections.sort(all);
        left.addAll(all);
        if (last != null) {
            var at =
                    new Namespace(
                            last.getString("db").getValue(), last.getString("coll").getValue());
            left.removeIf(it -> it.compareTo(at) < 0);
            resumeAfterId = at.equals(left.peek()) ? last.get("id") : null;
        }
    }

    private void add(String database, List<Namespace> all) {
        if (settings.has(SourceSettings.COLLECTION)) {
            all.add(new Namespace(database, settings.text(SourceSettings.COLLECTION)));
            return;
        }
        MongoDatabase of = client.getDatabase(database);
        var collections = new BsonDocument("type", new BsonString("collection")); // excludes views
        for (BsonDocument found : of.listCollections(BsonDocument.class).filter(collections)) {
            String name = found.getString("name").getValue();
            if (!name.startsWith("system.")) {
                all.add(new Namespace(database, name));
            }
        }
    }

    /** Returns the next insert event, or null if all documents have been copied. */
    @Nullable BsonDocument next() {
        while (!left.isEmpty()) {
            if (cursor == null) {
                cursor = open(left.peek());
            }
            if (cursor.hasNext()) {
                return cursor.next();
            }
            close();
            left.remove();
            resumeAfterId = null;
        }
        return null;
    }

    private MongoCursor<RawBsonDocument> open(Namespace namespace) {
        List<BsonDocument> pipeline = new ArrayList<>();
        if (resumeAfterId != null) { // $gt compares values of different types only inside $expr
            pipeline.add(
                    stage(
                            "$match",
                            stage(
                                    "$expr",
                                    stage(
                                            "$gt",
                                            new BsonArray(
                                                    List.of(
                                                            new BsonString("$_id"),
                                                            stage("$literal", resumeAfterId)))))));
        }
        pipeline.add(stage("$sort", new BsonDocument("_id", new BsonInt32(1))));
        var id = new BsonString("$_id");
        pipeline.add(
                stage(
                        "$replaceWith",
                        new BsonDocument(
                                        "_id",
                                        new BsonDocument("copyingData", BsonBoolean.TRUE)
                                                .append("db", literal(namespace.database()))
                                                .append("coll", literal(namespace.collection()))
                                                .append("id", id))
                                .append("operationType", new BsonString("insert"))
                                .append(
                                        "ns",
                                        new BsonDocument("db", literal(namespace.database()))
                                                .append("coll", literal(namespace.collection())))
                                .append("documentKey", new BsonDocument("_id", id))
                                .append("fullDocument", new BsonString("$$ROOT"))));
        pipeline.addAll(SourceSettings.pipeline(settings));
        return client.getDatabase(namespace.database())
                .getCollection(namespace.collection())
                .aggregate(session, pipeline, RawBsonDocument.class)
                .batchSize(BATCH)
                .allowDiskUse(true)
                .cursor();
    }

    private static BsonDocument stage(String name, BsonValue of) {
        return new BsonDocument(name, of);
    }

    private static BsonDocument literal(String text) {
        return stage("$literal", new BsonString(text));
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
