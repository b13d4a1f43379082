// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.metadata.MetadataRecord.ClusterNamed;
import io.mortise.kernel.metadata.MetadataRecord.FeatureLevelRaised;
import io.mortise.kernel.metadata.MetadataRecord.ProducerIdsTaken;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.ProducerIdBlock;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/**
 * This node's view of the metadata, and the entry point for changing it.
 *
 * <p>A command is a {@link Decision}: a pure function from an image to records. Each entry names
 * the image version against which it was decided, and a node applies it only if its image still has
 * that version. If two nodes propose concurrently, one of them therefore decides again. Reads never
 * block.
 */
public final class Metadata implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Metadata.class);
    private static final int PRODUCER_ID_BLOCK = 1_000;

    /** The least that a process skips: more producer ids than a broker counts up in its life. */
    private static final long MIN_PRODUCER_ID_GAP = 1L << 32;

    /** The range of the random part of that gap. The ids last for 16 million starts. */
    private static final long PRODUCER_ID_GAP_RANGE = 1L << 40;

    /** Computes a command's changes. It must be pure, as it may be retried with a newer image. */
    @FunctionalInterface
    public interface Decision<T> {
        /**
         * Returns the changes for the given image.
         *
         * @throws RefusedException to fail the command without changing anything
         */
        Change<T> decide(MetadataImage image);
    }

    /**
     * The outcome of a decision.
     *
     * @param records the records to commit; empty if nothing changes
     * @param result the value with which the command completes
     */
    public record Change<T>(List<MetadataRecord> records, T result) {
        public Change {
            records = List.copyOf(records);
        }

        /** Returns a change whose command has no result. */
        @SuppressWarnings("NullAway") // Void has no other value.
        public static Change<Void> of(List<MetadataRecord> records) {
            return new Change<>(records, null);
        }
    }

    /** Receives committed changes on the metadata thread, one call at a time. Must not block. */
    @FunctionalInterface
    public interface Listener {
        void changed(MetadataImage before, MetadataImage after, List<MetadataRecord> records);

        /** Called before {@link #changed}, while readers of the image cannot see the change yet. */
        default void changing(
                MetadataImage before, MetadataImage after, List<MetadataRecord> records) {}
    }

    private final MetadataLog log;

    private final ReentrantLock applying = new ReentrantLock();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final CommandQueue commands;
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile @Nullable String broken;
    private volatile @Nullable MetadataLimits limits;

    /** The number of producer ids to skip before the next block; zero after the first block. */
    private volatile long producerIdGap;

    private Metadata(MetadataLog log, Scheduler scheduler, RandomGenerator random) {
        this.log = log;

        long incarnation = random.nextLong();
        this.commands =
                new CommandQueue(log, scheduler, this::image, Long.toHexString(incarnation));
        this.producerIdGap =
                MIN_PRODUCER_ID_GAP + Math.floorMod(incarnation, PRODUCER_ID_GAP_RANGE);
    }

    /**
     * Restores the image from {@code log}. May block.
     *
     * @param log the metadata log, which is closed when the returned object is closed
     */
    public static Metadata open(MetadataLog log, Scheduler scheduler, RandomGenerator random)
            throws IOException {
        Metadata metadata = new Metadata(log, scheduler, random);
        log.start(metadata.new Machine());
        String fault = metadata.broken;
        if (fault != null) {
            log.close();
            throw new MetadataFormatException(fault);
        }
        return metadata;
    }

    /** Returns the version of the image against which an entry was decided. */
    public static long baseVersion(byte[] entry) throws MetadataFormatException {
        return RecordCodec.read(entry).base();
    }

    /** Returns the image that would result from a change. */
    public static MetadataImage after(MetadataImage image, Change<?> change) {
        return Replay.apply(image, change.records());
    }

    /** Returns the records of an entry. */
    public static List<MetadataRecord> records(byte[] entry) throws MetadataFormatException {
        return RecordCodec.read(entry).records();
    }

    /** Returns the current image. Thread-safe and non-blocking. */
    public MetadataImage image() {
        return image;
    }

    /**
     * Submits a command. Thread-safe and non-blocking.
     *
     * @return a stage that completes on the metadata thread after this node has applied the change
     *     and notified the listeners, or fails with a {@link RefusedException}; after
     *     METADATA_UNAVAILABLE it is unknown whether the change will take effect
     */
    public <T> CompletionStage<T> change(Decision<T> decision) {
        return changeBeyondLimits(limited(decision));
    }

    /** Like {@link #change}, with the reserve beyond the tenants' quotas of partitions. */
    public <T> CompletionStage<T> changeWithReserve(Decision<T> decision) {
        return changeBeyondLimits(
                now -> {
                    Change<T> change = decision.decide(now);
                    MetadataLimits current = limits;
                    if (current != null) {
                        current.checkWithReserve(now, change.records());
                    }
                    return change;
                });
    }

    /** Like {@link #change}, without the {@link MetadataLimits}. */
    public <T> CompletionStage<T> changeBeyondLimits(Decision<T> decision) {
        String fault = broken;
        return fault == null ? commands.submit(decision) : unavailable(fault);
    }

    /**
     * Submits several decisions as one {@linkplain #change command}. Each sees the changes of those
     * before it, and a refusal by one of them changes nothing.
     */
    public CompletionStage<Void> changeAll(List<Decision<Void>> decisions) {
        return change(combined(decisions));
    }

    /** Returns the decision of {@link #changeAll}. */
    public static Decision<Void> combined(List<Decision<Void>> decisions) {
        return now -> {
            List<MetadataRecord> records = new ArrayList<>();
            for (Decision<Void> decision : decisions) {
                records.addAll(decision.decide(Replay.apply(now, records)).records());
            }
            return Change.of(records);
        };
    }

    /** Completes with a turn in which no other command changes the image. */
    CompletionStage<CommandQueue.Turn> takeTurn() {
        String fault = broken;
        return fault == null ? commands.takeTurn() : unavailable(fault);
    }

    private static <T> CompletionStage<T> unavailable(String fault) {
        return CommandQueue.refused(
                Reason.METADATA_UNAVAILABLE, "metadata cannot be applied on this node: " + fault);
    }

    /** Returns a decision that is refused beyond the {@link MetadataLimits}. */
    <T> Decision<T> limited(Decision<T> decision) {
        return now -> withinLimits(now, decision.decide(now));
    }

    /** Returns the reason why entries cannot be applied on this node, or null if they can. */
    public @Nullable String fault() {
        return broken;
    }

    /** Applies limits to the commands that are decided from now on. */
    public void limitBy(MetadataLimits newLimits) {
        limits = newLimits;
    }

    /** Returns true if this many more partitions would exceed a tenant's quota. */
    public boolean exceedsPartitionQuota(TenantId tenant, int added) {
        MetadataLimits current = limits;
        return current != null && current.exceedsQuota(image, tenant, added);
    }

    private <T> Change<T> withinLimits(MetadataImage now, Change<T> change) {
        MetadataLimits current = limits;
        if (current != null) {
            current.check(now, change.records());
        }
        return change;
    }

    /** Sets the cluster id if there is none yet, and completes with the id in effect. */
    public CompletionStage<String> nameCluster(String clusterId) {
        return change(
                now ->
                        now.clusterId().isEmpty()
                                ? new Change<>(List.of(new ClusterNamed(clusterId)), clusterId)
                                : new Change<>(List.of(), now.clusterId()));
    }

    /** Returns the level whose formats this node may write. A single node has the latest. */
    public FeatureLevel featureLevel() {
        return log.isOfClusterMember() ? image.featureLevel() : FeatureLevel.LATEST;
    }

    /** Raises the level of a cluster, all of whose members must support it. It never falls. */
    public CompletionStage<FeatureLevel> raiseFeatureLevel(FeatureLevel level) {
        return change(
                now ->
                        now.featureLevel().includes(level)
                                ? new Change<>(List.of(), now.featureLevel())
                                : new Change<>(
                                        List.of(new FeatureLevelRaised(level.number())), level));
    }

    /**
     * Allocates a block of producer ids that will never be allocated again.
     *
     * <p>A running producer keeps its id when another broker takes over the address: a promoted
     * copy, a restored backup, a copy of the data directory, or an empty broker. If that broker
     * issued the same id, it would acknowledge the batches of one producer as duplicates of the
     * other's, without storing them. A broker cannot always know that it has taken over, so the
     * first block of every process follows a gap. The gap's fixed part clears the ids of a broker
     * that only counts up, as Apache Kafka does. Its random part separates processes that start
     * from the same metadata: two that issue a million ids each overlap with a probability of two
     * in a million.
     */
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        long gap = producerIdGap;
        CompletionStage<ProducerIdBlock> allocated =
                change(
                        now -> {
                            long next =
                                    Math.addExact(now.nextProducerId(), gap + PRODUCER_ID_BLOCK);
                            return new Change<>(
                                    List.of(new ProducerIdsTaken(next)),
                                    new ProducerIdBlock(
                                            next - PRODUCER_ID_BLOCK, PRODUCER_ID_BLOCK));
                        });
        var _ = allocated.thenRun(() -> producerIdGap = 0);
        return allocated;
    }

    /** Passes {@code listener} the records of the current image, and then all later changes. */
    public Registration onChange(Listener listener) {
        applying.lock();
        try {
            MetadataImage now = image;
            List<MetadataRecord> records = ImageRecords.between(MetadataImage.EMPTY, now);
            notifyListener(listener::changing, MetadataImage.EMPTY, now, records);
            notifyListener(listener, MetadataImage.EMPTY, now, records);
            listeners.add(listener);
        } finally {
            applying.unlock();
        }
        return () -> listeners.remove(listener);
    }

    /** Returns the image of which all listeners have been notified. */
    MetadataImage announcedImage() {
        applying.lock();
        try {
            return image;
        } finally {
            applying.unlock();
        }
    }

    /** Returns the metadata quorum as seen by this node, whose id is given. Thread-safe. */
    public MetadataQuorum quorum(int nodeId) {
        MetadataQuorum group = log.quorum();
        return group == null ? MetadataQuorum.alone(nodeId, image.version()) : group;
    }

    /** Registers the metadata gauges, which remain until {@code metrics} is closed. */
    public void meter(Metrics metrics) {
        metrics.gauge(
                "mortise_metadata_version", "Metadata log entries applied", () -> image.version());
        metrics.gauge("mortise_metadata_topics", "Topics", () -> image.topics().size());
        metrics.gauge(
                "mortise_metadata_waiting_commands",
                "Metadata commands that are waiting for their result",
                commands::waiting);
        metrics.gauge(
                "mortise_metadata_available",
                "1 if the last metadata change succeeded, 0 if changes are refused",
                () -> commands.available() ? 1 : 0);
    }

    /** Writes a snapshot now; may block. */
    public void snapshot() throws IOException {
        log.snapshot();
    }

    /** Returns a snapshot of the current image, with which a new group of nodes can be seeded. */
    public List<byte[]> snapshotChunks() {
        return SnapshotCodec.write(image);
    }

    // ---- Applying committed entries

    private final class Machine implements MetadataLog.StateMachine {
        @Override
        public void restore(List<byte[]> snapshot) {
            try {
                MetadataImage restored = SnapshotCodec.read(snapshot);
                publish(restored, ImageRecords.between(image, restored));
                commands.giveUp(
                        "a snapshot replaced the entries in flight, so the outcome of the change is"
                                + " unknown");
            } catch (MetadataFormatException | RuntimeException e) {
                fail(e);
            }
        }

        @Override
        public void apply(byte[] bytes) {
            if (broken != null) {
                return;
            }
            try {
                apply(RecordCodec.read(bytes));
            } catch (MetadataFormatException | RuntimeException e) {
                fail(e);
            }
        }

        @Override
        public void forwarded(String proposal, boolean stale) {
            commands.applied(proposal, stale);
        }

        private void apply(RecordCodec.Entry entry) {
            MetadataImage before = image;
            boolean stale = entry.base() != before.version();
            if (!stale) {
                MetadataImage after = Replay.apply(before, entry.records());
                publish(after.withVersion(before.version() + 1), entry.records());
            }
            commands.applied(entry.proposal(), stale);
        }

        @Override
        public List<byte[]> snapshot() throws MetadataFormatException {
            String fault = broken;
            if (fault != null) {
                throw new MetadataFormatException("entries are missing in the image: " + fault);
            }
            return SnapshotCodec.write(image);
        }
    }

    private void publish(MetadataImage after, List<MetadataRecord> records) {
        applying.lock();
        try {
            MetadataImage before = image;
            for (Listener listener : listeners) {
                notifyListener(listener::changing, before, after, records);
            }
            image = after;
            for (Listener listener : listeners) {
                notifyListener(listener, before, after, records);
            }
        } finally {
            applying.unlock();
        }
    }

    private static void notifyListener(
            Listener listener,
            MetadataImage before,
            MetadataImage after,
            List<MetadataRecord> records) {
        try {
            listener.changed(before, after, records);
        } catch (RuntimeException e) {
            LOG.error(
                    "A metadata listener failed at version {} and may have missed the change.",
                    after.version(),
                    e);
        }
    }

    /**
     * Freezes the image and refuses changes: an entry that cannot be applied must not be skipped.
     */
    private void fail(Exception cause) {
        broken = String.valueOf(cause.getMessage());
        LOG.error(
                "Metadata cannot be applied; this node keeps its last state and refuses metadata"
                        + " changes. Cause: {}",
                broken,
                cause);
        commands.giveUp(String.valueOf(broken));
    }

    @Override
    public void close() throws IOException {
        commands.close();
        log.close();
    }
}
