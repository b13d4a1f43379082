// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.traffic.Rates;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * The current rates of all resources of one kind, and the histories of the busiest and the recently
 * viewed ones. Thread-safe.
 */
public final class LoadBoard {
    static final int MAX_BUSIEST = 100;
    static final int MAX_VIEWED = 50;

    /** Fifteen minutes at the usual interval. */
    static final int MAX_POINTS = 180;

    /** The size of a resource that no longer exists. */
    static final long GONE = -1;

    private static final int MAX_LABEL_LENGTH = 255;

    /** Halves the score of an idle resource in about a minute. */
    private static final double DECAY = 0.95;

    /** A backlog scores as the rate that would clear it in this time. */
    private static final double BACKLOG_SECONDS = 60;

    record Key(String tenant, String name) {}

    /**
     * The activity of one resource in one interval.
     *
     * @param label its name in Prometheus
     */
    record Use(String label, Volume volume) {
        Use plus(Use other) {
            return new Use(label, volume.plus(other.volume));
        }
    }

    /**
     * One sample. The components are members of the HTTP API.
     *
     * @param size the stored bytes of a topic, the backlog of a queue or the lag of a group
     * @param sizeKnown false if the size is only a lower bound
     */
    public record Point(long time, Rates rates, long size, boolean sizeKnown) {}

    private record Candidate(Key key, String label, double score) {}

    private final LoadKind kind;
    private final BrokerMetrics metrics;
    private volatile Map<Key, Rates> current = Map.of();

    // Guarded by this.
    private final Map<Key, Tracked> busiest = new HashMap<>();
    private final LinkedHashMap<Key, Tracked> viewed = new LinkedHashMap<>(16, 0.75f, true);

    LoadBoard(LoadKind kind, BrokerMetrics metrics) {
        this.kind = kind;
        this.metrics = metrics;
    }

    /** Returns the rates of the last interval. */
    public Rates rates(TenantId tenant, String name) {
        return current.getOrDefault(new Key(tenant.name(), name), Rates.ZERO);
    }

    /** Returns the samples of a resource, oldest first. Its history begins now if it has none. */
    public synchronized List<Point> history(TenantId tenant, String name) {
        var key = new Key(tenant.name(), name);
        Tracked tracked = busiest.get(key);
        if (tracked == null) {
            tracked = viewed.computeIfAbsent(key, _ -> new Tracked());
            if (viewed.size() > MAX_VIEWED) {
                viewed.pollFirstEntry();
            }
        }
        return List.copyOf(tracked.points);
    }

    /** Adds a sample in which all sizes are known. */
    void update(long wallMillis, double seconds, Map<Key, Use> uses, ToLongFunction<Key> sizes) {
        update(wallMillis, seconds, uses, sizes, Set.of());
    }

    /**
     * Adds a sample.
     *
     * @param uses the resources that were active or have a backlog
     * @param sizes returns the size of a resource, or {@link #GONE}
     * @param unknown the resources whose size is only a lower bound
     */
    synchronized void update(
            long wallMillis,
            double seconds,
            Map<Key, Use> uses,
            ToLongFunction<Key> sizes,
            Set<Key> unknown) {
        Map<Key, Rates> rates = new HashMap<>();
        var candidates = new PriorityQueue<Candidate>(Comparator.comparingDouble(Candidate::score));
        busiest.values().forEach(it -> it.score *= DECAY);
        uses.forEach(
                (key, use) -> {
                    Rates own = Rates.of(use.volume(), seconds);
                    if (!own.equals(Rates.ZERO)) {
                        rates.put(key, own);
                    }
                    double score =
                            own.messagesIn()
                                    + own.messagesOut()
                                    + (kind.hasBacklog()
                                            ? sizes.applyAsLong(key) / BACKLOG_SECONDS
                                            : 0);
                    Tracked tracked = busiest.get(key);
                    if (tracked != null) {
                        tracked.score = Math.max(tracked.score, score);
                    } else if (score > 0) {
                        candidates.add(new Candidate(key, use.label(), score));
                        if (candidates.size() > MAX_BUSIEST) {
                            candidates.remove();
                        }
                    }
                });
        current = rates;
        candidates.stream()
                .sorted(Comparator.comparingDouble(Candidate::score).reversed())
                .forEach(this::admit);
        for (Map<Key, Tracked> tracked : List.of(busiest, viewed)) {
            tracked.entrySet()
                    .removeIf(
                            it -> {
                                Key key = it.getKey();
                                var point =
                                        new Point(
                                                wallMillis,
                                                rates.getOrDefault(key, Rates.ZERO),
                                                sizes.applyAsLong(key),
                                                !unknown.contains(key));
                                return !it.getValue().add(key, point, uses.get(key));
                            });
        }
    }

    /**
     * A newcomer needs twice the lowest score, so that similar resources do not displace each
     * other.
     */
    private void admit(Candidate candidate) {
        if (busiest.size() == MAX_BUSIEST) {
            var lowest =
                    Collections.min(
                            busiest.entrySet(),
                            Comparator.comparingDouble(it -> it.getValue().score));
            if (candidate.score() <= 2 * lowest.getValue().score) {
                return;
            }
            lowest.getValue().series.close();
            busiest.remove(lowest.getKey());
        }
        Tracked tracked =
                Objects.requireNonNullElseGet(viewed.remove(candidate.key()), Tracked::new);
        tracked.score = candidate.score();
        tracked.label = candidate.label().length() <= MAX_LABEL_LENGTH ? candidate.label() : null;
        busiest.put(candidate.key(), tracked);
    }

    /** Removes the series and the histories. */
    synchronized void clear() {
        busiest.values().forEach(it -> it.series.close());
        busiest.clear();
        viewed.clear();
    }

    /** The history and the series of one resource. */
    private final class Tracked {
        private final Deque<Point> points = new ArrayDeque<>();
        private final MeteredScope series = metrics.scope();

        /** Null if the resource gets no series. */
        private @Nullable String label;

        private @Nullable Consumer<Volume> counters;
        private double score;
        private int idleSamples;
        private volatile long size;

        /**
         * Returns false if the resource is gone. A client counts as gone when its history is all
         * idle.
         */
        boolean add(Key key, Point point, @Nullable Use use) {
            idleSamples = use == null ? idleSamples + 1 : 0;
            if (point.size() == GONE || kind == LoadKind.CLIENT && idleSamples > MAX_POINTS) {
                series.close();
                return false;
            }
            size = point.size();
            if (use != null && label != null && points.size() >= kind.samplesBeforeSeries()) {
                if (counters == null) {
                    counters = kind.register(series, key.tenant(), label, () -> (double) size);
                }
                counters.accept(use.volume());
            }
            if (points.size() == MAX_POINTS) {
                points.removeFirst();
            }
            points.add(point);
            return true;
        }
    }
}
