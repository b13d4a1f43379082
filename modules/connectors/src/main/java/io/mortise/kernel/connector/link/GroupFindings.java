// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.kernel.connector.link.Links.GroupState;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkRemote.RemoteGroup;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the groups that would not continue here where they stop in the source, for one {@link
 * LinkCheck}. Blocks.
 */
final class GroupFindings {
    private final LinkHandle link;
    private final Links links;

    /** The linked topics whose readers are checked. */
    private final Map<String, Topic> selected;

    private final LinkFindings findings;

    GroupFindings(
            LinkHandle link, Links links, Map<String, Topic> selected, LinkFindings findings) {
        this.link = link;
        this.links = links;
        this.selected = selected;
        this.findings = findings;
    }

    /** Compares all groups that read a selected topic in the source. */
    void compareAll() throws InterruptedException {
        Map<String, GroupState> states = states();
        Set<String> named = new HashSet<>(states.keySet());
        link.groupPatterns().stream().filter(it -> !it.endsWith("*")).forEach(named::add);
        compare(link.ask(it -> it.groups(named, _ -> true)), states);
    }

    /** Compares the named groups, which must also follow the source. */
    void compare(Set<String> names) throws InterruptedException {
        Map<String, GroupState> states = states();
        compare(link.ask(it -> it.groups(names, _ -> false)), states);
        for (String name : names) {
            String why =
                    switch (states.get(name)) {
                        case FOLLOWING -> null;
                        case WAITING ->
                                "is ahead of the copy, needs records that the copy has deleted, or"
                                        + " cannot be stored yet";
                        case MOVED ->
                                "has had a member or a commit here, so the link leaves it alone";
                        case null -> "is not in source.groups, or has no offsets in linked topics";
                    };
            if (why != null) {
                add(Kind.GROUP_NOT_FOLLOWING, name, "", why);
            }
        }
    }

    private Map<String, GroupState> states() {
        Map<String, GroupState> states = new HashMap<>();
        links.groups(link.name()).forEach(it -> states.put(it.name(), it.state()));
        return states;
    }

    private void compare(List<RemoteGroup> remotes, Map<String, GroupState> states)
            throws InterruptedException {
        var comparison = new Comparison();
        List<ExportedGroup> locals = localGroups(comparison.readableHere());
        if (locals == null) {
            return;
        }
        locals.forEach(comparison::addLocal);
        Predicate<String> ofLink = link.groups();
        for (RemoteGroup remote : remotes) {
            String name = remote.name();
            if (!remote.readable()) {
                add(
                        ofLink.test(name) ? Kind.GROUP_UNREADABLE : Kind.GROUP_HIDDEN,
                        name,
                        "",
                        "may not be described by the link's user, so its offsets are unknown");
            } else if (!ofLink.test(name)) {
                comparison.addForgotten(remote);
            } else if (readsSelected(remote)) {
                comparison.addDifferences(remote, states.get(name) == GroupState.MOVED);
            }
        }
    }

    private boolean readsSelected(RemoteGroup group) {
        return group.offsets().stream().anyMatch(it -> selected.containsKey(it.topic()))
                || group.assigned().stream().anyMatch(selected::containsKey);
    }

    /** Returns the local groups, or null while they cannot be read, which is a finding. */
    private @Nullable List<ExportedGroup> localGroups(Set<String> topics)
            throws InterruptedException {
        try {
            return links.imports() == null || topics.isEmpty()
                    ? List.of()
                    : links.localGroups(link.group().definition().tenant(), topics, false);
        } catch (RefusedException e) {
            findings.ofLink(Kind.GROUP_WAITING, e.refusal().message());
            return null;
        }
    }

    /** Adds the groups with unread records that the source has, but a promoted topic would lack. */
    void addUnread() throws InterruptedException {
        long nowMillis = link.group().plugin().clock().wallMillis();
        Map<String, Long> starts = new HashMap<>();
        List<ExportedGroup> groups = localGroups(selected.keySet());
        for (ExportedGroup group : groups == null ? List.<ExportedGroup>of() : groups) {
            for (ExportedOffset offset : group.offsets()) {
                Topic topic = Objects.requireNonNull(selected.get(offset.topic()));
                LinkedPartition partition = LinkTopics.partition(topic, offset.partition());
                String key = LinkCheckpoint.key(offset.topic(), offset.partition());
                long from = Math.max(offset.offset(), partition.sourceStart());
                long to =
                        starts.computeIfAbsent(key, _ -> partition.startAfterRetention(nowMillis));
                if (from < to) {
                    add(
                            Kind.GROUP_UNREAD,
                            group.name(),
                            offset.topic(),
                            "has not read the offsets %d to %d of partition %s, which are deleted here or expire at the promotion"
                                    .formatted(from, to - 1, key));
                }
            }
        }
    }

    private void add(Kind kind, String group, String topic, String predicate) {
        findings.ofGroup(kind, group, topic, "group '" + group + "' " + predicate);
    }

    /** The local side of one comparison. */
    private final class Comparison {
        private final Map<String, String> stored = link.stored();
        private final Set<String> linked = link.linkedTopics().keySet();
        private final Set<String> promoted = new HashSet<>();

        /** The local offsets, by "PARTITION GROUP". */
        private final Map<String, Long> offsets = new HashMap<>();

        Comparison() {
            Promotion.all(stored).values().stream()
                    .filter(it -> it.state() != PromotionState.REVERTED)
                    .forEach(it -> promoted.add(it.topic()));
        }

        Set<String> readableHere() {
            Set<String> topics = new HashSet<>(linked);
            topics.addAll(promoted);
            return topics;
        }

        void addLocal(ExportedGroup group) {
            for (ExportedOffset it : group.offsets()) {
                offsets.put(
                        LinkCheckpoint.key(it.topic(), it.partition()) + " " + group.name(),
                        it.offset());
            }
        }

        private long localOffset(RemoteGroup group, GroupOffset there) {
            return offsets.getOrDefault(partition(there) + " " + group.name(), -1L);
        }

        /** A group outside the link needs nothing from it if it has already got further here. */
        void addForgotten(RemoteGroup group) {
            Set<String> topics = new HashSet<>(group.assigned());
            group.offsets().stream()
                    .filter(it -> localOffset(group, it) < it.offset())
                    .forEach(it -> topics.add(it.topic()));
            for (String topic : topics.stream().filter(selected::containsKey).sorted().toList()) {
                add(
                        Kind.GROUP_NOT_LINKED,
                        group.name(),
                        topic,
                        "reads topic '%s' in the source, but is not in source.groups, so it would skip or repeat records here"
                                .formatted(topic));
            }
        }

        void addDifferences(RemoteGroup group, boolean moved) {
            // During a rebalance, the members have no assignment.
            boolean active =
                    group.hasMembers()
                            && (group.assigned().isEmpty()
                                    || group.assigned().stream().anyMatch(selected::containsKey));
            if (active) {
                add(Kind.GROUP_MEMBERS, group.name(), "", "still has members in the source");
            }
            for (GroupOffset there : group.offsets()) {
                Topic topic = selected.get(there.topic());
                if (topic != null && moved) {
                    addConflict(group, there, topic);
                } else if (topic != null
                        && !active
                        && localOffset(group, there) != there.offset()) {
                    add(
                            Kind.GROUP_WAITING,
                            group.name(),
                            there.topic(),
                            "does not have the source's offsets in topic '%s'"
                                    .formatted(there.topic()));
                } else if (!moved && !linked.contains(there.topic())) {
                    addUnlinked(group, there);
                }
            }
        }

        private void addConflict(RemoteGroup group, GroupOffset there, Topic topic) {
            if (there.partition() >= topic.partitionCount()) {
                return;
            }
            long end = LinkTopics.partition(topic, there.partition()).highWatermark();
            if (localOffset(group, there) < Math.min(there.offset(), end)) {
                add(
                        Kind.GROUP_CONFLICT,
                        group.name(),
                        there.topic(),
                        "has moved here, but is further in partition %s in the source, at offset %d"
                                .formatted(partition(there), there.offset()));
            }
        }

        /** The offsets of a promoted topic no longer follow, and differ after the promotion. */
        private void addUnlinked(RemoteGroup group, GroupOffset there) {
            if (!promoted.contains(there.topic())) {
                add(
                        Kind.GROUP_OTHER_TOPIC,
                        group.name(),
                        there.topic(),
                        "also reads topic '%s', which the link does not copy"
                                .formatted(there.topic()));
                return;
            }
            long promotedAt =
                    PromotedPosition.of(stored, there.topic(), there.partition()).promotedAt();
            if (there.offset() > Math.min(localOffset(group, there), promotedAt)) {
                add(
                        Kind.GROUP_PAST_PROMOTION,
                        group.name(),
                        there.topic(),
                        "has gone on to offset %d of the promoted partition %s in the source, and would repeat records here"
                                .formatted(there.offset(), partition(there)));
            }
        }

        private static String partition(GroupOffset offset) {
            return LinkCheckpoint.key(offset.topic(), offset.partition());
        }
    }
}
