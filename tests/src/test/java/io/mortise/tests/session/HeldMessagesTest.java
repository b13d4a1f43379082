// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.OpenSecurity;
import io.mortise.kernel.held.BrokerHeldMessages;
import io.mortise.kernel.held.HeldDirectory;
import io.mortise.kernel.held.HeldLimits;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.state.LogScan;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.HeldMessages.Once;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Held messages on the segment engine, over files that forget at a crash what was not forced. */
@ExtendWith(IgnoredLeaks.class)
@Tag("no-rerun")
final class HeldMessagesTest {
    private static final String OWNER = "test";
    private static final int PARTITIONS = 3;
    private static final long MILLI = 1_000_000;

    private final FakeClock time = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(time);
    private final SegmentTopics storage = new SegmentTopics(time, scheduler, 1);

    /** Its wall time goes on with steps of less than a millisecond, too. */
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMillis() {
                    return 1_800_000_000_000L + time.nanoTime() / MILLI;
                }

                @Override
                public long nanoTime() {
                    return time.nanoTime();
                }
            };

    private long lastProducerId;
    private HeldLimits limits = new HeldLimits(1_000_000, 2_000_000, 64 << 20);
    private BrokerHeldMessages held;

    /** A record of the topic. */
    private record Found(long number, long timestampMillis) {}

    HeldMessagesTest() {
        storage.addTopic("t", PARTITIONS);
        run(100);
        held = open();
    }

    private BrokerHeldMessages open() {
        var metrics = new TestMetrics();
        var postings = new Postings(storage.topics(), scheduler, new VolatileFileLayer(), metrics);
        var opened =
                new BrokerHeldMessages(
                        new DeliveryServices(
                                storage.topics(), new OpenSecurity(), clock, scheduler, postings),
                        () -> CompletableFuture.completedFuture(++lastProducerId),
                        limits,
                        metrics);
        opened.resume();
        return opened;
    }

    private void crash() {
        scheduler.clear();
        storage.crash();
        held = open();
    }

    private void run(long millis) {
        scheduler.advanceNanos(millis * MILLI);
    }

    private <T> T await(CompletionStage<T> stage) {
        var future = stage.toCompletableFuture();
        for (int i = 0; i < 2_000 && !future.isDone(); i++) {
            run(1);
        }
        assertThat(future).isDone();
        return future.join();
    }

    private Topic topic() {
        return Objects.requireNonNull(storage.topics().find(TenantId.DEFAULT, "t"));
    }

    private static HeldMessage message(long number, long dueMillis) {
        return HeldMessage.of(
                null, ByteBuffer.allocate(8).putLong(number).array(), List.of(), dueMillis);
    }

    private long hold(long number, long dueMillis) {
        return await(held.hold(OWNER, topic(), 0, message(number, dueMillis)));
    }

    private List<Found> read(int partition) {
        List<Found> found = new ArrayList<>();
        var done = new CompletableFuture<Boolean>();
        new LogScan(
                        Objects.requireNonNull(topic().partition(partition)),
                        scheduler,
                        0,
                        (_, value, record, _) ->
                                found.add(new Found(value.getLong(0), record.timestampMillis())),
                        (_, _) -> {},
                        refusal -> done.complete(refusal == null))
                .start();
        assertThat(await(done)).isTrue();
        return found;
    }

    private List<Long> numbers() {
        return read(0).stream().map(Found::number).toList();
    }

    @Test
    void messagesAppearInTheOrderOfTheirTimesAndNotBefore() {
        long start = clock.wallMillis();
        hold(3, start + 3_000);
        hold(1, start + 1_000);
        hold(2, start + 1_000);
        assertThat(numbers()).isEmpty();
        run(1_500);
        assertThat(numbers()).containsExactly(1L, 2L);
        crash();
        assertThat(numbers()).containsExactly(1L, 2L);
        run(2_000);
        assertThat(numbers()).containsExactly(1L, 2L, 3L);
        assertThat(read(0).getFirst().timestampMillis()).isBetween(start + 1_000, start + 1_020);
    }

    @Test
    void undecidedOnesWaitForTheirOwnerAcrossACrash() {
        long kept = hold(1, HeldMessage.UNDECIDED);
        long dropped = hold(2, HeldMessage.UNDECIDED);
        long later = hold(3, HeldMessage.UNDECIDED);
        assertThat(await(held.release(OWNER, later, clock.wallMillis() + 1_000))).isTrue();
        crash();
        assertThat(await(held.undecided(OWNER))).containsExactly(kept, dropped);
        assertThat(await(held.read(OWNER, dropped)).message().value())
                .isEqualTo(message(2, 0).value());
        assertThat(await(held.read("another", kept))).isNull();
        assertThat(await(held.cancel("another", kept))).isFalse();

        assertThat(await(held.cancel(OWNER, dropped))).isTrue();
        assertThat(await(held.release(OWNER, dropped, 0))).isFalse();
        assertThat(await(held.release(OWNER, kept, 0))).isTrue();
        assertThat(await(held.release(OWNER, kept, 0))).isFalse();
        crash();
        run(1_500);
        assertThat(numbers()).containsExactly(1L, 3L);
        assertThat(await(held.cancel(OWNER, later))).isFalse();
    }

    @Test
    void thoseOfADeletedTopicAreDroppedAndTimesAreBounded() {
        long id = hold(1, HeldMessage.UNDECIDED);
        assertThatThrownBy(() -> hold(2, clock.wallMillis() + HeldMessages.MAX_DELAY_MILLIS + 1))
                .hasMessageContaining("366 days");
        await(storage.topics().delete(topic().id()));
        run(10);
        assertThat(await(held.undecided(OWNER))).isEmpty();
        assertThat(await(held.release(OWNER, id, 0))).isFalse();
    }

    @Test
    void theLogLetsGoOfWhatHasLeftAndKeepsWhatWaits() {
        List<HeldMessage> many = Collections.nCopies(6_000, message(0, 0));
        await(held.hold(OWNER, topic(), 1, many, null));
        run(200);
        long waits = hold(1, HeldMessage.UNDECIDED);
        await(held.hold(OWNER, topic(), 1, many, null));
        run(200);
        crash();

        Topic log =
                Objects.requireNonNull(storage.topics().find(TenantId.DEFAULT, "__mortise_held"));
        assertThat(await(held.undecided(OWNER))).containsExactly(waits);
        assertThat(Objects.requireNonNull(log.partition(0)).logStartOffset())
                .isBetween(6_000L, waits);
        assertThat(await(held.release(OWNER, waits, 0))).isTrue();
        run(200);
        assertThat(numbers()).containsExactly(1L);
        assertThat(read(1)).hasSize(12_000);
    }

    private Topic addTopic(String name) {
        storage.addTopic(name, 1);
        run(100);
        return Objects.requireNonNull(storage.topics().find(TenantId.DEFAULT, name));
    }

    private void holdMany(Topic topic, int count, long dueMillis) {
        await(held.hold(OWNER, topic, 0, Collections.nCopies(count, message(0, dueMillis)), null));
    }

    @Test
    void aTopicAtItsLimitLeavesRoomForOthersUpToTheLimitOfTheTenant() {
        limits = new HeldLimits(10, 15, 64 << 20);
        addTopic("other");
        holdMany(topic(), 10, clock.wallMillis() + 60_000);
        crash();
        run(100);
        Topic other = storage.topics().find(TenantId.DEFAULT, "other");
        assertThatThrownBy(() -> hold(1, 0))
                .hasMessageContainingAll("topic 't' has 10", "heldMessages.maxPerTopic");
        holdMany(other, 5, HeldMessage.UNDECIDED);
        assertThatThrownBy(() -> holdMany(other, 1, 0))
                .hasMessageContainingAll("has 15", "heldMessages.maxPerTenant");

        assertThat(await(held.directory().cancelAll(topic(), Long.MAX_VALUE))).isEqualTo(10);
        holdMany(other, 5, HeldMessage.UNDECIDED);
    }

    @Test
    void aTopicThatFillsTheIndexLeavesAReserveForOthers() {
        limits = new HeldLimits(1_000_000, 1_000_000, 1_200_000);
        addTopic("other");
        crash();
        run(100);
        for (int i = 0; i < 10; i++) {
            holdMany(topic(), 10_000, clock.wallMillis() + 60_000);
        }
        assertThatThrownBy(() -> hold(1, 0)).hasMessageContainingAll("topic 't'", "larger heap");
        holdMany(storage.topics().find(TenantId.DEFAULT, "other"), 1_000, HeldMessage.UNDECIDED);
    }

    @Test
    void aPartitionWithManyDueMessagesDoesNotHoldUpAnother() {
        long due = clock.wallMillis() + 5_000;
        for (int i = 0; i < 4; i++) {
            holdMany(topic(), 10_000, due);
        }
        await(held.hold(OWNER, topic(), 1, message(7, due + 1)));
        run(7_000);
        assertThat(read(0)).hasSize(40_000);
        assertThat(read(1).getFirst().timestampMillis()).isBetween(due + 1, due + 20);
    }

    @Test
    void theDirectoryListsDelayedMessagesByDueTimeAndCancelsThem() {
        long start = clock.wallMillis() + 5_000;
        assertThat(await(held.directory().summaries())).isEmpty();
        long third = hold(3, start + 2);
        long first = await(held.hold(OWNER, topic(), 1, message(1, start)));
        long second = hold(2, start);
        long undecided = hold(4, HeldMessage.UNDECIDED);
        HeldDirectory directory = held.directory();
        assertThat(await(directory.summaries()))
                .containsExactly(new HeldDirectory.Summary(topic(), 3, 1, start));

        HeldDirectory.Page page = await(directory.list(topic(), null, 2, false));
        assertThat(page.messages())
                .containsExactly(
                        new HeldDirectory.Delayed(first, 1, start, null),
                        new HeldDirectory.Delayed(second, 0, start, null));
        HeldDirectory.Page last = await(directory.list(topic(), page.next(), 2, true));
        assertThat(last.next()).isNull();
        assertThat(last.messages()).hasSize(1);
        assertThat(last.messages().getFirst().content().message().value())
                .isEqualTo(message(3, 0).value());

        assertThat(await(directory.read(topic(), third)).id()).isEqualTo(third);
        assertThat(await(directory.cancel(addTopic("other"), third))).isFalse();
        assertThat(await(directory.cancel(topic(), undecided))).isFalse();
        assertThat(await(directory.cancel(topic(), third))).isTrue();
        holdMany(topic(), 10_000, start);
        assertThat(await(directory.cancelAll(topic(), Long.MAX_VALUE))).isEqualTo(10_002);
        crash();
        run(6_000);
        assertThat(numbers()).isEmpty();
        assertThat(await(held.undecided(OWNER))).containsExactly(undecided);
    }

    /** Three senders repeat each message until it is acknowledged, and cancel some. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, 5})
    void eachAppearsOnceThoughTheBrokerDiesAndDisksFail(long seed) {
        var random = new Random(seed);
        Map<Long, Long> due = new HashMap<>();
        Set<Long> acknowledged = new HashSet<>();
        Set<Long> doubtful = new HashSet<>();
        Set<Long> cancelled = new HashSet<>();
        long[] next = {0, 1, 2};
        for (int step = 0; step < 1_500; step++) {
            int sender = random.nextInt(PARTITIONS);
            if (acknowledged.contains(next[sender])) {
                next[sender] += PARTITIONS;
            }
            long number = next[sender];
            long at = due.computeIfAbsent(number, _ -> clock.wallMillis() + random.nextInt(20));
            held.hold(
                            OWNER,
                            topic(),
                            sender,
                            List.of(message(number, at)),
                            new Once("s" + sender, number))
                    .thenAccept(
                            id -> {
                                acknowledged.add(number);
                                if (id >= 0 && random.nextInt(5) == 0) {
                                    doubtful.add(number);
                                    held.cancel(OWNER, id)
                                            .thenAccept(
                                                    inTime -> {
                                                        if (inTime) {
                                                            cancelled.add(number);
                                                        } else {
                                                            doubtful.remove(number);
                                                        }
                                                    });
                                }
                            });
            scheduler.advanceNanos(random.nextLong(2 * MILLI));
            switch (random.nextInt(120)) {
                case 0, 1 -> crash();
                case 2 -> storage.failSoon(random);
                default -> {}
            }
        }
        storage.heal();
        run(15_000);

        List<Long> all = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (Found found : read(partition)) {
                assertThat(found.timestampMillis()).isGreaterThanOrEqualTo(due.get(found.number()));
                all.add(found.number());
            }
        }
        acknowledged.removeAll(doubtful);
        assertThat(acknowledged).hasSizeGreaterThan(100);
        assertThat(all)
                .doesNotHaveDuplicates()
                .containsAll(acknowledged)
                .doesNotContainAnyElementsOf(cancelled);
    }
}
