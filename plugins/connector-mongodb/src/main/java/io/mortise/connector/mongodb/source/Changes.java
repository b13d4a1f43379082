// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ChangeStreamIterable;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoClient;

import io.mortise.spi.connector.Settings;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A change stream of a collection, a database or the whole deployment. */
final class Changes implements AutoCloseable {
    private static final int BATCH = 1_000;
    private static final long WAIT_MILLIS = 250;

    /** The first major MongoDB version whose releases can all split events larger than 16 MB. */
    private static final int SPLITS = 7;

    /**
     * Only expanded events tell a field named "a.b" from field b of a. These stages remove
     * everything else that expansion adds.
     */
    private static final List<BsonDocument> UNEXPAND =
            List.of(
                    BsonDocument.parse(
                            "{$match: {operationType: {$in: ['insert', 'update', 'replace',"
                                + " 'delete', 'drop', 'rename', 'dropDatabase', 'invalidate']}}}"),
                    BsonDocument.parse("{$unset: ['collectionUUID', 'operationDescription']}"));

    private static final List<BsonDocument> NO_EVENTS =
            List.of(BsonDocument.parse("{$match: {operationType: 'none'}}"));

    private final MongoClient client;
    private final boolean expanded;
    private final Settings settings;
    private final List<BsonDocument> pipeline;
    private @Nullable MongoChangeStreamCursor<RawBsonDocument> cursor;

    /**
     * The resume token after the last event from {@link #next}; null until the server sends one.
     */
    private @Nullable BsonDocument token;

    /** The time at which a stream without a token begins, or null for the present. */
    private @Nullable BsonTimestamp startTime;

    /**
     * Creates a stream. With a token it is opened on the first read, otherwise immediately.
     *
     * @param token the resume token, or null to read the changes from now on
     */
    Changes(MongoClient client, Settings settings, @Nullable BsonDocument token) {
        this.client = client;
        this.settings = settings;
        this.token = token;
        this.pipeline = new ArrayList<>(SourceSettings.pipeline(settings));
        this.expanded = version(client) >= SPLITS;
        if (expanded) {
            pipeline.addAll(0, UNEXPAND);
            pipeline.add(new BsonDocument("$changeStreamSplitLargeEvent", new BsonDocument()));
        }
        if (token == null) {
            cursor = open(); // fixes the start position before the task reports RUNNING
        }
    }

    private static int version(MongoClient client) {
        BsonArray version =
                client.getDatabase("admin")
                        .runCommand(
                                new BsonDocument("buildInfo", new BsonInt32(1)), BsonDocument.class)
                        .getArray("versionArray");
        return version.getFirst().asNumber().intValue();
    }

    /**
     * Returns a resume token for the current time. Later reads in the session are at least as
     * recent.
     *
     * <p>MongoDB resumes from the token of an event only if the stream contains that event, which
     * the configured pipeline may exclude. A stream without events yields a token that holds only a
     * time.
     */
    static BsonDocument now(MongoClient client, Settings settings, ClientSession session) {
        ChangeStreamIterable<BsonDocument> stream =
                settings.has(SourceSettings.DATABASE)
                        ? client.getDatabase(settings.text(SourceSettings.DATABASE))
                                .watch(session, NO_EVENTS, BsonDocument.class)
                        : client.watch(session, NO_EVENTS, BsonDocument.class);
        try (var cursor = stream.maxAwaitTime(1, TimeUnit.MILLISECONDS).cursor()) {
            BsonDocument token = null;
            while (token == null) {
                cursor.tryNext();
                token = cursor.getResumeToken();
            }
            return token;
        }
    }

    @Nullable BsonDocument token() {
        return token;
    }

    /** Continues at the oldest entry of the oplog, or at the present if that cannot be read. */
    void skipLostHistory() {
        close();
        token = null;
        try {
            BsonDocument oldest =
                    client.getDatabase("local")
                            .getCollection("oplog.rs", BsonDocument.class)
                            .find()
                            .projection(new BsonDocument("ts", new BsonInt32(1)))
                            .first();
            startTime = oldest == null ? null : oldest.getTimestamp("ts");
        } catch (MongoCommandException _) {
            startTime = null; // The login lacks the right, or the server is a router.
        }
    }

    /** Returns true if {@link #next} can return an event without blocking. */
    boolean ready() {
        return cursor != null && cursor.available() > 0;
    }

    /** Returns the next event, or null if none arrives within a wait of at most one second. */
    @Nullable BsonDocument next() {
        MongoChangeStreamCursor<RawBsonDocument> open = cursor;
        if (open == null) {
            open = open();
            cursor = open;
        }
        BsonDocument event = open.tryNext();
        if (event == null) {
            BsonDocument reached = open.getResumeToken();
            token = reached == null ? token : reached;
            if (open.getServerCursor() == null) {
                // The server has ended the stream, and the pipeline hid the invalidate event.
                close();
            }
            return null;
        }
        if (event.containsKey("splitEvent")) {
            event = whole(open, event);
        }
        token = event.getDocument("_id");
        if (new BsonString("invalidate").equals(event.get("operationType"))) {
            close(); // the server closed the stream; the next read reopens it after this event
        }
        return event;
    }

    /** Reassembles a split event by merging the fields of its fragments. */
    private static BsonDocument whole(
            MongoChangeStreamCursor<RawBsonDocument> open, BsonDocument first) {
        var event = new BsonDocument();
        addFields(event, first);
        BsonDocument last = first;
        while (last.getDocument("splitEvent").getNumber("fragment").intValue()
                < last.getDocument("splitEvent").getNumber("of").intValue()) {
            last = open.next();
            addFields(event, last);
        }
        event.remove("splitEvent");
        return event;
    }

    /** Unlike {@code putAll}, leaves nested documents as the bytes that the server sent. */
    private static void addFields(BsonDocument event, BsonDocument fragment) {
        for (String name : List.copyOf(fragment.keySet())) {
            event.put(name, fragment.get(name));
        }
    }

    private MongoChangeStreamCursor<RawBsonDocument> open() {
        ChangeStreamIterable<BsonDocument> stream;
        if (!settings.has(SourceSettings.DATABASE)) {
            stream = client.watch(pipeline, BsonDocument.class);
        } else {
            var database = client.getDatabase(settings.text(SourceSettings.DATABASE));
            stream =
                    settings.has(SourceSettings.COLLECTION)
                            ? database.getCollection(settings.text(SourceSettings.COLLECTION))
                                    .watch(pipeline, BsonDocument.class)
                            : database.watch(pipeline, BsonDocument.class);
        }
        if (expanded) {
            stream.showExpandedEvents(true);
        }
        if (token != null) {
            stream.startAfter(token);
        } else if (startTime != null) {
            stream.startAtOperationTime(startTime);
        }
        return (MongoChangeStreamCursor<RawBsonDocument>)
                stream.fullDocument(SourceSettings.fullDocument(settings))
                        .fullDocumentBeforeChange(SourceSettings.before(settings))
                        .maxAwaitTime(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .batchSize(BATCH)
                        .withDocumentClass(RawBsonDocument.class)
                        .cursor();
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
