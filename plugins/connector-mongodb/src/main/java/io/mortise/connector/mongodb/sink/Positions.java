// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.bulk.BulkWriteResult;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.WriteModel;

import io.mortise.connector.mongodb.client.Failures;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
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
 *
 * <p>A crash or failover can roll back the newest commits, and the driver reconnects without
 * reporting it. So a position advances only from the value that this task last committed. Each
 * commit also checks a position of the previous commit, which may have been of other partitions. A
 * rollback removes a suffix of the commits, so a commit succeeds only if all earlier ones exist.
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

    /** The next offsets that the database must contain. */
    private final Map<SinkPartition, Long> committed = new HashMap<>();

    /** One partition of this task's previous commit, or null before the first. */
    private @Nullable SinkPartition lastAdvanced;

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
            claims.add(update(filter(partition), fields, true));
        }
        if (!write(null, claims)) {
            throw fenced();
        }
        var ofThis = new BsonDocument("_id.connector", new BsonString(connector));
        for (BsonDocument found : collection.find(ofThis)) {
            BsonDocument id = found.getDocument("_id");
            if (found.containsKey(NEXT)) {
                committed.put(
                        new SinkPartition(
                                id.getString("topic").getValue(),
                                id.getNumber("partition").intValue()),
                        found.getNumber(NEXT).longValue());
            }
        }
        return Map.copyOf(committed);
    }

    /** Returns true if release 0.5.0 or earlier has stored a position of the connector. */
    boolean hasUnversioned() {
        var filter =
                new BsonDocument("_id.connector", new BsonString(connector))
                        .append(VERSION, new BsonDocument("$exists", BsonBoolean.FALSE));
        return collection.find(filter).first() != null;
    }

    /** Stores next offsets outside a transaction, whatever their current values are. */
    void overwrite(Map<SinkPartition, Long> next) {
        List<WriteModel<BsonDocument>> moves = new ArrayList<>();
        next.forEach(
                (partition, offset) ->
                        moves.add(update(filter(partition), nextOffset(offset), true)));
        if (!write(null, moves)) {
            throw fenced();
        }
        committed.putAll(next);
    }

    /**
     * Stores the next offsets of a batch. The caller must call {@link #onCommit} after the commit.
     *
     * @param session the session of the transaction, or null to write outside a transaction
     * @throws RetriableException if the database lacks an earlier commit
     */
    void advance(@Nullable ClientSession session, Map<SinkPartition, Long> next)
            throws RetriableException {
        Map<SinkPartition, Long> checked = new HashMap<>(next);
        if (lastAdvanced != null) {
            checked.computeIfAbsent(lastAdvanced, committed::get);
        }
        List<WriteModel<BsonDocument>> moves = new ArrayList<>();
        checked.forEach((partition, offset) -> moves.add(compareAndSet(partition, offset)));
        if (write(session, moves)) {
            return;
        }
        if (checked.keySet().stream().anyMatch(this::hasLaterEpoch)) {
            throw fenced();
        }
        throw new RetriableException(
                COLLECTION
                        + " does not contain the positions that were last committed, probably"
                        + " because of a crash or failover of MongoDB; resuming from the stored"
                        + " positions",
                null);
    }

    /** Records that the offsets of {@link #advance} are committed. There must be at least one. */
    void onCommit(Map<SinkPartition, Long> next) {
        committed.putAll(next);
        lastAdvanced = next.keySet().iterator().next();
    }

    private UpdateOneModel<BsonDocument> compareAndSet(SinkPartition partition, long offset) {
        Long expected = committed.get(partition);
        BsonDocument filter = filter(partition);
        if (expected != null) {
            filter.append(NEXT, new BsonInt64(expected));
        }
        return update(filter, nextOffset(offset), expected == null);
    }

    private boolean hasLaterEpoch(SinkPartition partition) {
        var later =
                new BsonDocument("_id", id(partition))
                        .append(EPOCH, new BsonDocument("$gt", epoch));
        return collection.find(later).first() != null;
    }

    private static BsonDocument nextOffset(long offset) {
        return new BsonDocument(NEXT, new BsonInt64(offset));
    }

    private BsonDocument id(SinkPartition partition) {
        return new BsonDocument("connector", new BsonString(connector))
                .append("topic", new BsonString(partition.topic()))
                .append("partition", new BsonInt32(partition.partition()));
    }

    /** Matches a partition's document unless a later task has claimed it. */
    private BsonDocument filter(SinkPartition partition) {
        return new BsonDocument("_id", id(partition))
                .append(EPOCH, new BsonDocument("$lte", epoch));
    }

    private UpdateOneModel<BsonDocument> update(
            BsonDocument filter, BsonDocument fields, boolean upsert) {
        return new UpdateOneModel<>(
                filter,
                new BsonDocument("$set", fields.append(EPOCH, epoch))
                        .append("$setOnInsert", new BsonDocument(VERSION, new BsonInt32(1))),
                new UpdateOptions().upsert(upsert));
    }

    /**
     * Returns false if a filter did not match its document. For an upsert, the server then attempts
     * an insert and fails with a duplicate key.
     */
    private boolean write(@Nullable ClientSession session, List<WriteModel<BsonDocument>> writes) {
        if (writes.isEmpty()) {
            return true;
        }
        try {
            BulkWriteResult result =
                    session == null
                            ? collection.bulkWrite(writes)
                            : collection.bulkWrite(session, writes);
            return !result.wasAcknowledged()
                    || result.getMatchedCount() + result.getUpserts().size() == writes.size();
        } catch (MongoBulkWriteException e) {
            if (Failures.duplicate(e)) {
                return false;
            }
            throw e;
        }
    }

    private RefusedException fenced() {
        return new RefusedException(
                Reason.FENCED_EPOCH,
                "a newer task of connector "
                        + connector
                        + " has taken over this task's partitions");
    }
}
