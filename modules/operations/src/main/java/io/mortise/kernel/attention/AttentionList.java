// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The findings of all sources, with the time since which each has lasted. Thread-safe. */
public final class AttentionList implements AutoCloseable {
    /** The limit for one kind in one tenant. The oldest findings are listed. */
    static final int MAX_PER_KIND = 100;

    /** The limit for the series of all tenants. */
    static final int MAX_SERIES = 1_000;

    private static final int MAX_LABEL_LENGTH = 255;
    private static final long STALE_SECONDS = 60;

    /** A finding, and the time of the monotonic clock at which it began. */
    public record Entry(Finding finding, long sinceNanos) {}

    private record Key(Finding.Kind kind, TenantId tenant, String name) {
        static Key of(Finding finding) {
            return new Key(finding.kind(), finding.tenant(), finding.name());
        }
    }

    private final BrokerMetrics metrics;
    private final Clock clock;
    private final List<Supplier<Stream<Finding>>> sources = new CopyOnWriteArrayList<>();
    private volatile List<Entry> entries = List.of();
    private volatile long updatedNanos;

    // Guarded by this.
    private Map<Key, Entry> known = Map.of();
    private final Map<Key, Registration> series = new HashMap<>();
    private boolean closed;

    public AttentionList(BrokerMetrics metrics, Clock clock) {
        this.metrics = metrics;
        this.clock = clock;
        this.updatedNanos = clock.nanoTime();
    }

    public void watch(Supplier<Stream<Finding>> source) {
        sources.add(source);
    }

    /** Returns the entries of all tenants by kind, and then the oldest first. */
    public List<Entry> entries() {
        return entries;
    }

    public long ageSeconds(Entry entry) {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - entry.sinceNanos());
    }

    /** Returns the time since the last update, if a source has hung or failed for a minute. */
    public OptionalLong staleSeconds() {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - updatedNanos);
        return seconds < STALE_SECONDS ? OptionalLong.empty() : OptionalLong.of(seconds);
    }

    /** Asks all sources. May block. */
    public void update() {
        update(sources.stream().flatMap(Supplier::get).toList());
    }

    private synchronized void update(List<Finding> findings) {
        if (closed) {
            return;
        }
        long now = clock.nanoTime();
        Map<Key, Entry> next = new HashMap<>();
        for (Finding finding : findings) {
            Entry before = known.get(Key.of(finding));
            long since = before == null ? now - finding.lastedNanos() : before.sinceNanos();
            next.putIfAbsent(Key.of(finding), new Entry(finding, since));
        }
        known = next;
        entries = select(next, now);
        updatedNanos = now;
        export(entries);
    }

    private List<Entry> select(Map<Key, Entry> all, long now) {
        List<Entry> sorted = new ArrayList<>(all.values());
        sorted.sort(
                Comparator.<Entry>comparingInt(it -> it.finding().kind().order())
                        .thenComparingLong(it -> it.sinceNanos() - now)
                        .thenComparing(it -> it.finding().name()));
        Map<Key, Integer> counts = new HashMap<>();
        List<Entry> listed = new ArrayList<>();
        for (Entry entry : sorted) {
            Finding finding = entry.finding();
            if (ageSeconds(entry) >= finding.kind().graceSeconds()
                    && counts.merge(new Key(finding.kind(), finding.tenant(), ""), 1, Integer::sum)
                            <= MAX_PER_KIND) {
                listed.add(entry);
            }
        }
        return List.copyOf(listed);
    }

    private void export(List<Entry> listed) {
        List<Entry> exported =
                listed.stream()
                        .filter(it -> it.finding().name().length() <= MAX_LABEL_LENGTH)
                        .limit(MAX_SERIES)
                        .toList();
        Set<Key> ended = new HashSet<>(series.keySet());
        exported.forEach(it -> ended.remove(Key.of(it.finding())));
        ended.forEach(key -> requireNonNull(series.remove(key)).close());
        exported.forEach(
                it ->
                        series.computeIfAbsent(
                                Key.of(it.finding()), key -> register(key, it.sinceNanos())));
    }

    private Registration register(Key key, long sinceNanos) {
        MeteredScope scope = metrics.scope();
        scope.gauge(
                "mortise_attention_age_seconds",
                "How long an entry of the list of what needs attention has lasted",
                () -> (clock.nanoTime() - sinceNanos) / 1e9,
                "tenant",
                key.tenant().name(),
                "kind",
                key.kind().label(),
                "name",
                key.name());
        return scope;
    }

    @Override
    public synchronized void close() {
        closed = true;
        entries = List.of();
        export(entries);
    }
}
