// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.load.LoadSampler.QueueSample;
import io.mortise.kernel.node.Finding;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the queues that grow, whose consumers finish nothing, or whose messages keep returning. One
 * thread at a time updates it, and any thread may read it.
 */
public final class QueueTrends {
    private static final Finding.Kind STUCK =
            new Finding.Kind(
                    50, "queue-stuck", 0, "Restart the consumer that has been silent for longest");
    private static final Finding.Kind RETURNING =
            new Finding.Kind(
                    60,
                    "messages-returning",
                    0,
                    "Correct the consumer, or set a delivery limit and a dead letter exchange");
    private static final Finding.Kind GROWING =
            new Finding.Kind(
                    70,
                    "queue-growing",
                    0,
                    "Start more consumers, or use 'mortise queue move' or 'mortise queue purge'");

    private record QueueName(TenantId tenant, String name) {}

    private final RunningProtocols protocols;
    private final Clock clock;
    private Map<NamedQueue, QueueTrend> trends = Map.of();
    private volatile List<Finding> findings = List.of();
    private volatile Set<QueueName> stuck = Set.of();

    public QueueTrends(RunningProtocols protocols, Clock clock) {
        this.protocols = protocols;
        this.clock = clock;
    }

    public Stream<Finding> findings() {
        return findings.stream();
    }

    public boolean isStuck(TenantId tenant, String queue) {
        return stuck.contains(new QueueName(tenant, queue));
    }

    /** Takes a sample of all queues that have messages. */
    public void update(List<QueueSample> samples) {
        long now = clock.nanoTime();
        Map<NamedQueue, QueueTrend> next = new HashMap<>();
        List<Finding> found = new ArrayList<>();
        Set<QueueName> stuckNow = new HashSet<>();
        for (QueueSample sample : samples) {
            NamedQueue queue = sample.queue();
            NamedQueue.Estimates counts = queue.estimates();
            QueueTrend trend = trends.get(queue);
            trend = trend == null ? new QueueTrend(counts, now) : trend;
            trend.add(counts, sample.volume(), now);
            next.put(queue, trend);
            if (trend.returningNanos(now) >= 0) {
                found.add(
                        finding(
                                RETURNING,
                                queue,
                                "a message has been returned five times or more",
                                trend.returningNanos(now)));
            } else if (trend.stuckNanos(now) >= 0) {
                stuckNow.add(new QueueName(queue.spec().tenant(), queue.spec().name()));
                found.add(
                        finding(
                                STUCK,
                                queue,
                                "its consumers hold %d messages and finish none; %d more wait"
                                        .formatted(counts.inFlight(), counts.ready()),
                                trend.stuckNanos(now)));
            } else if (trend.growingNanos(now) >= 0 && !isDelayQueue(queue, counts)) {
                found.add(
                        finding(
                                GROWING,
                                queue,
                                "messages arrive faster than they are consumed; %d wait"
                                        .formatted(counts.ready()),
                                trend.growingNanos(now)));
            }
        }
        trends = next;
        findings = found;
        stuck = stuckNow;
    }

    /** Returns true for a queue whose messages wait to expire into a dead letter exchange. */
    private static boolean isDelayQueue(NamedQueue queue, NamedQueue.Estimates counts) {
        QueueOptions options = queue.spec().options();
        return options.messageTtlMillis() >= 0 && options.keepsDead() && counts.inFlight() == 0;
    }

    private Finding finding(Finding.Kind kind, NamedQueue queue, String cause, long lastedNanos) {
        String name = queue.spec().name();
        return new Finding(
                kind,
                queue.spec().tenant(),
                name,
                cause,
                Finding.link("queues", name),
                lastedNanos,
                call -> AdministeredQueue.isVisible(call, queue, protocols));
    }
}
