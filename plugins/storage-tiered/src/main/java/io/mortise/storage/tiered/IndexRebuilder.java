// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.IndexRebuild;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Keeps the intact parts of an index, and fills its holes with the other data objects of the
 * folder.
 *
 * <p>Those may overlap, because uploads are repeated and compaction replaces objects. For each
 * offset, the newest object that this broker wrote before the lost manifest wins. The objects of
 * other brokers and of later states may have other records. They fill what is left only in a
 * compacted log, where they may have replaced the originals. A batch whose leader epoch differs
 * from the log's at its offset is never used.
 */
final class IndexRebuilder implements IndexRebuild {
    private static final int PARALLEL_DOWNLOADS = 4;
    private static final int PARALLEL_PROBES = 16;

    /** Objects from this size on are downloaded one at a time. */
    private static final int LARGE_BYTES = 14 << 20;

    /**
     * Batches that the new index can use.
     *
     * @param entry null if they are only a part of their object, and must be copied to a new one
     */
    private record Piece(
            String key, ObjectName name, StoredObjects.Run run, @Nullable IndexEntry entry) {
        static Piece of(IndexEntry entry) {
            return new Piece(
                    entry.key(),
                    nameOf(entry.key()),
                    new StoredObjects.Run(
                            0, (int) entry.bytes(), entry.baseOffset(), entry.endOffset()),
                    entry);
        }

        /** Of two objects of release 0.7.0 in one epoch, a compaction has written the sparser. */
        double density() {
            return (double) run.length() / (run.endOffset() - run.baseOffset());
        }
    }

    private final String prefix;
    private final StoredObjects objects;
    private final Map<String, List<Piece>> examined = new HashMap<>();

    /** The data objects that the first plan has found to be shorter than their index says. */
    private final Set<String> incomplete = new HashSet<>();

    private boolean probed;

    // The last plan.
    private final List<IndexEntry> kept = new ArrayList<>();
    private final List<IndexRebuild.Range> holes = new ArrayList<>();
    private final List<Piece> pieces = new ArrayList<>();
    private String fault = "";

    IndexRebuilder(String prefix, StoredObjects objects) {
        this.prefix = prefix;
        this.objects = objects;
    }

    private static ObjectName nameOf(String key) {
        return Objects.requireNonNull(ObjectName.parse(key));
    }

    private static boolean isLater(ObjectName name, IndexRebuild.Target target) {
        return ObjectName.BY_AGE.compare(name, nameOf(target.manifest().name())) > 0;
    }

    private static boolean isForeign(ObjectName name, IndexRebuild.Target target) {
        return isLater(name, target) || target.foreignEpochs().test(name.epoch());
    }

    @Override
    public IndexRebuild.@Nullable Plan plan(IndexRebuild.Target target, int maxObjects)
            throws IOException {
        holes.clear();
        kept.clear();
        pieces.clear();
        Set<String> unindexed = new TreeSet<>();
        objects.store()
                .list(
                        prefix,
                        key -> {
                            if (key.lastIndexOf('/') == prefix.length() - 1
                                    && ObjectName.parse(key) != null) {
                                unindexed.add(key);
                            }
                        });
        kept.addAll(
                intactEntries(
                        prefix + target.manifest().name(),
                        new IndexRebuild.Range(0, target.end()),
                        target,
                        unindexed));
        probed = true;
        if (holes.isEmpty()) {
            return null;
        }
        List<String> keys =
                unindexed.stream()
                        .filter(it -> nameOf(it).mayBe(ObjectName.Kind.DATA))
                        .filter(it -> target.compacted() || !isForeign(nameOf(it), target))
                        .toList();
        if (keys.size() > maxObjects) {
            throw new IOException(
                    "%d objects must be examined, but the heap has room for %d. Rebuild one topic at a time, or raise the heap"
                            .formatted(keys.size(), maxObjects));
        }
        useLaterManifest(unindexed, target);
        examineAll(keys.stream().filter(it -> !examined.containsKey(it)).toList(), target);
        choose(keys, target);
        return conclude(target);
    }

    /**
     * Returns the usable entries of an index, notes the holes, and removes its keys from {@code
     * unindexed}.
     */
    private List<IndexEntry> intactEntries(
            String key, IndexRebuild.Range range, IndexRebuild.Target target, Set<String> unindexed)
            throws IOException {
        boolean exists = unindexed.remove(key);
        List<IndexEntry> entries = objects.indexIfIntact(key);
        if (entries.isEmpty()) {
            addHole(range, "the index object " + key + (exists ? " is damaged" : " is missing"));
        }
        if (!probed) {
            probe(entries, unindexed);
        }
        List<IndexEntry> intact = new ArrayList<>();
        for (IndexEntry entry : entries) {
            var offsets = new IndexRebuild.Range(entry.baseOffset(), entry.endOffset());
            if (entry.isPage()) {
                int holesBefore = holes.size();
                List<IndexEntry> listed = intactEntries(entry.key(), offsets, target, unindexed);
                intact.addAll(holes.size() == holesBefore ? List.of(entry) : listed);
            } else if (incomplete.contains(entry.key()) && entry.endOffset() > target.start()) {
                addHole(offsets, "the object " + entry.key() + " is incomplete");
            } else if (unindexed.remove(entry.key()) || entry.endOffset() <= target.start()) {
                intact.add(entry);
            } else {
                addHole(offsets, "the object " + entry.key() + " is missing");
            }
        }
        return intact;
    }

    private void probe(List<IndexEntry> entries, Set<String> listed) throws IOException {
        var data = entries.stream().filter(it -> !it.isPage() && listed.contains(it.key()));
        for (List<IndexEntry> group :
                data.gather(Gatherers.windowFixed(PARALLEL_PROBES)).toList()) {
            var probes = group.stream().map(objects.files()::probe).toList().iterator();
            for (IndexEntry entry : group) {
                if (!probes.next().await()) {
                    incomplete.add(entry.key());
                }
            }
        }
    }

    private void addHole(IndexRebuild.Range range, String cause) {
        fault = holes.isEmpty() ? cause : fault;
        holes.add(range);
    }

    /**
     * The manifest that has replaced the lost one describes most objects, which then need no
     * download.
     */
    private void useLaterManifest(Set<String> unindexed, IndexRebuild.Target target)
            throws IOException {
        String newest =
                unindexed.stream()
                        .filter(
                                it ->
                                        nameOf(it).kind() == ObjectName.Kind.MANIFEST
                                                && isLater(nameOf(it), target))
                        .max(Comparator.comparing(IndexRebuilder::nameOf, ObjectName.BY_AGE))
                        .orElse(null);
        if (newest == null || !examined.isEmpty()) {
            return;
        }
        List<IndexEntry> own = new ArrayList<>();
        for (IndexEntry listed : objects.indexIfIntact(newest)) {
            (listed.isPage() ? objects.indexIfIntact(listed.key()) : List.of(listed))
                    .stream()
                            .filter(
                                    it ->
                                            unindexed.contains(it.key())
                                                    && !isForeign(nameOf(it.key()), target))
                            .forEach(own::add);
        }
        probe(own, unindexed);
        own.stream()
                .filter(it -> !incomplete.contains(it.key()))
                .forEach(it -> examined.put(it.key(), List.of(Piece.of(it))));
    }

    private void examineAll(List<String> keys, IndexRebuild.Target target) throws IOException {
        for (List<String> group :
                keys.stream().gather(Gatherers.windowFixed(PARALLEL_DOWNLOADS)).toList()) {
            var downloads =
                    group.stream()
                            .map(key -> new Transfer<>(() -> downloadIfInLog(key, target)))
                            .toList();
            downloads.forEach(objects.scheduler()::execute);
            for (int i = 0; i < group.size(); i++) {
                String key = group.get(i);
                ByteBuffer head = downloads.get(i).await();
                ByteBuffer content =
                        head.limit() < LARGE_BYTES
                                ? head
                                : objects.read(key, StoredObjects.MAX_OBJECT_BYTES);
                examined.put(
                        key,
                        piecesOf(key, content, new IndexRebuild.Range(0, Long.MAX_VALUE), target));
            }
        }
    }

    private ByteBuffer downloadIfInLog(String key, IndexRebuild.Target target) throws IOException {
        long start = objects.dataStart(key);
        return start < 0 || start >= target.end()
                ? ByteBuffer.allocate(0)
                : objects.read(key, LARGE_BYTES);
    }

    /** Returns the batches of an object that belong to the log, within a range. */
    private List<Piece> piecesOf(
            String key, ByteBuffer content, IndexRebuild.Range range, IndexRebuild.Target target) {
        return StoredObjects.intactRuns(content, at -> isWanted(content, at, range, target))
                .stream()
                .map(
                        run ->
                                run.length() == content.limit()
                                        ? Piece.of(
                                                objects.files().describe(key, content.duplicate()))
                                        : new Piece(key, nameOf(key), run, null))
                .toList();
    }

    private static boolean isWanted(
            ByteBuffer content, int at, IndexRebuild.Range range, IndexRebuild.Target target) {
        long base = BatchHeader.baseOffset(content, at);
        int epoch = target.leaderEpochs().applyAsInt(base);
        // A batch without records may fill a gap, and then has the epoch of a later batch.
        return base >= range.from()
                && BatchHeader.lastOffset(content, at) < range.to()
                && (epoch < 0
                        || epoch == BatchHeader.leaderEpoch(content, at)
                        || BatchHeader.recordCount(content, at) == 0);
    }

    /** Gives each offset of the holes to the best object that has it. */
    private void choose(List<String> keys, IndexRebuild.Target target) throws IOException {
        List<Piece> candidates =
                keys.stream()
                        .flatMap(it -> examined.getOrDefault(it, List.of()).stream())
                        .sorted(
                                Comparator.comparing((Piece it) -> isForeign(it.name, target))
                                        .thenComparing(Piece::name, ObjectName.BY_AGE.reversed())
                                        .thenComparingDouble(Piece::density))
                        .toList();
        var open = new OffsetRanges(holes);
        for (Piece candidate : candidates) {
            var whole =
                    new IndexRebuild.Range(candidate.run.baseOffset(), candidate.run.endOffset());
            for (IndexRebuild.Range won : open.remove(whole.from(), whole.to())) {
                if (won.equals(whole)) {
                    pieces.add(candidate);
                } else if (won.to() > target.start()) {
                    ByteBuffer content =
                            objects.read(candidate.key, StoredObjects.MAX_OBJECT_BYTES);
                    pieces.addAll(piecesOf(candidate.key, content, won, target));
                }
            }
        }
    }

    private IndexRebuild.Plan conclude(IndexRebuild.Target target) {
        Predicate<Piece> wasIndexed =
                it ->
                        it.entry != null
                                && !isForeign(it.name, target)
                                && it.run.endOffset() >= target.manifest().oldestEnd();
        if (bytes(wasIndexed) == target.manifest().bytes()) {
            pieces.removeIf(wasIndexed.negate());
            return new IndexRebuild.Plan(
                    fault,
                    target.manifest().bytes(),
                    target.end(),
                    true,
                    true,
                    List.of(),
                    examined.size());
        }
        var uncovered = new OffsetRanges(holes);
        pieces.forEach(it -> uncovered.remove(it.run.baseOffset(), it.run.endOffset()));
        List<IndexRebuild.Range> gaps = uncovered.remove(target.start(), target.localStart());
        List<IndexRebuild.Range> local = uncovered.remove(target.localStart(), target.end());
        long end = local.isEmpty() ? target.end() : local.getFirst().from();
        kept.removeIf(it -> it.baseOffset() >= end);
        pieces.removeIf(it -> it.run.baseOffset() >= end || it.run.endOffset() <= target.start());
        long bytes = bytes(_ -> true);
        boolean shortened = end < target.end() || target.manifest().oldestEnd() <= target.start();
        boolean complete =
                gaps.isEmpty()
                        && !target.compacted()
                        && (shortened || bytes == target.manifest().bytes());
        return new IndexRebuild.Plan(fault, bytes, end, false, complete, gaps, examined.size());
    }

    private long bytes(Predicate<Piece> counted) {
        return kept.stream().mapToLong(IndexEntry::bytes).sum()
                + pieces.stream().filter(counted).mapToLong(it -> it.run.length()).sum();
    }

    @Override
    public Manifest write(long epoch, long version) throws IOException {
        var place = new ObjectFiles.Place(prefix, epoch, version);
        List<IndexEntry> entries = new ArrayList<>(kept);
        for (Piece piece : pieces) {
            entries.addAll(
                    piece.entry != null
                            ? List.of(piece.entry)
                            : objects.files().writeData(place, batchesOf(piece)));
        }
        entries.sort(Comparator.comparingLong(IndexEntry::endOffset));
        return objects.files().writeManifest(place, entries);
    }

    private ByteBuffer batchesOf(Piece piece) throws IOException {
        StoredObjects.Run run = piece.run;
        ByteBuffer batches =
                ByteBuffer.wrap(objects.store().read(piece.key, run.position(), run.length()));
        var expected = new StoredObjects.Run(0, run.length(), run.baseOffset(), run.endOffset());
        if (!StoredObjects.intactRuns(batches, _ -> true).equals(List.of(expected))) {
            throw new UnusableObjectException(piece.key, "has changed since it was examined");
        }
        return batches;
    }
}
