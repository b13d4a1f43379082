// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes the packs of ended epochs once no log reads from them. A cycle notes the end of each
 * log's last stub as its mark. Every stub of such a pack is below a mark, so the packs can go when
 * all committed local starts have reached the marks. Journal groups follow the committed bound. One
 * cycle at a time takes the steps. The queries are thread-safe.
 */
final class PackDeletion {
    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final PackAdmission admission;
    private final Map<TieredLog, Long> marks = new LinkedHashMap<>();

    /** The epoch below which the marks cover all stubs, or 0 if there are no marks. */
    private long bound;

    private @Nullable String unmarked;
    private volatile @Nullable String obstacle;
    private volatile long obstacleNanos;

    PackDeletion(TierEnvironment environment, PackAdmission admission) {
        this.environment = environment;
        this.access = environment.access();
        this.admission = admission;
    }

    /** Returns true if a cycle has packs to delete, or records to move. */
    boolean isDue() {
        return admission.packsMayRemain.get()
                || admission.mayGroupsHavePacksBelow(Long.MAX_VALUE)
                || environment.logs().tieredLogs().stream()
                        .anyMatch(it -> it.rewriteEnd() > it.info().remoteRoot().localStart());
    }

    /**
     * Notes new marks unless the last ones are still to be reached. Under load, newer ones might
     * never be.
     */
    void mark() {
        if (bound > 0) {
            return;
        }
        long epoch = admission.raiseFloor();
        marks.clear();
        unmarked = markAll();
        bound = unmarked == null ? epoch : 0;
    }

    /**
     * Returns why the stubs of a log are unknown, or null. Its settings say nothing about earlier
     * appends.
     */
    private @Nullable String markAll() {
        List<DamagedRange> damaged = environment.logs().damaged();
        for (TopicEntry topic : access.metadata().image().topics().values()) {
            for (int i = 0; !topic.internal() && i < topic.partitions().size(); i++) {
                Partition partition =
                        environment.logs().find(new LogId(topic.tenant(), topic.id(), i, 0, 0));
                if (partition == null || !TieredLog.of(partition).isOpen()) {
                    return "topic '" + topic.name() + "' partition " + i + " is not open";
                }
                TieredLog log = TieredLog.of(partition);
                if (damaged.stream()
                        .anyMatch(
                                it ->
                                        it.log().equals(partition.logId())
                                                && it.to() > partition.localStartOffset())) {
                    return log + " is damaged";
                }
                if (log.info().stubEnd() > 0) {
                    marks.put(log, log.info().stubEnd());
                }
            }
        }
        return null;
    }

    /** Deletes the packs that the roots of a claim no longer need. Blocks. */
    CompletionStage<?> sweep(Sweep sweep, Claims.Claim claim) throws IOException {
        String blocker = bound == 0 ? unmarked : findUnreached(claim.image());
        long end = blocker == null ? bound : 0;
        PackEpochs epochs = PackEpochs.of(access.metadata().image());
        List<PackEpochs.Period> spared =
                PackEpochs.spared(access.metadata().image(), environment.clock().wallMillis());
        var remaining = new AtomicBoolean();
        var advances =
                new AtomicBoolean(
                        end > epochs.neededFrom() && admission.mayGroupsHavePacksBelow(end));
        admission.packsMayRemain.set(false);
        sweep.deletePacks(
                epoch -> {
                    remaining.compareAndSet(false, epoch >= end);
                    advances.compareAndSet(false, epoch >= epochs.neededFrom() && epoch < end);
                    return epoch < end && spared.stream().noneMatch(it -> it.contains(epoch));
                });
        admission.packsMayRemain.compareAndSet(false, remaining.get());
        obstacleNanos = obstacle == null ? environment.clock().nanoTime() : obstacleNanos;
        obstacle =
                remaining.get() || admission.mayGroupsHavePacksBelow(Long.MAX_VALUE)
                        ? blocker
                        : null;
        bound = blocker == null ? 0 : bound;
        return advances.get()
                ? access.metadata()
                        .change(
                                image ->
                                        Metadata.Change.of(
                                                List.of(
                                                        new PackEpochs(
                                                                        end,
                                                                        PackEpochs.of(image)
                                                                                .periods())
                                                                .toRecord())))
                : Tasks.done();
    }

    private @Nullable String findUnreached(MetadataImage image) {
        for (Map.Entry<TieredLog, Long> mark : marks.entrySet()) {
            TieredLog log = mark.getKey();
            TopicEntry topic = image.topic(log.info().logId().topicId());
            if (topic != null
                    && topic.root(log.info().logId().partition()).localStart() < mark.getValue()) {
                return log
                        + (log.hasOpenTransactionBelow(mark.getValue())
                                ? " has an open transaction"
                                : " still reads from packs");
            }
        }
        return null;
    }

    @Nullable String obstacle() {
        return obstacle;
    }

    /** Returns what has kept packs for more than two cycles, or null. */
    @Nullable String lateObstacle() {
        String found = obstacle;
        return found != null
                        && environment.clock().nanoTime() - obstacleNanos
                                > 2 * environment.cycleNanos()
                ? found
                : null;
    }
}
