// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.simulation.PartitionModel.Placed;
import io.mortise.simulation.SentBatch.Content;
import io.mortise.simulation.SentBatch.Kind;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads the committed records of one replica in order, and checks them against the model. */
final class ReplicaReader {
    private final ClusterRun run;
    private final NodeProcess node;
    private final Partition replica;
    private final PartitionModel model;
    private final List<Placed> servedBatches = new ArrayList<>();
    private final TreeMap<Long, Content> servedRecords = new TreeMap<>();
    private long position;
    private boolean reading;

    ReplicaReader(
            ClusterRun run, NodeProcess node, Partition replica, PartitionModel model, long from) {
        this.run = run;
        this.node = node;
        this.replica = replica;
        this.model = model;
        this.position = from;
    }

    /** Starts a read unless one is in progress. Returns true if all records have been read. */
    boolean read(int maxBytes) {
        if (reading) {
            return false;
        }
        position = Math.max(position, replica.logStartOffset());
        if (position >= replica.highWatermark()) {
            return true;
        }
        reading = true;
        if (position < replica.localStartOffset()) {
            run.count(ClusterRun.Event.COLD_READ);
        }
        replica.read(
                position,
                maxBytes,
                Visibility.COMMITTED,
                node.loop,
                (batches, refusal) -> run.guarded(() -> completed(batches, refusal)));
        return false;
    }

    private void completed(@Nullable FetchedBatches batches, @Nullable Refusal refusal) {
        reading = false;
        if (batches != null) {
            run.trace.note("read", position, batches.nextOffset(), node + " " + model);
            model.observeReplica(replica);
            try (batches) {
                check(batches);
            } catch (IOException e) {
                run.trace.note("read failed", position, 0, e); // the next read repeats it
            }
        } else if (refusal != null) {
            run.trace.note("read refused", position, 0, node + " " + model + ": " + refusal);
            boolean deleted = position < replica.logStartOffset();
            model.require(
                    refusal.reason() != Reason.CORRUPT
                            && refusal.reason() != Reason.INTERNAL_ERROR
                            && (refusal.reason() != Reason.OFFSET_OUT_OF_RANGE || deleted),
                    node + " refuses a read: " + refusal,
                    position);
        }
    }

    private void check(FetchedBatches fetched) throws IOException {
        for (FetchedBatches.Part part : fetched.parts()) {
            ByteBuffer batches = Batches.bytes(part);
            for (int at = batches.position();
                    at < batches.limit();
                    at += BatchHeader.sizeInBytes(batches, at)) {
                check(batches.slice(at, BatchHeader.sizeInBytes(batches, at)));
            }
        }
        skipTo(fetched.nextOffset());
    }

    private void check(ByteBuffer batch) {
        long base = BatchHeader.baseOffset(batch, 0);
        long last = BatchHeader.lastOffset(batch, 0);
        model.require(last >= position, "batches are served out of order", base);
        model.require(last < model.committedEnd(), "an uncommitted batch is served", base);
        if (BatchHeader.recordCount(batch, 0) == 0 && BatchHeader.producerId(batch, 0) < 0) {
            skipTo(last + 1); // A copy has filled a gap with it.
            return;
        }
        Map<Long, Content> records = model.checkServed(batch);
        Placed placed = model.from(base).iterator().next();
        servedBatches.add(placed);
        for (long offset = Math.max(base, position); offset <= last; offset++) {
            Content content = records.get(offset);
            if (content != null) {
                servedRecords.put(offset, content);
            }
            if (content != null || placed.batch().isMarker()) {
                skipTo(offset);
                position = offset + 1;
            }
        }
        skipTo(last + 1);
    }

    private void skipTo(long offset) {
        long from = Math.max(position, replica.logStartOffset());
        if (offset > from) {
            model.checkSkipped(from, offset, replica.localStartOffset());
            if (offset > model.volatileEnd()) {
                run.count(
                        model.isCompacted()
                                ? ClusterRun.Event.COMPACTED_RANGE
                                : ClusterRun.Event.THINNED_RANGE);
            }
        }
        position = Math.max(position, offset);
    }

    /**
     * Checks the state of transactions and producers, and the content of a compacted log, after all
     * records have been read. If all replicas pass this check, they agree with each other.
     */
    void checkState() {
        long start = Math.max(replica.logStartOffset(), model.volatileEnd());
        checkProducers(start);

        checkLastStableOffset(start);
        checkAbortedTransactions(start);
        if (model.isCompacted()) {
            checkLatestValues(start);
        }
    }

    /** A replica may have forgotten an open transaction whose records are all below the start. */
    private void checkLastStableOffset(long start) {
        long stable = replica.lastStableOffset();
        model.require(
                stable <= firstOpenOffset(start), node + " exposes an open transaction", stable);
        model.require(
                stable >= firstOpenOffset(0), node + " has a finished transaction open", stable);
    }

    private long firstOpenOffset(long from) {
        return model.from(from).stream()
                .filter(it -> model.outcome(it) == null)
                .mapToLong(Placed::base)
                .findFirst()
                .orElse(model.committedEnd());
    }

    /** Filters the batches as a Kafka consumer with {@code read_committed} does. */
    private void checkAbortedTransactions(long start) {
        // A follower forgets the transactions of the cold part at the latest when it is elected.
        long from = node.isActive() ? replica.logStartOffset() : replica.localStartOffset();
        List<AbortedTransaction> pending =
                new ArrayList<>(replica.abortedTransactions(from, replica.highWatermark()));
        pending.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        Set<Long> aborting = new HashSet<>();
        for (Placed placed : servedBatches) {
            while (!pending.isEmpty() && pending.getFirst().firstOffset() < placed.end()) {
                aborting.add(pending.removeFirst().producerId());
            }
            SentBatch batch = placed.batch();
            if (batch.kind == Kind.ABORT) {
                aborting.remove(batch.producerId);
            } else if (batch.kind == Kind.TRANSACTIONAL
                    && placed.base() >= Math.max(start, from)
                    && !servedRecords.subMap(placed.base(), placed.end()).isEmpty()) {
                model.require(
                        aborting.contains(batch.producerId)
                                == (model.outcome(placed) == Kind.ABORT),
                        node + " has the wrong outcome of a transaction",
                        placed.base());
            }
        }
    }

    private void checkProducers(long start) {
        Map<Long, Integer> expected = new HashMap<>();
        for (Placed placed : model.from(start)) {
            SentBatch batch = placed.batch();
            if (batch.kind == Kind.IDEMPOTENT || batch.kind == Kind.TRANSACTIONAL) {
                int first = batch.bytes.getInt(BatchHeader.BASE_SEQUENCE);
                expected.put(batch.producerId, first + batch.records.size() - 1);
            }
        }
        replica.producers().forEach(it -> expected.remove(it.id(), it.lastSequence()));
        model.require(expected.isEmpty(), node + " lacks the sequences " + expected, start);
    }

    /** Finds a value that has outlived its tombstone, which no check of a single read can. */
    private void checkLatestValues(long start) {
        Map<Integer, Content> expected = new HashMap<>();
        Map<Integer, Content> served = new HashMap<>();
        for (Placed placed : model.from(start)) {
            if (model.outcome(placed) == Kind.COMMIT) {
                placed.batch().records.forEach(it -> put(expected, it));
                servedRecords
                        .subMap(placed.base(), placed.end())
                        .values()
                        .forEach(it -> put(served, it));
            }
        }
        model.require(served.equals(expected), node + " has the wrong latest values", start);
    }

    private static void put(Map<Integer, Content> values, Content content) {
        if (content.valueHash() == null) {
            values.remove(content.key());
        } else {
            values.put(content.key(), content);
        }
    }
}
