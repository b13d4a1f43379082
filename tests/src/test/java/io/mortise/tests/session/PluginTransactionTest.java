// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.loop.BrokerMessages;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.held.BrokerHeldMessages;
import io.mortise.kernel.held.HeldLimits;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.state.LogScan;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.transaction.PluginTransactions;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Broker.ProducerIdBlock;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security.AuthenticationCallback;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.stubs.SecurityStub;
import io.mortise.spi.transaction.Transaction;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;

/**
 * A plugin takes numbers from a queue and writes each to three topics, in one transaction. On the
 * segment engine, over files that forget at a crash what was not forced.
 */
@ExtendWith(IgnoredLeaks.class)
@Tag("no-rerun")
final class PluginTransactionTest {
    private static final List<String> OUTPUTS = List.of("a", "b", "c");
    private static final long MILLI = 1_000_000;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final SegmentTopics storage = new SegmentTopics(clock, scheduler, 1);
    private long lastProducerId;
    private QueueRegistry queues;
    private PluginTransactions transactions;
    private Publisher publisher;
    private @Nullable Refusal storageFull;
    private BrokerHeldMessages held;
    private boolean upgraded = true;

    PluginTransactionTest() {
        storage.addTopic("in", 1);
        OUTPUTS.forEach(name -> storage.addTopic(name, 1));
        run(100);
        await(open());
        var spec =
                new QueueSpec(
                        TenantId.DEFAULT,
                        "q",
                        true,
                        QueueOptions.DEFAULT.withDeliveryLimit(-1),
                        Map.of());
        await(queues.declare(spec, List.of(new AddressFilter("in/#")), scheduler::execute));
    }

    private CompletionStage<Void> open() {
        var metrics = new TestMetrics();
        var postings = new Postings(storage.topics(), scheduler, new VolatileFileLayer(), metrics);
        var logged =
                new DeliveryServices(
                        storage.topics(),
                        new Rules(),
                        clock,
                        scheduler,
                        PooledByteBufAllocator.DEFAULT,
                        postings,
                        MemoryBudget.UNLIMITED,
                        _ -> storageFull);
        held =
                new BrokerHeldMessages(
                        logged,
                        () -> CompletableFuture.completedFuture(++lastProducerId),
                        new HeldLimits(1_000, 1_000, 1 << 20),
                        metrics);
        held.resume();
        held.startRounds(new NoRetained());
        DeliveryServices services = logged.with(held);
        publisher =
                new BrokerMessages(
                                new LoopContexts(
                                        services,
                                        new NoRetained(),
                                        (_, _, _, then) -> then.accept(0)),
                                storage.topics(),
                                () -> true)
                        .publisher(Principal.ANONYMOUS, "", scheduler::execute, () -> {});
        var positions = new Positions(services, new StateCounters(metrics));
        queues = new QueueRegistry(services, metrics, 1);
        transactions =
                new PluginTransactions(
                        services,
                        positions,
                        new Transactions(
                                positions,
                                () ->
                                        CompletableFuture.completedFuture(
                                                new ProducerIdBlock(++lastProducerId, 1)),
                                5_000 * MILLI),
                        () -> upgraded);
        return transactions.start(positions.start(), queues);
    }

    private CompletionStage<Void> crash() {
        scheduler.clear();
        storage.crash();
        return open();
    }

    private void run(long millis) {
        scheduler.advanceNanos(millis * MILLI);
    }

    private <T> T await(CompletionStage<T> stage) {
        var future = stage.toCompletableFuture();
        for (int i = 0; i < 10_000 && !future.isDone(); i++) {
            run(1);
        }
        assertThat(future).isDone();
        return future.join();
    }

    private Topic topic(String name) {
        return Objects.requireNonNull(storage.topics().find(TenantId.DEFAULT, name));
    }

    private Queue queue() {
        return Objects.requireNonNull(queues.find(TenantId.DEFAULT, "q"));
    }

    private void add(Transaction to, String topic, long number) {
        to.append(
                topic(topic), 0, new byte[] {'k'}, Unpooled.buffer().writeLong(number), List.of());
    }

    private void enqueue(long from, long to) {
        Transaction transaction = transactions.begin();
        LongStream.range(from, to).forEach(number -> add(transaction, "in", number));
        await(transaction.commit());
    }

    /** Keeps what it is given, or passes it on at once. */
    private final class Worker implements QueueListener {
        private final QueueConsumer consumer =
                queue().consume(new ConsumerSpec(scheduler::execute, 4, 0, true), this);
        private final Map<Long, Long> tags = new LinkedHashMap<>();
        private final boolean busy;

        Worker(boolean busy) {
            this.busy = busy;
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            long number = delivery.stored().payload().slice().readLong();
            tags.put(number, delivery.tag());
            if (busy) {
                passOn(number).commit();
            }
            return true;
        }

        Transaction passOn(long number) {
            Transaction transaction = transactions.begin();
            OUTPUTS.forEach(name -> add(transaction, name, number));
            transaction.acknowledge(consumer, tags.remove(number));
            return transaction;
        }

        @Override
        public void closed(Refusal reason) {
            throw new AssertionError(reason);
        }
    }

    /** What readers of committed transactions find. */
    private List<Long> read(String topic) {
        Partition partition = Objects.requireNonNull(topic(topic).partition(0));
        assertThat(partition.lastStableOffset())
                .as("nothing is open")
                .isEqualTo(partition.logEndOffset());
        List<Long> found = new ArrayList<>();
        var done = new CompletableFuture<Boolean>();
        new LogScan(
                        partition,
                        scheduler,
                        0,
                        (_, value, _, _) -> found.add(value.getLong(0)),
                        (_, _) -> {},
                        it -> done.complete(it == null))
                .start();
        assertThat(await(done)).isTrue();
        return found;
    }

    /** The steps are rounds of the disk; the broker dies behind each, and during its recovery. */
    @Test
    void allOrNothingAtEveryCrashPoint() {
        int committed = 0;
        int points = 40;
        for (long number = 0; number < points; number++) {
            enqueue(number, number + 1);
            var worker = new Worker(false);
            run(10);
            var commit = worker.passOn(number).commit().toCompletableFuture();
            scheduler.advanceNanos(number * 100_000);
            boolean acknowledged = commit.isDone();
            crash();
            scheduler.advanceNanos(number % 8 * 300_000);
            await(crash());
            var next = new Worker(false);
            run(300);

            boolean counts = !next.tags.containsKey(number);
            assertThat(counts || !acknowledged).as("what was acknowledged counts").isTrue();
            for (String output : OUTPUTS) {
                assertThat(read(output).contains(number))
                        .as("%s at point %d", output, number)
                        .isEqualTo(counts);
            }
            if (counts) {
                committed++;
            } else {
                await(next.passOn(number).commit());
            }
            next.consumer.close();
        }
        assertThat(committed).as("both outcomes were seen").isBetween(5, points - 5);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void eachNumberCountsOnceThoughTheBrokerDiesAndDisksFail(long seed) {
        var random = new Random(seed);
        int count = 300;
        enqueue(0, count);
        new Worker(true);
        for (int i = 0; i < 30; i++) {
            scheduler.advanceNanos(random.nextLong(6 * MILLI));
            if (random.nextInt(4) == 0) {
                storage.failSoon(random);
                run(random.nextInt(400));
            } else {
                await(crash());
                new Worker(true);
            }
        }
        storage.heal();
        run(20_000);
        for (String output : OUTPUTS) {
            assertThat(read(output))
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.range(0, count).boxed().toList());
        }
        assertThat(await(queue().counts(scheduler::execute)).ready()).isZero();
    }

    @Test
    void aMessageThatWentBackFailsItsTransaction() {
        enqueue(0, 1);
        var worker = new Worker(false);
        run(10);
        worker.consumer.release(worker.tags.get(0L));
        assertThatThrownBy(() -> await(worker.passOn(0).commit()))
                .hasMessageContaining("no longer held by its consumer");
        assertThat(read("a")).isEmpty();
    }

    @Test
    void aConsumerMayCloseBehindItsCommit() {
        enqueue(0, 1);
        var worker = new Worker(false);
        run(10);
        CompletionStage<Void> commit = worker.passOn(0).commit();
        worker.consumer.close();
        var next = new Worker(false);
        await(commit);
        run(10);
        assertThat(next.tags).isEmpty();
        assertThat(read("a")).containsExactly(0L);
    }

    @Test
    void oneThatOnlyAcknowledgesHoldsAfterACrash() {
        enqueue(0, 2);
        var worker = new Worker(false);
        run(10);
        Transaction transaction = transactions.begin();
        transaction.acknowledge(worker.consumer, worker.tags.get(0L));
        await(transaction.commit());
        await(crash());

        var next = new Worker(false);
        run(300);
        assertThat(next.tags).containsOnlyKeys(1L);
    }

    @Test
    void whatDoesNotFitIsRefusedAndLeavesItAsItWas() {
        Transaction transaction = transactions.begin();
        add(transaction, "a", 7);
        ByteBuf large = Unpooled.wrappedBuffer(new byte[Transaction.MAX_BYTES]);

        assertThatThrownBy(() -> transaction.append(topic("a"), 0, null, large, List.of()))
                .hasMessageContaining("maximum size of " + Transaction.MAX_BYTES + " bytes");
        assertThatThrownBy(() -> transaction.append(topic("a"), 1, null, null, List.of()))
                .hasMessageContaining("no partition 1");

        await(transaction.commit());
        run(300);
        assertThat(read("a")).containsExactly(7L);
        assertThatThrownBy(transaction::commit).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aDeletedTopicFailsItAndTheMessageComesAgain() {
        enqueue(0, 1);
        var worker = new Worker(false);
        run(10);
        Transaction transaction = worker.passOn(0);
        await(storage.topics().delete(topic("c").id()));
        assertThatThrownBy(() -> await(transaction.commit())).hasMessageContaining("deleted");
        run(300);
        assertThat(worker.tags).containsKey(0L);
        assertThat(read("a")).isEmpty();
    }

    private static Message message(String address, long number, int bytes, Header... headers) {
        return new Message(
                Address.of(address),
                Unpooled.wrappedBuffer(new byte[bytes]).setLong(0, number),
                List.of(headers),
                (byte) 1,
                false,
                -1);
    }

    private List<Long> drain(Worker worker) {
        worker.consumer.prefetch(ConsumerSpec.UNLIMITED);
        return await(worker.consumer.caughtUp().thenApply(_ -> List.copyOf(worker.tags.keySet())));
    }

    @Test
    void publishedMessagesAreInTheQueueRightAfterTheirCommitAndInOrder() {
        var worker = new Worker(false);
        worker.consumer.prefetch(ConsumerSpec.UNLIMITED);
        await(queue().addFilter(new AddressFilter("created/#"), scheduler::execute));
        for (int first = 0; first < 500; first += 100) {
            Transaction transaction = transactions.begin();
            for (int i = first; i < first + 100; i++) {
                transaction.publish(publisher, message("created/k", i, 1024));
            }
            List<Long> received =
                    await(
                            transaction
                                    .commit()
                                    .thenCompose(_ -> worker.consumer.caughtUp())
                                    .thenApply(_ -> List.copyOf(worker.tags.keySet())));
            assertThat(received).isEqualTo(LongStream.range(0, first + 100).boxed().toList());
        }
    }

    @Test
    void theLargestTransactionIsCommittedAndAcknowledgedInOne() {
        int count = Transaction.MAX_BYTES / 1_035;
        Transaction sending = transactions.begin();
        for (int i = 0; i < count; i++) {
            sending.publish(publisher, message("in/k", i, 1_000));
        }
        assertRefused(sending, message("in/k", -1, 1_000), Reason.TOO_LARGE);
        await(sending.commit());
        var worker = new Worker(false);
        assertThat(drain(worker)).isEqualTo(LongStream.range(0, count).boxed().toList());

        acknowledgeAll(worker);
        await(crash());
        assertThat(drain(new Worker(false))).isEmpty();
    }

    private void acknowledgeAll(Worker worker) {
        Transaction transaction = transactions.begin();
        worker.tags.values().forEach(tag -> transaction.acknowledge(worker.consumer, tag));
        await(transaction.commit());
    }

    @Test
    void commitsEmptyTransactionsAndThoseOnATransientQueue() {
        await(transactions.begin().commit());
        await(queue().delete(false, false, scheduler::execute));
        var spec = new QueueSpec(TenantId.DEFAULT, "q", false, QueueOptions.DEFAULT, Map.of());
        await(queues.declare(spec, List.of(new AddressFilter("in/#")), scheduler::execute));
        enqueue(0, 2);
        var worker = new Worker(false);
        assertThat(drain(worker)).containsExactly(0L, 1L);
        await(worker.passOn(0).commit());
        acknowledgeAll(worker);
        worker.consumer.close();
        assertThat(drain(new Worker(false))).isEmpty();
    }

    private void assertRefused(Transaction transaction, Message message, Reason reason) {
        assertThatThrownBy(() -> transaction.publish(publisher, message))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        it -> assertThat(it.refusal().reason()).isEqualTo(reason));
        assertThat(message.payload().refCnt()).isZero();
    }

    private Header dueIn(long millis) {
        return new Header(HeaderNames.DUE, Unpooled.copyLong(clock.wallMillis() + millis).array());
    }

    private long committedRecords(String topic) {
        return Objects.requireNonNull(topic(topic).partition(0)).highWatermark();
    }

    @Test
    void delayedRecordsAreAppendedIfAndOnlyIfTheirTransactionCommits() {
        Set<Boolean> outcomes = new HashSet<>();
        boolean answered = false;
        for (int steps = 0; !answered; steps++) {
            long before = committedRecords("a");
            Transaction transaction = transactions.begin();
            transaction.publish(publisher, message("in/k", steps, 8));
            transaction.publish(publisher, message("a/k", steps, 8, dueIn(60_000)));
            transaction.publish(publisher, message("b/k", steps, 8, dueIn(60_000)));
            var committed = transaction.commit().toCompletableFuture();
            scheduler.advanceNanos(steps * 100_000L);
            answered = committed.isDone();

            await(crash());
            run(1_000);
            var worker = new Worker(false);
            boolean took = !drain(worker).isEmpty();
            acknowledgeAll(worker);
            assertThat(committedRecords("a")).as("before the due time").isEqualTo(before);
            clock.jumpWallMillis(61_000);
            run(2_000);

            assertThat(took || !answered).isTrue();
            assertThat(List.of(committedRecords("a"), committedRecords("b")))
                    .containsOnly(before + (took ? 1 : 0));
            assertThat(await(held.undecided(DelayedPublishes.TRANSACTION_OWNER))).isEmpty();
            outcomes.add(took);
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void delayedRecordsNeedTheFeatureLevel() {
        upgraded = false;
        Transaction transaction = transactions.begin();
        transaction.publish(publisher, message("a/k", 0, 8, dueIn(60_000)));

        assertThatThrownBy(() -> await(transaction.commit()))
                .hasMessageContaining("feature level 23");
    }

    @Test
    void publishingChecksRulesQuotasAndDelays() {
        Header due = dueIn(5_000);
        Transaction transaction = transactions.begin();
        assertRefused(transaction, message("in/secret", 0, 8), Reason.NOT_AUTHORIZED);
        assertRefused(transaction, message("__mortise_queues", 0, 8), Reason.NOT_AUTHORIZED);
        assertRefused(transaction, message("$SYS/k", 0, 8), Reason.INVALID_REQUEST);
        assertRefused(transaction, message("$delayed/5/in", 0, 8), Reason.UNSUPPORTED);
        assertRefused(
                transaction,
                message("in/k", 0, 8, dueIn(400 * 86_400_000L)),
                Reason.INVALID_REQUEST);
        storageFull = new Refusal(Reason.QUOTA_EXCEEDED, "full");
        assertRefused(transaction, message("in/k", 0, 8), Reason.QUOTA_EXCEEDED);
        publisher.skipStorageCheck();
        transaction.publishAuthorized(publisher, message("in/k", 1, 8, due));
        transaction.publishAuthorized(publisher, message("in/secret", 2, 8));
        await(transaction.commit());
        var worker = new Worker(false);
        assertThat(drain(worker)).containsExactly(2L);
        clock.jumpWallMillis(6_000); // The short disk rounds do not advance the wall clock.
        run(1_100);
        assertThat(drain(worker)).containsExactly(2L, 1L);
    }

    /** One message is too large for its topic, and the other is refused once its topic exists. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateRefusalRollsEverythingBack(boolean tooLarge) {
        await(
                storage.topics()
                        .create(
                                new TopicSpec(
                                        TenantId.DEFAULT,
                                        "small",
                                        1,
                                        Map.of("max.message.bytes", "2000"),
                                        false)));
        enqueue(0, 1);
        var worker = new Worker(false);
        drain(worker);
        Transaction transaction = worker.passOn(0);
        var due = new Header(HeaderNames.DUE, Unpooled.copyLong(Long.MAX_VALUE).array());
        transaction.publish(
                publisher,
                tooLarge ? message("small/k", 1, 3_000) : message("created/k", 1, 8, due));
        assertThatThrownBy(() -> await(transaction.commit()))
                .hasCauseInstanceOf(RefusedException.class);
        run(300);
        assertThat(worker.tags).containsKey(0L);
        assertThat(read("a")).isEmpty();
    }

    /** Allows everything but the addresses that end in "secret". */
    private static final class Rules implements SecurityStub {
        @Override
        public void authenticate(
                Credentials credentials, Executor executor, AuthenticationCallback callback) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean allowed(
                Principal principal,
                String host,
                Operation operation,
                ResourceType type,
                String name) {
            return !name.endsWith("secret");
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public Registration onRevoked(RevocationListener listener) {
            return () -> {};
        }
    }

    private static final class NoRetained implements RetainedSink {
        @Override
        public Lock placing() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Copy placed(
                Message message,
                Topic topic,
                int partition,
                int epoch,
                long offset,
                long timestampMillis) {
            throw new UnsupportedOperationException();
        }
    }
}
