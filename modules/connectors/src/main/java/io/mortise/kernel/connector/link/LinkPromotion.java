// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.LinkProgress.TopicResult;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;
import io.mortise.spi.protocol.ConsumerGroupImports.Import;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One attempt to promote topics of a link. Blocks. */
final class LinkPromotion {
    /** The time for which the source must not grow. */
    private static final long QUIET_MILLIS = 2_000;

    private static final long POLL_MILLIS = 20;
    private static final int MAX_POLLS = 250;

    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final boolean force;
    private final boolean reverse;
    private final List<String> notes = new ArrayList<>();
    private final List<TopicResult> results = new ArrayList<>();

    /** The source's topics as last seen. Empty for a forced promotion. */
    private Map<String, RemoteTopic> source = Map.of();

    LinkPromotion(
            LinkHandle link, Links links, ConnectorStatus status, boolean force, boolean reverse) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.force = force;
        this.reverse = reverse;
    }

    private Predicate<String> selection(
            List<String> wanted, Set<String> linked, Set<String> marked) {
        Set<String> known = new HashSet<>(linked);
        known.addAll(marked);
        return link.selection(wanted, known, "linked");
    }

    /** Returns what a forced {@link #run} would give up now. */
    LinkLoss preview(List<String> wanted) throws InterruptedException {
        Map<String, Topic> linked = link.linkedTopics();
        Set<String> marked = Promotion.all(link.stored()).keySet();
        linked.keySet().removeIf(selection(wanted, linked.keySet(), marked).negate());
        TenantId tenant = link.group().definition().tenant();
        return loss(
                links.imports() == null
                        ? List.of()
                        : links.localGroups(tenant, linked.keySet(), false),
                linked);
    }

    private LinkLoss loss(List<ExportedGroup> groups, Map<String, Topic> linked) {
        Map<String, Long> lags = new TreeMap<>();
        linked.forEach(
                (name, topic) -> {
                    long[] ends = new long[topic.partitionCount()];
                    Arrays.setAll(ends, i -> LinkTopics.partition(topic, i).logEndOffset());
                    lags.put(name, lastKnownLag(name, ends));
                });
        return new LinkLoss(lags, unreadLosses(groups, linked));
    }

    /**
     * Promotes the topics with the given names and prefixes, or all if there are none.
     *
     * @param check called before a forced promotion changes anything; throws to refuse it
     */
    LinkProgress run(List<String> wanted, Consumer<LinkLoss> check) throws InterruptedException {
        Map<String, Promotion> marks = Promotion.all(link.stored());
        Map<String, Topic> linked = link.linkedTopics();
        Predicate<String> selected = selection(wanted, linked.keySet(), marks.keySet());
        linked.keySet().removeIf(selected.negate());
        if (!linked.isEmpty()) {
            String waiting =
                    force
                            ? lowerGroups(linked, check)
                            : awaitSource(linked, selected.and(it -> !marks.containsKey(it)));
            if (waiting != null) {
                return LinkProgress.waitingFor(waiting);
            }
        }
        List<Promotion> changed = new ArrayList<>();
        link.change(store -> changed.addAll(mark(store, linked, selected)));
        for (Promotion mark : changed) {
            awaitWritable(link.local(mark));
        }
        return LinkProgress.done(results, notes);
    }

    /** Returns what the copy still lacks, or null if it has all records and offsets. */
    private @Nullable String awaitSource(Map<String, Topic> linked, Predicate<String> selected)
            throws InterruptedException {
        if (status.state() == ConnectorStatus.State.PAUSED
                || status.state() == ConnectorStatus.State.FAILED) {
            throw refused(
                    "link '%s' is %s, so it cannot copy the rest"
                            .formatted(link.name(), status.state()));
        }
        source = link.describe(selected);
        TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
        requireQuiet(selected);
        Map<String, String> stored = link.stored();
        linked.values().forEach(it -> requireContinuation(it, stored));
        for (RemoteTopic remote : source.values()) {
            String lack = lack(linked.get(remote.name()), remote);
            if (lack != null) {
                return lack;
            }
        }
        try {
            links.sync(link.name(), Math.max(1, status.tasks().size()));
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        String unavailable = requireUnreadRecordsKept(linked);
        if (unavailable != null) {
            return unavailable;
        }
        for (String topic : linked.keySet()) {
            String group = links.waitingGroup(link.name(), topic);
            if (group != null) {
                return "group '%s' does not have the source's offsets in topic '%s'"
                        .formatted(group, topic);
            }
        }
        String waiting = requireMovedGroupsCurrent(linked);
        requireQuiet(selected);
        return waiting;
    }

    /**
     * Refuses if a group would lose records that it could still read in the source. Returns why the
     * local groups cannot be read yet, or null.
     */
    private @Nullable String requireUnreadRecordsKept(Map<String, Topic> linked)
            throws InterruptedException {
        if (links.imports() == null) {
            return null;
        }
        List<ExportedGroup> groups;
        try {
            groups = links.localGroups(link.group().definition().tenant(), linked.keySet(), false);
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        List<String> losses = unreadLosses(groups, linked);
        if (!losses.isEmpty()) {
            throw refused(
                    losses.getFirst()
                            + ". Let the group catch up, or raise the retention in the source");
        }
        return null;
    }

    /** Describes each group's first range of unread records that a promoted topic lacks. */
    private List<String> unreadLosses(List<ExportedGroup> groups, Map<String, Topic> linked) {
        long nowMillis = link.group().plugin().clock().wallMillis();
        Map<String, Long> starts = new HashMap<>();
        List<String> losses = new ArrayList<>();
        for (ExportedGroup group : groups) {
            for (ExportedOffset offset : group.offsets()) {
                Topic topic = Objects.requireNonNull(linked.get(offset.topic()));
                LinkedPartition partition = LinkTopics.partition(topic, offset.partition());
                String key = LinkCheckpoint.key(offset.topic(), offset.partition());
                long from = Math.max(offset.offset(), partition.sourceStart());
                long to =
                        starts.computeIfAbsent(key, _ -> partition.startAfterRetention(nowMillis));
                if (from < to) {
                    losses.add(
                            "group '%s' has not read the offsets %d to %d of partition %s, which are deleted here or expire at the promotion"
                                    .formatted(group.name(), from, to - 1, key));
                    break;
                }
            }
        }
        return losses;
    }

    /**
     * Refuses if a group that the link leaves alone is further in the source than here, since it
     * would repeat records. Returns why the local groups cannot be read yet, or null.
     */
    private @Nullable String requireMovedGroupsCurrent(Map<String, Topic> linked)
            throws InterruptedException {
        Set<String> moved =
                links.groups(link.name()).stream()
                        .filter(it -> it.state() == Links.GroupState.MOVED)
                        .map(Links.GroupStatus::name)
                        .collect(Collectors.toSet());
        if (moved.isEmpty()) {
            return null;
        }
        Map<String, List<GroupOffset>> remote = link.ask(it -> it.committedOffsets(moved));
        Map<String, List<ExportedOffset>> local = new HashMap<>();
        try {
            links.localGroups(link.group().definition().tenant(), linked.keySet(), false)
                    .forEach(it -> local.put(it.name(), it.offsets()));
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        remote.forEach(
                (group, there) ->
                        requireCurrent(group, there, local.getOrDefault(group, List.of()), linked));
        return null;
    }

    private static void requireCurrent(
            String group,
            List<GroupOffset> remote,
            List<ExportedOffset> local,
            Map<String, Topic> linked) {
        Map<String, Long> here = new HashMap<>();
        local.forEach(it -> here.put(LinkCheckpoint.key(it.topic(), it.partition()), it.offset()));
        for (GroupOffset there : remote) {
            Topic topic = linked.get(there.topic());
            if (topic == null || there.partition() >= topic.partitionCount()) {
                continue;
            }
            String partition = LinkCheckpoint.key(there.topic(), there.partition());
            long end = LinkTopics.partition(topic, there.partition()).highWatermark();
            if (here.getOrDefault(partition, -1L) < Math.min(there.offset(), end)) {
                throw new RefusedException(
                        Reason.IN_USE,
                        "group '%s' has moved here, but is further in partition %s in the source, at offset %d. %s"
                                .formatted(
                                        group,
                                        partition,
                                        there.offset(),
                                        LinkGroups.CONFLICT_REMEDY));
            }
        }
    }

    private void requireQuiet(Predicate<String> selected) {
        Map<String, RemoteTopic> before = source;
        source = link.describe(selected);
        for (RemoteTopic now : source.values()) {
            RemoteTopic earlier = before.get(now.name());
            if (earlier == null
                    || !earlier.id().equals(now.id())
                    || !ends(earlier).equals(ends(now))) {
                throw new RefusedException(
                        Reason.IN_USE,
                        "topic '%s' still grows in the source. Stop its producers first"
                                .formatted(now.name()));
            }
            for (int i = 0; i < now.partitions().size(); i++) {
                Range range = now.partitions().get(i);
                if (range.end() < range.highWatermark()) {
                    throw new RefusedException(
                            Reason.IN_USE,
                            "partition %s-%d has an open transaction in the source, from offset %d. Wait until it ends"
                                    .formatted(now.name(), i, range.end()));
                }
            }
        }
    }

    private static List<Long> ends(RemoteTopic topic) {
        return topic.partitions().stream().map(Range::highWatermark).toList();
    }

    /** Refuses a topic whose copy can never become complete. */
    private void requireContinuation(Topic local, Map<String, String> stored) {
        RemoteTopic remote = source.get(local.name());
        if (remote == null) {
            throw refused(
                    "the link does not select or find topic '%s' in the source"
                            .formatted(local.name()));
        }
        for (int i = 0; i < local.partitionCount(); i++) {
            LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, i);
            if (i >= remote.partitions().size()
                    || (checkpoint != null
                            && !LinkCheckpoint.isSame(checkpoint.remoteId(), remote))) {
                throw refused(
                        "the source has another topic '%s' than the one that was copied"
                                .formatted(local.name()));
            }
            if ((checkpoint != null && checkpoint.text().equals(LinkTask.DIVERGED))
                    || LinkTopics.partition(local, i).logEndOffset()
                            > remote.partitions().get(i).highWatermark()) {
                throw refused(
                        "the source has lost copied records of partition %s-%d"
                                .formatted(local.name(), i));
            }
        }
    }

    private static @Nullable String lack(@Nullable Topic local, RemoteTopic remote) {
        if (local == null || local.partitionCount() < remote.partitions().size()) {
            return "topic '%s' is not copied, or lacks partitions".formatted(remote.name());
        }
        long lag = 0;
        for (int i = 0; i < local.partitionCount(); i++) {
            lag +=
                    Math.abs(
                            remote.partitions().get(i).end()
                                    - LinkTopics.partition(local, i).highWatermark());
        }
        return lag == 0 ? null : "topic '%s' lacks %d offsets".formatted(remote.name(), lag);
    }

    /**
     * Lowers the offsets beyond the copy, which would skip the first new records. The link itself
     * never commits such an offset, but a consumer that has come from the source may have. Notes
     * the groups that lose unread records.
     */
    private @Nullable String lowerGroups(Map<String, Topic> linked, Consumer<LinkLoss> check)
            throws InterruptedException {
        ConsumerGroupImports imports = links.imports();
        if (imports == null) {
            check.accept(loss(List.of(), linked));
            return null;
        }
        TenantId tenant = link.group().definition().tenant();
        Predicate<String> selected = link.groups();
        List<ExportedGroup> groups;
        try {
            groups = links.localGroups(tenant, linked.keySet(), false);
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        LinkLoss loss = loss(groups, linked);
        check.accept(loss);
        notes.addAll(loss.findings());
        for (ExportedGroup group : groups) {
            List<Import> lowered = selected.test(group.name()) ? lowered(group, linked) : List.of();
            if (!lowered.isEmpty()) {
                notes.add(lower(imports, tenant, group.name(), lowered));
            }
        }
        return null;
    }

    private static List<Import> lowered(ExportedGroup group, Map<String, Topic> linked) {
        List<Import> lowered = new ArrayList<>();
        for (ExportedOffset offset : group.offsets()) {
            long end =
                    LinkTopics.partition(
                                    Objects.requireNonNull(linked.get(offset.topic())),
                                    offset.partition())
                            .logEndOffset();
            if (offset.offset() > end) {
                lowered.add(
                        new Import(
                                offset.topic(),
                                offset.partition(),
                                end,
                                "",
                                offset.offset(),
                                offset.offset()));
            }
        }
        return lowered;
    }

    private static String lower(
            ConsumerGroupImports imports, TenantId tenant, String group, List<Import> lowered)
            throws InterruptedException {
        try {
            TaskGroup.await(imports.importOffsets(tenant, group, lowered));
            return "group '%s' was beyond the copy, and now resumes at its end".formatted(group);
        } catch (RefusedException e) {
            return "group '%s' is beyond the copy and would skip new records, so reset its offsets: %s"
                    .formatted(group, e.refusal().message());
        }
    }

    /**
     * Stores the marks in one change, releases the topics, and returns the writable ones' marks.
     */
    private List<Promotion> mark(
            LinkStore store, Map<String, Topic> linked, Predicate<String> selected)
            throws InterruptedException {
        Map<String, String> changes = new HashMap<>();
        Map<String, Promotion> marks = Promotion.all(store.all());
        marks.keySet().removeIf(selected.negate());
        marks.replaceAll((_, mark) -> again(mark));
        for (Topic local : linked.values()) {
            if (!marks.containsKey(local.name())) { // A concurrent request may have promoted it.
                marks.put(local.name(), first(local, store.all(), changes));
            }
        }
        marks.values().forEach(it -> changes.put(it.key(), it.stored()));
        store.write(changes);
        link.settle(marks.values());
        return List.copyOf(marks.values());
    }

    /** A second promotion can only start the copying back, or cancel an unfinished return. */
    private Promotion again(Promotion mark) {
        PromotionState state =
                switch (mark.state()) {
                    case PROMOTED -> reverse ? PromotionState.REVERSED : PromotionState.PROMOTED;
                    case REVERSED, REVERTING -> PromotionState.REVERSED;
                    case REVERTED ->
                            throw new RefusedException(
                                    Reason.INVALID_REQUEST,
                                    "topic '%s' has returned to the source. Delete it here to copy it again, or select other topics"
                                            .formatted(mark.topic()));
                };
        results.add(new TopicResult(mark.topic(), state, state != mark.state(), 0));
        return mark.with(state);
    }

    private Promotion first(Topic local, Map<String, String> stored, Map<String, String> changes)
            throws InterruptedException {
        RemoteTopic remote = source.get(local.name());
        UUID remoteId = remote == null ? LinkCheckpoint.UNKNOWN_ID : remote.id();
        long[] ends = new long[local.partitionCount()];
        for (int i = 0; i < ends.length; i++) {
            LinkedPartition partition = LinkTopics.partition(local, i);
            await(
                    () -> partition.highWatermark() == partition.logEndOffset(),
                    "the last copied records are not durable yet");
            ends[i] = partition.highWatermark();
            changes.put(
                    PromotedPosition.key(local.name(), i), PromotedPosition.at(ends[i]).stored());
            LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, i);
            remoteId = checkpoint == null ? remoteId : checkpoint.remoteId();
            MissedRange missed = MissedRange.find(stored, partition);
            if (missed != null) {
                notes.add("partition %s-%d: %s".formatted(local.name(), i, missed.describe()));
            }
            if (SourceTombstones.isInDoubt(stored, partition)) {
                notes.add("partition %s-%d: %s".formatted(local.name(), i, SourceTombstones.DOUBT));
            }
        }
        if (remote != null && lack(local, remote) != null) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "topic '%s' still grows in the source. Stop its producers first"
                            .formatted(local.name()));
        }
        var state = reverse ? PromotionState.REVERSED : PromotionState.PROMOTED;
        results.add(
                new TopicResult(
                        local.name(), state, true, force ? lastKnownLag(local.name(), ends) : 0));
        long delayMillis =
                remote == null
                        ? SourceDelay.storedMillis(stored, local.name())
                        : SourceDelay.millis(remote);
        if (delayMillis > 0) {
            notes.add(
                    "topic '%s' has the source's delivery.delay.ms=%d. Messages that still wait in the source are not copied"
                            .formatted(local.name(), delayMillis));
        }
        long nowMillis = link.group().plugin().clock().wallMillis();
        return new Promotion(
                local.name(), state, local.id().uuid(), remoteId, nowMillis, delayMillis, false);
    }

    private long lastKnownLag(String topic, long[] ends) {
        var known =
                status.lag().stream()
                        .filter(it -> it.topic().equals(topic) && it.partition() < ends.length)
                        .toList();
        return known.size() < ends.length
                ? -1
                : known.stream()
                        .mapToLong(
                                it -> Math.max(0, it.position() + it.lag() - ends[it.partition()]))
                        .sum();
    }

    /** A partition applies its new config shortly after the metadata has it. */
    private void awaitWritable(@Nullable Topic local) throws InterruptedException {
        for (int i = 0; local != null && i < local.partitionCount(); i++) {
            LinkedPartition partition = LinkTopics.partition(local, i);
            await(
                    () -> partition.linkedEnd(link.name()) < 0,
                    "topic '" + local.name() + "' is not writable yet");
        }
    }

    private static void await(BooleanSupplier condition, String otherwise)
            throws InterruptedException {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == MAX_POLLS) {
                throw new RefusedException(Reason.NOT_READY, otherwise + ". Repeat the promotion");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static RefusedException refused(String why) {
        return new RefusedException(
                Reason.INVALID_REQUEST, why + ". With --force, the copy is promoted as it is");
    }
}
