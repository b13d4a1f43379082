// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import io.mortise.spi.testing.Await;
import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Producers of Kafka's Java client and of librdkafka that write "NAME N" to one partition of {@code
 * orders} until they are stopped. As applications do, they repeat a value that has failed, with a
 * new client.
 */
final class RunningProducers implements AutoCloseable {
    private static final String ACKNOWLEDGED = "acknowledged ";
    private static final String FAILED = "failed: ";

    private final Path folder;
    private final String bootstrap;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final List<ForeignProgram> programs = new ArrayList<>();

    /** The lines that each producer has reported, by its name. */
    private final Map<String, Supplier<List<String>>> reports = new LinkedHashMap<>();

    private volatile boolean stopped;

    RunningProducers(Path folder, String bootstrap) {
        ForeignProgram.needPython("confluent_kafka");
        this.folder = folder;
        this.bootstrap = bootstrap;
    }

    /** Adds an idempotent and a transactional producer of each client. */
    void start(String prefix) throws IOException {
        String script = ForeignProgram.CLIENTS.resolve("python/kafka_producer.py").toString();
        for (String kind : List.of("idempotent", "transactional")) {
            String java = prefix + "-java-" + kind;
            List<String> lines = new CopyOnWriteArrayList<>();
            reports.put(java, () -> lines);
            tasks.add(threads.submit(() -> produce(java, kind.equals("transactional"), lines)));

            String name = prefix + "-librdkafka-" + kind;
            programs.add(
                    new ForeignProgram(
                            folder, bootstrap, List.of(ForeignProgram.PYTHON, script, name, kind)));
            reports.put(name, programs.getLast()::lines);
        }
    }

    private boolean produce(String name, boolean transactional, List<String> lines)
            throws InterruptedException {
        int number = 0;
        while (!stopped) {
            KafkaProducer<String, String> producer = connect(name, transactional);
            try {
                if (transactional) {
                    producer.initTransactions();
                }
                for (; !stopped; number++) {
                    send(producer, transactional, name + " " + number);
                    lines.add(ACKNOWLEDGED + name + " " + number);
                    TimeUnit.MILLISECONDS.sleep(50);
                }
            } catch (KafkaException | ExecutionException e) {
                lines.add(FAILED + e);
            } finally {
                producer.close(Duration.ZERO);
            }
        }
        return true;
    }

    private KafkaProducer<String, String> connect(String name, boolean transactional) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrap);
        config.put("reconnect.backoff.max.ms", 500);
        config.put("delivery.timeout.ms", 600_000);
        if (transactional) {
            config.put("transactional.id", name);
            config.put("transaction.timeout.ms", 10_000);
        }
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static void send(
            KafkaProducer<String, String> producer, boolean transactional, String value)
            throws ExecutionException, InterruptedException {
        if (transactional) {
            producer.beginTransaction();
        }
        producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
        if (transactional) {
            producer.commitTransaction();
        }
    }

    List<String> names() {
        return List.copyOf(reports.keySet());
    }

    List<String> acknowledged(String name) {
        return reported(name, ACKNOWLEDGED);
    }

    List<String> failures(String name) {
        return reported(name, FAILED);
    }

    private List<String> reported(String name, String prefix) {
        return reports.getOrDefault(name, List::of).get().stream()
                .filter(it -> it.startsWith(prefix))
                .map(it -> it.substring(prefix.length()))
                .toList();
    }

    /** Waits until each producer has had further records acknowledged. */
    void awaitProgress() {
        Map<String, Integer> before = new HashMap<>();
        names().forEach(it -> before.put(it, acknowledged(it).size()));
        before.forEach(
                (name, count) ->
                        Await.until(
                                "records of " + name + " after " + failures(name),
                                Duration.ofMillis(200),
                                () -> acknowledged(name).size() >= count + 10));
    }

    /** Lets each producer finish its record, and throws its unexpected failure. */
    void stop() throws Exception {
        stopped = true;
        Files.createFile(folder.resolve("stop"));
        for (Future<?> task : tasks) {
            task.get(2, TimeUnit.MINUTES);
        }
        for (ForeignProgram program : programs) {
            program.succeeds();
        }
    }

    @Override
    public void close() {
        stopped = true;
        programs.forEach(ForeignProgram::close);
        threads.shutdownNow();
        threads.close();
    }
}
