// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sets the offsets of groups in the source, for one attempt of a {@link LinkReturn}. A group that
 * reads a selected topic also takes its offsets in all topics that are still linked, since its
 * consumers have only one address. Blocks.
 */
final class GroupReturn {
    private final LinkHandle link;
    private final Links links;
    private final LinkFindings findings;
    private final Set<String> notes;

    /** The names of the promoted topics that return. */
    private final Set<String> returning;

    private final Map<String, Topic> linked;
    private final List<ExportedGroup> groups = new ArrayList<>();

    /** The offsets to commit in the source, by group. */
    private final Map<String, List<GroupOffset>> planned = new TreeMap<>();

    /** The offsets in linked topics of the groups that had moved here. */
    private final Map<String, List<ExportedOffset>> moved = new HashMap<>();

    GroupReturn(
            LinkHandle link,
            Links links,
            LinkFindings findings,
            Set<String> notes,
            Set<String> returning,
            Map<String, Topic> linked) {
        this.link = link;
        this.links = links;
        this.findings = findings;
        this.notes = notes;
        this.returning = returning;
        this.linked = linked;
    }

    /**
     * Reads the link's groups that have offsets in the selected topics.
     *
     * @param stable true to wait for transactions that commit offsets
     * @return why the groups cannot be read yet, or null
     */
    @Nullable String load(Predicate<String> selected, boolean stable) throws InterruptedException {
        Set<String> chosen = new HashSet<>(returning);
        linked.keySet().stream().filter(selected).forEach(chosen::add);
        List<ExportedGroup> readers;
        try {
            readers = readers(chosen, stable);
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        Predicate<String> ofLink = link.groups();
        for (ExportedGroup reader : readers) {
            String name = reader.name();
            if (!ofLink.test(name)) {
                findings.ofGroup(
                        Kind.GROUP_NOT_RETURNED,
                        name,
                        "",
                        "group '%s' reads these topics here, but is not in source.groups, so it gets no offsets in the source"
                                .formatted(name));
                continue;
            }
            groups.add(reader);
            if (reader.hasMembers()) {
                findings.ofGroup(
                        Kind.GROUP_MEMBERS_HERE,
                        name,
                        "",
                        "group '%s' has members here".formatted(name));
            }
        }
        return null;
    }

    /**
     * Returns the groups that read a chosen topic, with their offsets in all topics of the link.
     */
    private List<ExportedGroup> readers(Set<String> chosen, boolean stable)
            throws InterruptedException {
        TenantId tenant = link.group().definition().tenant();
        Set<String> names =
                links.localGroups(tenant, chosen, stable).stream()
                        .map(ExportedGroup::name)
                        .collect(Collectors.toSet());
        Set<String> topics = new HashSet<>(chosen);
        topics.addAll(linked.keySet());
        Promotion.all(link.stored()).values().stream()
                .filter(it -> it.state() != PromotionState.REVERTED)
                .forEach(it -> topics.add(it.topic()));
        return links.localGroups(tenant, topics, false).stream()
                .filter(it -> names.contains(it.name()))
                .toList();
    }

    boolean readsLinkedTopics() {
        return groups.stream()
                .flatMap(it -> it.offsets().stream())
                .anyMatch(it -> linked.containsKey(it.topic()));
    }

    /** Returns true if groups read a partition, and all of them have reached an offset. */
    boolean haveProcessed(String partition, long end) {
        return groups.stream()
                        .flatMap(it -> it.offsets().stream())
                        .filter(
                                it ->
                                        LinkCheckpoint.key(it.topic(), it.partition())
                                                .equals(partition))
                        .mapToLong(ExportedOffset::offset)
                        .min()
                        .orElse(-1)
                >= end;
    }

    /** Decides which offsets to commit. */
    void plan() {
        if (groups.isEmpty()) {
            return;
        }
        Set<String> names = groups.stream().map(ExportedGroup::name).collect(Collectors.toSet());
        Map<String, List<GroupOffset>> remote = link.ask(it -> it.committedOffsets(names));
        var plan = new Plan(link.stored());
        groups.forEach(it -> plan.add(it, remote.getOrDefault(it.name(), List.of())));
    }

    /** Returns the names of the groups that get offsets in the source. */
    Set<String> planned() {
        return planned.keySet();
    }

    void commit() {
        planned.forEach(
                (group, offsets) -> {
                    link.ask(
                            remote -> {
                                remote.commitOffsets(group, offsets);
                                return true;
                            });
                    notes.add("group '%s' has its offsets in the source".formatted(group));
                });
    }

    /** Returns the changes that let the returned groups follow the source again. */
    Map<String, @Nullable String> followAgain(Map<String, String> stored) {
        return LinkGroups.followAgain(stored, moved);
    }

    /** The decisions for all groups, from one reading of the link's positions. */
    private final class Plan {
        private final Map<String, String> stored;
        private final Map<String, NavigableMap<Long, OffsetPair>> pairs;
        private @Nullable Map<String, RemoteTopic> sourceTopics;

        Plan(Map<String, String> stored) {
            this.stored = stored;
            this.pairs = OffsetPair.all(stored);
        }

        void add(ExportedGroup group, List<GroupOffset> remotes) {
            String name = group.name();
            Map<String, GroupOffset> byPartition = new HashMap<>();
            remotes.forEach(
                    it -> byPartition.put(LinkCheckpoint.key(it.topic(), it.partition()), it));
            boolean changedHere =
                    group.offsets().stream().anyMatch(it -> !LinkGroups.isCopied(stored, name, it));
            for (ExportedOffset local : group.offsets()) {
                GroupOffset remote =
                        byPartition.get(LinkCheckpoint.key(local.topic(), local.partition()));
                if (returning.contains(local.topic())) {
                    // A group whose offset has not changed here may have continued in the source.
                    if (remote == null || !LinkGroups.isCopied(stored, name, local)) {
                        add(name, local, translate(name, local));
                    }
                } else if (!linked.containsKey(local.topic())) {
                    notes.add(
                            "group '%s' also reads topic '%s', which stays here"
                                    .formatted(name, local.topic()));
                } else if ((remote == null ? changedHere : replaces(name, local, remote))
                        && hasSameOffsets(name, local)) {
                    add(name, local, local.offset());
                }
            }
            if (planned.containsKey(name)
                    || group.offsets().stream()
                            .anyMatch(it -> LinkGroups.hasMoved(stored, name, it))) {
                moved.put(
                        name,
                        group.offsets().stream()
                                .filter(it -> linked.containsKey(it.topic()))
                                .toList());
            }
        }

        private void add(String group, ExportedOffset local, long offset) {
            planned.computeIfAbsent(group, _ -> new ArrayList<>())
                    .add(
                            new GroupOffset(
                                    local.topic(), local.partition(), offset, local.metadata()));
        }

        /** In a linked topic, the higher offset applies if clients have committed on both sides. */
        private boolean replaces(String group, ExportedOffset local, GroupOffset remote) {
            return !LinkGroups.isCopied(stored, group, local)
                    && (local.offset() > remote.offset()
                            || LinkGroups.hasMovedFrom(stored, group, remote));
        }

        /** Checks that the source still has the records of a linked partition. */
        private boolean hasSameOffsets(String group, ExportedOffset local) {
            if (sourceTopics == null) {
                sourceTopics = link.describe(linked::containsKey);
            }
            RemoteTopic source = sourceTopics.get(local.topic());
            LinkCheckpoint checkpoint =
                    LinkCheckpoint.find(
                            stored,
                            Objects.requireNonNull(linked.get(local.topic())),
                            local.partition());
            if (source != null
                    && (checkpoint == null
                            || (LinkCheckpoint.isSame(checkpoint.remoteId(), source)
                                    && !checkpoint.text().equals(LinkTask.DIVERGED)))) {
                return true;
            }
            findings.ofGroup(
                    Kind.GROUP_OFFSET_LOST,
                    group,
                    local.topic(),
                    "the source no longer has the copied records of partition %s-%d, so group '%s' gets no offset in it"
                            .formatted(local.topic(), local.partition(), group));
            return false;
        }

        private long translate(String group, ExportedOffset local) {
            PromotedPosition position =
                    PromotedPosition.of(stored, local.topic(), local.partition());
            String partition = LinkCheckpoint.key(local.topic(), local.partition());
            OffsetPair pair = OffsetPair.find(pairs.get(partition), local.offset());
            long offset;
            if (local.offset() <= position.promotedAt()) {
                offset = local.offset();
            } else if (local.offset() >= position.copied()) {
                offset = position.remoteCopied();
            } else if (pair != null) {
                offset = pair.remoteOffset(local.offset());
            } else {
                findings.ofGroup(
                        Kind.GROUP_OFFSET_LOST,
                        group,
                        local.topic(),
                        "group '%s' is so far behind in partition %s that its offset in the source is no longer known, so it repeats the records since the promotion"
                                .formatted(group, partition));
                offset = position.promotedAt();
            }
            return position.stray() < 0 ? offset : Math.min(offset, position.stray());
        }
    }
}
