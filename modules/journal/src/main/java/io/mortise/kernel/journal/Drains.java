// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.cluster.JournalGroups;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.remote.LossPreview;
import io.mortise.kernel.remote.LostRecords;
import io.mortise.kernel.remote.PackEpochs;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.remote.service.PackLosses;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Removes journal groups on the active node. A drain copies nothing: it runs cycles until all
 * records of the group's last epoch are in the object store. Its stage is in the metadata, so the
 * next active node continues it. Thread-safe.
 */
final class Drains implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Drains.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Each cycle writes a backup, so the pauses grow while a drain does not end. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ActiveNode node;
    private final KnownGroups groups;
    private final GroupMonitor monitor;

    private final @Nullable TierService tiering;
    private final Metadata metadata;
    private final Clock clock;
    private final Registration ticking;
    private volatile @Nullable String problem;

    // Used only by the ticks.
    private List<JournalGroup> draining = List.of();
    private long pauseNanos;
    private long cycleNanos;

    Drains(
            ActiveNode node,
            KnownGroups groups,
            GroupMonitor monitor,
            @Nullable TierService tiering) {
        this.node = node;
        this.groups = groups;
        this.monitor = monitor;
        this.tiering = tiering;
        this.metadata = node.core().environment().metadata();
        this.clock = node.core().environment().clock();
        this.ticking = node.core().environment().scheduler().repeat(this::tick, TICK_NANOS);
    }

    JournalGroups.Status describe(JournalGroup group) {
        return monitor.describe(group, problem);
    }

    /** Handles {@code GET /cluster/groups/{id}}, which also knows the removed groups. */
    Object status(AdminCall call) {
        return describe(require(metadata.image(), number(call)));
    }

    /** Handles the removal of a group or its preview, and does not wait for the drain. Blocks. */
    Object begin(AdminCall call, Guard guard) {
        call.query("force");
        int id = number(call);
        boolean force = guard.isForced();
        boolean removed = require(metadata.image(), id).stage() == JournalGroup.Stage.REMOVED;
        // A drain without force loses nothing.
        LossPreview.Findings found =
                force && !removed && (guard.isPreview() || guard.isConfirmation())
                        ? requireTiering().previewLoss(id)
                        : null;
        Loss loss = found == null ? Loss.NONE : PackLosses.of(found);
        if (guard.isPreview()) {
            return guard.answer(Map.of("id", id, "removed", removed), loss);
        }
        guard.admit(loss);
        JournalGroup.Stage stage =
                Stages.join(metadata.change(image -> decide(image, id, force, found)));
        return guard.answer(Map.of("id", id, "removed", stage == JournalGroup.Stage.REMOVED), loss);
    }

    /**
     * Returns the nodes that the drain must wait for, because a confirmed loss counts on their
     * copies. Force without a confirmation spares none.
     */
    private List<Integer> spared(JournalGroup group, LossPreview.@Nullable Findings confirmed) {
        if (confirmed == null || !metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            return List.of();
        }
        return group.nodes().stream()
                .map(JournalGroup.Node::id)
                .filter(it -> !confirmed.unreachable().contains(GroupReads.nameOf(it, group.id())))
                .toList();
    }

    private TierService requireTiering() {
        if (tiering == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "the active node has no section remoteStorage");
        }
        return tiering;
    }

    private static int number(AdminCall call) {
        String text = call.variable("id");
        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw AdminCall.invalid("'" + text + "' is not the number of a journal group");
        }
        return Integer.parseInt(text);
    }

    private static JournalGroup require(MetadataImage image, int id) {
        JournalGroup group = JournalGroup.find(image, id);
        if (group == null) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no journal group " + id);
        }
        return group;
    }

    private Metadata.Change<JournalGroup.Stage> decide(
            MetadataImage image, int id, boolean force, LossPreview.@Nullable Findings confirmed) {
        JournalGroup group = require(image, id);
        JournalGroup.Stage next =
                force ? JournalGroup.Stage.ABANDONED : JournalGroup.Stage.DRAINING;
        List<Integer> spared = spared(group, confirmed);
        if (force && group.stage() == next && !spared.containsAll(group.spared())) {
            List<Integer> fewer = group.spared().stream().filter(spared::contains).toList();
            return new Metadata.Change<>(List.of(group.sparing(fewer).toRecord(image)), next);
        }
        if (group.stage().compareTo(next) >= 0) {
            return new Metadata.Change<>(List.of(), group.stage());
        }
        if (force && monitor.mayHaveLeader(id)) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "journal group %d has a leader, or had one seconds ago, so no record need be given up. Remove it without force"
                            .formatted(id));
        }
        if (group.isActive()
                && JournalGroup.all(image).stream().filter(JournalGroup::isActive).count() == 1) {
            requireNoTopic(id);
        }
        return new Metadata.Change<>(
                List.of(
                        group.advanceTo(next, RemoteAccess.newestEpoch(image))
                                .sparing(spared)
                                .toRecord(image)),
                next);
    }

    private void requireNoTopic(int id) {
        node.topics().all().stream()
                .filter(it -> WritePath.of(it) == WritePath.JOURNAL)
                .map(BrokerTopic::name)
                .sorted()
                .findFirst()
                .ifPresent(
                        topic -> {
                            throw new RefusedException(
                                    Reason.IN_USE,
                                    "journal group %d is the last one, and topic '%s' has write.path=journal. Change that, or first start another group"
                                            .formatted(id, topic));
                        });
    }

    private void tick() {
        List<JournalGroup> now = groups.present().stream().filter(it -> !it.isActive()).toList();
        if (!now.equals(draining)) {
            draining = now;
            pauseNanos = 0;
            problem = null;
        }
        try {
            if (!now.isEmpty()
                    && !removeDrained()
                    && (pauseNanos == 0 || clock.nanoTime() - cycleNanos > pauseNanos)) {
                runCycle();
            }
        } catch (RuntimeException e) {
            LOG.debug("A step of a drain has failed; retrying", e);
            problem =
                    Stages.cause(e) instanceof RefusedException refused
                            ? refused.refusal().message()
                            : PlainFailure.text(Stages.cause(e));
        }
    }

    /** Returns true if it has removed a group. A cluster without an epoch has never had a pack. */
    private boolean removeDrained() {
        long packsFrom = PackEpochs.of(metadata.image()).neededFrom();
        List<JournalGroup> drained =
                draining.stream()
                        .filter(it -> it.lastEpoch() < packsFrom || it.lastEpoch() == 0)
                        .toList();
        for (JournalGroup group : drained) {
            Stages.join(
                    metadata.change(
                            image ->
                                    Metadata.Change.of(
                                            List.of(
                                                    group.advanceTo(JournalGroup.Stage.REMOVED, 0)
                                                            .toRecord(image)))));
            LOG.info("Journal group {} is drained and removed", group.id());
        }
        return !drained.isEmpty();
    }

    private void runCycle() {
        Set<Integer> abandoned =
                draining.stream()
                        .filter(it -> it.stage() == JournalGroup.Stage.ABANDONED)
                        .map(JournalGroup::id)
                        .collect(Collectors.toSet());
        var lost = LostRecords.ofPlaces(abandoned::contains);
        try {
            Stages.join(requireTiering().cycleNow(abandoned.isEmpty() ? null : lost));
            problem = requireTiering().packObstacle();
        } finally {
            cycleNanos = clock.nanoTime();
            pauseNanos = Math.clamp(pauseNanos * 3 / 2, TICK_NANOS, MAX_PAUSE_NANOS);
            lost.ranges().forEach(this::audit);
        }
    }

    private void audit(String range) {
        Administration.Caller broker = Administration.Caller.OWNER;
        Stages.join(
                node.admin()
                        .audit()
                        .record(
                                new Audit.Change(
                                        broker.principal(),
                                        broker.host(),
                                        "drain",
                                        "SkipLostRecords",
                                        range,
                                        Map.of(),
                                        true)));
    }

    @Override
    public void close() {
        ticking.close();
    }
}
