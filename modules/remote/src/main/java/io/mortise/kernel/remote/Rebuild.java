// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.metadata.ForeignEpochs;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.tiered.IndexRebuild;
import io.mortise.spi.tiered.Manifest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One run of {@code remote rebuild}, which replaces the indexes that are unreadable or name missing
 * objects. Not thread-safe; blocks.
 */
public final class Rebuild {
    private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);
    private static final int MAX_REPORTED_GAPS = 20;

    /** The description of an object takes about 1 KB, and all may take a quarter of the heap. */
    private static final int MAX_OBJECTS =
            Math.clamp(Runtime.getRuntime().maxMemory() >> 12, 1, Integer.MAX_VALUE);

    /**
     * What the operator asks for.
     *
     * @param topic null for all topics
     * @param apply false to change nothing
     * @param takeOver whether to claim the store from another broker
     * @param accepted tests an index that may differ from the lost one, last just before its
     *     commit. It may throw a refusal
     * @param consent gets the claims that a take-over supersedes, and may throw a refusal
     */
    public record Request(
            @Nullable TopicId topic,
            boolean apply,
            boolean takeOver,
            Predicate<Row> accepted,
            Consumer<List<String>> consent) {}

    /**
     * The plan for one partition, as the API shows it.
     *
     * @param complete true if no record is lost, replaced or revived
     * @param gaps the first ranges of the {@code missingOffsets}
     */
    public record Row(
            String tenant,
            String topic,
            int partition,
            String fault,
            long previousBytes,
            long bytes,
            boolean complete,
            long missingOffsets,
            List<IndexRebuild.Range> gaps) {}

    /** The response of the API. {@code fenced} is the state before the rebuild. */
    public record Report(boolean applied, boolean fenced, List<Row> partitions) {}

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Claims claims;
    private final Request request;
    private final boolean fenced;
    private final MonitoredStore.@Nullable Attachment examined;
    private final Map<TieredLog, IndexRebuild> broken = new LinkedHashMap<>();
    private final Map<TieredLog, Row> rows = new LinkedHashMap<>();

    Rebuild(TierEnvironment environment, Claims claims, Request request) {
        this.environment = environment;
        this.access = environment.access();
        this.claims = claims;
        this.request = request;
        this.fenced = claims.fencing() != null;
        this.examined = access.store().attachment();
    }

    /**
     * Examines the partitions while uploads continue. Returns true if {@link #apply} must follow.
     */
    boolean plan() throws IOException {
        if (request.apply && fenced && !request.takeOver) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "this broker is fenced. Add --take-over, which fences any other broker that"
                            + " uses the store");
        }
        int room = MAX_OBJECTS;
        for (TieredLog log : environment.logs().tieredLogs()) {
            if (request.topic == null || request.topic.equals(log.info().logId().topicId())) {
                IndexRebuild index = access.inspector().rebuild(StoreKeys.ofLog(log));
                IndexRebuild.Plan plan = plan(log, log.info().remoteRoot(), index, room);
                if (plan != null) {
                    room -= plan.examinedObjects();
                    broken.put(log, index);
                }
            }
        }
        if (!broken.isEmpty() && (request.takeOver || fenced) && !hasOwnObjects()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "the store has no object of this broker's topics; check its settings");
        }
        rows.values().forEach(this::requireConsent);
        return request.apply && (request.takeOver || !broken.isEmpty());
    }

    private boolean hasOwnObjects() throws IOException {
        for (TieredLog log : environment.logs().tieredLogs()) {
            if (claims.hasObjects(StoreKeys.ofLog(log))) {
                return true;
            }
        }
        return false;
    }

    private IndexRebuild.@Nullable Plan plan(
            TieredLog log, RemoteRoot root, IndexRebuild index, int maxObjects) throws IOException {
        var target =
                new IndexRebuild.Target(
                        root.manifest(),
                        root.start(),
                        root.localStart(),
                        root.end(),
                        log.isCompactedInStore(),
                        log::leaderEpochAt,
                        ForeignEpochs.of(access.metadata().image())::includes);
        IndexRebuild.Plan plan =
                root.manifest().hasObjects() ? index.plan(target, maxObjects) : null;
        if (plan == null) {
            rows.remove(log);
            return null;
        }
        LogId id = log.info().logId();
        rows.put(
                log,
                new Row(
                        id.tenant().name(),
                        log.info().topic().name(),
                        id.partition(),
                        plan.fault(),
                        root.manifest().bytes(),
                        plan.bytes(),
                        plan.complete(),
                        plan.gaps().stream().mapToLong(it -> it.to() - it.from()).sum(),
                        plan.gaps().stream().limit(MAX_REPORTED_GAPS).toList()));
        return plan;
    }

    private void requireConsent(Row row) {
        if (request.apply && !row.complete && !request.accepted.test(row)) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "the index of topic '%s' partition %d cannot be rebuilt as it was. Put the missing objects back, choose another topic with --topic, or accept the difference with --force"
                            .formatted(row.topic, row.partition));
        }
    }

    /**
     * Commits the new indexes. They may name orphans, so no sweep or upload may be in progress. The
     * objects that are left out get a grace period.
     */
    CompletionStage<?> apply() throws IOException {
        CompletionStage<?> last =
                !request.takeOver
                        ? claims.claimWithGrace()
                        : broken.isEmpty()
                                ? claims.takeOver(false, request.consent)
                                : claims.takeOverUnchecked(examined, request.consent);
        for (var entry : broken.entrySet()) {
            last =
                    last.thenCompose(
                            _ ->
                                    environment
                                            .tasks()
                                            .inOrder(
                                                    () -> apply(entry.getKey(), entry.getValue())));
        }
        return last.thenRun(access::clearReadFault);
    }

    private CompletionStage<?> apply(TieredLog log, IndexRebuild index) throws IOException {
        RemoteRoot base = log.info().remoteRoot();
        IndexRebuild.Plan plan = plan(log, base, index, MAX_OBJECTS);
        if (plan == null) {
            return Tasks.done();
        }
        Row row = Objects.requireNonNull(rows.get(log));
        requireConsent(row);
        Claims.Claim claim = claims.requireHeld();
        Manifest manifest = index.write(claim.epoch(), access.metadata().image().version());
        return access.commit(
                        log.info().logId(),
                        (image, root) -> {
                            if (!root.manifest().equals(base.manifest())
                                    || !claims.isCurrent(claim, image)
                                    || !Objects.equals(examined, access.store().attachment())) {
                                throw new RefusedException(
                                        Reason.BUSY,
                                        "the partition or the claim has changed during the rebuild."
                                                + " Try again");
                            }
                            RemoteRoot rebuilt = root.withManifest(manifest, plan.end());
                            return plan.exact()
                                    ? rebuilt
                                    : rebuilt.withCompaction(CompactionPoint.none(root.start()));
                        })
                .thenRun(
                        () ->
                                LOG.warn(
                                        "Rebuilt the index of {}, because {}. It lacks {} offsets",
                                        log,
                                        row.fault,
                                        row.missingOffsets));
    }

    Report report() {
        return new Report(
                request.apply,
                fenced,
                rows.values().stream()
                        .sorted(
                                Comparator.comparing(Row::tenant)
                                        .thenComparing(Row::topic)
                                        .thenComparingInt(Row::partition))
                        .toList());
    }
}
