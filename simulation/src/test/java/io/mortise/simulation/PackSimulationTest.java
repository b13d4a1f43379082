// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.ingest.SimulatedStream;
import io.mortise.kernel.ingest.SimulatedStream.Defect;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.FakeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Writes through the lanes of a broker node while the store fails, streams break, cycles delete
 * packs and the node crashes.
 */
@Tag("no-rerun")
final class PackSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 500 : 5;
    private static final int MAX_SEEDS_FOR_DEFECT = 40;
    private static final List<String> TOPICS = List.of("a", "b");

    @Test
    void nothingAcknowledgedIsLostOrReorderedAndNoPackRemains() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(failureOf(seed, Defect.NONE, Run::play)).as("seed " + seed).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MARKS_IGNORE_ADMITTED_FRAMES, the store lacks the pack",
        "FRAME_AFTER_REFUSAL, the order of a client"
    })
    void findsAPlantedDefect(Defect defect, String symptom) {
        assertThat(
                        LongStream.rangeClosed(1, MAX_SEEDS_FOR_DEFECT)
                                .mapToObj(seed -> failureOf(seed, defect, Run::play))
                                .filter(Objects::nonNull)
                                .findFirst())
                .hasValueSatisfying(it -> assertThat(it).hasMessageContaining(symptom));
    }

    @Test
    void aClosedLogKeepsThePacks() {
        assertThat(
                        failureOf(
                                1,
                                Defect.NONE,
                                run -> {
                                    run.writeIntoPack();
                                    Partition log = run.node.partition("a");
                                    run.node.await(
                                            run.node.life().remote().logs().close(log.logId()));
                                    run.node.runSeconds(60);
                                    run.restart();
                                    run.check();
                                }))
                .isNull();
    }

    @Test
    void aCopyOfTheDiskSparesThePacksOfItsOriginalForADay() {
        assertThat(
                        failureOf(
                                1,
                                Defect.NONE,
                                run -> {
                                    run.node.runSeconds(30);
                                    TieredNode copy = run.node.snapshot();
                                    run.writeIntoPack();
                                    run.node.kill();
                                    copy.restart();
                                    try {
                                        copy.await(copy.service().sync(true));
                                        for (int hour = 0; hour < 23; hour++) {
                                            run.clock.advanceNanos(TimeUnit.HOURS.toNanos(1));
                                            copy.await(copy.service().sync(false));
                                        }
                                    } finally {
                                        copy.kill();
                                    }
                                    run.restart();
                                    run.node.await(run.node.service().sync(true));
                                    run.check();
                                }))
                .isNull();
    }

    @Test
    void anOlderSnapshotRegainsTheRecordsOfDeletedPacks() {
        assertThat(
                        failureOf(
                                1,
                                Defect.NONE,
                                run -> {
                                    run.node.runSeconds(30);
                                    run.writeIntoPack();
                                    TieredNode snapshot = run.node.snapshot();
                                    run.node.runSeconds(120);
                                    assertThat(run.bucket.keys("packs/")).isEmpty();
                                    run.node.kill();
                                    run.node = snapshot;
                                    run.restart();
                                    run.node.await(run.node.service().sync(true));
                                    run.check();
                                }))
                .isNull();
    }

    @Test
    void aFullStoreFreesThePacksOfADeletedTopic() {
        assertThat(
                        failureOf(
                                1,
                                Defect.NONE,
                                run -> {
                                    run.node.runSeconds(30);
                                    run.writeIntoPack();
                                    run.bucket.fill();
                                    run.node.delete("a");
                                    run.node.runSeconds(120);
                                    assertThat(run.bucket.keys("packs/")).isEmpty();
                                }))
                .isNull();
    }

    private interface Scenario {
        void play(Run run) throws IOException;
    }

    private static @Nullable Throwable failureOf(long seed, Defect defect, Scenario scenario) {
        var run = new Run(seed, defect);
        var failure = new AtomicReference<@Nullable Throwable>();
        LogWatch.over(
                _ ->
                        failure.set(
                                catchThrowable(
                                        () -> {
                                            run.begin();
                                            scenario.play(run);
                                        })));
        run.node.kill();
        return failure.get();
    }

    /** A batch that a client has sent. Its offset is -1 until it is acknowledged. */
    private static final class Sent {
        final String topic;
        final int crc;
        long offset = -1;

        Sent(String topic, int crc) {
            this.topic = topic;
            this.crc = crc;
        }
    }

    private static final class Client {
        final AppendStream appends;
        final List<Sent> sent = new ArrayList<>();
        boolean waits;

        Client(AppendStream appends) {
            this.appends = appends;
        }
    }

    private static final class Run {
        private static final int STEPS = 120;
        private static final int CLIENTS = 3;

        final FakeClock clock = new FakeClock();
        TieredNode node;
        private final RandomGenerator random;
        private final SimulatedBucket bucket;
        private final Defect defect;

        /** The last ones are connected. */
        private final List<Client> clients = new ArrayList<>();

        private @Nullable SimulatedStream stream;

        Run(long seed, Defect defect) {
            this.defect = defect;
            this.random = new SplittableRandom(seed);
            this.bucket = new SimulatedBucket(random, new Trace(false), PlantedDefect.NONE);
            this.node = new TieredNode(clock, random, bucket, false);
        }

        void begin() throws IOException {
            restart();
            var configs =
                    Map.of(
                            "remote.storage.enable",
                            "true",
                            "write.path",
                            "store",
                            "retention.ms",
                            "-1",
                            "durability",
                            "DISK");
            TOPICS.forEach(
                    it ->
                            node.await(
                                    node.life()
                                            .topics
                                            .create(
                                                    new TopicSpec(
                                                            TenantId.DEFAULT,
                                                            it,
                                                            1,
                                                            configs,
                                                            false))));
        }

        void restart() throws IOException {
            node.restart();
            connect();
        }

        private void connect() throws IOException {
            Life life = node.life();
            stream =
                    new SimulatedStream(
                            new SimulatedStream.Active(
                                    life.topics,
                                    node.service(),
                                    life.loop(0),
                                    life.scheduler,
                                    clock),
                            life.remote().openAccess(life.metadata, clock, life.scheduler),
                            random,
                            defect);
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Client(stream.connect()));
            }
        }

        void play() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                bucket.disturb();
                requireNonNull(stream).confirmStore();
                String topic = TOPICS.get(random.nextInt(TOPICS.size()));
                switch (random.nextInt(80)) {
                    case 0 -> restart();
                    case 1 -> {
                        stream.close();
                        connect();
                    }
                    case 2, 3, 4 ->
                            node.await(
                                    node.life()
                                            .topics
                                            .alterConfig(
                                                    node.topic(topic).id(),
                                                    Map.of(
                                                            "write.path",
                                                            random.nextInt(3) == 0
                                                                    ? "members"
                                                                    : "store")));
                    default ->
                            send(
                                    clients.get(clients.size() - 1 - random.nextInt(CLIENTS)),
                                    topic,
                                    random.nextInt(5) == 0 ? 10 : 600);
                }
                node.runSeconds(random.nextInt(3));
            }
            bucket.heal();
            node.runSeconds(240);
            assertThat(clients.subList(clients.size() - CLIENTS, clients.size()))
                    .as("every batch is answered")
                    .allMatch(
                            it -> !it.waits && it.sent.stream().allMatch(sent -> sent.offset >= 0));
            check();
            clock.advanceNanos(TimeUnit.DAYS.toNanos(1));
            node.runSeconds(60);
            assertThat(bucket.keys("packs/")).isEmpty();
            check();
        }

        private void send(Client client, String topic, int valueBytes) {
            if (!client.waits) {
                ByteBuf batch = Batches.of(random.nextLong(), clock.wallMillis(), 2, valueBytes);
                client.sent.add(new Sent(topic, Batches.crc(batch.nioBuffer(), 0)));
                offer(
                        client,
                        client.sent.getLast(),
                        new AppendStream.Append(
                                Principal.ANONYMOUS,
                                "",
                                AckLevel.DURABLE,
                                Unpooled.EMPTY_BUFFER,
                                List.of(new AppendStream.Batch(node.topic(topic), 0, batch))));
            }
        }

        private static void offer(Client client, Sent sent, AppendStream.Append append) {
            client.waits =
                    !client.appends.offer(
                            append,
                            results -> sent.offset = results.getFirst().baseOffset(),
                            () -> offer(client, sent, append));
        }

        /** Returns as soon as a batch is acknowledged that is only in a pack. */
        void writeIntoPack() {
            Client client = clients.getLast();
            do {
                requireNonNull(stream).confirmStore();
                send(client, "a", 600);
                while (client.sent.getLast().offset < 0) {
                    if (!node.life().runOne()) {
                        clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(10));
                    }
                }
            } while (TieredLog.of(node.partition("a")).info().stubEnd()
                    <= Math.max(0, node.partition("a").remoteEndOffset()));
        }

        void check() throws IOException {
            assertThat(node.service().check().problems()).isEmpty();
            for (String topic : TOPICS) {
                Map<Long, Integer> stored = node.readAll(node.partition(topic));
                for (Client client : clients) {
                    List<Sent> sent =
                            client.sent.stream().filter(it -> it.topic.equals(topic)).toList();
                    List<Integer> wanted = sent.stream().map(it -> it.crc).toList();
                    List<Integer> found =
                            stored.values().stream().filter(wanted::contains).toList();
                    assertThat(found)
                            .as("the order of a client")
                            .isEqualTo(wanted.subList(0, found.size()));
                    sent.stream()
                            .filter(it -> it.offset >= 0)
                            .forEach(it -> assertThat(stored).containsEntry(it.offset, it.crc));
                }
            }
        }
    }
}
