// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.LinkRemote;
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
import java.util.stream.Collectors;

/**
 * Copies the new records of promoted partitions back to the source, each once. Confined to the
 * task's thread, and replaced after any failure.
 *
 * <p>A batch is one transaction in the source. Once its records have their offsets there, the task
 * stores them as {@link OffsetPair}s, commits, and then advances the positions. Pairs beyond a
 * position therefore belong to a transaction whose outcome is unknown. The next instance ends that
 * transaction, and reads its last record in each partition to learn whether it was committed.
 */
final class WriteBack {
    /** The number of pairs above which a task drops the older half. */
    static final int MAX_PAIRS = 50_000;

    private static final int BATCH_RECORDS = 5_000;
    private static final long BATCH_BYTES = 4 << 20;

    private final TaskGroup group;
    private final LinkStore store;
    private final LinkRemote remote;
    private final Links links;

    /** The partitions by name. One that has filled a batch moves to the end. */
    private final LinkedHashMap<String, Source> sources = new LinkedHashMap<>();

    private boolean fenced;

    /** A local partition that is copied back. */
    private record Source(
            PromotedLog log, Partition partition, NavigableMap<Long, OffsetPair> pairs) {}

    /** The part of a batch from one partition, which ends before the local offset {@code next}. */
    private record Part(Source source, List<SinkRecord> records, long next) {}

    WriteBack(TaskGroup group, LinkStore store, LinkRemote remote, Links links) {
        this.group = group;
        this.store = store;
        this.remote = remote;
        this.links = links;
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
                sources.put(log.name(), new Source(log, each.getValue(), pairs));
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

    /** Copies one batch, and returns its number of records. */
    int copy() throws Exception {
        List<Part> parts = read();
        List<SinkRecord> records = parts.stream().flatMap(it -> it.records.stream()).toList();
        if (!records.isEmpty()) {
            storePairs(parts, remote.write(records));
            remote.commit();
        }
        Map<String, @Nullable String> changes = new HashMap<>();
        for (Part part : parts) {
            PromotedPosition position = part.source.log.position();
            if (!part.records.isEmpty()) {
                position = position.after(part.source.pairs.lastEntry().getValue());
            }
            part.source.log.move(position.scannedTo(part.next), changes);
        }
        store.write(changes);
        if (!records.isEmpty()) {
            dropOldPairs();
        }
        return records.size();
    }

    private List<Part> read() throws RetriableException, IOException, InterruptedException {
        List<Part> parts = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (Source source : List.copyOf(sources.values())) {
            long end = source.partition.lastStableOffset();
            long from = source.log.position().scanned();
            if (from >= end) {
                continue;
            }
            var reader = new LocalRecords(source.partition, group.services().scheduler(), from);
            List<SinkRecord> records = new ArrayList<>();
            SinkRecord record;
            while (count < BATCH_RECORDS
                    && bytes < BATCH_BYTES
                    && (record = reader.next(end)) != null) {
                records.add(record);
                count++;
                bytes += SinkBatch.sizeOf(record);
            }
            source.log.noteExpiry(source.partition.topic(), reader.lostFrom());
            parts.add(new Part(source, records, reader.position()));
            sources.putLast(source.log.name(), source);
            if (count >= BATCH_RECORDS || bytes >= BATCH_BYTES) {
                break;
            }
        }
        return parts;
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
