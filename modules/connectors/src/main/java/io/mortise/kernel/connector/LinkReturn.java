// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.LinkProgress.TopicResult;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One attempt to return promoted topics to the source (ADR 121). It makes them read-only first, so
 * that every record that was acknowledged here is among those that it waits for. Blocks.
 */
final class LinkReturn {
    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final boolean force;
    private final Set<String> notes = new LinkedHashSet<>();

    /** The topics to return, by name. */
    private final Map<String, Topic> topics = new TreeMap<>();

    LinkReturn(LinkHandle link, Links links, ConnectorStatus status, boolean force) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.force = force;
    }

    /**
     * Returns the topics with the given names and prefixes, or all promoted ones if there are none.
     */
    LinkProgress run(List<String> wanted) throws InterruptedException {
        Map<String, Promotion> marks = Promotion.all(link.stored());
        marks.keySet().removeIf(link.selection(wanted, marks.keySet(), "promoted").negate());
        List<Promotion> open =
                marks.values().stream()
                        .filter(it -> it.state() != PromotionState.REVERTED)
                        .toList();
        String waiting = open.isEmpty() ? null : advance(open);
        return waiting != null
                ? LinkProgress.waitingFor(waiting)
                : LinkProgress.done(
                        marks.values().stream()
                                .map(
                                        it ->
                                                new TopicResult(
                                                        it.topic(),
                                                        PromotionState.REVERTED,
                                                        open.contains(it),
                                                        0))
                                .toList(),
                        List.copyOf(notes));
    }

    /**
     * Takes the next steps, and returns what it must wait for, or null once the topics have
     * returned.
     */
    private @Nullable String advance(List<Promotion> marks) throws InterruptedException {
        requireSource(marks);
        requireNoLoss(link.stored());
        boolean fenced = marks.stream().allMatch(it -> it.state() == PromotionState.REVERTING);
        String waiting = fenced ? uncopied() : null;
        if (waiting != null) {
            return waiting;
        }
        List<ExportedGroup> groups;
        try {
            groups =
                    links.imports() == null && force
                            ? List.of()
                            : links.localGroups(
                                    link.group().definition().tenant(), topics.keySet(), fenced);
        } catch (RefusedException e) {
            return e.refusal().message();
        }
        for (ExportedGroup group : groups) {
            if (group.hasMembers() && link.groups().test(group.name())) {
                return "group '%s' has members here. Stop its consumers; those of Kafka Streams leave only after their session timeout"
                        .formatted(group.name());
            }
        }
        Map<String, List<GroupOffset>> offsets = plan(groups);
        if (!fenced) {
            mark(marks, PromotionState.REVERTING);
            return "the topics are read-only, and their last records are being copied back";
        }
        offsets.forEach(
                (group, all) -> {
                    link.ask(
                            remote -> {
                                remote.commitOffsets(group, all);
                                return true;
                            });
                    notes.add("group '%s' has its offsets in the source".formatted(group));
                });
        mark(marks, PromotionState.REVERTED);
        return null;
    }

    private void requireSource(List<Promotion> marks) {
        if (status.state() == ConnectorStatus.State.PAUSED
                || status.state() == ConnectorStatus.State.FAILED) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "link '%s' is %s, so it cannot copy back"
                            .formatted(link.name(), status.state()));
        }
        Set<String> names = marks.stream().map(Promotion::topic).collect(Collectors.toSet());
        Map<String, RemoteTopic> source = link.describe(names::contains);
        for (Promotion mark : marks) {
            Topic local = link.local(mark);
            String obstacle = PromotedTopics.obstacle(mark, local, source.get(mark.topic()));
            if (obstacle != null) {
                throw new RefusedException(
                        Reason.INVALID_REQUEST,
                        "topic '%s' cannot return: %s".formatted(mark.topic(), obstacle));
            }
            topics.put(mark.topic(), Objects.requireNonNull(local));
        }
    }

    private void requireNoLoss(Map<String, String> stored) {
        for (Topic topic : topics.values()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                long stray = PromotedPosition.of(stored, topic.name(), i).stray();
                if (stray >= 0) {
                    unlessForced(
                            "partition %s-%d has records of another producer in the source, from offset %d"
                                    .formatted(topic.name(), i, stray),
                            "groups resume there at the latest, and may repeat records");
                }
                String expiry = PromotedLog.expiry(stored, LinkCheckpoint.key(topic.name(), i));
                if (expiry != null) {
                    unlessForced(expiry, "the topic returns without them");
                }
            }
        }
    }

    private void unlessForced(String problem, String consequence) {
        if (!force) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, problem + ". With --force, " + consequence);
        }
        notes.add(problem + ": " + consequence);
    }

    /** Returns what is not copied back yet, or null. An open transaction counts until it ends. */
    private @Nullable String uncopied() {
        for (Topic topic : topics.values()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                if (LinkTopics.partition(topic, i).linkedEnd(link.name()) < 0) {
                    return "topic '%s' is not read-only yet".formatted(topic.name());
                }
            }
        }
        Map<String, String> stored = link.stored();
        for (Topic topic : topics.values()) {
            long lag = PromotedPosition.lag(stored, topic);
            if (lag > 0) {
                return "topic '%s' has %d offsets that are not copied back, or in an open transaction"
                        .formatted(topic.name(), lag);
            }
        }
        requireNoLoss(stored); // The last batch may have found one.
        return null;
    }

    /**
     * Returns the offsets to commit in the source, by group. An offset that no client has changed
     * here is left out, because the group may have continued in the source.
     */
    private Map<String, List<GroupOffset>> plan(List<ExportedGroup> groups) {
        Map<String, String> stored = link.stored();
        Map<String, NavigableMap<Long, OffsetPair>> pairs = OffsetPair.all(stored);
        Predicate<String> selected = link.groups();
        Map<String, List<GroupOffset>> planned = new TreeMap<>();
        int others = 0;
        for (ExportedGroup group : groups) {
            if (!selected.test(group.name())) {
                others++;
                continue;
            }
            for (ExportedOffset local : group.offsets()) {
                if (!LinkGroups.isCopied(stored, group.name(), local)) {
                    long offset = translate(group.name(), local, stored, pairs);
                    planned.computeIfAbsent(group.name(), _ -> new ArrayList<>())
                            .add(
                                    new GroupOffset(
                                            local.topic(),
                                            local.partition(),
                                            offset,
                                            local.metadata()));
                }
            }
        }
        if (others > 0) {
            notes.add(
                    "groups that read these topics here, but are not among the link's groups, get"
                            + " no offsets in the source: "
                            + others);
        }
        return planned;
    }

    private long translate(
            String group,
            ExportedOffset local,
            Map<String, String> stored,
            Map<String, NavigableMap<Long, OffsetPair>> pairs) {
        PromotedPosition position = PromotedPosition.of(stored, local.topic(), local.partition());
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
            unlessForced(
                    "group '%s' is so far behind in partition %s that its offset in the source is no longer known"
                            .formatted(group, partition),
                    "it repeats the records since the promotion");
            offset = position.promotedAt();
        }
        return position.stray() < 0 ? offset : Math.min(offset, position.stray());
    }

    private void mark(List<Promotion> marks, PromotionState state) {
        link.change(
                store -> {
                    Map<String, Promotion> present = Promotion.all(store.all());
                    Map<String, String> changes = new HashMap<>();
                    for (Promotion mark : marks) {
                        if (!mark.equals(present.get(mark.topic()))) {
                            throw new RefusedException(
                                    Reason.BUSY,
                                    "another request has changed topic '%s'"
                                            .formatted(mark.topic()));
                        }
                        changes.put(mark.key(), mark.with(state).stored());
                    }
                    store.write(changes);
                    link.settle(marks.stream().map(it -> it.with(state)).toList());
                });
    }
}
