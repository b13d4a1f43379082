// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryObjectStore;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;
import io.mortise.spi.tiered.RemoteLog;
import io.mortise.spi.tiered.Tier;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class ObjectLogTest {
    private static final String PREFIX = "logs/t/0/";
    private static final TierSizes SMALL = new TierSizes(2_000, 500, 3, 4_000);

    /** Objects of eight blocks, and memory for 50, as with a heap of 512 MB. */
    private static final TierSizes ROOMY = new TierSizes(3_864, 500, 3, 40_000);

    private final AtomicInteger downloadedBytes = new AtomicInteger();
    private final AtomicInteger downloads = new AtomicInteger();
    private final MemoryObjectStore store =
            new MemoryObjectStore() {
                @Override
                public byte[] read(String key, long position, int maxLength) throws IOException {
                    if (requireNonNull(ObjectName.parse(key)).kind() == ObjectName.Kind.DATA) {
                        downloads.incrementAndGet();
                        downloadedBytes.addAndGet(maxLength);
                    }
                    return super.read(key, position, maxLength);
                }
            };
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final VolatileFileLayer disk = new VolatileFileLayer();
    private final Random random = new Random(1);
    private Manifest manifest = Manifest.NONE;

    private StorageContext context(int cachedBlocks) {
        return new TestStorageContext(
                disk,
                Map.of("cacheBytes", Integer.toString(cachedBlocks << 16)),
                clock,
                scheduler,
                random,
                new TestMetrics());
    }

    private Tier open(int cachedBlocks) throws IOException {
        return new TieredStorageProvider(SMALL).open(context(cachedBlocks), store);
    }

    /** Returns one batch of 161 bytes for each offset, which is also its timestamp. */
    private static ByteBuffer batches(List<Long> offsets) {
        ByteBuffer all = ByteBuffer.allocate(offsets.size() * (BatchHeader.SIZE + 100));
        offsets.forEach(
                it ->
                        all.put(
                                TestBatches.run(it, 0, 1, 100, it)
                                        .putInt(BatchHeader.LAST_OFFSET_DELTA, 0)
                                        .putLong(BatchHeader.MAX_TIMESTAMP, it)));
        return all.flip();
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    private RemoteLog filled(Tier tier, int offsets) throws IOException {
        manifest =
                tier.log(PREFIX, manifest)
                        .replace(0, offsets, batches(range(0, offsets)), 1)
                        .manifest();
        return tier.log(PREFIX, manifest);
    }

    private List<Long> read(RemoteLog log, long from, long to) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (long next = from; next < to; next = offsets.getLast() + 1) {
            ByteBuffer batch = log.read(next, to, 1);
            if (!batch.hasRemaining()) {
                break;
            }
            offsets.add(BatchHeader.baseOffset(batch, 0));
            assertThat(batch).isEqualTo(batches(List.of(offsets.getLast())));
            scheduler.runReady();
        }
        return offsets;
    }

    @Test
    void followsAModelThroughAppendsReplacementsAndTrims() throws IOException {
        Tier tier = open(5);
        var model = new TreeSet<Long>();
        long start = 0;
        long end = 0;
        for (int step = 0; step < 200; step++) {
            RemoteLog log = tier.log(PREFIX, manifest);
            long from = random.nextLong(start, end + 1);
            int choice = random.nextInt(20);
            RemoteLog.Revision revision;
            if (choice == 0) {
                start = from;
                revision = log.trim(start, step);
            } else if (choice < 8) {
                long to = Math.min(end, from + random.nextInt(60));
                model.subSet(from, to).removeIf(_ -> random.nextInt(3) == 0);
                revision =
                        log.replace(from, to, batches(List.copyOf(model.subSet(from, to))), step);
            } else {
                List<Long> added = range(end, end + 1 + random.nextInt(40));
                model.addAll(added);
                end += added.size();
                revision = log.replace(added.getFirst(), end, batches(added), step);
            }
            manifest = revision.manifest();
            store.delete(revision.droppedKeys());
            log = tier.log(PREFIX, manifest);
            Set<String> needed = new HashSet<>();
            log.forEachKey(needed::add);
            if (revision.dropsMore()) {
                store.objects().keySet().retainAll(needed);
            }
            assertThat(store.objects().keySet()).isEqualTo(needed);
            assertThat(read(log, start, end)).isEqualTo(List.copyOf(model.tailSet(start)));
            Long wanted = model.ceiling(from);
            if (wanted != null) {
                LogExtent block = requireNonNull(log.findBlock(start, from));
                assertThat(wanted).isBetween(block.baseOffset(), block.endOffset() - 1);
                assertThat(log.objectEnd(log.endOfExpired(from, 0)))
                        .isEqualTo(log.objectEnd(wanted));
            }
        }
    }

    @Test
    void tenReadersDownloadEachBlockOnce() throws IOException {
        RemoteLog log = filled(open(200), 300);
        log.check(problem -> assertThat(problem).isEmpty());
        downloadedBytes.set(0);
        for (int reader = 0; reader < 10; reader++) {
            assertThat(read(log, 0, 300)).hasSize(300);
        }
        assertThat(downloadedBytes).hasValue((int) manifest.bytes());
    }

    @Test
    void aSequentialReaderNeedsAboutOneRequestForEachObject() throws IOException {
        RemoteLog log = filled(new TieredStorageProvider(ROOMY).open(context(0), store), 2_400);
        assertThat(read(log, 0, 2_400)).hasSize(2_400);
        assertThat(downloadedBytes).hasValue((int) manifest.bytes());
        assertThat(downloads).hasValueLessThan((int) (manifest.bytes() / ROOMY.objectBytes()) + 10);
    }

    @ParameterizedTest
    @CsvSource({"1000, 2", "0, 11"})
    void readersThatHaveLeftDoNotKeepTheRoomForReadAhead(int cachedBlocks, int seconds)
            throws IOException {
        RemoteLog log =
                filled(new TieredStorageProvider(ROOMY).open(context(cachedBlocks), store), 2_400);
        for (long start : List.of(0L, 300L, 600L)) {
            for (long offset = start; offset < start + 60; offset += 3) {
                assertThat(log.read(offset, 2_400, 500).hasRemaining()).isTrue();
                scheduler.runReady();
            }
        }
        scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(seconds));
        downloads.set(0);
        assertThat(read(log, 1_200, 2_400)).hasSize(1_200);
        assertThat(downloads).hasValueLessThan(60);
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "8, 50", "80, 0", "80, 5", "80, 50", "80, 500"})
    void aReaderOfManyPartitionsDownloadsThemOnceWithoutADiskCache(
            int partitions, int millisPerBlock) throws IOException {
        Tier tier = new TieredStorageProvider(ROOMY).open(context(0), store);
        Map<RemoteLog, Long> positions = new LinkedHashMap<>();
        for (int i = 0; i < partitions; i++) {
            String prefix = "logs/t/" + i + "/";
            manifest =
                    tier.log(prefix, Manifest.NONE)
                            .replace(0, 120, batches(range(0, 120)), 1)
                            .manifest();
            positions.put(tier.log(prefix, manifest), 0L);
        }
        while (!positions.isEmpty()) {
            for (var position : positions.entrySet()) {
                ByteBuffer block =
                        position.getKey().read(position.getValue(), 120, Integer.MAX_VALUE);
                position.setValue(
                        position.getValue() + block.remaining() / (BatchHeader.SIZE + 100));
                scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(millisPerBlock));
            }
            positions.values().removeIf(it -> it == 120);
        }
        assertThat(downloadedBytes).hasValue((int) (partitions * manifest.bytes()));
    }

    @Test
    void theBoundedCacheKeepsWhatWasReadTwiceAndYieldsToAFullDisk() throws IOException {
        RemoteLog log = filled(open(60), 1_200);
        read(log, 0, 60);
        read(log, 0, 60);
        read(log, 60, 1_200);
        downloads.set(0);
        read(log, 0, 50);
        assertThat(downloads).hasValue(0);
        assertThat(disk.list("")).hasSize(60);

        disk.flipBit("1", 70, 1);
        assertThat(read(log, 0, 3)).hasSize(3);
        disk.capacityBytes(1 << 20);
        scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(2));
        assertThat(disk.list("")).isEmpty();
        assertThat(read(log, 0, 60)).hasSize(60);
    }

    @Test
    void everyMissingOrDamagedObjectIsRefusedAndReported() throws IOException {
        filled(open(0), 60);
        for (var object : List.copyOf(store.objects().entrySet())) {
            byte[] flipped = object.getValue().clone();
            flipped[random.nextInt(flipped.length)] ^= 1;
            for (byte[] content :
                    List.of(
                            flipped,
                            Arrays.copyOf(object.getValue(), flipped.length - 1),
                            new byte[0])) {
                store.objects()
                        .compute(object.getKey(), (_, _) -> content.length == 0 ? null : content);
                RemoteLog log = open(0).log(PREFIX, manifest);
                assertThatThrownBy(() -> read(log, 0, 60)).isInstanceOf(IOException.class);
                List<String> problems = new ArrayList<>();
                log.check(problems::add);
                assertThat(problems).singleElement().asString().contains(object.getKey());
            }
            store.objects().put(object.getKey(), object.getValue());
        }
    }

    @Test
    void anIndexOfAMillionObjectsNeedsABoundedHeap() throws IOException {
        var sizes = new TierSizes(8 << 20, 1 << 20, 256, 32 << 20);
        var generated =
                new MemoryObjectStore() {
                    @Override
                    public byte[] read(String key, long position, int maxLength)
                            throws IOException {
                        return key.contains("page")
                                ? TestBatches.bytes(
                                        IndexCodec.encode(
                                                key,
                                                page(
                                                        Long.parseLong(
                                                                key.substring(
                                                                        key.lastIndexOf('-')
                                                                                + 1)))))
                                : super.read(key, position, maxLength);
                    }
                };
        manifest =
                new ObjectFiles(generated, context(0), sizes)
                        .writeManifest(
                                new ObjectFiles.Place(PREFIX, 1, 0),
                                LongStream.range(0, 4_096)
                                        .mapToObj(
                                                it ->
                                                        IndexEntry.page(
                                                                PREFIX + "page-" + it, page(it)))
                                        .toList());
        long before = liveHeap();
        RemoteLog log =
                new TieredStorageProvider(sizes).open(context(0), generated).log(PREFIX, manifest);

        for (long offset = 0; offset < 8 << 20; offset += 2_048) {
            assertThat(log.objectEnd(offset)).isEqualTo(offset + 8);
        }

        long grown = liveHeap() - before;
        System.out.printf(
                "An index of %d TB takes %d KB of heap%n", manifest.bytes() >> 40, grown >> 10);
        assertThat(grown).isLessThan(12 << 20);
        assertThat(log.replace(8 << 20, (8 << 20) + 1, batches(List.of(8L << 20)), 2).droppedKeys())
                .hasSize(1);
        assertThat(generated.objects().values()).hasSize(3).allMatch(it -> it.length < 300_000);
    }

    /** Returns 256 objects of eight blocks, with one offset in each block. */
    private static List<IndexEntry> page(long number) {
        return LongStream.range(number * 256, (number + 1) * 256)
                .mapToObj(
                        object -> {
                            String key = PREFIX + object;
                            List<Block> blocks =
                                    IntStream.range(0, 8)
                                            .mapToObj(
                                                    i ->
                                                            new Block(
                                                                    key,
                                                                    i << 20,
                                                                    1 << 20,
                                                                    object * 8 + i,
                                                                    object * 8 + i + 1,
                                                                    object,
                                                                    0))
                                            .toList();
                            return new IndexEntry(
                                    key,
                                    object * 8,
                                    object * 8 + 8,
                                    8 << 20,
                                    object,
                                    object,
                                    blocks);
                        })
                .toList();
    }

    private static long liveHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
