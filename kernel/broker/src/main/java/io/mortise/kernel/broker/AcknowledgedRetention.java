// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.reader.PartitionNeeds;
import io.mortise.kernel.queue.reader.PartitionNeeds.Range;
import io.mortise.kernel.topic.RetentionMode;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.storage.LogExtent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Deletes the records that no queue needs from topics whose {@link RetentionMode} asks for it (ADR
 * 65). A pass deletes only records that already existed at the previous pass. It advances a
 * partition's start offset to the first needed record, and thins the closed extents after it, which
 * removes their unneeded records. For a tenant at its quota of stored bytes, whose active extents
 * cannot fill and close, it thins those too. Runs on its own serial executor.
 */
final class AcknowledgedRetention implements Topics.TopicListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedRetention.class);

    /**
     * Well below the smallest {@code segment.bytes}, because an extent closes before it is full.
     */
    private static final long MIN_THINNED_BYTES = 128 << 10;

    /** Partitions below this size are spread over several passes. */
    private static final long SMALL_BYTES = 1 << 20;

    /**
     * Advancing a start offset forces a file, which is too costly for thousands of partitions in
     * each pass.
     */
    private static final int SMALL_PARTITIONS_PER_PASS = 64;

    private static final int EXTENTS_PER_PASS = 64;

    /** Passes are skipped so that the search for dormant readers takes only 2 % of the time. */
    private static final int SEARCH_SPACING = 50;

    private static final int MAX_SKIPPED_PASSES = 5;

    /** The pause after a failed thinning doubles up to this number of turns. */
    private static final int MAX_RETRY_TURNS = 32;

    private final DeliveryServices services;
    private final QueueRegistry queues;
    private final OtherReaders readers;

    /** The tenants for which the wait for a wildcard subscriber has been logged. */
    private final Set<TenantId> suspended = ConcurrentHashMap.newKeySet();

    private final Predicate<TenantId> isFull;
    private final long periodNanos;
    private final Executor lane;
    private final Registration changes;
    private final Registration passes;
    private final Map<TopicId, Topic> topics = new HashMap<>();
    private Map<PartitionKey, Tracked> tracked = Map.of();
    private long passNumber;
    private long nextPassNanos;
    private boolean running;
    private volatile boolean closed;

    /** The state of a partition that is kept between passes. */
    private static final class Tracked {
        /** By an extent's end offset: how many records were needed when it was last thinned. */
        final Map<Long, Integer> thinned = new HashMap<>();

        /** By an extent's end offset: its turns since thinning it first failed. */
        final Map<Long, Integer> failedTurns = new HashMap<>();

        long stableEnd;

        /** The end offset of the last extent that a pass has looked at. */
        long lookedUpTo;
    }

    /** One partition in one pass. */
    private record Candidate(
            ReclaimablePartition partition,
            Tracked tracked,
            long end,
            PartitionNeeds needs,
            Map<LogExtent, Range> extents) {}

    AcknowledgedRetention(
            DeliveryServices services,
            QueueRegistry queues,
            OtherReaders readers,
            Predicate<TenantId> isFull,
            long periodNanos) {
        this.services = services;
        this.queues = queues;
        this.readers = readers;
        this.isFull = isFull;
        this.periodNanos = periodNanos;
        this.nextPassNanos = services.clock().nanoTime();
        this.lane = new SerialExecutor(services.scheduler()::execute);
        this.changes = services.topics().onChange(lane, this);
        this.passes = services.scheduler().repeat(() -> lane.execute(this::pass), periodNanos);
    }

    @Override
    public void changed(Topic topic) {
        readers.changed(topic);
        if (RetentionMode.inForce(topic) == RetentionMode.LIMITS
                || services.topics().find(topic.id()) == null) {
            topics.remove(topic.id());
        } else {
            topics.put(topic.id(), topic);
        }
    }

    @Override
    public void deleted(Topic topic) {
        readers.deleted(topic);
        topics.remove(topic.id());
    }

    private void pass() {
        if (running || closed || services.clock().nanoTime() - nextPassNanos < 0) {
            return;
        }
        readers.storeNoticed();
        Map<PartitionKey, Candidate> candidates = candidates();
        if (candidates.isEmpty()) {
            return;
        }
        running = true;
        Map<PartitionKey, PartitionNeeds> needs = new HashMap<>();
        candidates.forEach((key, candidate) -> needs.put(key, candidate.needs));
        queues.survey(needs)
                .thenCompose(complete -> complete ? reclaimAside(candidates) : done())
                .whenCompleteAsync(
                        (_, failure) -> {
                            running = false;
                            if (failure != null && !closed) {
                                LOG.warn("Cannot delete acknowledged messages", failure);
                            }
                        },
                        lane);
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Reclaims on another thread, because deletions block and must not delay the watchers of new
     * topics on the serial executor.
     */
    private CompletionStage<Void> reclaimAside(Map<PartitionKey, Candidate> candidates) {
        return CompletableFuture.runAsync(
                () -> reclaim(new ArrayList<>(candidates.values())), services.scheduler()::execute);
    }

    private Map<PartitionKey, Candidate> candidates() {
        Map<PartitionKey, Tracked> before = tracked;
        tracked = new HashMap<>();
        Map<PartitionKey, Candidate> candidates = new HashMap<>();
        for (Topic topic : topics.values()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                if (topic.partition(i) instanceof ReclaimablePartition partition) {
                    PartitionKey key = PartitionKey.of(partition);
                    Tracked known = before.getOrDefault(key, new Tracked());
                    tracked.put(key, known);
                    long stableEnd = partition.lastStableOffset();
                    long end = Math.min(known.stableEnd, stableEnd);
                    known.stableEnd = stableEnd;
                    if (end > partition.logStartOffset()) {
                        candidates.put(key, candidate(partition, known, end));
                    }
                }
            }
        }
        return candidates;
    }

    private Candidate candidate(ReclaimablePartition partition, Tracked known, long end) {
        known.thinned.keySet().removeIf(offset -> offset <= partition.logStartOffset());
        known.failedTurns.keySet().removeIf(offset -> offset <= partition.logStartOffset());
        Map<LogExtent, Range> extents = new LinkedHashMap<>();
        long after = known.lookedUpTo;
        known.lookedUpTo = 0;
        for (LogExtent it : thinnable(partition, end)) {
            if (it.endOffset() > after && it.sizeBytes() >= MIN_THINNED_BYTES) {
                extents.put(it, new Range(it.baseOffset(), it.endOffset()));
                if (extents.size() == EXTENTS_PER_PASS) {
                    known.lookedUpTo = it.endOffset();
                    break;
                }
            }
        }
        var needs = new PartitionNeeds(partition.topic(), end, List.copyOf(extents.values()));
        return new Candidate(partition, known, end, needs, extents);
    }

    /** Returns the extents below an offset that may be thinned. */
    private List<LogExtent> thinnable(ReclaimablePartition partition, long end) {
        return isFull.test(partition.topic().tenant())
                ? partition.extents().stream().filter(it -> it.endOffset() <= end).toList()
                : partition.closedExtents().stream().filter(it -> it.endOffset() < end).toList();
    }

    private void reclaim(List<Candidate> candidates) {
        candidates.removeIf(
                it ->
                        it.extents.isEmpty()
                                && it.needs.firstNeeded() <= it.partition.logStartOffset());
        if (!findOtherReaders(candidates)) {
            return;
        }
        long small = candidates.stream().filter(AcknowledgedRetention::isSmall).count();
        long turns = 1 + small / SMALL_PARTITIONS_PER_PASS;
        long turn = passNumber++ % turns;
        for (Candidate it : candidates) {
            boolean due = Math.floorMod(PartitionKey.of(it.partition).hashCode(), turns) == turn;
            if ((due || !isSmall(it)) && mayReclaim(it.partition.topic())) {
                it.partition.reclaimBelow(it.needs.firstNeeded());
                it.extents.forEach((extent, range) -> thin(it, extent, range));
            }
        }
    }

    private static boolean isSmall(Candidate candidate) {
        return candidate.partition.sizeInBytes() < SMALL_BYTES;
    }

    /** Looks for readers other than AMQP queues. Returns false if they cannot be determined now. */
    private boolean findOtherReaders(List<Candidate> candidates) {
        List<Candidate> automatic =
                candidates.stream()
                        .filter(
                                it ->
                                        RetentionMode.inForce(it.partition.topic())
                                                == RetentionMode.AUTO)
                        .toList();
        for (Candidate it : automatic) {
            if (it.needs.readByOtherProtocols()) {
                readers.notice(it.partition.topic(), "a shared subscription or consumer group");
            }
        }
        Set<Topic> searched =
                automatic.stream().map(it -> it.partition.topic()).collect(Collectors.toSet());
        long beganNanos = services.clock().nanoTime();
        boolean found = readers.findDormant(searched);
        long pauseNanos = SEARCH_SPACING * (services.clock().nanoTime() - beganNanos);
        nextPassNanos = beganNanos + Math.min(pauseNanos, MAX_SKIPPED_PASSES * periodNanos);
        return found;
    }

    /**
     * Checks for a noticed reader before the mode, because a reader is forgotten only after the
     * mode has changed.
     */
    private boolean mayReclaim(Topic topic) {
        return !closed
                && !readers.noticed(topic)
                && RetentionMode.inForce(topic) != RetentionMode.LIMITS
                && !awaitsWildcardSubscriber(topic);
    }

    /**
     * A wildcard subscriber may not have read the acknowledged messages yet. Unlike other readers,
     * it leaves the mode as it is, so that deletion resumes when it has left.
     */
    private boolean awaitsWildcardSubscriber(Topic topic) {
        TenantId tenant = topic.tenant();
        if (!services.filters().hasWildcardSubscription(tenant)) {
            suspended.remove(tenant);
            return false;
        }
        boolean waits = RetentionMode.inForce(topic) == RetentionMode.AUTO;
        if (waits && suspended.add(tenant)) {
            LOG.info(
                    "Topics of tenant '{}' with retention.mode=auto keep acknowledged messages"
                            + " while a client subscribes to a filter that begins with a wildcard",
                    tenant.name());
        }
        return waits;
    }

    /** Reads an extent again only when half of what was needed last time has been acknowledged. */
    private void thin(Candidate candidate, LogExtent extent, Range range) {
        ReclaimablePartition partition = candidate.partition;
        long end = extent.endOffset();
        long[] needed = range.needed();
        if (needed == null
                || end <= partition.logStartOffset()
                || end > candidate.needs.seenEnd()
                || 2L * needed.length > end - extent.baseOffset()
                || !mayReclaim(partition.topic())) {
            return;
        }
        Integer before = candidate.tracked.thinned.get(end);
        if (before != null && (before == 0 || needed.length > before / 2)) {
            return;
        }
        Map<Long, Integer> failedTurns = candidate.tracked.failedTurns;
        Integer turns = failedTurns.computeIfPresent(end, (_, count) -> count + 1);
        if (turns != null && Integer.bitCount(turns) > 1 && turns % MAX_RETRY_TURNS != 0) {
            return;
        }
        try {
            // As after compaction, the last batch of the log stays, so that readers reach its end.
            long[] kept = end < candidate.end ? needed : with(needed, end - 1);
            if (partition.reclaimWithin(extent, kept)) {
                candidate.tracked.thinned.put(end, needed.length);
                failedTurns.remove(end);
            }
        } catch (IOException | RuntimeException e) {
            if (failedTurns.putIfAbsent(end, 0) == null) {
                LOG.warn(
                        "Cannot delete acknowledged messages of {} below offset {}; retrying",
                        partition,
                        end,
                        e);
            }
        }
    }

    private static long[] with(long[] offsets, long last) {
        return LongStream.concat(LongStream.of(offsets), LongStream.of(last)).distinct().toArray();
    }

    @Override
    public void close() {
        closed = true;
        passes.close();
        changes.close();
    }
}
