// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.LinkTasks;
import io.mortise.kernel.connector.TaskCounts;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.TaskThread;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.LinkTask.Span;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The main loop of a link's task (docs/internals/connectors.md). It needs no transaction: the end
 * of each log is the position, and each append names the end that it expects. After any failure,
 * the task therefore starts again from the logs and the stored checkpoints.
 */
final class LinkWork implements LinkTasks.Copy {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The pause after an empty poll that returned without waiting. */
    private static final long IDLE_MILLIS = 50;

    /** The maximum number of checks, {@link #IDLE_MILLIS} apart, for a partition's new owner. */
    private static final int OWNER_ATTEMPTS = 40;

    /**
     * The partitions of a topic when its ends were last read; none if this task has not read them.
     */
    private record LastKnown(List<LinkedLog> logs, long nanos) {}

    private final TaskGroup group;
    private final TaskContext context;
    private final TaskThread thread;
    private final TaskCounts counts;
    private final boolean followsDeletions;
    private final LinkTopics topics;
    private final LinkBatches batches;
    private final LinkTask task;
    private final LinkGroups groups;
    private final Registration registration;
    private final Links links;

    /** Null unless the link copies a schema registry. */
    private final @Nullable LinkSchemas schemas;

    private final SourceReading ends;
    private final SourceTombstones tombstones = new SourceTombstones();
    private final OpenTransactions transactions = new OpenTransactions();

    /** The partitions by {@link LinkCheckpoint#key}. The map is replaced, never changed. */
    private volatile Map<String, LinkedLog> logs = Map.of();

    /** The topics whose ends the source does not report now. The map is replaced, never changed. */
    private volatile Map<String, LastKnown> unavailable = Map.of();

    private List<String> topicWarnings = List.of();

    /** True if this task makes the passes over the source's schema registry. */
    private boolean followsRegistry;

    private @Nullable LinkStore store;
    private @Nullable PromotedTopics promoted;

    LinkWork(
            Links links,
            TaskGroup group,
            LinkConnector connector,
            TaskContext context,
            TaskThread thread,
            TaskCounts counts) {
        this.group = group;
        this.context = context;
        this.thread = thread;
        this.counts = counts;
        this.followsDeletions = connector.followsDeletions(context.settings());
        this.topics =
                new LinkTopics(
                        group.services().topics(),
                        group.definition(),
                        followsDeletions,
                        this::isShare);
        this.links = links;
        this.ends = new SourceReading(context.plugin().clock());
        this.groups = new LinkGroups(group, context, links, connector.groups(context.settings()));
        RemoteRegistry registry = connector.schemaRegistry(context.settings());
        this.schemas = registry == null ? null : new LinkSchemas(group, links, registry);
        this.task = connector.task(context);
        String compression = connector.compression(context.settings());
        this.batches =
                new LinkBatches(
                        compression.equals("source") ? task::sourceCompression : _ -> compression,
                        connector.trustsSource(context.settings())
                                ? task::isBrokerBuilt
                                : _ -> false);
        this.registration = links.add(context.connector(), groups);
    }

    private boolean isShare(String topic) {
        return Math.floorMod(topic.hashCode(), context.count()) == context.index();
    }

    @Override
    public List<PartitionLag> lag() {
        Long staleSeconds = readsSource() ? null : ends.ageSeconds();
        List<PartitionLag> all = new ArrayList<>();
        logs.values().forEach(it -> all.add(it.lag(staleSeconds)));
        for (LastKnown topic : unavailable.values()) {
            long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(nanoTime() - topic.nanos);
            topic.logs.forEach(it -> all.add(it.lag(ageSeconds)));
        }
        return all;
    }

    @Override
    public boolean knowsLag() {
        return readsSource() && unavailable.isEmpty();
    }

    private boolean readsSource() {
        return ends.isCurrent() && thread.state() == State.RUNNING;
    }

    @Override
    public void run() throws Exception {
        thread.call(this::start);
        while (!thread.stopping()) {
            long refreshedNanos = nanoTime();
            refresh();
            thread.running();
            do {
                copy();
                thread.succeeded();
            } while (!thread.stopping() && nanoTime() - refreshedNanos < REFRESH_NANOS);
        }
    }

    private long wallMillis() {
        return context.plugin().clock().wallMillis();
    }

    private long nanoTime() {
        return context.plugin().clock().nanoTime();
    }

    private boolean start() throws Exception {
        store = new LinkStore(group, context.epoch());
        promoted = new PromotedTopics(group, context, store, links, schemas, this::isShare);
        promoted.settle();
        task.start(Map.of());
        return true;
    }

    private LinkStore store() {
        return Objects.requireNonNull(store);
    }

    private PromotedTopics promoted() {
        return Objects.requireNonNull(promoted);
    }

    /** Follows the source's topics, and lets the task read each partition from the log's end. */
    private void refresh() throws Exception {
        thread.call(promoted()::settle);
        resumeRetentionOfRevertedTopics();
        long beforeMillis = wallMillis();
        List<RemoteTopic> remotes = thread.call(() -> task.topics(this::isShare));
        group.checkAuthor();
        List<String> warnings = new ArrayList<>();
        Map<String, LinkedLog> resumed = new HashMap<>();
        List<LinkTopics.Pair> pairs = thread.call(() -> follow(remotes, warnings));
        for (LinkTopics.Pair pair : pairs) {
            for (int i = 0; i < pair.remote().partitions().size(); i++) {
                LinkedLog log = resume(pair, i, warnings);
                if (log != null) {
                    resumed.put(log.key(), log);
                }
            }
        }
        warnings.addAll(
                transactions.refresh(
                        pairs.stream().map(LinkTopics.Pair::remote).toList(), nanoTime()));
        Map<String, LastKnown> omitted = lastKnown(thread.call(task::unavailableTopics));
        logs = resumed;
        unavailable = omitted;
        ends.succeeded();
        topicWarnings = warnings;
        followsRegistry = schemas != null && context.index() == 0 && !isFullyPromoted();
        thread.call(
                () -> {
                    store().write(tombstones.refresh(pairs, resumed, store().all(), beforeMillis));
                    task.identifyByContent(topicsWithoutId(), this::lastRecord);
                    task.assign(resumed.values().stream().map(LinkedLog::cursor).toList());
                    return true;
                });
        thread.call(() -> promoted().refresh(remotes));
    }

    /** Returns true if the link has promoted topics, and no task has another one to copy. */
    private boolean isFullyPromoted() {
        Set<String> names = Promotion.all(store().all()).keySet();
        return !names.isEmpty()
                && group.services().topics().all(group.definition().tenant()).stream()
                        .filter(it -> context.connector().equals(LinkOwner.of(it)))
                        .allMatch(it -> names.contains(it.name()));
    }

    private Set<String> topicsWithoutId() {
        return logs.values().stream()
                .filter(it -> !it.hasSourceId())
                .map(LinkedLog::topic)
                .collect(Collectors.toSet());
    }

    private @Nullable SinkRecord lastRecord(String topic, int partition)
            throws IOException, RetriableException {
        return Objects.requireNonNull(logs.get(LinkCheckpoint.key(topic, partition)))
                .lastRecord(context.plugin().scheduler());
    }

    /** Keeps the partitions of unavailable topics. A promoted topic has no lag. */
    private Map<String, LastKnown> lastKnown(Set<String> names) {
        Map<String, LastKnown> known = new HashMap<>();
        long readNanos = nanoTime() - TimeUnit.SECONDS.toNanos(ends.ageSeconds());
        for (String name : names) {
            List<LinkedLog> last =
                    logs.values().stream().filter(it -> it.topic().equals(name)).toList();
            known.put(name, unavailable.getOrDefault(name, new LastKnown(last, readNanos)));
        }
        known.keySet().removeAll(Promotion.all(store().all()).keySet());
        return known;
    }

    /** The link owns a reverted topic only to keep producers out, so retention spares nothing. */
    private void resumeRetentionOfRevertedTopics() {
        for (Promotion mark : Promotion.all(store().all()).values()) {
            Topic local = mark.local(group.services().topics(), group.definition());
            if (local == null || mark.state() != PromotionState.REVERTED) {
                continue;
            }
            for (int i = 0; i < local.partitionCount(); i++) {
                if (local.partition(i) instanceof LinkedPartition partition) {
                    partition.setSourceStart(Long.MAX_VALUE);
                }
            }
        }
    }

    private List<LinkTopics.Pair> follow(List<RemoteTopic> remotes, List<String> warnings)
            throws InterruptedException {
        List<LinkTopics.Pair> pairs = topics.follow(remotes, store().all(), warnings);
        store().write(SourceDelay.changes(store().all(), pairs));
        return pairs;
    }

    private @Nullable LinkedLog resume(LinkTopics.Pair pair, int index, List<String> warnings)
            throws Exception {
        Topic topic = pair.local();
        LinkedPartition partition = LinkTopics.partition(topic, index);
        long end = awaitOwnership(partition);
        LinkCheckpoint known = LinkCheckpoint.find(store().all(), topic, index);
        if (known == null && end > 0) {
            warnings.add(
                    ("partition %s-%d is not copied: it has records that the link did not write."
                                    + " Delete the topic here to copy it")
                            .formatted(topic.name(), index));
            return null;
        }
        Range remote = pair.remote().partitions().get(index);
        partition.setSourceStart(remote.start());
        var checkpoint =
                known != null
                        ? known
                        : new LinkCheckpoint(topic.id().uuid(), pair.remote().id(), "");
        var log =
                new LinkedLog(
                        partition,
                        context.connector(),
                        end,
                        remote.highWatermark(),
                        checkpoint,
                        known != null);
        thread.call(() -> followStart(log, remote.start()));
        return log;
    }

    /** Returns the log's end, once a partition that was just adopted refuses other writers. */
    private long awaitOwnership(LinkedPartition partition) {
        for (int i = 0; i < OWNER_ATTEMPTS; i++) {
            long end = partition.linkedEnd(context.connector());
            if (end >= 0) {
                return end;
            }
            thread.await(IDLE_MILLIS);
        }
        throw new RefusedException(
                Reason.NOT_READY,
                "partition %s-%d is not open (yet)"
                        .formatted(partition.topic().name(), partition.index()));
    }

    /** Makes a new log begin where its source does, and a used one if deletions follow. */
    private boolean followStart(LinkedLog log, long remoteStart) throws InterruptedException {
        boolean unused = log.isUnused();
        if (unused && log.end() < remoteStart) {
            Map<String, String> changes = new HashMap<>();
            log.setCheckpoint("", changes);
            store().write(changes);
            log.append(remoteStart, List.of(), new long[0], batches);
            log.awaitDurable();
        }
        if (unused || followsDeletions) {
            log.advanceStart(remoteStart);
        }
        return true;
    }

    private void copy() throws Exception {
        long beforeNanos = nanoTime();
        List<SourceRecord> records = thread.call(task::poll);
        List<Span> spans = thread.call(task::spans);
        group.checkAuthor();
        List<String> schemaWarnings = copySchemas(records);
        thread.call(() -> write(records, spans));
        counts.written(records.size());
        thread.call(() -> groups.follow(task, logs));
        int copiedBack = thread.call(promoted()::copyBack);
        thread.warn(
                Stream.of(
                                promoted().warnings(),
                                thread.call(task::warnings),
                                topicWarnings,
                                schemaWarnings,
                                tombstones.warnings(),
                                groups.warnings())
                        .flatMap(List::stream)
                        .toList());
        if (spans.isEmpty()
                && copiedBack == 0
                && nanoTime() - beforeNanos < TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS)) {
            thread.await(IDLE_MILLIS);
        }
    }

    /** Copies the schemas that must be here before some records, and returns the warnings. */
    private List<String> copySchemas(List<SourceRecord> records) throws Exception {
        LinkSchemas copied = schemas;
        if (copied == null) {
            return List.of();
        }
        thread.call(() -> copied.copyFor(records));
        if (followsRegistry) {
            copied.follow();
        } else {
            copied.stopFollowing();
        }
        return copied.warnings();
    }

    private boolean write(List<SourceRecord> records, List<Span> spans)
            throws InterruptedException {
        if (spans.stream().mapToInt(it -> it.offsets().length).sum() != records.size()) {
            throw new IllegalStateException("the task's spans do not match its records");
        }
        Map<String, String> changes = new HashMap<>();
        for (Span span : spans) {
            if (span.remoteEnd() < 0) {
                log(span).noteMissed(span.next().offset(), changes);
            } else {
                tombstones.check(log(span), span, wallMillis(), changes);
            }
            log(span).setCheckpoint(span.next().checkpoint(), changes);
        }
        store().write(changes);
        int from = 0;
        for (Span span : spans) {
            int to = from + span.offsets().length;
            LinkedLog log = log(span);
            log.setRemoteEnd(span.remoteEnd());
            log.append(span.next().offset(), records.subList(from, to), span.offsets(), batches);
            from = to;
        }
        for (Span span : spans) {
            log(span).awaitDurable();
        }
        return true;
    }

    private LinkedLog log(Span span) {
        String key = LinkCheckpoint.key(span.next().topic(), span.next().partition());
        return Objects.requireNonNull(logs.get(key), "the task read an unassigned partition");
    }

    @Override
    public void disconnect() {
        ends.failed();
        groups.reading().failed();
        if (promoted != null) {
            promoted.close();
        }
        task.stop();
    }

    @Override
    public void close() {
        registration.close();
        if (schemas != null) {
            schemas.close();
        }
        task.close();
    }
}
