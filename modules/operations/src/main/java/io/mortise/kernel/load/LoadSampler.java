// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.load.LoadBoard.Key;
import io.mortise.kernel.load.LoadBoard.Use;
import io.mortise.kernel.metrics.ReaderProgress;
import io.mortise.kernel.partition.AppendCounter;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.traffic.TrafficRecorder;
import io.mortise.kernel.traffic.TrafficReport;
import io.mortise.kernel.traffic.TrafficReport.TopicUse;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Fills a {@link Load} periodically. It reads counters only, and asks no log or queue to do work.
 */
public final class LoadSampler implements Registration {
    /**
     * The parts of the broker that are sampled.
     *
     * @param queues supplies the queues that operators see
     * @param connectors supplies the positions of the connectors
     */
    public record Sources(
            Topics topics,
            Supplier<? extends Collection<TenantId>> tenants,
            Supplier<List<NamedQueue>> queues,
            Supplier<List<ReaderProgress>> connectors,
            TrafficRecorder traffic) {}

    /** A queue that has messages, and those that have entered and left it since the last sample. */
    public record QueueSample(NamedQueue queue, Volume volume) {}

    private final Load load;
    private final Sources sources;
    private final Consumer<List<QueueSample>> queueObserver;
    private final Clock clock;
    private final Registration sampling;

    // Guarded by this.
    private long sampledNanos;
    private long groupsSampledNanos;
    private boolean closed;

    public LoadSampler(
            Load load,
            Sources sources,
            Consumer<List<QueueSample>> queueObserver,
            Clock clock,
            Scheduler scheduler) {
        this.queueObserver = queueObserver;
        this.load = load;
        this.sources = sources;
        this.clock = clock;
        this.sampledNanos = clock.nanoTime();
        this.groupsSampledNanos = sampledNanos;
        this.sampling =
                scheduler.repeat(
                        () -> sample(sources.connectors().get(), sources.traffic().collect()),
                        TimeUnit.MILLISECONDS.toNanos(Statistics.INTERVAL_MILLIS));
    }

    private synchronized void sample(List<ReaderProgress> connectors, List<TrafficReport> reports) {
        if (closed) {
            return;
        }
        double seconds = secondsSince(sampledNanos);
        sampledNanos = clock.nanoTime();
        sampleTopics(reports, seconds);
        load.writingConnectors().update(seconds);
        sampleQueues(seconds);
        sampleClients(reports, seconds);
        var _ = load.connectorsByTopic().update(connectors, seconds);
    }

    private double secondsSince(long nanos) {
        return Math.max(1_000_000, clock.nanoTime() - nanos) / 1e9;
    }

    /**
     * The inbound rates come from the logs, and so include connectors and the broker's own
     * messages.
     */
    private void sampleTopics(List<TrafficReport> reports, double seconds) {
        Map<Key, Use> uses = new HashMap<>();
        for (TenantId tenant : sources.tenants().get()) {
            for (Topic topic : sources.topics().all(tenant)) {
                for (int i = 0; i < topic.partitionCount(); i++) {
                    add(uses, topic, AppendCounter.take(topic.partition(i)));
                }
            }
        }
        Map<String, Long> diverted = divertedMessages(uses, reports);
        Map<TopicId, TopicTraffic> traffic = new HashMap<>();
        for (TrafficReport report : reports) {
            for (TopicUse use : report.topics()) {
                Topic topic = topicOf(use, diverted.getOrDefault(use.tenant(), 0L));
                if (topic != null) {
                    add(
                            uses,
                            topic,
                            new Volume(0, 0, use.volume().messagesOut(), use.volume().bytesOut()));
                    traffic.computeIfAbsent(
                                    topic.id(), _ -> new TopicTraffic(new ArrayList<>(1), seconds))
                            .uses()
                            .add(use);
                }
            }
        }
        load.replaceTraffic(traffic);
        load.topics().update(clock.wallMillis(), seconds, uses, this::storedBytes);
    }

    private static void add(Map<Key, Use> uses, Topic topic, Volume volume) {
        if (!volume.equals(Volume.ZERO) && !topic.internal()) {
            uses.merge(
                    new Key(topic.tenant().name(), topic.name()),
                    new Use(topic.name(), volume),
                    Use::plus);
        }
    }

    /** Returns how many more messages each tenant's catch-all topic stored than were sent to it. */
    private static Map<String, Long> divertedMessages(
            Map<Key, Use> stored, List<TrafficReport> reports) {
        Map<String, Long> surplus = new HashMap<>();
        stored.forEach(
                (key, use) -> {
                    if (key.name().equals(TopicNames.CATCH_ALL)) {
                        surplus.put(key.tenant(), use.volume().messagesIn());
                    }
                });
        reports.stream()
                .flatMap(it -> it.topics().stream())
                .filter(it -> it.topic().equals(TopicNames.CATCH_ALL))
                .forEach(it -> surplus.merge(it.tenant(), -it.volume().messagesIn(), Long::sum));
        return surplus;
    }

    /**
     * Messages for a missing topic were either refused or diverted to the catch-all topic, and the
     * meters count both. They are taken as diverted if some were delivered, or if that topic's
     * surplus covers half of them; logs and meters are not read at the same instant.
     */
    private @Nullable Topic topicOf(TopicUse use, long divertedMessages) {
        var tenant = new TenantId(use.tenant());
        Topic named = sources.topics().find(tenant, use.topic());
        boolean diverted =
                use.volume().messagesOut() > 0 || 2 * divertedMessages >= use.volume().messagesIn();
        return named == null && diverted
                ? sources.topics().find(tenant, TopicNames.CATCH_ALL)
                : named;
    }

    private long storedBytes(Key key) {
        Topic topic = sources.topics().find(new TenantId(key.tenant()), key.name());
        return topic == null
                ? LoadBoard.GONE
                : IntStream.range(0, topic.partitionCount())
                        .mapToObj(topic::partition)
                        .filter(Objects::nonNull)
                        .mapToLong(Partition::sizeInBytes)
                        .sum();
    }

    private void sampleQueues(double seconds) {
        Map<Key, Use> uses = new HashMap<>();
        Map<Key, Long> backlogs = new HashMap<>();
        List<QueueSample> samples = new ArrayList<>();
        for (NamedQueue queue : sources.queues().get()) {
            var key = new Key(queue.spec().tenant().name(), queue.spec().name());
            Volume volume = queue.takeVolume();
            long backlog = queue.estimatedBacklog();
            backlogs.put(key, backlog);
            if (backlog > 0 || !volume.equals(Volume.ZERO)) {
                uses.put(key, new Use(key.name(), volume));
            }
            if (backlog > 0) {
                samples.add(new QueueSample(queue, volume));
            }
        }
        queueObserver.accept(samples);
        load.queues()
                .update(
                        clock.wallMillis(),
                        seconds,
                        uses,
                        it -> backlogs.getOrDefault(it, LoadBoard.GONE));
    }

    private void sampleClients(List<TrafficReport> reports, double seconds) {
        Map<Key, Use> uses = new HashMap<>();
        for (TrafficReport report : reports) {
            report.clients()
                    .forEach(
                            it ->
                                    uses.merge(
                                            new Key(
                                                    it.tenant(),
                                                    Load.clientName(it.plugin(), it.address())),
                                            new Use(it.name(), it.volume()),
                                            Use::plus));
        }
        load.clients().update(clock.wallMillis(), seconds, uses, _ -> 0);
    }

    /** Takes a sample of the consumer groups, which are polled at their own interval. */
    public synchronized void sampleGroups(List<ReaderProgress> positions) {
        if (closed) {
            return;
        }
        double seconds = secondsSince(groupsSampledNanos);
        groupsSampledNanos = clock.nanoTime();
        Map<Key, Long> lags = new HashMap<>();
        positions.forEach(
                it -> lags.merge(new Key(it.tenant().name(), it.reader()), it.lag(), Long::sum));
        Set<Key> unknown = new HashSet<>();
        positions.stream()
                .filter(it -> !it.lagKnown())
                .forEach(it -> unknown.add(new Key(it.tenant().name(), it.reader())));
        load.groups()
                .update(
                        clock.wallMillis(),
                        seconds,
                        load.groupsByTopic().update(positions, seconds),
                        it -> lags.getOrDefault(it, LoadBoard.GONE),
                        unknown);
    }

    @Override
    public synchronized void close() {
        closed = true;
        sampling.close();
        List.of(load.topics(), load.queues(), load.groups(), load.clients())
                .forEach(LoadBoard::clear);
    }
}
