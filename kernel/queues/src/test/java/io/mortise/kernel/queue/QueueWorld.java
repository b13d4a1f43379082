// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.StallingFollower;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.kernel.delivery.loop.DeliveryLoops;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.postings.Postings;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.stubs.SecurityStub;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;

/** Queues over topics in memory, on one thread. */
final class QueueWorld {
    final FakeClock clock = new FakeClock();
    final FakeScheduler scheduler = new FakeScheduler(clock);
    final MemoryTopics topics = new MemoryTopics(scheduler);
    final Executor loop = scheduler::execute;

    /** What a crash loses is no leak. */
    private final ByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);

    private final VolatileFileLayer postingsFiles = new VolatileFileLayer();

    TestMetrics metrics = new TestMetrics();
    QueueRegistry registry;

    /** The lag in records at which a reader builds postings. Applies after the next restart. */
    int minIndexedRecords = 2;

    /** The queues of a passive node, which takes over at the next crash. */
    private @Nullable Standby standby;

    private record Standby(
            DeliveryServices services,
            QueueRegistry registry,
            StallingFollower follower,
            long seed) {}

    private Publisher publisher;
    private DeliveryServices services;
    private Someone client;

    QueueWorld() {
        registry = start();
        publisher = publisher();
    }

    private DeliveryServices services() {
        Postings postings =
                new Postings(topics, scheduler, postingsFiles, metrics, minIndexedRecords, 2_000);
        return new DeliveryServices(topics, new Open(), clock, scheduler, buffers, postings);
    }

    private QueueRegistry start() {
        return start(services(), null);
    }

    /** Makes each later crash a failover to a node that has followed the state log. */
    void followWithPassiveNode(long seed) {
        DeliveryServices own = services();
        var queues = new QueueRegistry(own, metrics, 1);
        standby =
                new Standby(
                        own,
                        queues,
                        new StallingFollower(List.of(queues.stateLog()), own, seed),
                        seed);
    }

    private QueueRegistry start(DeliveryServices with, @Nullable QueueRegistry followed) {
        services = with;
        client = new Someone();
        QueueRegistry made = followed == null ? new QueueRegistry(services, metrics, 1) : followed;
        boolean[] started = new boolean[1];
        made.start().thenRun(() -> started[0] = true);
        run(200);
        if (!started[0]) {
            throw new AssertionError("queues did not start");
        }
        return made;
    }

    private Publisher publisher() {
        return new DeliveryLoops(services)
                .publisher(
                        TenantId.DEFAULT,
                        new LoopTurn(loop, buffers),
                        new NoRetained(),
                        single -> {},
                        (turn, topic, partition, then) -> then.accept(0));
    }

    /** The process dies: what was not durable is gone, and so is every task. */
    void crash() {
        scheduler.clear();
        topics.crash();
        postingsFiles.crash();
        Standby next = standby;
        if (next != null && next.follower().tryStop()) {
            registry = start(next.services(), next.registry());
        } else {
            metrics = new TestMetrics();
            registry = start();
        }
        publisher = publisher();
        if (next != null) {
            followWithPassiveNode(next.seed() + 1);
        }
    }

    void run(long millis) {
        scheduler.advanceNanos(millis * 1_000_000);
    }

    /** What a stage comes to within a second. */
    <T> T await(CompletionStage<T> stage) {
        AtomicReference<@Nullable T> value = new AtomicReference<>();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        boolean[] done = new boolean[1];
        stage.whenComplete(
                (result, failed) -> {
                    done[0] = true;
                    value.set(result);
                    failure.set(failed);
                });
        for (int i = 0; i < 1000 && !done[0]; i++) {
            run(1);
        }
        if (failure.get() instanceof RuntimeException refused) {
            throw refused;
        }
        if (!done[0]) {
            throw new AssertionError("nothing came of it");
        }
        return value.get();
    }

    Queue declare(String name, boolean durable, QueueOptions options, String... filters) {
        QueueSpec spec = new QueueSpec(TenantId.DEFAULT, name, durable, options, Map.of("k", "v"));
        Queue queue = await(registry.declare(spec, loop)).queue();
        for (String filter : filters) {
            await(queue.addFilter(new AddressFilter(filter), loop));
        }
        return queue;
    }

    Queue declare(String name, String... filters) {
        return declare(name, true, QueueOptions.DEFAULT, filters);
    }

    Queue find(String name) {
        Queue found = registry.find(TenantId.DEFAULT, name);
        if (found == null) {
            throw new AssertionError("no queue " + name);
        }
        return found;
    }

    /** How a queue stands, as far as every test looks. */
    record Standing(long ready, long inFlight, int consumers) {}

    Standing standing(Queue queue) {
        QueueCounts counts = counts(queue);
        return new Standing(counts.ready(), counts.inFlight(), counts.consumers());
    }

    QueueCounts counts(Queue queue) {
        return await(queue.counts(loop));
    }

    void publish(String address, String payload, @Nullable PublishCallback callback) {
        publish(address, payload, List.of(), callback);
    }

    /** With headers as a protocol's mapping writes them. */
    void publish(
            String address,
            String payload,
            List<Header> headers,
            @Nullable PublishCallback callback) {
        publisher.publish(
                client,
                new Message(
                        Address.of(address),
                        Unpooled.copiedBuffer(payload, UTF_8),
                        headers,
                        (byte) 1,
                        false,
                        -1),
                null,
                callback,
                null);
    }

    /** Header of a message that is not delivered before a time. */
    static Header due(long atMillis) {
        return new Header(HeaderNames.DUE, ByteBuffer.allocate(8).putLong(atMillis).array());
    }

    /** Header of a message that lives so long. */
    static Header lives(long millis) {
        return new Header(HeaderNames.EXPIRY, ByteBuffer.allocate(8).putLong(millis).array());
    }

    /** Header of a message with a priority. */
    static Header priority(int priority) {
        return new Header(HeaderNames.PRIORITY, new byte[] {(byte) priority});
    }

    /** Publishes one message with headers, and waits until it is durable. */
    void publishedWith(String address, String payload, Header... headers) {
        boolean[] done = new boolean[1];
        publish(address, payload, List.of(headers), refusal -> done[0] = refusal == null);
        for (int i = 0; i < 1000 && !done[0]; i++) {
            run(1);
        }
        if (!done[0]) {
            throw new AssertionError("not published");
        }
    }

    /**
     * Publishes numbers as the payload and as the header {@code n}, and waits until they are
     * durable.
     */
    void publishedNumbers(String address, int from, int to) {
        for (int i = from; i < to; i++) {
            String number = Integer.toString(i);
            publish(address, number, List.of(new Header("n", number.getBytes(UTF_8))), null);
        }
        run(100);
    }

    /** Publishes, and waits until it is durable. */
    void published(String address, String... payloads) {
        int[] missing = {payloads.length};
        for (String payload : payloads) {
            publish(address, payload, refusal -> missing[0] -= refusal == null ? 1 : 0);
        }
        for (int i = 0; i < 1000 && missing[0] > 0; i++) {
            run(1);
        }
        if (missing[0] > 0) {
            throw new AssertionError("not published");
        }
    }

    private static final class Someone implements PublishingClient {
        private final PublishSequence sequence = new PublishSequence();

        @Override
        public PublishSequence sequence() {
            return sequence;
        }

        @Override
        public Principal principal() {
            return Principal.ANONYMOUS;
        }

        @Override
        public String host() {
            return "";
        }

        @Override
        public String id() {
            return "";
        }

        @Override
        public byte @Nullable [] origin() {
            return null;
        }

        @Override
        public void stalled() {}

        @Override
        public void resumed() {}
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

    private static final class Open implements SecurityStub {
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
            return true;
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
}
