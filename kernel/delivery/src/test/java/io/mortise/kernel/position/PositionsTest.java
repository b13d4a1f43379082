// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.MemoryTopics.MemoryTopic;
import io.mortise.kernel.delivery.OpenSecurity;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.state.StateCounters;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Positions over topics in memory that forget at a crash what was not durable. */
@Tag("no-rerun")
class PositionsTest {
    private static final TenantId TENANT = TenantId.DEFAULT;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final MemoryTopics topics = new MemoryTopics(scheduler);
    private Positions positions = open();

    private Positions open() {
        var metrics = new TestMetrics();
        var postings = new Postings(topics, scheduler, new VolatileFileLayer(), metrics);
        var services = new DeliveryServices(topics, new OpenSecurity(), clock, scheduler, postings);
        var opened = new Positions(services, new StateCounters(metrics));
        await(opened.start());
        return opened;
    }

    private void crash() {
        scheduler.clear();
        topics.crash();
        positions = open();
    }

    private <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        var future = stage.toCompletableFuture();
        for (int i = 0; i < 5_000 && !future.isDone(); i++) {
            scheduler.advanceNanos(1_000_000);
        }
        assertThat(future).isDone();
        if (future.isCompletedExceptionally()) {
            Throwable failed = future.exceptionNow();
            throw (RuntimeException) (failed.getCause() == null ? failed : failed.getCause());
        }
        return future.resultNow();
    }

    private void write(String name, long epoch, Map<String, ? extends @Nullable String> changes) {
        await(positions.write(TENANT, name, epoch, changes));
    }

    @Test
    void outliveACrashAndKeepWhatWasNotChanged() {
        assertThat(positions.read(TENANT, "a")).isEmpty();
        long epoch = await(positions.begin(TENANT, "a"));
        write("a", epoch, Map.of("table ü", "1", "other", "7"));
        Map<String, @Nullable String> changes = new HashMap<>();
        changes.put("other", null);
        changes.put("table ü", "2");
        write("a", epoch, changes);
        await(positions.begin(TENANT, "b"));
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("table ü", "2"));
        crash();
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("table ü", "2"));
        assertThat(positions.read(TENANT, "b")).isEmpty();
        write("a", epoch, Map.of("table ü", "3"));
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("table ü", "3"));
    }

    @Test
    void areWrittenByTheLastWhoBeganOnly() {
        long first = await(positions.begin(TENANT, "a"));
        long second = await(positions.begin(TENANT, "a"));
        assertThat(second).isGreaterThan(first);
        write("a", second, Map.of("k", "second"));
        fenced("a", first);
        crash();
        fenced("a", first);
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("k", "second"));
    }

    @Test
    void thatWereDeletedBeginEmptyAndAboveEveryEarlierEpoch() {
        long first = await(positions.begin(TENANT, "a"));
        write("a", first, Map.of("k", "v"));
        await(positions.delete(TENANT, "a"));
        assertThat(positions.read(TENANT, "a")).isEmpty();
        fenced("a", first);
        crash();
        assertThat(positions.read(TENANT, "a")).isEmpty();
        assertThat(await(positions.begin(TENANT, "a"))).isGreaterThan(first);
        fenced("a", first);
    }

    @Test
    void takeLittleRoomHoweverOftenTheyMove() {
        long epoch = await(positions.begin(TENANT, "a"));
        for (int i = 0; i < 2_000; i++) {
            write("a", epoch, Map.of("k", "position " + i));
        }
        log().partitions().forEach(MemoryPartition::compactKeys);
        int values = log().partitions().stream().mapToInt(MemoryPartition::valueCount).sum();
        assertThat(values).isLessThan(200);
        crash();
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("k", "position 1999"));
    }

    /** What may or may not be there after a failure is either the old or the new. */
    @Test
    void areReadAgainWhenTheirDiskFailed() {
        long epoch = await(positions.begin(TENANT, "a"));
        write("a", epoch, Map.of("k", "old"));
        log().partitions().forEach(each -> each.failing = true);
        assertThatThrownBy(() -> write("a", epoch, Map.of("k", "lost")))
                .isInstanceOf(RefusedException.class);
        scheduler.advanceNanos(50_000_000);
        assertThatThrownBy(() -> write("a", epoch, Map.of("k", "too early")))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        it -> assertThat(it.refusal().reason()).isEqualTo(Reason.NOT_READY));
        scheduler.advanceNanos(500_000_000);
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("k", "old"));
        write("a", epoch, Map.of("k", "new"));
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("k", "new"));
    }

    @Test
    void waitForRoomInTheirLog() {
        long epoch = await(positions.begin(TENANT, "a"));
        log().fill();
        var written = positions.write(TENANT, "a", epoch, Map.of("k", "v"));
        scheduler.advanceNanos(100_000_000);
        assertThat(written.toCompletableFuture()).isNotDone();
        log().partitions().forEach(MemoryPartition::makeRoom);
        await(written);
        assertThat(positions.read(TENANT, "a")).isEqualTo(Map.of("k", "v"));
    }

    private MemoryTopic log() {
        return Objects.requireNonNull(topics.named(Positions.TOPIC));
    }

    private void fenced(String name, long epoch) {
        assertThatThrownBy(() -> write(name, epoch, Map.of("k", "late")))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        it -> assertThat(it.refusal().reason()).isEqualTo(Reason.FENCED_EPOCH));
    }
}
