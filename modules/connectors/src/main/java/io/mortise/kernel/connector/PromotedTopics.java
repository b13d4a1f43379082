// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask.Range;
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
    private final Predicate<String> share;
    private @Nullable LinkRemote remote;
    private @Nullable WriteBack writeBack;
    private List<String> warnings = List.of();

    PromotedTopics(
            TaskGroup group,
            TaskContext context,
            LinkStore store,
            Links links,
            Predicate<String> share) {
        this.group = group;
        this.context = context;
        this.store = store;
        this.links = links;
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
            writeBack = new WriteBack(group, store, remote, links);
        }
        Map<PromotedLog, Partition> copiedBack = new LinkedHashMap<>();
        for (Promotion mark : marks) {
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

    private void select(
            Promotion mark, @Nullable RemoteTopic source, Map<PromotedLog, Partition> into) {
        Topic local = mark.local(group.services().topics(), group.definition());
        String obstacle = obstacle(mark, local, source);
        if (obstacle != null) {
            warnings.add("topic '%s' is not copied back: %s".formatted(mark.topic(), obstacle));
        } else if (local != null) {
            for (int i = 0; i < local.partitionCount(); i++) {
                into.put(
                        new PromotedLog(group, store, mark.topic(), i),
                        LinkTopics.partition(local, i));
            }
        }
    }

    /** Returns why a topic cannot be copied back, or null if it can. */
    static @Nullable String obstacle(
            Promotion mark, @Nullable Topic local, @Nullable RemoteTopic source) {
        if (local == null) {
            return "it has been deleted here";
        } else if (source == null) {
            return "the link does not select or find it in the source";
        } else if (!mark.isOf(source)) {
            return "the source has another topic of this name than the one that was copied";
        } else if (source.partitions().size() < local.partitionCount()) {
            return "it has %d partitions here. Add the missing ones in the source"
                    .formatted(local.partitionCount());
        }
        return null;
    }

    private void watch(
            LinkRemote connection, Promotion mark, RemoteTopic source, Set<String> resolved)
            throws Exception {
        Map<String, @Nullable String> changes = new HashMap<>();
        for (int i = 0; i < source.partitions().size(); i++) {
            Range range = source.partitions().get(i);
            var log = new PromotedLog(group, store, mark.topic(), i);
            long stray = log.position().stray();
            if (!mark.isOf(source)) {
                stray = range.end() > range.start() ? range.start() : -1;
            } else if (!mark.state().copiesBack()
                    || resolved.contains(log.name())
                    || !store.all().containsKey(PromotedPosition.key(mark.topic(), i))) {
                PromotedPosition position = log.check(connection, range.end());
                log.move(position, changes);
                stray = position.stray();
            }
            if (log.expiry() != null) {
                warnings.add(log.expiry());
            }
            if (stray >= 0) {
                warnings.add(PromotedLog.describeStray(mark.topic(), i, stray));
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
