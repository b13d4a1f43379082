// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.StoppedGroupOwners;
import io.mortise.kernel.backup.PendingReaders;
import io.mortise.kernel.delivery.lookup.PendingRange;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.kernel.partition.core.BacklogReaders.Need;
import io.mortise.kernel.partition.core.BacklogReaders.Request;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the first records that queues of every kind, stored sessions, sinks and RocketMQ's groups
 * have pending, for a backup. If the readers cannot be determined, every record counts as pending.
 * Thread-safe.
 *
 * @param backlogs the stored sessions, shared subscriptions and sinks
 */
record PendingSurvey(
        Topics topics,
        QueueRegistry queues,
        BacklogReaders backlogs,
        RunningProtocols protocols,
        Predicate<String> isInstalled,
        Readiness readiness,
        Scheduler scheduler)
        implements PendingReaders {
    private static final Logger LOG = LoggerFactory.getLogger(PendingSurvey.class);
    private static final String ROCKETMQ = "protocol-rocketmq";
    private static final String AMQP = "protocol-amqp";
    private static final long SURVEY_SECONDS = 30;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The first backup begins while the broker is still loading its readers. */
    private static final int MAX_PAUSES = 600;

    @Override
    public List<Long> firstNeeded(List<Partition> partitions) {
        try {
            awaitReaders();
            return survey(partitions);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "the backup was interrupted");
        } catch (ExecutionException
                | TimeoutException
                | CompletionException
                | IllegalStateException e) {
            LOG.warn(
                    "Cannot determine which messages are pending, so this backup takes all records"
                            + " of the topics that are not tiered, up to its limit: {}",
                    e.toString());
            return partitions.stream().map(Partition::logStartOffset).toList();
        }
    }

    private void awaitReaders() throws InterruptedException, TimeoutException {
        for (int i = 0; !readiness.hasStarted() || !readiness.areSessionsReplayed(); i++) {
            if (readiness.isStopping()) {
                throw new RefusedException(Reason.SHUTTING_DOWN, "the broker is shutting down");
            } else if (i == MAX_PAUSES) {
                throw new TimeoutException("the broker is still starting");
            }
            var over = new CountDownLatch(1);
            try (var _ = scheduler.schedule(over::countDown, PAUSE_NANOS)) {
                over.await();
            }
        }
    }

    private List<Long> survey(List<Partition> partitions)
            throws InterruptedException, ExecutionException, TimeoutException {
        // Whatever becomes visible during the survey is beyond the last stable offset.
        List<Request> requests =
                partitions.stream()
                        .map(
                                it -> {
                                    long from = it.logStartOffset();
                                    return new Request(
                                            it, from, Math.max(from, it.lastStableOffset()));
                                })
                        .toList();
        List<Need> needs = backlogs.survey(requests);
        Map<PartitionKey, PendingRange> ranges = new LinkedHashMap<>();
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            ranges.put(
                    PartitionKey.of(request.partition()),
                    new PendingRange(
                            request.partition(), request.from(), needs.get(i).offset(), false));
        }
        if (!queues.surveyAll(ranges).toCompletableFuture().get(SURVEY_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the queues are not loaded");
        }
        addStreams(ranges);
        partitions.stream()
                .map(it -> it.topic().tenant())
                .distinct()
                .forEach(
                        tenant -> {
                            requireOwners(tenant);
                            addGroups(tenant, ranges);
                        });
        return ranges.values().stream().map(PendingRange::neededFrom).toList();
    }

    /** Only their plugins know RocketMQ's groups, and which queues are streams. */
    private void requireOwners(TenantId tenant) {
        if (new StoppedGroupOwners(topics, protocols, isInstalled).in(tenant).contains(ROCKETMQ)) {
            throw new IllegalStateException("the plugin " + ROCKETMQ + " does not run");
        } else if (isInstalled.test(AMQP)
                && !protocols.with(ProtocolQueues.class).containsKey(RunningProtocols.name(AMQP))
                && !queues.all(tenant).isEmpty()) {
            throw new IllegalStateException("the plugin " + AMQP + " does not run");
        }
    }

    /** A stream's messages are all records of its topic. */
    private void addStreams(Map<PartitionKey, PendingRange> ranges) {
        for (NamedQueue queue : queues.every()) {
            TenantId tenant = queue.spec().tenant();
            String name = protocols.topicOfQueue(tenant, queue.spec().name());
            Topic topic = name == null ? null : topics.find(tenant, name);
            for (int i = 0; topic != null && i < topic.partitionCount(); i++) {
                need(ranges, topic, i, 0);
            }
        }
    }

    private void addGroups(TenantId tenant, Map<PartitionKey, PendingRange> ranges) {
        for (ConsumerGroups owner : protocols.with(ConsumerGroups.class).values()) {
            if (!owner.treatsTopicsAsQueues()) {
                continue;
            }
            for (String name : owner.groupNames(tenant).toCompletableFuture().join()) {
                Group group = RunningProtocols.findGroup(owner, tenant, name);
                if (group != null) {
                    Stream.concat(group.positions().stream(), group.starts().stream())
                            .forEach(it -> addPosition(tenant, it, ranges));
                }
            }
        }
    }

    private void addPosition(
            TenantId tenant, Position position, Map<PartitionKey, PendingRange> ranges) {
        Topic topic = topics.find(tenant, position.topic());
        if (topic != null && position.partition() < topic.partitionCount()) {
            need(ranges, topic, position.partition(), position.offset());
        }
    }

    private static void need(
            Map<PartitionKey, PendingRange> ranges, Topic topic, int index, long offset) {
        Partition partition = topic.partition(index);
        PendingRange range = partition == null ? null : ranges.get(PartitionKey.of(partition));
        if (range != null) {
            range.addUnknown(offset);
        }
    }
}
