// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.MongoException;

import io.mortise.connector.mongodb.client.Failures;
import io.mortise.connector.mongodb.mapping.DocumentMapper;
import io.mortise.connector.mongodb.mapping.TimestampType;
import io.mortise.connector.mongodb.mapping.Write;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.plugin.Metrics.Counter;

import org.bson.BsonMaximumSizeExceededException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes each batch of records in one transaction with its next offsets. On a server without
 * transactions, the offsets are written after the documents, so a crash causes the same documents
 * to be written again.
 */
final class MongoSinkTask implements SinkTask {
    private static final Logger LOG = LoggerFactory.getLogger(MongoSinkTask.class);

    /** The batch size after the server rejects a write. It doubles with each successful batch. */
    private static final int AFTER_A_REFUSAL = 16;

    private final TaskContext context;
    private final boolean tolerant;
    private final Counter truncatedTimestamps;
    private DocumentMapper mapper;
    private @Nullable SinkDatabase database;

    MongoSinkTask(TaskContext context) {
        this.context = context;
        this.mapper = new DocumentMapper(context, TimestampType.DATE);
        this.truncatedTimestamps =
                context.plugin()
                        .metrics()
                        .counter(
                                "mortise_connector_truncated_timestamps_total",
                                "Timestamps that a MongoDB sink truncated to milliseconds",
                                "connector",
                                context.connector());
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        try {
            var opened = new SinkDatabase(context);
            database = opened;
            LOG.info(
                    "Connector {}: {}",
                    context.connector(),
                    opened.transactional()
                            ? "documents and positions are written in one transaction"
                            : "the server is not a replica set and has no transactions; after"
                                    + " a failure, documents are written again idempotently");
            // A connector of an earlier release keeps the types that its collections have.
            mapper =
                    new DocumentMapper(
                            context,
                            opened.positions.hasUnversioned()
                                    ? TimestampType.MIXED
                                    : TimestampType.DATE);
            return opened.takeOver(partitions);
        } catch (MongoException e) {
            stop();
            throw Failures.translated("cannot open the database", e);
        }
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections)
            throws RetriableException, RejectedRecordException {
        List<Write> writes = new ArrayList<>(records.size());
        long truncatedBefore = mapper.truncatedTimestamps();
        records.forEach(record -> writes.add(mapper.map(record)));
        truncatedTimestamps.add(mapper.truncatedTimestamps() - truncatedBefore);
        try {
            int from = 0;
            int most = writes.size();
            int to = most;
            while (from < writes.size()) {
                try {
                    writeTogether(writes.subList(from, to), to == writes.size(), rejections);
                    from = to;
                    most = Math.min(2 * most, writes.size());
                    to = Math.min(from + most, writes.size());
                } catch (RefusedWriteException e) {
                    to = from + resolveRejectedWrite(writes.subList(from, to), e);
                    most = AFTER_A_REFUSAL; // more rejections are likely
                } catch (MongoException | BsonMaximumSizeExceededException e) {
                    if (!Failures.tooLarge(e)) {
                        throw e;
                    }
                    most = shrink(writes.subList(from, to), e);
                    to = from + most;
                }
            }
        } catch (MongoException e) {
            throw Failures.translated("cannot write", e);
        }
    }

    /**
     * Halves writes that are too large together, or rejects one that is too large alone.
     *
     * @return how many to write next
     */
    private static int shrink(List<Write> writes, RuntimeException failure) {
        if (writes.size() > 1) {
            return writes.size() / 2;
        }
        if (writes.getFirst().model() == null) {
            throw failure;
        }
        writes.set(
                0,
                writes.getFirst()
                        .refused(
                                "the document is too large: "
                                        + (failure instanceof MongoException server
                                                ? Failures.text(server)
                                                : failure.getMessage())));
        return 1;
    }

    /**
     * Replaces a write that the server rejected with its fallback, a no-op or a rejection.
     *
     * @return how many writes to send next: all after a fallback, otherwise those up to and
     *     including the rejected one
     */
    private int resolveRejectedWrite(List<Write> writes, RefusedWriteException refused) {
        Write write = writes.get(refused.index);
        if (refused.duplicate && write.again() != null) {
            writes.replaceAll(Write::repeated);
            return writes.size();
        }
        boolean there = refused.duplicate && open().has(write);
        writes.set(
                refused.index,
                there ? write.done() : write.refused(String.valueOf(refused.getMessage())));
        return refused.index + 1;
    }

    /** Commits the writes. If errors are not tolerated, stops before the first rejected record. */
    private void writeTogether(List<Write> writes, boolean last, Rejections rejections)
            throws RefusedWriteException, RetriableException, RejectedRecordException {
        List<RejectedRecord> rejected = new ArrayList<>();
        Map<SinkPartition, Long> next = new LinkedHashMap<>();
        int passed = 0;
        for (Write write : writes) {
            SinkRecord source = write.source();
            if (write.rejectionReason() != null) {
                rejected.add(new RejectedRecord(source, write.rejectionReason()));
                if (!tolerant) {
                    break;
                }
            }
            next.put(new SinkPartition(source.topic(), source.partition()), source.offset() + 1);
            passed++;
        }
        if (!next.isEmpty()) {
            List<Write> fit = writes.subList(0, passed);
            commit(fit, next, last, tolerant ? rejected : List.of(), rejections);
        }
        if (!tolerant && !rejected.isEmpty()) {
            throw new RejectedRecordException(rejected.getFirst());
        }
    }

    private void commit(
            List<Write> writes,
            Map<SinkPartition, Long> next,
            boolean last,
            List<RejectedRecord> rejected,
            Rejections rejections)
            throws RefusedWriteException, RetriableException {
        SinkDatabase open = open();
        var told = new AtomicBoolean(rejected.isEmpty()); // a transaction may be tried again
        open.runInTransaction(
                last,
                session -> {
                    open.write(session, writes);
                    if (!told.getAndSet(true)) {
                        rejections.add(rejected);
                    }
                    open.positions.advance(session, next);
                });
        open.positions.onCommit(next);
    }

    private SinkDatabase open() {
        SinkDatabase open = database;
        if (open == null) {
            throw new IllegalStateException("put before start");
        }
        return open;
    }

    @Override
    public @Nullable Object rowKey(SinkRecord record) {
        return mapper.map(record).target();
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> positions) throws RetriableException {
        try {
            open().positions.overwrite(positions);
        } catch (MongoException e) {
            throw Failures.translated("cannot change positions", e);
        }
    }

    @Override
    public void stop() {
        SinkDatabase open = database;
        database = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
