// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.LinkProgress.TopicResult;
import io.mortise.kernel.connector.link.Shortfall.Kind;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * One attempt to return promoted topics and moved groups to the source. It makes the topics
 * read-only first, so that every record that was acknowledged here is among those that it waits
 * for. Blocks.
 */
final class LinkReturn {
    private static final int MAX_NAMED_TOPICS = 20;

    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final Predicate<String> selected;
    private final Map<String, Topic> linked;

    /** The marks of the selected topics. */
    private final List<Promotion> marks;

    /** Those of {@link #marks} that have not returned yet. */
    private final List<Promotion> open;

    private final ReturnNotes notes;

    /** The topics of {@link #open} that still exist, by name. */
    private final Map<String, Topic> topics = new TreeMap<>();

    /** Selects the topics with the given names and prefixes, or all if there are none. */
    LinkReturn(
            LinkHandle link,
            Links links,
            ConnectorStatus status,
            List<String> wanted,
            boolean force) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.linked = link.linkedTopics();
        Map<String, Promotion> all = Promotion.all(link.stored());
        linked.keySet().removeAll(all.keySet());
        Set<String> known = new HashSet<>(linked.keySet());
        known.addAll(all.keySet());
        this.selected = link.selection(wanted, known, "linked or promoted");
        this.marks = all.values().stream().filter(it -> selected.test(it.topic())).toList();
        this.open = marks.stream().filter(it -> it.state() != PromotionState.REVERTED).toList();
        this.notes =
                new ReturnNotes(
                        force,
                        open.stream().anyMatch(it -> it.state() == PromotionState.REVERTING));
    }

    LinkProgress run() throws InterruptedException {
        requireNoLocalOnlyRecords();
        String waiting =
                open.isEmpty() && linked.keySet().stream().noneMatch(selected) ? null : advance();
        if (waiting != null) {
            return LinkProgress.waitingFor(waiting);
        }
        if (marks.isEmpty() && notes.all().isEmpty()) {
            notes.add("no topic is promoted, and the source has the offsets of all groups");
        }
        return LinkProgress.done(
                marks.stream()
                        .map(
                                it ->
                                        new TopicResult(
                                                it.topic(),
                                                PromotionState.REVERTED,
                                                open.contains(it),
                                                0))
                        .toList(),
                notes.all());
    }

    /** Takes the next steps, and returns what it must wait for, or null once all has returned. */
    private @Nullable String advance() throws InterruptedException {
        requireSource();
        requireNoLoss();
        boolean fenced = open.stream().allMatch(it -> it.state() == PromotionState.REVERTING);
        String waiting = fenced ? uncopied() : null;
        if (waiting != null) {
            return waiting;
        }
        var groups = new GroupReturn(link, links, notes, topics.keySet(), linked);
        waiting = groups.load(selected, fenced);
        if (waiting == null && fenced && groups.readsLinkedTopics()) {
            waiting = findMovedGroups();
        }
        if (waiting != null) {
            return waiting;
        }
        requireProcessed(groups);
        groups.plan();
        if (!fenced) {
            link.change(store -> mark(store, this::fence, Map.of()));
            return "the topics are read-only, and their last records are being copied back";
        }
        groups.commit();
        if (!open.isEmpty() || !groups.followAgain(link.stored()).isEmpty()) {
            link.change(
                    store ->
                            mark(
                                    store,
                                    it -> it.with(PromotionState.REVERTED),
                                    groups.followAgain(store.all())));
        }
        return null;
    }

    /** A read-only topic has no delay, so its mark keeps that in case the return is cancelled. */
    private Promotion fence(Promotion mark) {
        Topic local = topics.get(mark.topic());
        Promotion fenced = mark.with(PromotionState.REVERTING);
        return local == null || LinkOwner.of(local) != null
                ? fenced
                : fenced.withDelay(Long.parseLong(local.config(HeldMessages.DELAY_CONFIG)));
    }

    private void requireSource() {
        if (status.state() == ConnectorStatus.State.PAUSED
                || status.state() == ConnectorStatus.State.FAILED) {
            throw notes.refusal(
                    "link '%s' is %s, so it cannot copy back"
                            .formatted(link.name(), status.state()));
        }
        Set<String> names = open.stream().map(Promotion::topic).collect(Collectors.toSet());
        Map<String, String> stored = link.stored();
        Map<String, RemoteTopic> source = link.describe(names::contains);
        for (Promotion mark : open) {
            Topic local = link.local(mark);
            if (local == null) {
                noteDeleted(mark.topic());
                continue;
            }
            String obstacle =
                    PromotedTopics.obstacle(mark, local, source.get(mark.topic()), stored);
            if (obstacle != null) {
                throw notes.refusal(
                        "topic '%s' cannot return: %s".formatted(mark.topic(), obstacle));
            }
            topics.put(mark.topic(), local);
        }
    }

    /** A deleted topic has nothing to return. Once it is marked, the link may copy it again. */
    private void noteDeleted(String topic) {
        if (link.group().services().topics().find(link.group().definition().tenant(), topic)
                == null) {
            notes.add(
                    "topic '%s' was deleted here, so the link copies the source's again"
                            .formatted(topic));
        } else {
            notes.unlessForced(
                    "topic '%s' was deleted here and created again".formatted(topic),
                    "the new topic stays here as it is, and none of its records return");
        }
    }

    /**
     * Refuses to leave behind a topic that began here, such as a new dead letter topic. One that
     * the request does not select is only noted.
     */
    private void requireNoLocalOnlyRecords() throws InterruptedException {
        List<String> requested = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (Topic topic : link.localOnlyTopics()) {
            if (hasMessages(topic)) {
                (selected.test(topic.name()) ? requested : others).add(topic.name());
            }
        }
        if (!requested.isEmpty()) {
            notes.unlessForced(describeLocalOnly(requested), "those records stay here");
        }
        if (!others.isEmpty()) {
            notes.add(describeLocalOnly(others));
        }
    }

    private boolean hasMessages(Topic topic) throws InterruptedException {
        TaskGroup.await(topic.opened());
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = LinkTopics.partition(topic, i);
            if (partition.logEndOffset() > partition.logStartOffset()) {
                return true;
            }
        }
        return links.heldCount(topic) > 0;
    }

    private static String describeLocalOnly(List<String> names) {
        int unnamed = names.size() - MAX_NAMED_TOPICS;
        return "the link selects topics that it has not copied from the source, and does not copy"
                + " their records back: "
                + names.stream()
                        .limit(MAX_NAMED_TOPICS)
                        .collect(Collectors.joining("', '", "'", "'"))
                + (unnamed > 0 ? " and " + unnamed + " more" : "");
    }

    private void requireNoLoss() throws InterruptedException {
        Map<String, String> stored = link.stored();
        for (Topic topic : topics.values()) {
            long held = links.heldCount(topic);
            if (held > 0) {
                notes.unlessForced(
                        "topic '%s' has delayed or uncommitted messages that are not in its log yet: %d. See 'mortise delayed list'"
                                .formatted(topic.name(), held),
                        "the topic returns without them");
            }
            for (int i = 0; i < topic.partitionCount(); i++) {
                long stray = PromotedPosition.of(stored, topic.name(), i).stray();
                if (stray >= 0) {
                    notes.unlessForced(
                            "partition %s-%d has records of another producer in the source, from offset %d"
                                    .formatted(topic.name(), i, stray),
                            "groups resume there at the latest, and may repeat records");
                }
            }
        }
        shortfalls(stored).forEach(this::judge);
    }

    private List<Shortfall> shortfalls(Map<String, String> stored) {
        List<Shortfall> all = new ArrayList<>();
        for (Topic topic : topics.values()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                all.addAll(Shortfall.all(stored, LinkCheckpoint.key(topic.name(), i)));
            }
        }
        return all;
    }

    private void judge(Shortfall shortfall) {
        String problem = shortfall.describe();
        switch (shortfall.kind()) {
            case EXPIRED, SKIPPED -> notes.unlessForced(problem, "the topic returns without them");
            case COMPACTED ->
                    notes.unlessForced(problem, "deleted keys may keep their values in the source");
            case REFUSED ->
                    notes.unlessForced(problem, "the records that the source refuses are left out");
            case BLOCKED, TRUNCATED -> throw notes.refusal(problem);
            case PURGED -> {} // See requireProcessed.
        }
    }

    /** Accepts the deletion of records that all groups have processed, as Kafka Streams does it. */
    private void requireProcessed(GroupReturn groups) {
        for (Shortfall it : shortfalls(link.stored())) {
            if (it.kind() != Kind.PURGED) {
                continue;
            }
            if (groups.haveProcessed(it.partition(), it.offset() + it.count())) {
                notes.add(it.describe() + "; the link's groups are past them");
            } else {
                notes.unlessForced(it.describe(), "the topic returns without them");
            }
        }
    }

    /** Returns what is not copied back yet, or null. An open transaction counts until it ends. */
    private @Nullable String uncopied() throws InterruptedException {
        for (Topic topic : topics.values()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                if (LinkTopics.partition(topic, i).linkedEnd(link.name()) < 0) {
                    return "topic '%s' is not read-only yet".formatted(topic.name());
                }
            }
        }
        Map<String, String> stored = link.stored();
        if (notes.isForced()
                && !open.stream().allMatch(Promotion::skips)
                && shortfalls(stored).stream().anyMatch(it -> it.kind() == Kind.REFUSED)) {
            link.change(store -> mark(store, Promotion::skipping, Map.of()));
            return "the records that the source refuses are being left out";
        }
        for (Topic topic : topics.values()) {
            long lag = PromotedPosition.lag(stored, topic);
            if (lag > 0) {
                return "topic '%s' has %d offsets that are not copied back, or in an open transaction%s"
                        .formatted(
                                topic.name(),
                                lag,
                                status.lastError().isEmpty()
                                        ? ""
                                        : ". The link reports: " + status.lastError());
            }
        }
        // The last batch may have found a loss, or a message was held before the fence.
        requireNoLoss();
        return null;
    }

    /** Lets the tasks notice the latest local commits. Returns why they cannot, or null. */
    private @Nullable String findMovedGroups() {
        try {
            links.sync(link.name(), Math.max(1, status.tasks().size()));
            return null;
        } catch (RefusedException e) {
            return e.refusal().message();
        }
    }

    /** Changes the open marks, atomically with other changes. */
    private void mark(
            LinkStore store, UnaryOperator<Promotion> change, Map<String, @Nullable String> others)
            throws InterruptedException {
        Map<String, Promotion> present = Promotion.all(store.all());
        Map<String, @Nullable String> changes = new HashMap<>(others);
        for (Promotion mark : open) {
            if (!mark.equals(present.get(mark.topic()))) {
                throw new RefusedException(
                        Reason.BUSY,
                        "another request has changed topic '%s'".formatted(mark.topic()));
            }
            changes.put(mark.key(), change.apply(mark).stored());
        }
        store.write(changes);
        link.settle(open.stream().map(change).toList());
    }
}
