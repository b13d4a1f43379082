// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The applications of the guide's example. Each can be stopped, and started with another address.
 * The producer writes the numbers from 0 to {@code orders}. The Streams application counts them by
 * their remainder, and writes "REMAINDER COUNT" to {@code totals}.
 */
final class MovingApplications implements AutoCloseable {
    static final int REMAINDERS = 3;

    private final Path stateFolder;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Running> running = new HashMap<>();
    private final AtomicInteger produced = new AtomicInteger();
    private final Map<String, List<Integer>> consumed = new ConcurrentHashMap<>();

    private record Running(AtomicBoolean wanted, Future<?> end) {}

    private interface Application {
        void run(BooleanSupplier wanted) throws Exception;
    }

    MovingApplications(Path stateFolder) {
        this.stateFolder = stateFolder;
    }

    /** Returns the number of acknowledged orders. */
    int produced() {
        return produced.get();
    }

    List<Integer> consumedBy(String group) {
        return consumed.computeIfAbsent(group, _ -> new CopyOnWriteArrayList<>());
    }

    void startProducer(String bootstrap) {
        start("producer", wanted -> produce(bootstrap, wanted));
    }

    void startConsumer(String group, String bootstrap) {
        start(group, wanted -> consume(group, bootstrap, wanted));
    }

    /** {@code purges} lets Streams delete the records of its repartition topic that it has read. */
    void startCounter(String bootstrap, boolean purges) {
        start("counter", wanted -> count(bootstrap, purges, wanted));
    }

    private void start(String name, Application application) {
        var wanted = new AtomicBoolean(true);
        Future<?> end =
                threads.submit(
                        () -> {
                            application.run(wanted::get);
                            return true;
                        });
        running.put(name, new Running(wanted, end));
    }

    /** Stops applications in the given order, and throws their failures. */
    void stop(String... names) throws Exception {
        for (String name : names) {
            Running application = running.remove(name);
            application.wanted().set(false);
            application.end().get(2, TimeUnit.MINUTES);
        }
    }

    private void produce(String bootstrap, BooleanSupplier wanted) throws Exception {
        var text = new StringSerializer();
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "linger.ms", 20);
        try (var producer = new KafkaProducer<>(config, text, text)) {
            while (wanted.getAsBoolean()) {
                String number = produced.toString();
                producer.send(new ProducerRecord<>("orders", number, number)).get();
                produced.incrementAndGet();
            }
        }
    }

    private void consume(String group, String bootstrap, BooleanSupplier wanted) {
        var text = new StringDeserializer();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "group.id",
                        group,
                        "isolation.level",
                        "read_committed",
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest");
        try (var consumer = new KafkaConsumer<>(config, text, text)) {
            consumer.subscribe(List.of("orders"));
            while (wanted.getAsBoolean()) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
                if (!records.isEmpty()) {
                    records.forEach(it -> consumedBy(group).add(Integer.valueOf(it.value())));
                    consumer.commitSync();
                }
            }
        }
    }

    /** The store is in memory, so each start restores it from the changelog. */
    private void count(String bootstrap, boolean purges, BooleanSupplier wanted) {
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy(
                        (_, number) -> Integer.toString(Integer.parseInt(number) % REMAINDERS),
                        Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues((remainder, count) -> remainder + " " + count)
                .to("totals", Produced.with(Serdes.String(), Serdes.String()));
        var settings = new Properties();
        settings.putAll(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "application.id",
                        "counter",
                        "processing.guarantee",
                        "exactly_once_v2",
                        "session.timeout.ms",
                        15_000,
                        "repartition.purge.interval.ms",
                        purges ? 2_000 : Long.MAX_VALUE,
                        "commit.interval.ms",
                        500,
                        "statestore.cache.max.bytes",
                        0,
                        "state.dir",
                        stateFolder.toString()));
        try (var streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            while (wanted.getAsBoolean()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            assertThat(streams.state().isRunningOrRebalancing()).as("%s", streams.state()).isTrue();
        }
    }

    @Override
    public void close() {
        running.values().forEach(it -> it.wanted().set(false));
        threads.close();
    }
}
