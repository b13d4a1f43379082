// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.DeliveryLoops;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.simulation.QueuePromises.Known;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.SimulatedFileLayer.Trouble;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * One simulated run of a queue over the broker's topics and storage, on a disk that fails and loses
 * power. Messages are published, and consumers attach, settle some messages and detach. Checks that
 * no acknowledged publish is lost, that no durably settled message is redelivered, and that ordered
 * queues keep the order of each key.
 */
final class QueueHistory {
    static final int OPERATIONS = 100;
    static final int FAULTS = 4;
    static final int CRASHES = 1;

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int LOOPS = 3;
    private static final int MAX_TAKERS = 4;
    private static final String TOPIC = "a";
    private static final String QUEUE = "q";

    private static final List<Trouble> TROUBLES =
            List.of(
                    Trouble.IO_ERROR,
                    Trouble.NO_SPACE,
                    Trouble.SHORT_WRITE,
                    Trouble.SLOW,
                    Trouble.FAILED_FORCE);

    private final RandomGenerator random;
    private final Trace trace;
    private final FakeClock clock = new FakeClock();
    private final SimulatedFileLayer disk;
    private final boolean commitsLate;
    private final QueuePromises promises;
    private final List<Taker> takers = new ArrayList<>();

    /** What a crash loses is no leak. */
    private final ByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);

    private Life life;
    private Mount postings;
    private QueueRegistry registry;
    private Publisher publisher;
    private int lives;
    private int operations;
    private int crashes;
    private int troubleUntil;
    private @Nullable Throwable thrown;

    QueueHistory(long seed, boolean fullTrace) {
        random = new SplittableRandom(seed);
        commitsLate = random.nextInt(3) == 0;
        trace = new Trace(fullTrace);
        promises = new QueuePromises(random.nextInt(3) == 0);
        disk = new SimulatedFileLayer(random.nextLong()).slow(clock, SECOND / 5);
        start();
    }

    Trace trace() {
        return trace;
    }

    int published() {
        return promises.size();
    }

    int crashes() {
        return crashes;
    }

    private int faults() {
        return TROUBLES.stream().mapToInt(disk::happened).sum();
    }

    /**
     * Lives through it.
     *
     * @throws Violation a promise was broken
     */
    void run() {
        await(life.topics.create(new TopicSpec(TenantId.DEFAULT, TOPIC, 2, Map.of(), false)));
        var options =
                QueueOptions.DEFAULT
                        .withDeliveryLimit(-1)
                        .withOrderedByKey(promises.orderedByKey());
        var spec = new QueueSpec(TenantId.DEFAULT, QUEUE, true, options, Map.of());
        Queue queue = await(registry.declare(spec, life.loop(0))).queue();
        await(queue.addFilter(new AddressFilter(TOPIC + "/#"), life.loop(0)));
        while (operations < OPERATIONS || faults() < FAULTS || crashes < CRASHES) {
            step();
        }
        finish();
        life.die();
    }

    private void step() {
        operations++;
        clock.advanceNanos(random.nextLong(20 * MILLISECOND));
        int drawn = random.nextInt(100);
        if (drawn < 40) {
            publish();
        } else if (drawn < 50) {
            attach();
        } else if (drawn < 55 && !takers.isEmpty()) {
            Taker taker = takers.remove(random.nextInt(takers.size()));
            trace.note("goes", takers.size(), 0, TOPIC);
            taker.close();
        } else if (drawn < 60) {
            settle();
        } else if (drawn < 65) {
            pass(random.nextLong(10 * SECOND));
        } else if (drawn < 75) {
            disturb();
        } else if (drawn < 78 && operations > OPERATIONS / 4) {
            crash(random.nextBoolean());
        }
        for (int turns = random.nextInt(30); turns > 0; turns--) {
            life.runOne();
        }
        takers.forEach(Taker::act);
        if (operations >= troubleUntil) {
            disk.calm();
        }
        thrownHere();
    }

    private void publish() {
        for (int left = random.nextInt(4); left >= 0; left--) {
            String address = TOPIC + "/" + random.nextInt(5);
            Known known = promises.published(address);
            var message =
                    new Message(
                            Address.of(address),
                            Unpooled.copiedBuffer(known.payload, UTF_8),
                            List.of(),
                            (byte) 1,
                            false,
                            -1);
            int now = lives;
            publisher.publish(
                    new Anybody(),
                    message,
                    null,
                    refusal ->
                            guarded(
                                    now,
                                    () -> {
                                        trace.note(
                                                "published",
                                                refusal == null ? 1 : 0,
                                                0,
                                                known.payload);
                                        if (refusal == null) {
                                            QueuePromises.acknowledged(known);
                                        }
                                    }),
                    null);
        }
    }

    private void attach() {
        if (takers.size() < MAX_TAKERS) {
            takers.add(taker(1 + random.nextInt(10)));
        }
    }

    private Taker taker(int prefetch) {
        trace.note("comes", takers.size(), prefetch, TOPIC);
        int now = lives;
        var loop = life.loop(random.nextInt(LOOPS));
        return new Taker(queue(), loop, prefetch, promises, random, heard -> guarded(now, heard));
    }

    private Queue queue() {
        Queue found = registry.find(TenantId.DEFAULT, QUEUE);
        if (found == null) {
            throw new Violation("the queue is gone");
        }
        return found;
    }

    private void settle() {
        if (!takers.isEmpty()) {
            Runnable done = promises.doneSoFar();
            int now = lives;
            takers.get(random.nextInt(takers.size())).settled().thenRun(() -> guarded(now, done));
        }
    }

    private void disturb() {
        if (operations >= troubleUntil) {
            Trouble next = TROUBLES.get(random.nextInt(TROUBLES.size()));
            disk.on(next, random.nextBoolean() ? 1_000 : 200);
            troubleUntil = operations + 1 + random.nextInt(4);
            trace.note("trouble", 0, 0, next);
        }
    }

    private void crash(boolean power) {
        trace.note(power ? "power loss" : "kill", ++crashes, 0, "broker");
        if (power) {
            disk.crash();
        } else {
            disk.killProcess();
        }
        postings.gone();
        life.die();
        thrownHere();
        takers.clear();
        promises.crashed();
        start();
    }

    private void start() {
        disk.calm();
        lives++;
        try {
            life = new Life(disk, clock, random, LOOPS, commitsLate, null);
            postings = new Mount(disk, "data/postings");
        } catch (IOException e) {
            throw new Violation("the broker does not start on a calm disk: " + e);
        }
        var services =
                new DeliveryServices(
                        life.topics,
                        new Anybody(),
                        clock,
                        life.scheduler,
                        buffers,
                        new Postings(
                                life.topics, life.scheduler, postings, life.metrics, 2, 2_000));
        registry = new QueueRegistry(services, life.metrics, 1);
        await(registry.start());
        publisher =
                new DeliveryLoops(services)
                        .publisher(
                                TenantId.DEFAULT,
                                new LoopTurn(life.loop(0), buffers),
                                new NothingRetained(),
                                single -> {},
                                (turn, topic, partition, then) -> then.accept(0));
        trace.note("started", lives, 0, "broker");
    }

    static final class NothingRetained implements RetainedSink {
        @Override
        public Lock placing() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Copy placed(
                Message message, Topic topic, int partition, int epoch, long offset, long at) {
            throw new UnsupportedOperationException();
        }
    }

    /** Whatever is left comes to one who takes all; then nothing is left, whatever happens. */
    private void finish() {
        disk.calm();
        pass(SECOND);
        takers.forEach(Taker::close);
        takers.clear();
        Taker last = taker(1_000_000);
        last.takeAll();
        until("everything comes", () -> promises.missing(last).isEmpty());
        pass(30 * SECOND); // what was never acknowledged may be there, too
        last.acknowledgeUpTo(Long.MAX_VALUE);
        Runnable done = promises.doneSoFar();
        await(last.settled());
        done.run();
        empty(1);
        crash(true);
        pass(SECOND);
        empty(0);
    }

    private void empty(int consumers) {
        QueueCounts found = await(queue().counts(life.loop(0)));
        if (found.ready() + found.inFlight() > 0 || found.consumers() != consumers) {
            throw new Violation("the queue is not empty: " + found);
        }
    }

    // Time.

    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= SECOND) {
            life.settle();
            clock.advanceNanos(Math.min(left, SECOND));
        }
        life.settle();
        thrownHere();
    }

    private void until(String what, BooleanSupplier reached) {
        for (int i = 0; i < 3_000 && !reached.getAsBoolean(); i++) {
            pass(100 * MILLISECOND);
        }
        if (!reached.getAsBoolean()) {
            throw new Violation("on a calm disk not within five minutes: " + what);
        }
    }

    private <T> T await(CompletionStage<T> stage) {
        var future = stage.toCompletableFuture();
        until("an answer", future::isDone);
        return future.join();
    }

    /** Runs what hears from the broker, if that life of it is not over. */
    private void guarded(int of, Runnable hearing) {
        if (of != lives || life.isOver()) {
            return;
        }
        try {
            hearing.run();
        } catch (RuntimeException | Error e) {
            thrown = thrown == null ? e : thrown;
        }
    }

    private void thrownHere() {
        if (thrown != null) {
            throw new Violation(thrown.toString());
        }
    }
}
