// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.ingest.PackPlace;
import io.mortise.kernel.journal.JournalFrames.LedgerOffset;
import io.mortise.kernel.journal.JournalFrames.PutPack;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;

/**
 * Puts a broker node's packs into the journal groups in turn, except for those that lag behind the
 * others. A put that fails or stalls goes to another leader, and the first commit counts.
 * Thread-safe; the puts are confined to the event loop of the connections.
 */
final class GroupPuts implements PackPlace {
    private static final int PUTS_PER_GROUP = 4;
    private static final int MAX_PACK_BYTES = 1 << 20;
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A group lags if its puts take this many times as long as another's, and the margin more. */
    private static final int LAG_FACTOR = 4;

    private static final long LAG_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Put {
        final byte[] content;
        final CompletableFuture<PackId> result = new CompletableFuture<>();
        final List<NodeConnection> tried = new ArrayList<>(1);
        final List<NodeConnection> awaited = new ArrayList<>(1);

        Put(byte[] content) {
            this.content = content;
        }
    }

    private final KnownGroups groups;
    private final GroupConnections connections;
    private final RemoteAccess access;
    private final Clock clock;
    private final Metrics metrics;
    private final Map<Integer, Registration> gauges = new HashMap<>();
    private final Set<Put> pending = new LinkedHashSet<>();

    /** The leader of each active group that takes packs. */
    private volatile List<NodeConnection> leaders = List.of();

    private volatile long pausedUntilNanos;
    private long nextProbeNanos;
    private int turn;

    GroupPuts(
            KnownGroups groups,
            GroupConnections connections,
            RemoteAccess access,
            Clock clock,
            Metrics metrics) {
        this.metrics = metrics;
        this.groups = groups;
        this.connections = connections;
        this.access = access;
        this.clock = clock;
        this.pausedUntilNanos = clock.nanoTime();
        this.nextProbeNanos = pausedUntilNanos;
        connections.onChange(this::review);
    }

    @Override
    public boolean isReady() {
        return !leaders.isEmpty() && groups.epoch() > 0 && clock.nanoTime() - pausedUntilNanos >= 0;
    }

    @Override
    public int maxPuts() {
        return PUTS_PER_GROUP * Math.max(1, leaders.size());
    }

    @Override
    public int maxPackBytes() {
        return MAX_PACK_BYTES;
    }

    @Override
    public long lingerNanos(boolean idle) {
        return idle ? 0 : LINGER_NANOS;
    }

    @Override
    public void failed(String why) {
        pausedUntilNanos = clock.nanoTime() + PAUSE_NANOS;
    }

    @Override
    public CompletionStage<PackId> put(byte[] content) {
        var put = new Put(content);
        connections
                .loop()
                .execute(
                        () -> {
                            pending.add(put);
                            advance(put);
                            probe(put);
                        });
        return put.result;
    }

    private void review() {
        Map<Integer, NodeConnection> byGroup = new TreeMap<>();
        for (NodeConnection node : connections.all()) {
            if (node.term() > 0 && groups.isActive(node.group())) {
                byGroup.merge(
                        node.group(),
                        node,
                        BinaryOperator.maxBy(Comparator.comparingLong(NodeConnection::term)));
            }
        }
        leaders = List.copyOf(byGroup.values());
        byGroup.keySet().forEach(group -> gauges.computeIfAbsent(group, this::addGauge));
        for (int group : List.copyOf(gauges.keySet())) {
            if (!groups.isActive(group)) {
                requireNonNull(gauges.remove(group)).close();
            }
        }
        List.copyOf(pending).forEach(this::advance);
    }

    private Registration addGauge(int group) {
        return metrics.gauge(
                "mortise_journal_put_seconds",
                "Recent duration of this broker node's puts into a journal group",
                () ->
                        leaders.stream()
                                        .filter(it -> it.group() == group)
                                        .mapToLong(it -> it.putLatency.nanos())
                                        .sum()
                                / 1e9,
                "group",
                Integer.toString(group));
    }

    /** Returns the latency above which a leader lags. */
    private long lagNanos() {
        return leaders.stream()
                .filter(it -> !it.isSlow())
                .mapToLong(it -> it.putLatency.nanos())
                .filter(it -> it > 0)
                .map(it -> LAG_FACTOR * it + LAG_MARGIN_NANOS)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Gives the lagging leaders a copy of a pack now and then, to see them recover. */
    private void probe(Put put) {
        if (clock.nanoTime() - nextProbeNanos < 0) {
            return;
        }
        nextProbeNanos = clock.nanoTime() + PROBE_NANOS;
        long lagNanos = lagNanos();
        for (NodeConnection node : leaders) {
            if (node.putLatency.nanos() > lagNanos && node.puts == 0 && !put.tried.contains(node)) {
                send(put, node);
            }
        }
    }

    /** Begins another attempt or gives up, unless a leader is making progress with the put. */
    private void advance(Put put) {
        if (!pending.contains(put)
                || put.awaited.stream().anyMatch(it -> leaders.contains(it) && !it.isSlow())) {
            return;
        }
        boolean mayYetCommit = put.awaited.stream().anyMatch(leaders::contains);
        NodeConnection next = choose(put);
        if (next != null && !(mayYetCommit && next.isSlow())) {
            send(put, next);
        } else if (!mayYetCommit) {
            pending.remove(put);
            put.result.completeExceptionally(new IOException("no journal group takes the pack"));
        }
    }

    /** Returns the next leader in turn, and skips those that stall, lag or are busy if possible. */
    private @Nullable NodeConnection choose(Put put) {
        List<NodeConnection> candidates = new ArrayList<>(leaders);
        Collections.rotate(candidates, turn++);
        long lagNanos = lagNanos();
        return candidates.stream()
                .filter(it -> !put.tried.contains(it))
                .min(
                        Comparator.comparing(NodeConnection::isSlow)
                                .thenComparing(it -> it.putLatency.nanos() > lagNanos)
                                .thenComparing(it -> it.puts >= PUTS_PER_GROUP))
                .orElse(null);
    }

    private void send(Put put, NodeConnection node) {
        long epoch = groups.epoch();
        long startNanos = clock.nanoTime();
        put.tried.add(node);
        put.awaited.add(node);
        node.puts++;
        node.call(
                new PutPack(epoch, Unpooled.wrappedBuffer(put.content)),
                (body, refusal) -> {
                    node.puts--;
                    put.awaited.remove(node);
                    if (refusal != null) {
                        advance(put);
                        return;
                    }
                    node.putLatency.record(startNanos);
                    if (pending.remove(put)) {
                        var pack =
                                new PackId(node.group(), epoch, LedgerOffset.read(body).offset());
                        access.cache(pack, put.content);
                        put.result.complete(pack);
                    }
                });
    }
}
