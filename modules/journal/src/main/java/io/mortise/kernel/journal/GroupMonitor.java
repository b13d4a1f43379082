// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.JournalGroups;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.GroupPacks;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The last reports of the journal groups on the active node, and their alarms. Thread-safe. */
final class GroupMonitor implements GroupPacks.Registry {
    static final List<String> STATES = List.of("ready", "full", "unavailable", "draining");

    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long SLOW_COMMIT_MILLIS = 250;

    private record Timed<T>(T value, long nanos) {}

    private final KnownGroups groups;
    private final SettledPacks settled;
    private final Clock clock;
    private final long startNanos;
    private final Map<Integer, Timed<GroupReport.Leader>> reports = new ConcurrentHashMap<>();
    private final Map<Integer, Timed<String>> refusals = new ConcurrentHashMap<>();
    private volatile long readyNanos;

    GroupMonitor(KnownGroups groups, SettledPacks settled, Clock clock) {
        this.settled = settled;
        this.groups = groups;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.readyNanos = startNanos;
    }

    /** Notes the report of a registered group, unless it comes from a deposed leader. */
    void reported(int group, GroupReport.Leader leader) {
        if (isDeposed(group, leader)) {
            return;
        }
        reports.put(group, new Timed<>(leader, clock.nanoTime()));
        if (leader.takesPacks() && groups.isActive(group)) {
            readyNanos = clock.nanoTime();
        }
    }

    /** Returns true if a leader of a later term has reported recently. */
    boolean isDeposed(int group, GroupReport.@Nullable Leader leader) {
        GroupReport.Leader last = recent(reports, group);
        return last != null && leader != null && last.term() > leader.term();
    }

    void refused(int group, String why) {
        if (groups.find(group) != null) {
            refusals.put(group, new Timed<>(why, clock.nanoTime()));
        }
    }

    private <T> @Nullable T recent(Map<Integer, Timed<T>> entries, int group) {
        Timed<T> entry = entries.get(group);
        return entry != null && clock.nanoTime() - entry.nanos < STALE_NANOS ? entry.value : null;
    }

    private long silentNanos(int group) {
        Timed<?> last = reports.get(group);
        return clock.nanoTime() - (last == null ? startNanos : last.nanos);
    }

    /** Returns true if a group's leader has reported recently, or has not had the time to. */
    boolean mayHaveLeader(int group) {
        return silentNanos(group) < STALE_NANOS;
    }

    /**
     * A copy of the members gets no reports, so it acknowledges nothing that a group may delete.
     */
    @Override
    public @Nullable Registration admit(PackId pack) {
        return groups.isActive(pack.place()) && reports.containsKey(pack.place())
                ? settled.admit(pack)
                : null;
    }

    private Stream<GroupReport.Leader> activeLeaders() {
        return reports.keySet().stream()
                .filter(groups::isActive)
                .map(it -> recent(reports, it))
                .filter(Objects::nonNull);
    }

    @Override
    public boolean haveRoom() {
        return activeLeaders().anyMatch(it -> it.takesPacks() && !it.isShortOfSpace());
    }

    @Override
    public long sparedBytes() {
        return activeLeaders().mapToLong(GroupReport.Leader::sparedBytes).sum();
    }

    @Override
    public boolean mayHavePacksBelow(long epoch) {
        return groups.present().stream()
                .anyMatch(
                        group -> {
                            GroupReport.Leader leader = recent(reports, group.id());
                            return !group.isActive()
                                    || leader == null
                                    || leader.oldestEpoch() < epoch;
                        });
    }

    String state(JournalGroup group) {
        GroupReport.Leader leader = recent(reports, group.id());
        if (!group.isActive()) {
            return "draining";
        }
        if (leader != null && leader.full() != null) {
            return "full";
        }
        return leader != null && leader.takesPacks() ? "ready" : "unavailable";
    }

    /**
     * Describes a group.
     *
     * @param drainProblem why drains do not proceed, or null
     */
    JournalGroups.Status describe(JournalGroup group, @Nullable String drainProblem) {
        if (group.stage() == JournalGroup.Stage.REMOVED) {
            return new JournalGroups.Status(
                    group.id(), "removed", null, null, null, null, null, null, List.of());
        }
        GroupReport.Leader leader = recent(reports, group.id());
        String reason =
                !group.isActive() && drainProblem != null
                        ? drainProblem
                        : leader == null ? silence(group) : problem(leader);
        return leader == null
                ? new JournalGroups.Status(
                        group.id(),
                        state(group),
                        null,
                        null,
                        null,
                        null,
                        null,
                        reason,
                        JournalGroups.nodes(group, null))
                : new JournalGroups.Status(
                        group.id(),
                        state(group),
                        leader.nodeId(),
                        leader.bytes(),
                        leader.writtenBytes(),
                        leader.sparedBytes(),
                        leader.commitMillis(),
                        reason,
                        JournalGroups.nodes(group, leader.inSync()));
    }

    private @Nullable String problem(GroupReport.Leader leader) {
        if (leader.full() != null) {
            return leader.full()
                    + (leader.sparedBytes() == 0
                            ? ""
                            : ". %d bytes are packs from before a start of all members, which are kept for up to a day"
                                    .formatted(leader.sparedBytes()));
        }
        if (!isSlow(leader)) {
            return null;
        }
        return "its commits take %d ms, so %s"
                .formatted(
                        leader.commitMillis(),
                        activeLeaders().anyMatch(it -> it.takesPacks() && !isSlow(it))
                                ? "broker nodes prefer faster groups"
                                : "producers of topics with write.path=journal wait that long");
    }

    private static boolean isSlow(GroupReport.Leader leader) {
        return leader.commitMillis() != null && leader.commitMillis() >= SLOW_COMMIT_MILLIS;
    }

    private String silence(JournalGroup group) {
        return Objects.requireNonNullElse(
                recent(refusals, group.id()),
                "it has no leader, or its cluster.meta does not lead to the active node");
    }

    Stream<String> unavailableAlarms() {
        return groups.present().stream()
                .filter(it -> silentNanos(it.id()) > ALARM_NANOS)
                .map(
                        it ->
                                "journal group %d is unavailable, so it takes no writes, and readers may wait for its records: %s"
                                        .formatted(it.id(), silence(it)));
    }

    Stream<String> fullAlarms() {
        return groups.present().stream()
                .filter(it -> state(it).equals("full"))
                .map(
                        it ->
                                "journal group %d is full, so it takes no writes. 'mortise remote status' shows whether uploads are behind, or packs are kept after a start"
                                        .formatted(it.id()));
    }

    /** Returns true if no group has been ready for some time. */
    boolean isWithoutGroup() {
        return clock.nanoTime() - readyNanos > ALARM_NANOS;
    }
}
