// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.Shortfall.Kind;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Looks after the promoted topics of one task of a link: watches their source for other producers,
 * and copies new records back. A failure becomes a warning until the next refresh, so that it does
 * not hold up the topics that are still linked. Confined to the task's thread.
 */
final class PromotedTopics implements AutoCloseable {
    private final TaskGroup group;
    private final TaskContext context;
    private final LinkStore store;
    private final Links links;
    private final @Nullable LinkSchemas schemas;
    private final Predicate<String> share;
    private @Nullable LinkRemote remote;
    private @Nullable WriteBack writeBack;
    private List<String> warnings = List.of();

    PromotedTopics(
            TaskGroup group,
            TaskContext context,
            LinkStore store,
            Links links,
            @Nullable LinkSchemas schemas,
            Predicate<String> share) {
        this.group = group;
        this.context = context;
        this.store = store;
        this.links = links;
        this.schemas = schemas;
        this.share = share;
    }

    private List<Promotion> marks() {
        return Promotion.all(store.all()).values().stream()
                .filter(it -> share.test(it.topic()))
                .toList();
    }

    /**
     * Completes a promotion or a return that a crash has interrupted, and forgets reverted topics
     * that were deleted here, so that they are copied again. Needs no source.
     */
    boolean settle() throws InterruptedException {
        BrokerTopics topics = group.services().topics();
        List<Promotion> marks = marks();
        Promotion.settle(marks, topics, group.definition());
        for (Promotion mark : marks) {
            if (mark.state() == PromotionState.REVERTED
                    && mark.local(topics, group.definition()) == null) {
                forget(mark);
            }
        }
        return true;
    }

    /** Removes the mark, and all keys of the form "KIND:TOPIC-PARTITION", with any suffix. */
    private void forget(Promotion mark) throws InterruptedException {
        Pattern ofTopic =
                Pattern.compile(
                        "[a-z]+:" + Pattern.quote(mark.topic()) + "-[0-9]+( .*)?", Pattern.DOTALL);
        Map<String, @Nullable String> changes = new HashMap<>();
        for (String key : group.backend().read(context.connector()).keySet()) {
            if (!key.startsWith(Promotion.KEY_PREFIX) && ofTopic.matcher(key).matches()) {
                changes.put(key, null);
            }
        }
        changes.put(mark.key(), null);
        store.write(changes);
    }

    /** Compares the promoted topics with a new description of the source. */
    int refresh(List<RemoteTopic> remotes) throws InterruptedException {
        Map<String, RemoteTopic> byName = new HashMap<>();
        remotes.forEach(it -> byName.put(it.name(), it));
        warnings = new ArrayList<>();
        List<Promotion> marks =
                marks().stream().filter(it -> it.state() != PromotionState.REVERTED).toList();
        return marks.isEmpty() ? 0 : guarded(() -> refresh(marks, byName));
    }

    private int refresh(List<Promotion> marks, Map<String, RemoteTopic> remotes) throws Exception {
        if (remote == null || writeBack == null) {
            remote = ((LinkConnector) group.connector()).remote(context);
            writeBack = new WriteBack(group, store, remote, links, schemas);
        }
        Map<PromotedLog, Partition> copiedBack = new LinkedHashMap<>();
        for (Promotion mark : marks) {
            noteTruncations(mark, remotes.get(mark.topic()));
            if (mark.state().copiesBack()) {
                select(mark, remotes.get(mark.topic()), copiedBack);
            }
        }
        // First, because the records of an unresolved transaction would look like another
        // producer's.
        writeBack.assign(copiedBack);
        Set<String> resolved =
                copiedBack.keySet().stream().map(PromotedLog::name).collect(Collectors.toSet());
        for (Promotion mark : marks) {
            RemoteTopic source = remotes.get(mark.topic());
            if (source != null) {
                watch(remote, mark, source, resolved);
            }
        }
        return marks.size();
    }

    /** Stores a loss at once, because the source may grow again. */
    private void noteTruncations(Promotion mark, @Nullable RemoteTopic source)
            throws InterruptedException {
        Topic local = mark.local(group.services().topics(), group.definition());
        if (local == null || source == null || !mark.isOf(source)) {
            return;
        }
        for (int i = 0; i < source.partitions().size(); i++) {
            var log = new PromotedLog(group, store, mark, i);
            Shortfall lost = truncation(store.all(), local, source, i);
            if (lost != null && !lost.equals(log.find(Kind.TRUNCATED))) {
                log.noteTruncation(lost.offset());
            }
        }
    }

    /**
     * Returns the loss if a partition of the source is, or was, shorter than the link has seen it.
     *
     * @param stored positions that are not newer than the description of the source
     */
    private static @Nullable Shortfall truncation(
            Map<String, String> stored, Topic local, RemoteTopic source, int index) {
        String partition = LinkCheckpoint.key(local.name(), index);
        Shortfall known = Shortfall.find(stored, Kind.TRUNCATED, partition);
        if (known != null) {
            return known;
        }
        long end = source.partitions().get(index).highWatermark();
        long checked = PromotedPosition.of(stored, local.name(), index).checked();
        LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, index);
        return end < checked || (checkpoint != null && checkpoint.text().equals(LinkTask.DIVERGED))
                ? new Shortfall(Kind.TRUNCATED, partition, Math.min(end, checked), 0, "")
                : null;
    }

    private void select(
            Promotion mark, @Nullable RemoteTopic source, Map<PromotedLog, Partition> into) {
        Topic local = mark.local(group.services().topics(), group.definition());
        String obstacle = obstacle(mark, local, source, store.all());
        if (obstacle != null) {
            warnings.add("topic '%s' is not copied back: %s".formatted(mark.topic(), obstacle));
        } else if (local != null) {
            for (int i = 0; i < local.partitionCount(); i++) {
                into.put(new PromotedLog(group, store, mark, i), LinkTopics.partition(local, i));
            }
        }
    }

    /** Returns why a topic cannot be copied back, or null if it can. */
    static @Nullable String obstacle(
            Promotion mark,
            @Nullable Topic local,
            @Nullable RemoteTopic source,
            Map<String, String> stored) {
        if (local == null) {
            return "it has been deleted here. Revert it to link it again";
        } else if (source == null) {
            return "the link does not select or find it in the source";
        } else if (!mark.isOf(source)) {
            return "the source has another topic of this name than the one that was copied";
        } else if (SourceDelay.millis(source) > 0) {
            return "the source would delay its records again. Set delivery.delay.ms=0 there until"
                    + " the topic has returned";
        } else if (source.partitions().size() < local.partitionCount()) {
            return "it has %d partitions here. Add the missing ones in the source"
                    .formatted(local.partitionCount());
        }
        for (int i = 0; i < local.partitionCount(); i++) {
            if (truncation(stored, local, source, i) != null) {
                return "the source has lost records of partition %d. To replace its topic, link it to this cluster"
                        .formatted(i);
            }
        }
        return null;
    }

    private void watch(
            LinkRemote connection, Promotion mark, RemoteTopic source, Set<String> resolved)
            throws Exception {
        if (!mark.isOf(source)) {
            if (source.partitions().stream().anyMatch(it -> it.end() > it.start())) {
                warnings.add(
                        ("topic '%s' is promoted, but the source has a new topic of this name, with"
                             + " records. If that is a copy of this one, delete this link."
                             + " Otherwise, stop its producers there")
                                .formatted(mark.topic()));
            }
            return;
        }
        Map<String, @Nullable String> changes = new HashMap<>();
        for (int i = 0; i < source.partitions().size(); i++) {
            var log = new PromotedLog(group, store, mark, i);
            PromotedPosition position = log.position();
            if (!mark.state().copiesBack()
                    || resolved.contains(log.name())
                    || log.find(Kind.TRUNCATED) != null
                    || !store.all().containsKey(PromotedPosition.key(mark.topic(), i))) {
                position = log.check(connection, source.partitions().get(i).end());
                log.move(position, changes);
            }
            // Kafka Streams purges records all the time. A return checks that they were processed.
            Shortfall.all(store.all(), log.name()).stream()
                    .filter(it -> it.kind() != Kind.PURGED)
                    .forEach(it -> warnings.add(it.describe()));
            if (position.stray() >= 0) {
                warnings.add(PromotedLog.describeStray(mark.topic(), i, position.stray()));
            }
        }
        store.write(changes);
    }

    /** Copies one batch back, and returns its number of records. */
    int copyBack() throws InterruptedException {
        return writeBack == null ? 0 : guarded(writeBack::copy);
    }

    /** A refusal comes from this broker. The store may then be stale, so the task must restart. */
    private int guarded(Callable<Integer> step) throws InterruptedException {
        try {
            return step.call();
        } catch (InterruptedException | RefusedException e) {
            throw e;
        } catch (Exception e) {
            close();
            warnings.add(
                    "promoted topics are neither watched nor copied back at present: "
                            + e.getMessage());
            return 0;
        }
    }

    List<String> warnings() {
        return warnings;
    }

    /** Disconnects. The next refresh connects again. */
    @Override
    public void close() {
        writeBack = null;
        if (remote != null) {
            remote.close();
            remote = null;
        }
    }
}
