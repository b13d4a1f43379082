// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.OpenSecurity;
import io.mortise.kernel.delivery.message.MessageBatches;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.position.TransactionalProducer;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.state.StateCounters;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Broker.ProducerIdBlock;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Somebody writes the numbers from 0 on to several partitions, and notes with each transaction
 * which is next. Whatever dies when: committed readers find each number once and in order.
 */
@ExtendWith(IgnoredLeaks.class)
@Tag("no-rerun")
final class PositionTransactionTest {
    private static final int PARTITIONS = 3;
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_NANOS = 5_000 * MILLI;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private Random random = new Random(0);
    private @Nullable SegmentTopics storage;
    private @Nullable Positions positions;
    private @Nullable Transactions transactions;
    private long lastId;

    private void begin(long seed) {
        scheduler.clear();
        random = new Random(seed);
        storage = new SegmentTopics(clock, scheduler, seed);
        storage.addTopic("t", PARTITIONS);
        open();
    }

    private void open() {
        var topics = Objects.requireNonNull(storage).topics();
        var metrics = new TestMetrics();
        var postings = new Postings(topics, scheduler, new VolatileFileLayer(), metrics);
        var services = new DeliveryServices(topics, new OpenSecurity(), clock, scheduler, postings);
        positions = new Positions(services, new StateCounters(metrics));
        transactions =
                new Transactions(
                        positions,
                        () ->
                                CompletableFuture.completedFuture(
                                        new ProducerIdBlock(lastId += 3, 3)),
                        TIMEOUT_NANOS);
        positions.start();
    }

    private void crash() {
        scheduler.clear();
        Objects.requireNonNull(storage).crash();
        open();
    }

    private Positions positions() {
        return Objects.requireNonNull(positions);
    }

    private Topic topic() {
        var topics = Objects.requireNonNull(storage).topics();
        return Objects.requireNonNull(topics.find(TenantId.DEFAULT, "t"));
    }

    private void run(long millis) {
        scheduler.advanceNanos(millis * MILLI);
    }

    /** Goes on from what is committed, until the broker dies, another one begins or it ends. */
    private final class Counting {
        private final int end;
        private long next;
        private @Nullable TransactionalProducer producer;
        private boolean done;

        Counting(int end) {
            this.end = end;
            start();
        }

        private void start() {
            positions()
                    .begin(TenantId.DEFAULT, "count")
                    .thenAccept(
                            epoch -> {
                                String text =
                                        positions()
                                                .read(TenantId.DEFAULT, "count")
                                                .getOrDefault("next", "0");
                                next = Long.parseLong(text);
                                producer =
                                        Objects.requireNonNull(transactions)
                                                .producer(TenantId.DEFAULT, "count", epoch);
                                write();
                            })
                    .whenComplete((begun, failed) -> again(failed));
        }

        private void again(@Nullable Throwable failed) {
            if (failed != null) {
                scheduler.schedule(this::start, 20 * MILLI);
            }
        }

        private void write() {
            if (next == end) {
                done = true;
                Objects.requireNonNull(producer).close();
                return;
            }
            long to = Math.min(end, next + 1 + random.nextInt(8));
            Objects.requireNonNull(producer)
                    .begin()
                    .thenCompose(transaction -> write(transaction, to))
                    .thenRun(
                            () -> {
                                next = to;
                                scheduler.execute(this::write);
                            })
                    .whenComplete((written, failed) -> again(failed));
        }

        private CompletionStage<Void> write(Transaction transaction, long to) {
            List<List<Long>> numbers = new ArrayList<>();
            for (int i = 0; i < PARTITIONS; i++) {
                numbers.add(new ArrayList<>());
            }
            for (long number = next; number < to; number++) {
                numbers.get(random.nextInt(PARTITIONS)).add(number);
            }
            List<PartitionKey> partitions = new ArrayList<>();
            for (int i = 0; i < PARTITIONS; i++) {
                if (!numbers.get(i).isEmpty()) {
                    partitions.add(new PartitionKey(topic().id(), i));
                }
            }
            return transaction
                    .enlist(partitions)
                    .thenCompose(
                            enlisted -> {
                                var all =
                                        partitions.stream()
                                                .map(
                                                        each ->
                                                                append(
                                                                        transaction,
                                                                        each.index(),
                                                                        numbers.get(each.index())))
                                                .toArray(CompletableFuture[]::new);
                                return CompletableFuture.allOf(all);
                            })
                    .whenComplete(
                            (appended, failed) -> {
                                if (failed != null) {
                                    transaction.abort();
                                }
                            })
                    .thenCompose(appended -> transaction.commit(Map.of("next", Long.toString(to))));
        }
    }

    private CompletableFuture<Void> append(Transaction transaction, int to, List<Long> numbers) {
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch, BatchFormat.BROKER_BUILT | BatchFormat.TRANSACTIONAL);
        for (long each : numbers) {
            ByteBuf value = Unpooled.buffer().writeLong(each);
            builder.append(clock.wallMillis(), null, value, Unpooled.EMPTY_BUFFER, 0);
        }
        builder.finish(transaction.producerId(), transaction.epoch());
        var durable = new CompletableFuture<Void>();
        Partition partition = topic().partition(to);
        if (partition == null) {
            durable.completeExceptionally(new IllegalStateException("away"));
            return durable;
        }
        Refusal refusal =
                partition
                        .append(
                                batch,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                scheduler::execute,
                                failed -> end(durable, failed))
                        .refusal();
        if (refusal != null) {
            end(durable, refusal);
        }
        return durable;
    }

    private static void end(CompletableFuture<Void> stage, @Nullable Refusal refusal) {
        if (refusal == null) {
            stage.complete(null);
        } else {
            stage.completeExceptionally(refusal.asException());
        }
    }

    /** What readers of committed transactions find in a partition. */
    private List<Long> read(int index) {
        Partition partition = Objects.requireNonNull(topic().partition(index));
        assertThat(partition.lastStableOffset())
                .as("nothing is open")
                .isEqualTo(partition.logEndOffset());
        List<Long> found = new ArrayList<>();
        var messages = new MessageBatches(partition);
        long offset = 0;
        while (offset < partition.lastStableOffset()) {
            try (FetchedBatches read = fetch(partition, offset)) {
                messages.begin(read);
                for (FetchedBatches.Part part : read.parts()) {
                    add(messages, bytes(part), found);
                }
                offset = read.nextOffset();
            }
        }
        return found;
    }

    private static ByteBuf bytes(FetchedBatches.Part part) {
        return switch (part) {
            case FetchedBatches.Memory memory -> memory.bytes();
            case FetchedBatches.Region region -> {
                ByteBuffer bytes = ByteBuffer.allocate(region.length());
                try {
                    region.file().read(bytes, region.position());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                yield Unpooled.wrappedBuffer(bytes.flip());
            }
        };
    }

    private FetchedBatches fetch(Partition partition, long offset) {
        var answer = new CompletableFuture<FetchedBatches>();
        partition.read(
                offset,
                1 << 20,
                Visibility.STABLE,
                Runnable::run,
                (batches, refusal) -> answer.complete(batches));
        run(10);
        return Objects.requireNonNull(answer.join());
    }

    private static void add(MessageBatches messages, ByteBuf bytes, List<Long> to) {
        var records = new RecordCursor();
        for (int at = bytes.readerIndex();
                at < bytes.writerIndex();
                at += BatchFormat.sizeBytes(bytes, at)) {
            if (messages.holds(bytes, at)) {
                records.reset(bytes, at);
                while (records.next()) {
                    to.add(bytes.getLong(records.valueIndex()));
                }
            }
        }
    }

    private void checkAll(int end) {
        List<Long> all = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            List<Long> found = read(i);
            assertThat(found).isSorted();
            all.addAll(found);
        }
        assertThat(all).doesNotHaveDuplicates().hasSize(end);
        assertThat(new TreeSet<>(all).last()).isEqualTo(end - 1L);
    }

    @Test
    void eachNumberCountsOnceThoughTheBrokerDiesAtEveryStep() {
        for (long seed = 0; seed < 5; seed++) {
            begin(seed);
            int end = 300;
            var counting = new Counting(end);
            for (int i = 0; i < 40; i++) {
                scheduler.advanceNanos(random.nextLong(60 * MILLI));
                crash();
                counting = new Counting(end);
            }
            finish(counting);
            checkAll(end);
        }
    }

    @Test
    void eachNumberCountsOnceThoughDisksFailAndOthersTakeOver() {
        for (long seed = 0; seed < 5; seed++) {
            begin(seed);
            int end = 300;
            var counting = new Counting(end);
            for (int i = 0; i < 20; i++) {
                scheduler.advanceNanos(random.nextLong(60 * MILLI));
                if (random.nextBoolean()) {
                    Objects.requireNonNull(storage).failSoon(random);
                } else {
                    counting = new Counting(end); // the earlier one goes on, and is refused
                }
            }
            finish(counting);
            checkAll(end);
        }
    }

    /** Whoever began it is stuck, or gone without a word. */
    @Test
    void aTransactionThatStaysOpenHoldsReadersBackForAWhileOnly() {
        begin(0);
        long epoch = await(positions().begin(TenantId.DEFAULT, "slow"));
        var producer =
                Objects.requireNonNull(transactions).producer(TenantId.DEFAULT, "slow", epoch);
        Transaction stuck = await(producer.begin());
        await(stuck.enlist(List.of(new PartitionKey(topic().id(), 0))));
        await(append(stuck, 0, List.of(1L)));
        run(4_000);
        Partition partition = Objects.requireNonNull(topic().partition(0));
        assertThat(partition.lastStableOffset()).isZero();
        run(2_000);
        assertThat(read(0)).isEmpty();
        assertThatThrownBy(() -> await(stuck.commit(Map.of("next", "2"))))
                .hasMessageContaining("did not complete within 5 s");
        assertThat(positions().read(TenantId.DEFAULT, "slow")).isEmpty();
        Transaction next = await(producer.begin());
        await(next.enlist(List.of(new PartitionKey(topic().id(), 0))));
        await(append(next, 0, List.of(2L)));
        await(next.commit(Map.of("next", "3")));
        run(1_000);
        assertThat(read(0)).containsExactly(2L);
    }

    private <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        var future = stage.toCompletableFuture();
        for (int i = 0; i < 1_000 && !future.isDone(); i++) {
            run(1);
        }
        assertThat(future).isDone();
        return future.join();
    }

    private void finish(Counting counting) {
        for (int i = 0; i < 200 && !counting.done; i++) {
            run(100);
        }
        assertThat(counting.done).isTrue();
        run(1_000);
    }

    /** One whose record is durable. */
    private Transaction uncommitted() {
        long epoch = outcome(positions().begin(TenantId.DEFAULT, "count")).resultNow();
        var producer =
                Objects.requireNonNull(transactions).producer(TenantId.DEFAULT, "count", epoch);
        Transaction transaction = outcome(producer.begin()).resultNow();
        outcome(transaction.enlist(List.of(new PartitionKey(topic().id(), 0)))).resultNow();
        outcome(append(transaction, 0, List.of(0L))).resultNow();
        return transaction;
    }

    private <T> CompletableFuture<T> outcome(CompletionStage<T> stage) {
        run(500);
        return stage.toCompletableFuture();
    }

    @Test
    void deletingOneNameAbortsNothingOfAnother() {
        begin(1);
        Transaction transaction = uncommitted();
        assertThat(outcome(positions().delete(TenantId.DEFAULT, "other"))).isCompleted();
        assertThat(outcome(transaction.commit(Map.of("next", "1")))).isCompleted();
        assertThat(read(0)).containsExactly(0L);
    }

    @Test
    void whatRecoveryHasAbortedMovesNoPosition() {
        begin(1);
        Transaction transaction = uncommitted();
        assertThat(outcome(positions().start())).isCompleted();
        assertThat(outcome(transaction.commit(Map.of("next", "1")))).isCompletedExceptionally();
        assertThat(positions().read(TenantId.DEFAULT, "count")).isEmpty();
        assertThat(read(0)).isEmpty();
    }
}
