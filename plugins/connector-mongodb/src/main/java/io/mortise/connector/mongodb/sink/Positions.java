// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.WriteModel;

import io.mortise.connector.mongodb.client.Failures;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores a sink's next offsets in the collection {@value #COLLECTION} of the target database, with
 * one document for each connector and partition. The document also holds the epoch of the latest
 * task, which fences earlier tasks.
 */
final class Positions {
    static final String COLLECTION = "mortise_offsets";
    private static final String NEXT = "next_offset";
    private static final String EPOCH = "epoch";

    /** The id of the session in which the latest task runs its transactions. */
    private static final String SESSION = "session";

    /** Set when a document is created. Releases up to 0.5.0 created documents without it. */
    private static final String VERSION = "version";

    private final MongoCollection<BsonDocument> collection;
    private final String connector;
    private final BsonInt64 epoch;

    Positions(MongoDatabase database, TaskContext context) {
        this.collection = database.getCollection(COLLECTION, BsonDocument.class);
        this.connector = context.qualifiedName();
        this.epoch = new BsonInt64(context.epoch());
    }

    /** Returns the ids of the sessions of earlier tasks. */
    List<BsonDocument> earlierSessions() {
        var filter =
                new BsonDocument("_id.connector", new BsonString(connector))
                        .append(EPOCH, new BsonDocument("$lt", epoch));
        return collection.distinct(SESSION, filter, BsonDocument.class).into(new ArrayList<>());
    }

    /** Claims partitions for this task, and returns all stored next offsets of the connector. */
    Map<SinkPartition, Long> begin(
            Collection<SinkPartition> partitions, @Nullable ClientSession session) {
        List<WriteModel<BsonDocument>> claims = new ArrayList<>();
        for (SinkPartition partition : partitions) {
            var fields = new BsonDocument();
            if (session != null) {
                fields.append(SESSION, session.getServerSession().getIdentifier());
            }
            claims.add(write(partition, fields));
        }
        write(null, claims);
        Map<SinkPartition, Long> next = new HashMap<>();
        var ofThis = new BsonDocument("_id.connector", new BsonString(connector));
        for (BsonDocument found : collection.find(ofThis)) {
            BsonDocument id = found.getDocument("_id");
            if (found.containsKey(NEXT)) {
                next.put(
                        new SinkPartition(
                                id.getString("topic").getValue(),
                                id.getNumber("partition").intValue()),
                        found.getNumber(NEXT).longValue());
            }
        }
        return next;
    }

    /** Returns true if release 0.5.0 or earlier has stored a position of the connector. */
    boolean hasUnversioned() {
        var filter =
                new BsonDocument("_id.connector", new BsonString(connector))
                        .append(VERSION, new BsonDocument("$exists", BsonBoolean.FALSE));
        return collection.find(filter).first() != null;
    }

    /**
     * Stores the next offsets.
     *
     * @param session the session of the transaction, or null to write outside a transaction
     */
    void move(@Nullable ClientSession session, Map<SinkPartition, Long> next) {
        List<WriteModel<BsonDocument>> moves = new ArrayList<>();
        next.forEach(
                (partition, offset) ->
                        moves.add(write(partition, new BsonDocument(NEXT, new BsonInt64(offset)))));
        write(session, moves);
    }

    /**
     * Returns an upsert that fences this task: its filter does not match a document with a later
     * epoch, so the server attempts an insert and fails with a duplicate key.
     */
    private UpdateOneModel<BsonDocument> write(SinkPartition partition, BsonDocument fields) {
        var id =
                new BsonDocument("connector", new BsonString(connector))
                        .append("topic", new BsonString(partition.topic()))
                        .append("partition", new BsonInt32(partition.partition()));
        return new UpdateOneModel<>(
                new BsonDocument("_id", id).append(EPOCH, new BsonDocument("$lte", epoch)),
                new BsonDocument("$set", fields.append(EPOCH, epoch))
                        .append("$setOnInsert", new BsonDocument(VERSION, new BsonInt32(1))),
                new UpdateOptions().upsert(true));
    }

    private void write(@Nullable ClientSession session, List<WriteModel<BsonDocument>> writes) {
        if (writes.isEmpty()) {
            return;
        }
        try {
            if (session == null) {
                collection.bulkWrite(writes);
            } else {
                collection.bulkWrite(session, writes);
            }
        } catch (MongoBulkWriteException e) {
            if (Failures.duplicate(e)) {
                throw new RefusedException(
                        Reason.FENCED_EPOCH,
                        "a newer task of connector "
                                + connector
                                + " has taken over this task's partitions");
            }
            throw e;
        }
    }
}
