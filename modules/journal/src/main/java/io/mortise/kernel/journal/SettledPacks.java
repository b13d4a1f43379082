// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackEpochs;
import io.mortise.kernel.remote.RemoteGrace;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Commits the offset of each ledger below which no pack gets a further stub. Any state of the
 * members that has such a mark also has all stubs of those packs. Once it has uploaded them, a
 * group can delete the packs although a start has spared their epoch. Thread-safe.
 */
final class SettledPacks {
    private static final Logger LOG = LoggerFactory.getLogger(SettledPacks.class);
    private static final DefinitionKey KEY = new DefinitionKey(JournalGroup.OWNER, "settled");
    private static final int MAX_MARKS = 256;

    /** The time that the stubs of a pack have to arrive, while its group has room or lacks it. */
    private static final long USUAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    record Mark(int group, long epoch, long offset) {}

    private record Ledger(int group, long epoch) {}

    private record Ends(Map<Long, Long> byEpoch, long nanos) {}

    private final Metadata metadata;
    private final Clock clock;
    private final BooleanSupplier graceDue;

    // Guarded by this.
    private final Map<Ledger, Long> floors;
    private final Map<Integer, Ends> reported = new HashMap<>();

    /** The number of admitted frames that are not answered yet. */
    private final Map<PackId, Integer> pending = new HashMap<>();

    /**
     * Continues from the committed marks.
     *
     * @param graceDue true while the epochs that this start must spare are not committed
     */
    SettledPacks(Metadata metadata, Clock clock, BooleanSupplier graceDue) {
        this.metadata = metadata;
        this.clock = clock;
        this.graceDue = graceDue;
        this.floors = marks(metadata.image());
    }

    private static Map<Ledger, Long> marks(MetadataImage image) {
        String text = image.definitions().find(KEY);
        Map<Ledger, Long> marks = new HashMap<>();
        if (text != null) {
            for (Mark mark : NodeJson.decode(text.getBytes(UTF_8), Mark[].class)) {
                marks.put(new Ledger(mark.group, mark.epoch), mark.offset);
            }
        }
        return marks;
    }

    /** See {@link io.mortise.kernel.remote.GroupPacks.Registry#admit}. */
    synchronized @Nullable Registration admit(PackId pack) {
        if (pack.token() < floors.getOrDefault(new Ledger(pack.place(), pack.epoch()), 0L)) {
            return null;
        }
        pending.merge(pack, 1, Integer::sum);
        return () -> answered(pack);
    }

    private synchronized void answered(PackId pack) {
        pending.computeIfPresent(pack, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Commits the marks that a report makes due. Blocks. */
    void settle(int group, GroupReport.Leader leader) {
        Map<Ledger, Long> due = graceDue.getAsBoolean() ? Map.of() : raiseFloors(group, leader);
        Map<Ledger, Long> stored = due.isEmpty() ? Map.of() : marks(metadata.image());
        if (due.entrySet().stream()
                .anyMatch(it -> it.getValue() > stored.getOrDefault(it.getKey(), 0L))) {
            try {
                Stages.join(
                        metadata.change(image -> Metadata.Change.of(List.of(with(due, image)))));
            } catch (RefusedException e) {
                // The group needs its orders nevertheless.
                LOG.debug("Cannot commit the settled packs of journal group {}", group, e);
            }
        }
    }

    /** Returns the marks that the new floors allow. */
    private synchronized Map<Ledger, Long> raiseFloors(int group, GroupReport.Leader leader) {
        var now = new Ends(leader.space().ledgerEnds(), clock.nanoTime());
        Ends earlier = reported.computeIfAbsent(group, _ -> now);
        if (leader.full() == null
                && now.nanos - earlier.nanos
                        < (leader.isShortOfSpace() ? SHORT_NANOS : USUAL_NANOS)) {
            return Map.of();
        }
        reported.put(group, now);
        MetadataImage image = metadata.image();
        long neededFrom = PackEpochs.of(image).neededFrom();
        floors.keySet().removeIf(it -> it.epoch < neededFrom);
        Map<Ledger, Long> due = new HashMap<>();
        (leader.full() == null ? earlier : now)
                .byEpoch.forEach(
                        (epoch, end) -> {
                            // Another state may have acknowledged any pack of a spared epoch.
                            if (epoch >= neededFrom && !isSpared(image, epoch)) {
                                var ledger = new Ledger(group, epoch);
                                due.put(
                                        ledger,
                                        Math.min(
                                                floors.merge(ledger, end, Math::max),
                                                firstPending(ledger)));
                            }
                        });
        return due;
    }

    private synchronized long firstPending(Ledger ledger) {
        return pending.keySet().stream()
                .filter(it -> it.place() == ledger.group && it.epoch() == ledger.epoch)
                .mapToLong(PackId::token)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private boolean isSpared(MetadataImage image, long epoch) {
        return PackEpochs.spared(image, clock.wallMillis()).stream()
                .anyMatch(it -> it.contains(epoch));
    }

    /** Keeps the oldest marks that are still of use, because those of spared epochs are final. */
    private MetadataRecord with(Map<Ledger, Long> due, MetadataImage image) {
        Map<Ledger, Long> all = marks(image);
        due.forEach((ledger, offset) -> all.merge(ledger, offset, Math::max));
        long neededFrom = PackEpochs.of(image).neededFrom();
        List<Mark> kept =
                all.entrySet().stream()
                        .map(it -> new Mark(it.getKey().group, it.getKey().epoch, it.getValue()))
                        .filter(it -> it.epoch >= neededFrom || isSpared(image, it.epoch))
                        .sorted(Comparator.comparingLong(Mark::epoch).thenComparingInt(Mark::group))
                        .limit(MAX_MARKS)
                        .toList();
        return new MetadataRecord.DefinitionPut(
                KEY.plugin(), KEY.name(), new String(NodeJson.encode(kept), UTF_8));
    }

    /**
     * Returns the offsets below which a group can delete spared packs, by epoch. It keeps them
     * while it has room, or the store is newer than these members.
     */
    static Map<Long, Long> released(MetadataImage image, int group, GroupReport.Leader leader) {
        if (!leader.isShortOfSpace() || RemoteGrace.of(image).newerObject() != null) {
            return Map.of();
        }
        long neededFrom = PackEpochs.of(image).neededFrom();
        return marks(image).entrySet().stream()
                .filter(it -> it.getKey().group == group && it.getKey().epoch < neededFrom)
                .collect(Collectors.toMap(it -> it.getKey().epoch, Map.Entry::getValue));
    }
}
