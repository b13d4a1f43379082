// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryObjectStore;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.tiered.IndexRebuild;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;
import io.mortise.spi.tiered.RemoteLog;
import io.mortise.spi.tiered.Tier;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

class IndexRebuilderTest {
    private static final String PREFIX = "logs/t/0/";
    private static final int BATCH_BYTES = BatchHeader.SIZE + 100;
    private static final int LEADER_EPOCH = 3;
    private static final long FOREIGN_EPOCH = 2;

    private final Set<String> downloaded = new HashSet<>();
    private final MemoryObjectStore store =
            new MemoryObjectStore() {
                @Override
                public byte[] read(String key, long position, int maxLength) throws IOException {
                    if (maxLength > 1) {
                        downloaded.add(key);
                    }
                    return super.read(key, position, maxLength);
                }
            };
    private final Random random = new Random(1);
    private Manifest manifest = Manifest.NONE;
    private long version;
    private long epoch = 1;
    private boolean compacted;

    /** Opens a tier with empty caches, and objects of ten batches. */
    private Tier tier() throws IOException {
        var clock = new FakeClock();
        return new TieredStorageProvider(new TierSizes(10 * BATCH_BYTES, 500, 3, 4_000))
                .open(
                        new TestStorageContext(
                                new VolatileFileLayer(),
                                Map.of("cacheBytes", "0"),
                                clock,
                                new FakeScheduler(clock),
                                random,
                                new TestMetrics()),
                        store);
    }

    private static ByteBuffer batch(long offset, int leaderEpoch) {
        ByteBuffer batch =
                ByteBuffer.allocate(BATCH_BYTES)
                        .putLong(BatchHeader.BASE_OFFSET, offset)
                        .putInt(BatchHeader.LENGTH, BATCH_BYTES - BatchHeader.OVERHEAD)
                        .putInt(BatchHeader.LEADER_EPOCH, leaderEpoch)
                        .putLong(BatchHeader.MAX_TIMESTAMP, offset)
                        .putInt(BatchHeader.RECORD_COUNT, 1);
        return batch.putInt(
                BatchHeader.CRC,
                Block.crcOf(
                        batch.slice(BatchHeader.ATTRIBUTES, BATCH_BYTES - BatchHeader.ATTRIBUTES)));
    }

    /**
     * Replaces a range by its multiples of {@code step}, and returns the manifest without adopting
     * it.
     */
    private Manifest write(long from, long to, int step, int leaderEpoch) throws IOException {
        ByteBuffer all = ByteBuffer.allocate((int) (to - from) * BATCH_BYTES);
        LongStream.range(from, to)
                .filter(it -> it % step == 0)
                .forEach(it -> all.put(batch(it, leaderEpoch)));
        return tier().log(PREFIX, manifest, 0, ++version)
                .replace(from, to, all.flip(), epoch)
                .manifest();
    }

    private void append(long from, long to) throws IOException {
        manifest = write(from, to, 1, LEADER_EPOCH);
    }

    private List<String> keys(ObjectName.Kind kind) {
        return store.objects().keySet().stream()
                .filter(it -> requireNonNull(ObjectName.parse(it)).kind() == kind)
                .toList();
    }

    private void loseIndexes() throws IOException {
        store.delete(keys(ObjectName.Kind.MANIFEST));
        store.delete(keys(ObjectName.Kind.PAGE));
    }

    private IndexRebuild.Target target(long localStart, long end) {
        return new IndexRebuild.Target(
                manifest,
                0,
                localStart,
                end,
                compacted,
                _ -> LEADER_EPOCH,
                it -> it == FOREIGN_EPOCH);
    }

    private IndexRebuild.Plan rebuild(long localStart, long end) throws IOException {
        IndexRebuild rebuild = requireNonNull(tier().inspector()).rebuild(PREFIX);
        Set<String> before = Set.copyOf(store.objects().keySet());
        IndexRebuild.Plan plan = requireNonNull(rebuild.plan(target(localStart, end), 1_000));
        assertThat(store.objects().keySet()).isEqualTo(before);
        assertThat(rebuild.plan(target(localStart, end), 1_000)).isEqualTo(plan);
        manifest = rebuild.write(9, ++version);
        assertThat(manifest.bytes()).isEqualTo(plan.bytes());
        assertThat(rebuild.plan(target(localStart, plan.end()), 1_000)).isNull();
        return plan;
    }

    private void assertOffsets(long end, LongPredicate present) throws IOException {
        RemoteLog log = tier().log(PREFIX, manifest);
        long next = 0;
        for (long offset : LongStream.range(0, end).filter(present).toArray()) {
            assertThat(log.read(next, Long.MAX_VALUE, 1))
                    .as("offset %d", offset)
                    .isEqualTo(batch(offset, LEADER_EPOCH));
            next = offset + 1;
        }
        assertThat(log.read(next, Long.MAX_VALUE, 1).remaining()).isZero();
    }

    @Test
    void ignoresRepeatedUploadsAndThoseOfACopy() throws IOException {
        append(0, 50);
        write(50, 75, 1, LEADER_EPOCH);
        append(50, 60);
        write(50, 90, 1, LEADER_EPOCH + 1);
        append(60, 100);
        write(100, 120, 1, LEADER_EPOCH);
        loseIndexes();
        assertThat(rebuild(100, 100).exact()).isTrue();
        assertOffsets(100, _ -> true);
    }

    @Test
    void doesNotReviveWhatACompactionHasRemoved() throws IOException {
        compacted = true;
        append(0, 100);
        manifest = write(10, 70, 3, LEADER_EPOCH);
        loseIndexes();
        assertThat(rebuild(100, 100).exact()).isTrue();
        assertOffsets(100, it -> it < 10 || it >= 70 || it % 3 == 0);
    }

    @Test
    void rebuildsFromTheObjectsOfRelease070() throws IOException {
        append(0, 50);
        write(50, 75, 1, LEADER_EPOCH);
        append(50, 100);
        for (String key : List.copyOf(store.objects().keySet())) {
            store.objects()
                    .put(
                            PREFIX + "1-" + HexFormat.of().toHexDigits(random.nextLong()),
                            store.objects().remove(key));
        }
        manifest =
                new Manifest(
                        "1-" + "0".repeat(16), manifest.bytes(), 99, 10, manifest.oldestBytes(), 0);
        assertThat(rebuild(100, 100).complete()).isTrue();
        assertOffsets(100, _ -> true);
    }

    @Test
    void downloadsOnlyTheObjectsOfALostPage() throws IOException {
        append(0, 100);
        store.objects().put(keys(ObjectName.Kind.PAGE).get(1), new byte[20]);
        assertThat(rebuild(100, 100).fault()).endsWith("is damaged");
        assertThat(keys(ObjectName.Kind.DATA)).filteredOn(downloaded::contains).hasSize(3);
        assertOffsets(100, _ -> true);
    }

    @Test
    void aLaterManifestSavesTheDownloads() throws IOException {
        append(0, 100);
        List<String> data = keys(ObjectName.Kind.DATA);
        write(100, 120, 1, LEADER_EPOCH);
        store.delete(List.of(PREFIX + manifest.name()));
        assertThat(rebuild(100, 100).exact()).isTrue();
        assertThat(downloaded).doesNotContainAnyElementsOf(data);
        assertOffsets(100, _ -> true);
    }

    @Test
    void cutsALaterCompactionAtTheEndOfTheLog() throws IOException {
        compacted = true;
        append(0, 50);
        Manifest older = manifest;
        append(50, 100);
        List<String> replaced = keys(ObjectName.Kind.DATA).subList(4, 6);
        write(40, 60, 2, LEADER_EPOCH);
        store.delete(replaced);
        manifest = older;
        assertThat(rebuild(50, 50).complete()).isFalse();
        assertOffsets(50, it -> it < 40 || it % 2 == 0);
    }

    @Test
    void namesLostOffsetsAndEndsWhereTheLocalLogCanContinue() throws IOException {
        append(0, 100);
        List<String> data = keys(ObjectName.Kind.DATA);
        write(10, 20, 1, LEADER_EPOCH + 1);
        store.delete(List.of(data.get(1), data.get(8)));
        requireNonNull(store.objects().get(data.get(3)))[5 * BATCH_BYTES - 1] ^= 1;
        loseIndexes();
        IndexRebuild.Plan plan = rebuild(65, 100);
        assertThat(plan.gaps())
                .containsExactly(new IndexRebuild.Range(10, 20), new IndexRebuild.Range(34, 35));
        assertThat(plan.end()).isEqualTo(80);
        assertOffsets(80, it -> it / 10 != 1 && it != 34);
    }

    @Test
    void refusesMoreObjectsThanTheHeapAllows() throws IOException {
        append(0, 100);
        loseIndexes();
        assertThatThrownBy(
                        () ->
                                requireNonNull(tier().inspector())
                                        .rebuild(PREFIX)
                                        .plan(target(100, 100), 9))
                .hasMessageContaining("10 objects must be examined");
    }

    @Test
    void ignoresTheEpochsOfAnotherBrokerEvenIfItsLeaderEpochIsTheSame() throws IOException {
        append(0, 50);
        epoch = FOREIGN_EPOCH;
        write(20, 50, 2, LEADER_EPOCH);
        epoch++;
        append(50, 60);
        loseIndexes();
        assertThat(rebuild(60, 60).exact()).isTrue();
        assertOffsets(60, _ -> true);
    }

    @Test
    void keepsTheIntactBatchesOfAnObjectThatIsCutOff() throws IOException {
        append(0, 30);
        store.objects()
                .computeIfPresent(
                        keys(ObjectName.Kind.DATA).get(1),
                        (_, whole) -> Arrays.copyOf(whole, 4 * BATCH_BYTES + 70));
        assertThat(rebuild(30, 30).gaps()).containsExactly(new IndexRebuild.Range(14, 20));
        assertOffsets(30, it -> it < 14 || it >= 20);
    }
}
