// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.simulation.PartitionModel.Placed;
import io.mortise.simulation.SentBatch.Kind;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.storage.LogExtent;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** The clients that change one replicated partition. They report all outcomes to its model. */
final class PartitionClients {
    private static final int MAX_IN_FLIGHT = 5;

    /** A node that believes that it leads the partition. */
    private record Connection(NodeProcess node, Partition partition) {}

    private final ClusterRun run;
    private final TopicModel topic;
    private final PartitionModel model;
    private final RandomGenerator random;
    private final List<RetryingProducer> producers =
            List.of(
                    new RetryingProducer(Kind.IDEMPOTENT),
                    new RetryingProducer(Kind.TRANSACTIONAL),
                    new RetryingProducer(Kind.TRANSACTIONAL));

    PartitionClients(
            ClusterRun run, TopicModel topic, PartitionModel model, RandomGenerator random) {
        this.run = run;
        this.topic = topic;
        this.model = model;
        this.random = random;
    }

    /** Performs a random operation, if the node believes that it leads the partition. */
    void act(NodeProcess node) {
        Connection connection = connect(node);
        if (connection == null) {
            return;
        }
        int choice = random.nextInt(100);
        if (choice < 30) {
            append(connection, new SentBatch(Kind.PLAIN, newBatch(node)), () -> {});
        } else if (choice < 94) {
            producers.get(random.nextInt(producers.size())).act(connection);
        } else if (choice < 97) {
            deleteRecords(connection);
        } else if (!model.isCompacted()) {
            thin(connection);
        }
    }

    /** Resends what is unanswered. Returns true if nothing is. */
    boolean flush(NodeProcess node) {
        Connection connection = connect(node);
        if (connection != null) {
            producers.forEach(it -> it.sendUnsent(connection));
        }
        return connection != null && producers.stream().allMatch(it -> it.inFlight.isEmpty());
    }

    /** Appends one batch, and calls {@code acknowledged} if that succeeds. */
    boolean probe(NodeProcess node, Runnable acknowledged) {
        Connection connection = connect(node);
        return connection != null
                && append(connection, new SentBatch(Kind.PLAIN, newBatch(node)), acknowledged)
                        == null;
    }

    private @Nullable Connection connect(NodeProcess node) {
        Partition partition = topic.leader(node, model);
        if (partition == null) {
            return null;
        }
        model.observeLeader(partition);
        return new Connection(node, partition);
    }

    private ByteBuf newBatch(NodeProcess node) {
        int records = 1 + random.nextInt(3);
        int valueBytes = random.nextInt(10) == 0 ? 2_000 : random.nextInt(200);
        long now = node.clock.wallMillis();
        // The keys move on, or a later value would hide one that has outlived its tombstone.
        return model.isCompacted()
                ? Batches.keyed(
                        run.nextId(),
                        now,
                        records,
                        valueBytes,
                        random,
                        (int) (model.committedEnd() / 6 % 100))
                : Batches.of(run.nextId(), now, records, valueBytes);
    }

    private @Nullable Refusal append(Connection to, SentBatch batch, Runnable acknowledged) {
        NodeProcess node = to.node();
        Partition partition = to.partition();
        List<Placed> placed = new ArrayList<>(1);
        AppendCallback callback =
                refusal ->
                        run.guarded(
                                () -> {
                                    if (refusal == null) {
                                        acknowledge(node, placed.getFirst());
                                        acknowledged.run();
                                    }
                                });
        long stamp = run.issueStamp(node);
        AppendResult result =
                batch.isMarker()
                        ? partition.endTransaction(
                                new TransactionEnd(
                                        batch.producerId,
                                        (short) 0,
                                        batch.kind == Kind.COMMIT,
                                        0,
                                        1),
                                -1,
                                AckLevel.DURABLE,
                                node.loop,
                                callback)
                        : partition.append(
                                batch.bytes,
                                -1,
                                Origin.CLIENT,
                                AckLevel.DURABLE,
                                node.loop,
                                callback);
        Refusal refusal = result.refusal();
        String what = "%s %s %s of %d".formatted(node, model, batch.kind, batch.producerId);
        if (refusal != null) {
            run.trace.note("append refused", 0, 0, what + ": " + refusal.reason());
            return refusal;
        }
        String event = result.duplicate() ? "append repeated" : "append";
        run.trace.note(event, result.baseOffset(), result.endOffset(), what);
        if (result.duplicate()) {
            run.count(ClusterRun.Event.DEDUPLICATED_RETRY);
        }
        placed.add(model.appended(partition, batch, result, stamp, topic.isDurable()));
        return null;
    }

    private void acknowledge(NodeProcess node, Placed placed) {
        run.trace.note("acknowledged", placed.base(), placed.end(), node + " " + model);
        model.acknowledged(placed);
        run.acknowledged(placed.orderStamp());
    }

    private void deleteRecords(Connection to) {
        long offset = random.nextLong(to.partition().highWatermark() + 1);
        run.trace.note("delete records", offset, 0, to.node() + " " + model);
        model.startRequested(offset);
        to.partition()
                .advanceStart(
                        offset,
                        to.node().loop,
                        refusal -> {
                            if (refusal == null) {
                                model.startAcknowledged(offset);
                            }
                        });
    }

    /** Thins any committed range, because extents differ between the replicas anyway. */
    private void thin(Connection to) {
        long end = model.batchStart(to.partition().highWatermark());
        long start = model.batchStart(random.nextLong(end + 1));
        if (start == end) {
            return;
        }
        long[] needed = LongStream.range(start, end).filter(_ -> random.nextInt(8) == 0).toArray();
        run.trace.note("thin", start, end, to.node() + " " + model);
        model.thinningRequested(start, end, LongStream.of(needed).boxed().toList());
        try {
            ((ReclaimablePartition) to.partition())
                    .reclaimWithin(new LogExtent(start, end, 0, -1), needed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * A producer that resends all unanswered batches in order on a new connection, as Kafka's does.
     * A transactional one also acts as its coordinator and writes the markers.
     */
    private final class RetryingProducer {
        private final Kind kind;
        private final List<SentBatch> inFlight = new ArrayList<>();
        private final List<SentBatch> unsent = new ArrayList<>();
        private @Nullable Connection connection;
        private long producerId = -1;
        private int sequence;
        private boolean inTransaction;

        RetryingProducer(Kind kind) {
            this.kind = kind;
        }

        void act(Connection to) {
            if (random.nextInt(10) == 0) {
                connection = null; // a request has timed out
            }
            if (!sendUnsent(to)
                    || inFlight.size() == MAX_IN_FLIGHT
                    || inFlight.stream().anyMatch(SentBatch::isMarker)) {
                return;
            }
            SentBatch next =
                    inTransaction && inFlight.isEmpty() && random.nextInt(3) > 0
                            ? nextMarker()
                            : nextBatch(to.node());
            inFlight.add(next);
            unsent.add(next);
            sendUnsent(to);
        }

        private SentBatch nextMarker() {
            inTransaction = false;
            return new SentBatch(producerId, random.nextBoolean());
        }

        private SentBatch nextBatch(NodeProcess node) {
            if (producerId < 0) {
                producerId = run.nextId();
            }
            inTransaction = kind == Kind.TRANSACTIONAL;
            ByteBuf bytes = inTransaction ? Batches.transactional(newBatch(node)) : newBatch(node);
            var batch = new SentBatch(kind, Batches.by(bytes, producerId, 0, sequence));
            sequence += batch.records.size();
            return batch;
        }

        /** Returns true if all unanswered batches have been sent on the connection. */
        boolean sendUnsent(Connection to) {
            if (!to.equals(connection)) {
                connection = to;
                unsent.clear();
                unsent.addAll(inFlight);
            }
            while (!unsent.isEmpty()) {
                SentBatch batch = unsent.getFirst();
                Refusal refusal = append(to, batch, () -> answered(to, batch));
                if (refusal != null) {
                    refused(to, batch, refusal.reason());
                    return false;
                }
                unsent.removeFirst();
            }
            return true;
        }

        private void answered(Connection from, SentBatch batch) {
            if (from.equals(connection)) {
                inFlight.remove(batch);
                unsent.remove(batch);
            }
        }

        private void refused(Connection by, SentBatch batch, Reason reason) {
            switch (reason) {
                case BUSY, STORAGE_UNAVAILABLE, STORAGE_FAILED, NOT_LEADER, UNKNOWN_TOPIC -> {}
                case DUPLICATE_SEQUENCE, OUT_OF_ORDER_SEQUENCE, UNKNOWN_PRODUCER -> {
                    // A deposed leader lacks the batches that its successor has acknowledged.
                    if (by.node().equals(run.newestLeader())) {
                        outOfSequence(by, batch, reason);
                    }
                }
                default -> throw new Violation(model + " refuses a batch with " + reason);
            }
        }

        private void outOfSequence(Connection by, SentBatch batch, Reason reason) {
            if (reason == Reason.DUPLICATE_SEQUENCE && model.holds(batch, 0)) {
                answered(by, batch);
                return;
            }
            long forgettable = model.forgettableEnd();
            model.require(
                    model.from(0).stream()
                            .anyMatch(
                                    it ->
                                            it.batch().producerId == producerId
                                                    && it.base() < forgettable),
                    "the leader refuses producer " + producerId + " with " + reason,
                    forgettable);
            inFlight.clear();
            unsent.clear();
            producerId = -1;
            sequence = 0;
            inTransaction = false;
        }
    }
}
