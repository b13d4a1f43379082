// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.settings.WritePath;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Visits the tiered partitions that have work, several at a time, and then moves their local start
 * offsets. Claims are made between two rounds, when no upload is in progress.
 */
final class Rounds {
    private static final int MAX_VISITS = 16;

    /** A visit that waits for a rewrite needs little of this node, so this many count as one. */
    private static final int REWRITES_PER_VISIT = 16;

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Claims claims;
    private final Garbage garbage;
    private final Rewrites rewrites;
    private final ColdCompactor compactor;
    private volatile Map<TieredLog, PartitionTask> partitions = Map.of();
    private volatile @Nullable String unshared;
    private volatile @Nullable LostRecords lost;
    private volatile Set<WritePath> rewritesBehind = Set.of();
    private int objectBytes = Integer.MAX_VALUE;
    private MonitoredStore.@Nullable Attachment attachment;
    private long nextCheckNanos;
    private boolean flushDue;
    private boolean worked;

    Rounds(TierEnvironment environment, Claims claims, Garbage garbage, Rewrites rewrites) {
        this.rewrites = rewrites;
        this.environment = environment;
        this.access = environment.access();
        this.claims = claims;
        this.garbage = garbage;
        this.compactor = new ColdCompactor(environment);
        this.nextCheckNanos = environment.clock().nanoTime();
    }

    /** Returns the tasks of the last round. Thread-safe. */
    Collection<PartitionTask> partitions() {
        return partitions.values();
    }

    /** Returns why the local disks of a cluster keep uploaded records, or null. Thread-safe. */
    @Nullable String unshared() {
        return unshared;
    }

    /** Returns why a partition is not uploaded or compacted, or null. Thread-safe. */
    @Nullable String problem() {
        return partitions().stream()
                .map(PartitionTask::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(compactor.problem());
    }

    /**
     * Has the next round verify all objects again before their local copies go. Call it between two
     * rounds.
     */
    void forgetPartitions() {
        partitions = Map.of();
    }

    /** Sets the receiver of the records that later rounds give up, or null to give up none. */
    void skipLost(@Nullable LostRecords receiver) {
        lost = receiver;
    }

    /**
     * Returns true if uploads of a path's stubs that succeed have been due for more than a cycle.
     * Thread-safe.
     */
    boolean areRewritesBehind(WritePath path) {
        return rewritesBehind.contains(path);
    }

    void requestFlush() {
        flushDue = true;
    }

    boolean isFlushed() {
        return !flushDue && partitions().stream().allMatch(PartitionTask::isFlushed);
    }

    /** Returns true if the last round had work, so that the next one should follow at once. */
    boolean worked() {
        return worked || compactor.worked();
    }

    CompletionStage<?> run() throws IOException {
        worked = false;
        if (!Objects.equals(attachment, access.store().attachment())) {
            attachment = access.store().attachment();
            forgetPartitions();
        }
        if (claims.held() != null) {
            objectBytes = access.tier().objectBytes();
        }
        long now = environment.clock().nanoTime();
        boolean check = now - nextCheckNanos >= 0;
        if (check) {
            nextCheckNanos = now + environment.options().retentionNanos();
        }
        Map<TieredLog, PartitionTask> current = new LinkedHashMap<>();

        for (TieredLog log : environment.logs().tieredLogs()) {
            PartitionTask known = partitions.get(log);
            PartitionTask task =
                    known == null
                            ? new PartitionTask(log, environment, claims, garbage, rewrites)
                            : known;
            current.put(log, task);
            if (flushDue) {
                task.requestFlush(objectBytes);
            } else if (check) {
                task.requestCheck();
            }
        }
        if (current.values().stream().anyMatch(it -> it.isRewriteDue(objectBytes))) {
            current.values().forEach(it -> it.joinRewrites(objectBytes));
        }
        var visits =
                new Visits(
                        current.values().stream().filter(it -> it.hasWork(objectBytes)).toList());
        worked = !visits.waiting.isEmpty();
        rewritesBehind =
                visits.waiting.stream()
                        .filter(
                                it ->
                                        it.isRewriteDue(objectBytes)
                                                && now - it.caughtUpNanos()
                                                        > environment.cycleNanos())
                        .map(it -> it.log.info().tierSettings().writePath())
                        .collect(Collectors.toSet());
        flushDue = false;
        partitions = current;
        return environment
                .tasks()
                .inOrder(
                        visits::startMore,
                        this::evict,
                        () ->
                                compactor.step(
                                        claims.held() == null ? List.of() : current.values(),
                                        objectBytes));
    }

    /** The visits of one round, within the limits of their number and memory. */
    private final class Visits {
        final Deque<PartitionTask> waiting = new ArrayDeque<>();
        private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
        private final PartitionTask.Step step;
        private int running;
        private long bytes;

        Visits(List<PartitionTask> due) {
            Map<Boolean, List<PartitionTask>> byStubs =
                    due.stream()
                            .collect(Collectors.partitioningBy(it -> it.isRewriteDue(objectBytes)));
            List<PartitionTask> withStubs = requireNonNull(byStubs.get(true));
            waiting.addAll(byStubs.get(false));
            withStubs.stream()
                    .sorted(Comparator.comparing(PartitionTask::key, Rewrite.PACK_ORDER))
                    .forEach(waiting::add);
            // Many partitions upload about one object each, so that one request has several.
            int partitions = Math.max(1, withStubs.size());
            this.step =
                    new PartitionTask.Step(
                            Math.clamp(
                                    objectBytes + objectBytes / 4L,
                                    environment.uploadBytes() / partitions,
                                    environment.uploadBytes()),
                            rewrites.maxLargeBytes() / partitions);
        }

        synchronized CompletionStage<?> startMore() {
            while (!waiting.isEmpty() && running < MAX_VISITS * REWRITES_PER_VISIT) {
                int needed = waiting.getFirst().uploadBytes(objectBytes);
                if (bytes + needed > environment.uploadBytes()) {
                    break;
                }
                boolean rewrite = waiting.getFirst().isRewriteDue(objectBytes);
                int weight = rewrite ? 1 : REWRITES_PER_VISIT;
                running += weight;
                bytes += needed;
                var _ =
                        waiting.removeFirst()
                                .visit(objectBytes, needed, step, lost)
                                .thenRunAsync(
                                        () -> ended(weight, needed),
                                        environment.scheduler()::execute)
                                .exceptionally(
                                        failure -> {
                                            finished.completeExceptionally(failure);
                                            return null;
                                        });
            }
            if (running == 0) {
                finished.complete(true);
            }
            return finished;
        }

        private synchronized void ended(int weight, int released) {
            running -= weight;
            bytes -= released;
            startMore();
        }
    }

    private CompletionStage<?> evict() throws IOException {
        if (claims.held() == null) {
            return Tasks.done();
        }
        Map<Integer, Long> voters = environment.owner().epochsOfVoters();
        if (!voters.isEmpty() && !RemoteClaims.of(access.metadata().image()).shared()) {
            return share(voters);
        }
        unshared = null;
        Map<TieredLog, Long> ends = new LinkedHashMap<>();
        for (PartitionTask task : partitions()) {
            long end = task.evictableEnd();
            if (end > task.log.info().remoteRoot().localStart()) {
                ends.put(task.log, end);
            }
        }
        if (ends.isEmpty()) {
            return Tasks.done();
        }
        claims.verify();
        claims.requireHeld(); // The objects were confirmed in the store that the claim was put in.
        return access.metadata()
                .change(
                        image -> {
                            List<MetadataRecord> records = new ArrayList<>();
                            ends.forEach(
                                    (log, end) ->
                                            records.addAll(
                                                    RemoteAccess.records(
                                                            image,
                                                            log.info().logId(),
                                                            root ->
                                                                    log.info()
                                                                                    .tierSettings()
                                                                                    .uploads()
                                                                            ? root
                                                                                    .advanceLocalStart(
                                                                                            end)
                                                                            : root)));
                            return new Metadata.Change<>(records, true);
                        })
                .thenRunAsync(
                        () -> ends.keySet().forEach(log -> log.local().deleteUploaded()),
                        environment.scheduler()::execute);
    }

    /** Equal settings may name a local directory on each node, which would hold the only copy. */
    private CompletionStage<?> share(Map<Integer, Long> voters) {
        unshared =
                voters.entrySet().stream()
                        .filter(it -> it.getValue() < claims.firstEpoch())
                        .map(
                                it ->
                                        "uploaded records stay on the local disks until node %d has seen the same store"
                                                .formatted(it.getKey()))
                        .findFirst()
                        .orElse(null);
        return unshared == null ? claims.markShared() : Tasks.done();
    }
}
