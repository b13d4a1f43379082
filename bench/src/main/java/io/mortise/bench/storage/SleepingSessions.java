// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.storage;

import io.mortise.bench.Options;
import io.mortise.bench.Usage;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.security.Principal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures many disconnected persistent sessions: the heap per session, and how much of their log a
 * start reads. Each session has two subscriptions in one topic of four partitions, or one wildcard
 * subscription over many such topics.
 */
public final class SleepingSessions {
    private static final int AT_ONCE = 2_000;

    private final Path root;
    private final int count;
    private final int topics;

    private SleepingSessions(Options options) {
        root = Path.of(options.text("dir"));
        count = options.number("sessions", 100_000);
        topics = options.number("topics", 1);
    }

    /** Takes the options dir, sessions and topics. */
    public static void main(String[] arguments) throws Exception {
        var bench = new SleepingSessions(new Options(arguments));
        System.out.printf(
                "%-34s %12s %12s %12s%n",
                bench.count + " sessions asleep", "heap_B/each", "start_ms", "replayed");
        bench.measure("rocksdb");
        bench.measure("memory");
        System.exit(0);
    }

    private EmbeddedBroker start(String index) throws Exception {
        return EmbeddedBroker.builder(root)
                .plugins("storage-segment", "storage-rocksdb")
                .config("state:\n  index: " + index + "\n")
                .start();
    }

    private void measure(String index) throws Exception {
        Usage.delete(root);
        long heapEach;
        try (var broker = start(index)) {
            IntStream.range(0, topics)
                    .mapToObj(
                            i ->
                                    new TopicSpec(
                                            TenantId.DEFAULT,
                                            i == 0 ? "fleet" : "site" + i,
                                            4,
                                            Map.of(),
                                            false))
                    .map(spec -> broker.broker().topics().create(spec).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
            cycle(broker, 0, 10);
            long before = heapBytes();
            cycle(broker, 10, count);
            awaitAsleep(broker, index);
            heapEach = (heapBytes() - before) / (count - 10);
        }
        long begun = System.nanoTime();
        try (var broker = start(index)) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            long replayed = metric(broker, "mortise_session_replayed_records_total");
            System.out.printf(
                    "%-34s %12d %12d %12d%n", "state.index: " + index, heapEach, millis, replayed);
        }
    }

    /** Connects, subscribes and disconnects each client in the range. */
    private void cycle(EmbeddedBroker broker, int from, int to) throws Exception {
        var permits = new Semaphore(AT_ONCE);
        try (var loop = Executors.newSingleThreadExecutor()) {
            for (int i = from; i < to; i++) {
                permits.acquire();
                String id = "device-" + i;
                List<String> filters =
                        topics == 1
                                ? List.of("fleet/" + id + "/#", "fleet/all")
                                : List.of("+/" + id + "/#");
                new Sleeper(id, filters, loop, permits).open(broker);
            }
            permits.acquire(AT_ONCE);
        }
    }

    private static void awaitAsleep(EmbeddedBroker broker, String index) throws Exception {
        TimeUnit.SECONDS.sleep(15); // wait until pending snapshots are written
        while (index.equals("rocksdb") && metric(broker, "mortise_session_states_in_memory") > 0) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private static long metric(EmbeddedBroker broker, String name) {
        return broker.administration()
                .metrics()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
                .sum();
    }

    private static long heapBytes() throws InterruptedException {
        long used = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            TimeUnit.MILLISECONDS.sleep(200);
            Runtime runtime = Runtime.getRuntime();
            used = Math.min(used, runtime.totalMemory() - runtime.freeMemory());
        }
        return used;
    }

    /** A client that connects only to leave a persistent session behind. */
    private record Sleeper(String id, List<String> filters, Executor loop, Semaphore permits)
            implements Receiver {
        void open(EmbeddedBroker broker) {
            broker.broker()
                    .sessions()
                    .open(
                            new SessionRequest(
                                    Principal.ANONYMOUS,
                                    "127.0.0.1",
                                    id,
                                    loop,
                                    false,
                                    0xFFFF_FFFFL,
                                    100,
                                    null),
                            this,
                            this::opened);
        }

        private void opened(Session session, Refusal refusal) {
            if (session == null) {
                throw new IllegalStateException(String.valueOf(refusal));
            }
            session.start();
            session.subscribe(
                    filters.stream().map(Sleeper::filter).toList(), refusals -> gone(session));
        }

        private void gone(Session session) {
            session.close(Session.End.NORMAL);
            permits.release();
        }

        private static Subscription filter(String text) {
            return new Subscription(
                    new AddressFilter(text), 1, false, false, RetainHandling.SEND, 0);
        }

        @Override
        public boolean deliver(Delivery delivery) {
            return true;
        }

        @Override
        public void flush() {
            // no messages are delivered
        }

        @Override
        public void release(int deliveryId) {
            // no messages were delivered
        }

        @Override
        public void publishable() {
            // nothing is published
        }

        @Override
        public void closed(Refusal reason) {
            throw new IllegalStateException(reason.toString());
        }
    }
}
