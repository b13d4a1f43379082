// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SinkBatch;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.Shortfall.Kind;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.RefusedWriteException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Copies the new records of promoted partitions back to the source, each once. Confined to the
 * task's thread, and replaced after any failure.
 *
 * <p>A batch is one transaction in the source. Once its records have their offsets there, the task
 * stores them as {@link OffsetPair}s, commits, and then advances the positions. Pairs beyond a
 * position therefore belong to a transaction whose outcome is unknown. The next instance ends that
 * transaction, and reads its last record in each partition to learn whether it was committed.
 *
 * <p>A refusal does not reliably name its record. The partitions of a refused batch are therefore
 * isolated: each gets batches of its own, which are halved until they pass or have one record. That
 * record is retried at intervals, while the other partitions continue.
 */
final class WriteBack {
    /** The number of pairs above which a task drops the older half. */
    static final int MAX_PAIRS = 50_000;

    private static final int BATCH_RECORDS = 5_000;
    private static final long BATCH_BYTES = 4 << 20;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time after which one call of {@link #copy} begins no further isolated batch. */
    private static final long ISOLATION_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final TaskGroup group;
    private final LinkStore store;
    private final LinkRemote remote;
    private final Links links;
    private final @Nullable LinkSchemas schemas;

    /** The partitions by name. One that has filled a batch moves to the end. */
    private final LinkedHashMap<String, Source> sources = new LinkedHashMap<>();

    private boolean fenced;

    /** A local partition that is copied back. */
    private static final class Source {
        private final PromotedLog log;
        private final Partition partition;
        private final NavigableMap<Long, OffsetPair> pairs;
        private final TombstoneWatch tombstones;

        /** The maximum number of records in a batch of its own, or 0 unless it is isolated. */
        private int isolatedRecords;

        /** The time of the next isolated batch. */
        private long dueNanos;

        Source(
                PromotedLog log,
                Partition partition,
                NavigableMap<Long, OffsetPair> pairs,
                TombstoneWatch tombstones) {
            this.log = log;
            this.partition = partition;
            this.pairs = pairs;
            this.tombstones = tombstones;
        }

        void isolate(int records, long nextNanos) {
            isolatedRecords = records;
            dueNanos = nextNanos;
        }
    }

    /** The part of a batch from one partition, which ends before the local offset {@code next}. */
    private record Part(Source source, List<SinkRecord> records, long next) {}

    WriteBack(
            TaskGroup group,
            LinkStore store,
            LinkRemote remote,
            Links links,
            @Nullable LinkSchemas schemas) {
        this.group = group;
        this.store = store;
        this.remote = remote;
        this.links = links;
        this.schemas = schemas;
    }

    /** Replaces the partitions to copy, and resolves an interrupted transaction in the new ones. */
    void assign(Map<PromotedLog, Partition> assigned) throws Exception {
        Set<Partition> wanted = new HashSet<>(assigned.values());
        sources.values().removeIf(it -> !wanted.contains(it.partition));
        if (sources.size() == assigned.size()) {
            return;
        }
        if (!fenced) {
            remote.fence();
            fenced = true;
        }
        Map<String, NavigableMap<Long, OffsetPair>> stored = OffsetPair.all(store.all());
        for (Map.Entry<PromotedLog, Partition> each : assigned.entrySet()) {
            PromotedLog log = each.getKey();
            if (!sources.containsKey(log.name())) {
                NavigableMap<Long, OffsetPair> pairs =
                        stored.getOrDefault(log.name(), new TreeMap<>());
                resolve(log, pairs.tailMap(log.position().copied(), true));
                var tombstones =
                        new TombstoneWatch(group, each.getValue(), log.mark(), store.all());
                var source = new Source(log, each.getValue(), pairs, tombstones);
                if (log.refusal() != null) {
                    source.isolate(1, nanoTime());
                }
                sources.put(log.name(), source);
            }
        }
    }

    private void resolve(PromotedLog log, NavigableMap<Long, OffsetPair> pending) throws Exception {
        if (pending.isEmpty()) {
            return;
        }
        Map<String, @Nullable String> changes = new HashMap<>();
        OffsetPair last = pending.lastEntry().getValue();
        if (log.isCommitted(remote, last)) {
            log.move(log.position().after(last), changes);
        } else {
            pending.values().forEach(it -> changes.put(it.key(), null));
            pending.clear();
        }
        store.write(changes);
    }

    private long nanoTime() {
        return group.plugin().clock().nanoTime();
    }

    /**
     * Copies one shared batch and the isolated ones that are due, and returns the number of
     * records.
     */
    int copy() throws Exception {
        Map<String, @Nullable String> times = new HashMap<>();
        sources.values().forEach(it -> it.tombstones.advance(it.log.position().scanned(), times));
        store.write(times);
        int count =
                copy(
                        read(
                                sources.values().stream()
                                        .filter(it -> it.isolatedRecords == 0)
                                        .toList(),
                                BATCH_RECORDS));
        long startNanos = nanoTime();
        Source next;
        while (nanoTime() - startNanos < ISOLATION_NANOS && (next = nextIsolated()) != null) {
            count += copyIsolated(next);
        }
        return count;
    }

    private @Nullable Source nextIsolated() {
        long nowNanos = nanoTime();
        return sources.values().stream()
                .filter(it -> it.isolatedRecords > 0 && nowNanos - it.dueNanos >= 0)
                .findFirst()
                .orElse(null);
    }

    private int copyIsolated(Source source) throws Exception {
        int limit = source.isolatedRecords;
        // A refusal overrides this. Without one, the batches grow until they are shared again.
        source.isolate(2 * limit < BATCH_RECORDS ? 2 * limit : 0, nanoTime());
        return copy(read(List.of(source), limit));
    }

    private int copy(List<Part> parts) throws Exception {
        List<SinkRecord> records = parts.stream().flatMap(it -> it.records.stream()).toList();
        if (!records.isEmpty()) {
            group.checkAuthor();
            try {
                if (schemas != null) {
                    schemas.requireInSource(records);
                }
                storePairs(parts, remote.write(records));
            } catch (RefusedWriteException e) {
                isolate(parts.stream().filter(it -> !it.records.isEmpty()).toList(), e);
                return 0;
            }
            remote.commit();
        }
        Map<String, @Nullable String> changes = new HashMap<>();
        for (Part part : parts) {
            PromotedPosition position = part.source.log.position();
            if (!part.records.isEmpty()) {
                position = position.after(part.source.pairs.lastEntry().getValue());
            }
            part.source.log.move(position.scannedTo(part.next), changes);
            part.source.log.clearRefusal(changes);
        }
        store.write(changes);
        if (!records.isEmpty()) {
            dropOldPairs();
        }
        return records.size();
    }

    private void isolate(List<Part> refused, RefusedWriteException why)
            throws InterruptedException {
        Source source = refused.getFirst().source;
        List<SinkRecord> records = refused.getFirst().records;
        if (refused.size() > 1) {
            refused.forEach(it -> it.source.isolate(it.records.size(), nanoTime()));
        } else if (records.size() > 1) {
            source.isolate(why.isForWholeTopic() ? 1 : records.size() / 2, nanoTime());
        } else if (source.log.mark().skips() && !why.isForWholeTopic()) {
            source.log.skip(records.getFirst().offset(), why);
            source.isolate(1, nanoTime());
        } else {
            source.log.noteRefusal(records.getFirst().offset(), why);
            source.isolate(1, nanoTime() + RETRY_NANOS);
        }
    }

    private List<Part> read(List<Source> from, int maxRecords)
            throws RetriableException, IOException, InterruptedException {
        List<Part> parts = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (Source source : from) {
            long end = source.partition.lastStableOffset();
            long first = source.log.position().scanned();
            if (first >= end) {
                continue;
            }
            var reader = new LocalRecords(source.partition, group.services().scheduler(), first);
            List<SinkRecord> records = new ArrayList<>();
            SinkRecord record;
            while (count < maxRecords
                    && bytes < BATCH_BYTES
                    && (record = reader.next(end)) != null) {
                records.add(record);
                count++;
                bytes += SinkBatch.sizeOf(record);
            }
            var part = new Part(source, records, reader.position());
            noteLosses(part, first, reader.lostFrom());
            parts.add(part);
            sources.putLast(source.log.name(), source);
            if (count >= maxRecords || bytes >= BATCH_BYTES) {
                break;
            }
        }
        return parts;
    }

    private static void noteLosses(Part part, long first, long lostFrom)
            throws InterruptedException {
        Source source = part.source;
        if (lostFrom >= 0) {
            long start = Math.min(source.partition.logStartOffset(), part.next);
            source.log.noteDeletion(source.partition.topic(), lostFrom, start);
        }
        if (source.log.find(Kind.COMPACTED) == null
                && source.tombstones.mayHaveLost(first, part.next, part.records.size())) {
            source.log.noteFirst(Kind.COMPACTED, first);
        }
    }

    private void storePairs(List<Part> parts, long[] remoteOffsets) throws Exception {
        Map<String, @Nullable String> changes = new HashMap<>();
        int first = 0;
        for (Part part : parts) {
            if (part.records.isEmpty()) {
                continue;
            }
            PromotedLog log = part.source.log;
            long[] local = part.records.stream().mapToLong(SinkRecord::offset).toArray();
            List<OffsetPair> pairs =
                    OffsetPair.of(
                            log.name(),
                            log.position().copied(),
                            local,
                            Arrays.copyOfRange(remoteOffsets, first, first + local.length));
            first += local.length;
            log.move(log.checkAround(remote, pairs), changes);
            for (OffsetPair pair : pairs) {
                part.source.pairs.put(pair.from(), pair);
                changes.put(pair.key(), pair.stored());
            }
        }
        store.write(changes);
    }

    /** Drops the older half of each partition's pairs, except those at which a group stands. */
    private void dropOldPairs() throws InterruptedException {
        if (sources.values().stream().mapToInt(it -> it.pairs.size()).sum() <= MAX_PAIRS) {
            return;
        }
        Set<String> topics =
                sources.values().stream()
                        .map(it -> it.partition.topic().name())
                        .collect(Collectors.toSet());
        Set<OffsetPair> needed = new HashSet<>();
        List<ExportedGroup> groups =
                links.imports() == null
                        ? List.of()
                        : links.localGroups(group.definition().tenant(), topics, false);
        for (ExportedGroup each : groups) {
            for (ExportedOffset offset : each.offsets()) {
                Source source = sources.get(LinkCheckpoint.key(offset.topic(), offset.partition()));
                OffsetPair pair =
                        source == null ? null : OffsetPair.find(source.pairs, offset.offset());
                if (pair != null && needed.size() < MAX_PAIRS / 4) {
                    needed.add(pair);
                }
            }
        }
        for (Source source : sources.values()) {
            Map<String, @Nullable String> changes = new HashMap<>();
            for (OffsetPair pair :
                    List.copyOf(source.pairs.values()).subList(0, source.pairs.size() / 2)) {
                if (!needed.contains(pair)) {
                    source.pairs.remove(pair.from());
                    changes.put(pair.key(), null);
                }
            }
            store.write(changes);
        }
    }
}
