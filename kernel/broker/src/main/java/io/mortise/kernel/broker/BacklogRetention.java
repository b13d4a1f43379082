// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.delivery.lookup.PendingRange;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.node.Finding;
import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.session.SessionSurvey;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the logs what stored sessions, shared subscriptions and sinks have pending, and reports the
 * topics that could not keep it. Thread-safe.
 */
final class BacklogRetention implements BacklogReaders {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogRetention.class);

    /** The most that a topic keeps only because a reader has it pending. */
    private static final long LIMIT_BYTES = 1L << 30;

    private static final long LISTED_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long SURVEY_SECONDS = 30;
    private static final Finding.Kind DROPPED =
            new Finding.Kind(
                    25,
                    "backlog-dropped",
                    0,
                    "Delete abandoned sessions and sinks, free disk space, or set a longer"
                            + " retention.ms or min.compaction.lag.ms");

    private static final Finding.Kind NEAR_LIMIT =
            new Finding.Kind(
                    26,
                    "backlog-near-limit",
                    0,
                    "Let the sessions and sinks catch up, delete abandoned ones, or set a longer"
                            + " retention.ms or min.compaction.lag.ms");

    /** The time after which a near-limit warning expires unless a retention check renews it. */
    private static final long NEAR_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Topics topics;
    private final SessionRegistry sessions;
    private final QueueRegistry queues;
    private final Predicate<TenantId> isFull;
    private final Clock clock;
    private final Metrics.Counter droppedOffsets;
    private final Map<TopicId, Loss> losses = new ConcurrentHashMap<>();
    private final Map<TopicId, Period> nearLimit = new ConcurrentHashMap<>();

    /** Null until the node's services have added their readers. */
    private volatile @Nullable List<TopicReaders> otherReaders;

    /** The offsets that a topic has given up, with the times of the first and the last loss. */
    private record Loss(long offsets, long firstNanos, long lastNanos) {
        Loss plus(Loss later) {
            return new Loss(offsets + later.offsets, firstNanos, later.lastNanos);
        }
    }

    /** The times of the first and the last check that found a topic near its limit. */
    private record Period(long firstNanos, long lastNanos) {}

    BacklogRetention(
            Topics topics,
            SessionRegistry sessions,
            QueueRegistry queues,
            Predicate<TenantId> isFull,
            Clock clock,
            Metrics metrics) {
        this.topics = topics;
        this.sessions = sessions;
        this.queues = queues;
        this.isFull = isFull;
        this.clock = clock;
        this.droppedOffsets =
                metrics.counter(
                        "mortise_partition_backlog_dropped_offsets_total",
                        "Offsets that retention or compaction stopped sparing although sessions or"
                                + " sinks had some of them pending");
    }

    /** Completes the readers. Until then, a survey releases no record. */
    void include(List<TopicReaders> readers) {
        otherReaders = readers;
    }

    /** A tenant at its quota of stored bytes is refused writes, as with a full disk. */
    @Override
    public long limitBytes(Topic topic) {
        return isFull.test(topic.tenant()) ? 0 : LIMIT_BYTES;
    }

    @Override
    public List<Need> survey(List<Request> requests) {
        List<PendingRange> ranges = requests.stream().map(BacklogRetention::range).toList();
        surveyOthers(ranges);
        // A QoS 2 message moves from a group to a session, so the groups come first.
        surveyGroups(ranges);
        SessionSurvey.run(sessions, ranges);
        return ranges.stream().map(it -> new Need(it.neededFrom(), it.hasPending())).toList();
    }

    private static PendingRange range(Request request) {
        boolean hasTransactions =
                request.partition() instanceof TransactionalPartition log
                        && log.markersBetween(request.from(), log.highWatermark()) > 0;
        return new PendingRange(
                request.partition(), request.from(), request.end(), hasTransactions);
    }

    private void surveyOthers(List<PendingRange> ranges) {
        List<TopicReaders> kinds = otherReaders;
        if (kinds == null) {
            ranges.forEach(it -> it.addUnknown(it.from()));
            return;
        }
        List<Partition> partitions = ranges.stream().map(PendingRange::partition).toList();
        for (TopicReaders readers : kinds) {
            Map<Partition, Long> offsets = readers.firstPending(partitions);
            for (PendingRange range : ranges) {
                Long first = offsets.get(range.partition());
                if (first != null) {
                    range.addPending(Math.max(first, range.from()));
                }
            }
        }
    }

    private void surveyGroups(List<PendingRange> ranges) {
        Map<PartitionKey, PendingRange> byPartition =
                ranges.stream()
                        .collect(Collectors.toMap(it -> PartitionKey.of(it.partition()), it -> it));
        try {
            queues.surveyGroups(byPartition)
                    .toCompletableFuture()
                    .get(SURVEY_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the survey was interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the queues of shared subscriptions did not answer", e);
        }
    }

    @Override
    public void overtaken(Partition partition, long from, long end) {
        long now = clock.nanoTime();
        forgetOldLosses(now);
        droppedOffsets.add(end - from);
        var loss = new Loss(end - from, now, now);
        if (losses.merge(partition.topic().id(), loss, Loss::plus).equals(loss)) {
            LOG.warn(
                    "{} no longer keeps the offsets from {} to {} for sessions or sinks that have"
                        + " some of them pending, because their backlog exceeds its limit or space"
                        + " is short. {}",
                    partition,
                    from,
                    end - 1,
                    DROPPED.remedy());
        }
    }

    @Override
    public void nearLimit(Partition partition) {
        long now = clock.nanoTime();
        nearLimit.values().removeIf(it -> now - it.lastNanos > NEAR_LIMIT_NANOS);
        nearLimit.merge(
                partition.topic().id(),
                new Period(now, now),
                (known, _) -> new Period(known.firstNanos, now));
    }

    private void forgetOldLosses(long nowNanos) {
        losses.entrySet()
                .removeIf(
                        it ->
                                nowNanos - it.getValue().lastNanos > LISTED_NANOS
                                        || topics.find(it.getKey()) == null);
    }

    /**
     * Returns the topics that have given up pending records during the last day, and those that are
     * about to.
     */
    Stream<Finding> findings() {
        long now = clock.nanoTime();
        forgetOldLosses(now);
        Stream.Builder<Finding> found = Stream.builder();
        losses.forEach(
                (id, loss) -> {
                    String text =
                            "sessions or sinks may have lost messages in %d offsets, because their backlog exceeded its limit or space was short"
                                    .formatted(loss.offsets);
                    finding(DROPPED, id, text, now - loss.firstNanos).forEach(found);
                });
        nearLimit.forEach(
                (id, period) -> {
                    if (now - period.lastNanos <= NEAR_LIMIT_NANOS && !losses.containsKey(id)) {
                        String text =
                                "old messages are kept only for sessions or sinks, whose backlog"
                                        + " exceeds half of its limit. At the limit, they lose the"
                                        + " oldest messages";
                        finding(NEAR_LIMIT, id, text, now - period.firstNanos).forEach(found);
                    }
                });
        return found.build();
    }

    /** Returns the finding about a topic, or none if the topic was deleted. */
    private Stream<Finding> finding(Finding.Kind kind, TopicId id, String text, long ageNanos) {
        Topic topic = topics.find(id);
        return topic == null
                ? Stream.empty()
                : Stream.of(
                        new Finding(
                                kind,
                                topic.tenant(),
                                topic.name(),
                                text,
                                Finding.link("topics", topic.name()),
                                ageNanos,
                                call ->
                                        call.allows(
                                                Operation.DESCRIBE,
                                                ResourceType.TOPIC,
                                                topic.name())));
    }
}
