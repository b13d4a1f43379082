// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static io.mortise.kernel.delivery.TransactionWriter.end;
import static io.mortise.kernel.delivery.TransactionWriter.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.CatchUpWorld.Sleeper;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.read.BatchRanges;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.Origin;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/** What feeds and readers that catch up make of transactions, and how much they read for that. */
@Tag("no-rerun")
class CommitOrderTest {
    private final CatchUpWorld world = new CatchUpWorld();
    private final MemoryPartition log = world.partition;

    /** A message, and the offset at which it became visible. */
    private record Visible(long at, String key, String shown) {}

    private final List<Visible> visible = new ArrayList<>();
    private final Map<Long, List<Visible>> open = new HashMap<>();

    private void plain(String key) {
        long offset = log.logEndOffset();
        visible.add(new Visible(offset, key, offset + " " + key + " 0"));
        world.append(List.of(key), 0);
    }

    private void add(long producer, String key, int count) {
        for (int i = 0; i < count; i++) {
            open.computeIfAbsent(producer, any -> new ArrayList<>())
                    .add(new Visible(-1, key, log.logEndOffset() + i + " v"));
        }
        write(log, producer, key, Collections.nCopies(count, "v").toArray(String[]::new));
    }

    private void finish(long producer, boolean commit) {
        List<Visible> records = open.remove(producer);
        if (commit && records != null) {
            records.forEach(it -> visible.add(new Visible(log.logEndOffset(), it.key, it.shown)));
        }
        end(log, producer, commit);
    }

    /** What a subscriber of one key, or with {@code #} of all, gets who begins at an offset. */
    private List<String> expected(long from, String key) {
        return visible.stream()
                .filter(it -> it.at >= from && (key.equals("#") || key.equals(it.key)))
                .map(Visible::shown)
                .toList();
    }

    private Sleeper reads(long from, String key) {
        Sleeper sleeper = world.wake(from, List.of("t/" + key));
        world.run(20_000);
        assertThat(sleeper.done()).isTrue();
        return sleeper;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void everybodyGetsWhatBecameVisibleInThatOrderFromAnyOffset(int seed) {
        var random = new Random(seed);
        Sleeper live = reads(0, "#");
        for (int i = 0; i < 600; i++) {
            String key = random.nextInt(12) == 0 ? "rare" : "often";
            long producer = random.nextInt(5);
            switch (random.nextInt(10)) {
                case 0, 1 -> plain(key);
                case 2 -> finish(producer, random.nextInt(4) > 0);
                case 3 -> log.cold = random.nextBoolean();
                case 4 -> add(producer, key, 1 + random.nextInt(400));
                default -> add(producer, key, 1 + random.nextInt(3));
            }
        }
        world.run(1_000);
        assertThat(live.got).isEqualTo(expected(0, "#"));
        for (int i = 0; i < 10; i++) {
            long from = random.nextLong(log.highWatermark());
            String key = random.nextBoolean() ? "rare" : "#";
            assertThat(reads(from, key).got)
                    .as("%s from %d", key, from)
                    .isEqualTo(expected(from, key));
        }
        assertThat(world.metrics.count("mortise_postings_indexed_records_total")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40})
    void fiftyProducersInTurnAreReadAFewTimesNotFifty(int batchesOfATransaction) {
        for (int round = 0; round < 40; round++) {
            for (long producer = 0; producer < 50; producer++) {
                add(producer, "k", 2);
                if ((round + producer) % batchesOfATransaction == 0) {
                    finish(producer, true);
                }
            }
        }
        world.run(100);
        long sizeBytes = sizeBytes();
        log.cold = true;

        assertThat(reads(0, "#").got).isEqualTo(expected(0, "#"));
        assertThat(log.readBytes).isLessThan(6 * sizeBytes);
    }

    private long sizeBytes() {
        try (var all = log.readCached(0, Integer.MAX_VALUE, MemoryPartition.Visibility.COMMITTED)) {
            log.readBytes = 0;
            return all.sizeInBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whoComesBackInTheMiddleOfATransactionGetsTheRestThoughNothingElseHappens(boolean cold) {
        add(1, "k", 2);
        add(1, "k", 1);
        finish(1, true);
        plain("k");
        world.run(100);
        log.cold = cold;

        Sleeper sleeper = world.wake(new LogPosition(3, 1), List.of("t/#"));
        world.run(1_000);

        assertThat(sleeper.got).containsExactly("1 v", "2 v", "4 k 0");
        assertThat(sleeper.done()).isTrue();
    }

    @Test
    void rangesAreBoundedAndCoverEveryBatch() {
        var random = new Random(1);
        var ranges = new BatchRanges();
        var offsets = new TreeSet<Long>();
        for (long at = 0; offsets.size() < 10 * BatchRanges.MOST; at += 2 + random.nextInt(50)) {
            offsets.add(at);
            ranges.add(at, at + 1);
        }
        int count = 1;
        for (long at = 0; at <= offsets.last(); at++) {
            assertThat(ranges.next(at)).isBetween(at, offsets.ceiling(at));
            count += at > 0 && ranges.next(at) == at && ranges.next(at - 1) == at ? 1 : 0;
        }
        assertThat(count).isBetween(BatchRanges.MOST / 2, BatchRanges.MOST);
    }

    @Test
    void whatRetentionLeavesOfATransactionIsDeliveredAndTheRestCounted() {
        Sleeper live = reads(0, "#");
        add(1, "k", 2);
        add(1, "k", 1);
        world.run(100);
        finish(1, true);
        log.advanceStart(2, Runnable::run, refusal -> {});
        log.cold = true;
        world.run(100);

        assertThat(live.got).containsExactly("2 v");
        assertThat(live.missed).isEqualTo(2);
    }

    @Test
    void damageInATransactionCostsWhatIsDamaged() {
        add(1, "k", 1);
        add(1, "k", 1);
        add(1, "k", 1);
        finish(1, true);
        plain("k");
        log.damage(1, 2);

        assertThat(reads(0, "#").got).containsExactly("0 v", "2 v", "4 k 0");
    }

    /** Positions were kept in the order of offsets when such markers were written. */
    @Test
    void aMarkerWithoutFirstOffsetCommitsWhatLiesBehindThePosition() {
        add(1, "k", 2);
        add(1, "k", 1);
        var marker = new TransactionMarker(1, (short) 0, true, 0).batch(1);
        log.append(marker, -1, Origin.BROKER, AckLevel.DURABLE, Runnable::run, null);
        world.run(100);

        assertThat(reads(1, "#").got).containsExactly("1 v", "2 v");

        Sleeper inTheMiddle = world.wake(new LogPosition(3, 2), List.of("t/#"));
        world.run(1_000);
        assertThat(inTheMiddle.got).containsExactly("2 v");
    }
}
