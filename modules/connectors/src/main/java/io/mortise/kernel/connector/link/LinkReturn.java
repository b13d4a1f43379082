// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.kernel.connector.link.LinkProgress.TopicResult;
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
import java.util.LinkedHashSet;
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
    private final LinkHandle link;
    private final Links links;
    private final ConnectorStatus status;
    private final Predicate<String> selected;
    private final Map<String, Topic> linked;

    /** The marks of the selected topics. */
    private final List<Promotion> marks;

    /** Those of {@link #marks} that have not returned yet. */
    private final List<Promotion> open;

    private final LinkFindings findings;
    private final Set<String> notes = new LinkedHashSet<>();

    /** The topics of {@link #open} that still exist, by name. */
    private final Map<String, Topic> topics = new TreeMap<>();

    /** Selects the topics with the given names and prefixes, or all if there are none. */
    LinkReturn(
            LinkHandle link,
            Links links,
            ConnectorStatus status,
            List<String> wanted,
            LinkFindings findings) {
        this.link = link;
        this.links = links;
        this.status = status;
        this.findings = findings;
        this.linked = link.linkedTopics();
        Map<String, Promotion> all = Promotion.all(link.stored());
        linked.keySet().removeAll(all.keySet());
        this.selected = link.selection(wanted, link.topicNames(), "linked or promoted");
        this.marks = all.values().stream().filter(it -> selected.test(it.topic())).toList();
        this.open = marks.stream().filter(it -> it.state() != PromotionState.REVERTED).toList();
    }

    /** Finds what stands against the return now, and changes nothing. */
    void check() throws InterruptedException {
        checkLocalOnlyTopics();
        if (hasWork()) {
            checkTopics();
            var groups = new GroupReturn(link, links, findings, notes, topics.keySet(), linked);
            String unavailable = groups.load(selected, false);
            if (unavailable != null) {
                findings.ofLink(Kind.CANNOT_RETURN, unavailable);
            }
            checkGroups(groups);
        }
    }

    /** Returns the findings that {@link #run} would have to accept now. */
    List<LinkFinding> preview() throws InterruptedException {
        check();
        return toAccept();
    }

    private boolean hasWork() {
        return !open.isEmpty() || linked.keySet().stream().anyMatch(selected);
    }

    private boolean isFenced() {
        return open.stream().allMatch(it -> it.state() == PromotionState.REVERTING);
    }

    /** Refuses a return that is impossible, which no consent changes. */
    private List<LinkFinding> toAccept() {
        List<LinkFinding> all = findings.all();
        for (LinkFinding it : all) {
            if (it.kind() == Kind.CANNOT_RETURN) {
                throw new RefusedException(Reason.INVALID_REQUEST, it.message());
            }
        }
        return all.stream().filter(it -> !it.kind().isAwaited()).toList();
    }

    private void require(LinkConsent consent) {
        try {
            consent.require(link.name(), toAccept());
        } catch (RefusedException e) {
            if (open.stream().noneMatch(it -> it.state() == PromotionState.REVERTING)) {
                throw e;
            }
            throw new RefusedException(
                    e.refusal().reason(),
                    e.refusal().message()
                            + ". The topics stay read-only until you repeat the command, or"
                            + " cancel it with 'mortise link promote'");
        }
    }

    LinkProgress run(LinkConsent consent) throws InterruptedException {
        checkLocalOnlyTopics();
        String waiting = hasWork() ? advance(consent) : null;
        require(consent);
        if (waiting != null) {
            return LinkProgress.waitingFor(waiting);
        }
        findings.all().forEach(it -> notes.add(it.message()));
        if (marks.isEmpty() && notes.isEmpty()) {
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
                List.copyOf(notes));
    }

    /** Takes the next steps, and returns what it must wait for, or null once all has returned. */
    private @Nullable String advance(LinkConsent consent) throws InterruptedException {
        checkTopics();
        boolean fenced = isFenced();
        if (fenced || findings.hasAny(Kind.CANNOT_RETURN)) {
            require(consent);
        }
        String waiting = fenced ? uncopied() : null;
        if (waiting != null) {
            return waiting;
        }
        var groups = new GroupReturn(link, links, findings, notes, topics.keySet(), linked);
        waiting =
                links.imports() == null && consent.isForced()
                        ? null
                        : groups.load(selected, fenced);
        for (LinkFinding it : findings.all()) {
            if (waiting == null && it.kind().isAwaited()) {
                waiting = it.describe();
            }
        }
        if (waiting == null && fenced && groups.readsLinkedTopics()) {
            waiting = findMovedGroups();
        }
        if (waiting != null) {
            return waiting;
        }
        checkGroups(groups);
        require(consent);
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

    private void checkTopics() throws InterruptedException {
        if (status.state() == ConnectorStatus.State.PAUSED
                || status.state() == ConnectorStatus.State.FAILED) {
            findings.ofLink(
                    Kind.CANNOT_RETURN,
                    "link '%s' is %s, so it cannot copy back"
                            .formatted(link.name(), status.state()));
            return;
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
            if (obstacle == null) {
                topics.put(mark.topic(), local);
            } else {
                findings.ofTopic(
                        Kind.CANNOT_RETURN,
                        mark.topic(),
                        "topic '%s' cannot return: %s".formatted(mark.topic(), obstacle),
                        0);
            }
        }
        checkRecords();
    }

    /** Plans the offsets. Missing rights are looked for before the topics become read-only. */
    private void checkGroups(GroupReturn groups) {
        checkProcessed(groups);
        groups.plan();
        if (!isFenced()) {
            LinkCheck.addMissingRights(link, topics.keySet(), groups.planned(), findings);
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
            findings.ofTopic(
                    Kind.TOPIC_ONLY_HERE,
                    topic,
                    "topic '%s' was deleted here and created again, so none of its records return"
                            .formatted(topic),
                    0);
        }
    }

    /**
     * Finds the topics that began here, such as a new dead letter topic. One that the request does
     * not select is only noted.
     */
    private void checkLocalOnlyTopics() throws InterruptedException {
        for (Topic topic : link.localOnlyTopics()) {
            long count = countMessages(topic);
            String message =
                    "topic '%s' was not copied from the source, so its records stay here: %d"
                            .formatted(topic.name(), count);
            if (count > 0 && selected.test(topic.name())) {
                findings.ofTopic(Kind.TOPIC_ONLY_HERE, topic.name(), message, count);
            } else if (count > 0) {
                notes.add(message);
            }
        }
    }

    private long countMessages(Topic topic) throws InterruptedException {
        TaskGroup.await(topic.opened());
        long count = links.heldCount(topic);
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = LinkTopics.partition(topic, i);
            count += partition.logEndOffset() - partition.logStartOffset();
        }
        return count;
    }

    private void checkRecords() throws InterruptedException {
        Map<String, String> stored = link.stored();
        for (Topic topic : topics.values()) {
            long held = links.heldCount(topic);
            if (held > 0) {
                findings.ofTopic(
                        Kind.HELD_MESSAGES,
                        topic.name(),
                        "topic '%s' would return without delayed or uncommitted messages that are not in its log yet: %d"
                                .formatted(topic.name(), held),
                        held);
            }
            for (int i = 0; i < topic.partitionCount(); i++) {
                long stray = PromotedPosition.of(stored, topic.name(), i).stray();
                if (stray >= 0) {
                    findings.ofPartition(
                            Kind.OTHER_PRODUCER,
                            topic.name(),
                            i,
                            "partition %s-%d has records of another producer in the source, from offset %d, so groups resume there at the latest, and may repeat records"
                                    .formatted(topic.name(), i, stray),
                            0);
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
        switch (shortfall.kind()) {
            case EXPIRED -> add(Kind.DELETED_HERE, shortfall);
            case COMPACTED -> add(Kind.COMPACTED_HERE, shortfall);
            // One kind, so that the consent to a refused record still holds once it is left out.
            case REFUSED, SKIPPED -> add(Kind.REFUSED_RECORDS, shortfall);
            case BLOCKED, TRUNCATED -> add(Kind.CANNOT_RETURN, shortfall);
            case PURGED -> {} // See checkProcessed.
        }
    }

    private void add(Kind kind, Shortfall shortfall) {
        String key = shortfall.partition();
        int dash = key.lastIndexOf('-');
        findings.ofPartition(
                kind,
                key.substring(0, dash),
                Integer.parseInt(key.substring(dash + 1)),
                shortfall.describe(),
                0);
    }

    /** Accepts the deletion of records that all groups have processed, as Kafka Streams does it. */
    private void checkProcessed(GroupReturn groups) {
        for (Shortfall it : shortfalls(link.stored())) {
            if (it.kind() != Shortfall.Kind.PURGED) {
                continue;
            }
            if (groups.haveProcessed(it.partition(), it.offset() + it.count())) {
                notes.add(it.describe() + "; the link's groups are past them");
            } else {
                add(Kind.DELETED_HERE, it);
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
        if (open.stream().anyMatch(it -> !it.equals(skipRefused(it)))
                && shortfalls(stored).stream()
                        .anyMatch(it -> it.kind() == Shortfall.Kind.REFUSED)) {
            link.change(store -> mark(store, this::skipRefused, Map.of()));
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
        checkRecords();
        return null;
    }

    /** Leaves out refused records only in a topic for which the request has accepted that. */
    private Promotion skipRefused(Promotion mark) {
        return findings.has(Kind.REFUSED_RECORDS, mark.topic()) ? mark.skipping() : mark;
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
