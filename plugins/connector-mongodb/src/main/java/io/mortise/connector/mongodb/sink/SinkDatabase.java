// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.TransactionOptions;
import com.mongodb.WriteConcern;
import com.mongodb.bulk.BulkWriteError;
import com.mongodb.bulk.BulkWriteResult;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.WriteModel;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.connector.mongodb.client.Failures;
import io.mortise.connector.mongodb.mapping.SinkSettings;
import io.mortise.connector.mongodb.mapping.Write;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A sink's connection to the database that holds its documents and positions. */
final class SinkDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SinkDatabase.class);
    private static final int ATTEMPTS = 5;
    private static final TransactionOptions DURABLE =
            options(WriteConcern.MAJORITY.withJournal(true));

    /**
     * Options for a transaction that need not wait for durability: a later durable transaction
     * makes all earlier oplog entries durable too, and {@link Positions} detects a rollback in
     * between.
     */
    private static final TransactionOptions FOLLOWED = options(WriteConcern.W1);

    /**
     * Disables causal consistency, with which a transaction waits until the previous one is
     * durable.
     */
    private static final ClientSessionOptions UNORDERED =
            ClientSessionOptions.builder().causallyConsistent(false).build();

    private final MongoClient client;
    private final MongoDatabase database;
    private final @Nullable ClientSession session;
    final Positions positions;

    SinkDatabase(TaskContext context) {
        client = Clients.open(context);
        try {
            database = client.getDatabase(context.settings().text(SinkSettings.DATABASE));
            positions = new Positions(database, context);
            session = Clients.replicated(client) ? client.startSession(UNORDERED) : null;
        } catch (MongoException e) {
            client.close();
            throw e;
        }
    }

    private static TransactionOptions options(WriteConcern concern) {
        return TransactionOptions.builder()
                .readConcern(ReadConcern.LOCAL)
                .writeConcern(concern)
                .build();
    }

    /** Returns true if documents and positions are written atomically. */
    boolean transactional() {
        return session != null;
    }

    /**
     * Claims partitions, and returns the stored next offsets. First aborts the transactions of
     * earlier tasks: one whose node hangs would keep its documents locked for a minute or more.
     */
    Map<SinkPartition, Long> takeOver(List<SinkPartition> partitions) {
        List<BsonDocument> earlier = positions.earlierSessions();
        if (!earlier.isEmpty()) { // An empty list would end all sessions of the user.
            try {
                client.getDatabase("admin")
                        .runCommand(new BsonDocument("killSessions", new BsonArray(earlier)));
            } catch (MongoCommandException e) {
                LOG.warn(
                        "A sink cannot end its earlier sessions in database {}, and may have to"
                                + " wait for their locks: {}",
                        database.getName(),
                        Failures.text(e));
            }
        }
        return positions.begin(partitions, session);
    }

    /** Operations that run in one transaction. */
    interface Work {
        void run(@Nullable ClientSession in) throws RefusedWriteException, RetriableException;
    }

    /**
     * Runs the work in a transaction if the server supports transactions. The work may be retried
     * after a conflict with another transaction.
     *
     * @param last whether the commit must be durable; if false, a durable transaction must follow
     *     before the records are acknowledged
     */
    void runInTransaction(boolean last, Work work)
            throws RefusedWriteException, RetriableException {
        if (session == null) {
            work.run(null);
            return;
        }
        for (int attempt = 1; ; attempt++) {
            session.startTransaction(last ? DURABLE : FOLLOWED);
            try {
                work.run(session);
                session.commitTransaction();
                return;
            } catch (MongoException e) {
                if (attempt == ATTEMPTS
                        || !e.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)) {
                    throw e;
                }
            } finally {
                if (session.hasActiveTransaction()) {
                    session.abortTransaction();
                }
            }
        }
    }

    /**
     * Executes writes in order, with one bulk write for consecutive writes to the same collection.
     */
    void write(@Nullable ClientSession in, List<Write> writes) throws RefusedWriteException {
        int from = 0;
        while (from < writes.size()) {
            String collection = writes.get(from).collection();
            if (writes.get(from).needsDocument()) {
                updateExisting(in, writes.get(from), from);
                from++;
                continue;
            }
            List<WriteModel<BsonDocument>> models = new ArrayList<>();
            List<Integer> places = new ArrayList<>();
            int to = from;
            for (;
                    to < writes.size()
                            && writes.get(to).collection().equals(collection)
                            && !writes.get(to).needsDocument();
                    to++) {
                WriteModel<BsonDocument> model = writes.get(to).model();
                if (model != null) {
                    models.add(model);
                    places.add(to);
                }
            }
            if (!models.isEmpty()) {
                send(in, collection, models, places);
            }
            from = to;
        }
    }

    /** Written alone, because a bulk write does not tell which of its updates found no document. */
    private void updateExisting(@Nullable ClientSession in, Write write, int index)
            throws RefusedWriteException {
        BulkWriteResult result =
                send(
                        in,
                        write.collection(),
                        List.of(Objects.requireNonNull(write.model())),
                        List.of(index));
        if (result.wasAcknowledged() && result.getMatchedCount() == 0) {
            throw new RefusedWriteException(
                    index,
                    false,
                    "the document does not exist, and the update does not contain its unchanged"
                            + " large values; set REPLICA IDENTITY FULL on the source table");
        }
    }

    private BulkWriteResult send(
            @Nullable ClientSession in,
            String name,
            List<WriteModel<BsonDocument>> models,
            List<Integer> places)
            throws RefusedWriteException {
        MongoCollection<BsonDocument> collection = database.getCollection(name, BsonDocument.class);
        try {
            return in == null ? collection.bulkWrite(models) : collection.bulkWrite(in, models);
        } catch (MongoBulkWriteException e) {
            if (e.getWriteErrors().isEmpty() || Failures.isTransient(e) || Failures.tooLarge(e)) {
                throw e;
            }
            BulkWriteError error = e.getWriteErrors().getFirst();
            if (!Failures.documentAtFault(error)) {
                throw e;
            }
            throw new RefusedWriteException(
                    places.get(error.getIndex()), Failures.duplicate(error), Failures.text(error));
        }
    }

    /** Returns true if the write is an insert and an identical document is already stored. */
    boolean has(Write write) {
        if (!(write.model() instanceof InsertOneModel<BsonDocument> insert)) {
            return false;
        }
        BsonDocument document = insert.getDocument();
        return document.equals(
                database.getCollection(write.collection(), BsonDocument.class)
                        .find(new BsonDocument("_id", document.get("_id")))
                        .first());
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
        client.close();
    }
}
