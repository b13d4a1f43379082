// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.MemoryBudget.Reservation;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

final class BrokerMemoryTest {
    private static final long MB = 1 << 20;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final TestMetrics metrics = new TestMetrics();
    private final FakeHeap heap = new FakeHeap();
    private final BrokerMemory memory = new BrokerMemory(heap, 10 * MB, clock, scheduler, metrics);
    private final List<String> calls = new ArrayList<>();

    @Test
    void garbageRefusesNothing() {
        heap.live = 10 * MB;
        heap.garbage = 89 * MB;
        askFor(5);

        assertThat(metrics.count("mortise_memory_state_refusals_total")).isZero();
        assertThat(heap.collections).isEqualTo(1);
    }

    @Test
    void stateIsReportedBeforeTheFirstCollection() {
        heap.live = 30 * MB;
        pass(1);

        assertThat(heap.collections).isZero();
        assertThat(metrics.gauge("mortise_memory_state_bytes")).isEqualTo(30.0 * MB);
    }

    @Test
    void whatAStartNeedsCountsAsState() {
        heap.live = 30 * MB;
        memory.reserveForRecovery(() -> 51 * MB);
        askFor(1);

        assertThat(memory.pressure()).contains("81 MB");
    }

    @Test
    void stateIsRefusedAtTheLimitAndAdmittedAfterDeletions() {
        heap.live = 81 * MB;
        askFor(1);
        Refusal refusal = Objects.requireNonNull(memory.admit("a session"));
        assertThat(refusal.reason()).isEqualTo(Reason.QUOTA_EXCEEDED);
        assertThat(refusal.message()).contains("a session", "81 MB", "80 MB", "-Xmx");

        heap.live -= 5 * MB;
        heap.garbage = 5 * MB;
        askFor(6);
        assertThat(memory.admit("a session")).isNull();
    }

    @Test
    void theAlarmEndsAlthoughNoClientAsks() {
        heap.live = 81 * MB;
        askFor(1);
        assertThat(memory.pressure()).contains("81 MB");

        heap.garbage = heap.live;
        heap.live = 0;
        pass(30);
        assertThat(memory.pressure()).isNull();
    }

    @Test
    void aFullHeapIsCollectedForATenthOfTheTimeAtMost() {
        heap.live = 95 * MB;
        askFor(100);

        assertThat(heap.collections).isBetween(10, 21);
    }

    @Test
    void fastGrowthIsNoticedBeforeTheNextCollectionIsDue() {
        heap.live = 79 * MB;
        heap.garbage = 2 * MB;
        askFor(1);
        heap.live = 91 * MB;
        askFor(1);

        assertThat(memory.isFull()).isTrue();
    }

    @Test
    void reservationsAreGrantedInOrder() {
        Reservation first = reserve("first", 6);
        Reservation second = reserve("second", 6);
        Reservation third = reserve("third", 1);
        assertThat(first.isGranted()).isTrue();
        assertThat(third.isGranted()).as("it fits, but would overtake").isFalse();
        assertThat(memory.tryReserve(1)).isNull();

        first.close();
        first.close();
        assertThat(calls).containsExactly("second granted", "third granted");
        second.close();
        third.close();
        assertThat(metrics.gauge("mortise_memory_transit_bytes")).isZero();
    }

    @Test
    void oneThatGivesUpLetsTheNextIn() {
        reserve("first", 6);
        Reservation second = reserve("second", 6);
        reserve("third", 1);
        second.close();

        assertThat(calls).containsExactly("third granted");
    }

    @Test
    void clientsThatHaveNotLoggedInDelayOnlyEachOther() {
        Reservation first =
                memory.reserveBeforeLogin(50 * MB, Runnable::run, new Recorder("first"));
        Reservation second = memory.reserveBeforeLogin(MB, Runnable::run, new Recorder("second"));
        assertThat(second.isGranted()).isFalse();
        assertThat(reserve("known", 10).isGranted()).isTrue();
        first.close();
        assertThat(second.isGranted()).isTrue();
    }

    @Test
    void aFrameLargerThanThePoolIsGrantedWhenThatIsNearlyUnused() {
        memory.charge(MB);
        Registration other = memory.charge(MB);
        Reservation large = reserve("large", 50);
        assertThat(large.isGranted()).isFalse();
        other.close();
        assertThat(large.isGranted()).isTrue();
    }

    @Test
    void aLoopThatHasEndedKeepsNothing() {
        Reservation first = reserve("first", 10);
        memory.reserve(
                MB,
                _ -> {
                    throw new RejectedExecutionException();
                },
                new Recorder("ended"));
        first.close();

        assertThat(metrics.gauge("mortise_memory_transit_bytes")).isZero();
    }

    @Test
    void onlyASlowFrameThatOthersWaitForIsStalled() {
        Reservation dripping = reserve("dripping", 3);
        Reservation steady = reserve("steady", 3);
        reserve("whole", 3).received(3 * MB);
        pass(11);
        assertThat(calls).as("nobody waits").isEmpty();

        steady.received(MB);
        dripping.received(100);
        reserve("waiting", 3);
        pass(1);
        assertThat(calls).containsExactly("dripping stalled");
    }

    @Test
    void responsesHaveTheirOwnPool() {
        Registration response = memory.chargeResponse(12 * MB);
        assertThat(memory.responseRoom()).isNegative();
        assertThat(reserve("publisher", 10).isGranted()).isTrue();
        response.close();
        response.close();
        assertThat(memory.responseRoom()).isEqualTo(10 * MB);
    }

    @Test
    void deliveriesAndPublishersDoNotWaitForEachOther() {
        try (Registration _ = memory.charge(12 * MB)) {
            assertThat(memory.hasDeliveryRoom(5 * MB)).isTrue();
        }
        try (Registration _ = memory.chargeDelivery(12 * MB)) {
            assertThat(memory.hasDeliveryRoom(0)).isFalse();
            assertThat(memory.responseRoom()).isEqualTo(5 * MB);
            assertThat(reserve("publisher", 10).isGranted()).isTrue();
        }
        assertThat(memory.responseRoom()).isEqualTo(10 * MB);
    }

    private Reservation reserve(String name, long megabytes) {
        return memory.reserve(megabytes * MB, Runnable::run, new Recorder(name));
    }

    private void askFor(int seconds) {
        for (int i = 0; i < 5 * seconds; i++) {
            memory.admit("state");
            tick();
        }
    }

    private void pass(int seconds) {
        for (int i = 0; i < 5 * seconds; i++) {
            tick();
        }
    }

    private void tick() {
        scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(200));
    }

    private final class Recorder implements MemoryBudget.Holder {
        private final String name;

        Recorder(String name) {
            this.name = name;
        }

        @Override
        public void granted() {
            calls.add(name + " granted");
        }

        @Override
        public void stalled(Refusal refusal) {
            calls.add(name + " stalled");
        }
    }

    /** Holds 100 MB, and takes half a second to collect. */
    private final class FakeHeap implements Heap {
        long live;
        long garbage;
        long measured;
        int collections;

        @Override
        public long capacityBytes() {
            return 100 * MB;
        }

        @Override
        public long occupiedBytes() {
            return live + garbage;
        }

        @Override
        public long liveBytes() {
            return measured;
        }

        @Override
        public void collect() {
            collections++;
            garbage = 0;
            measured = live;
            clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }
}
