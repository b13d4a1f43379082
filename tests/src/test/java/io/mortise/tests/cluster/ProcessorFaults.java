// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Kills brokers while processors work. A test defines the processors and their input, and compares
 * the committed output with what that input must yield.
 */
final class ProcessorFaults implements AutoCloseable {
    static final String INPUT = "input";
    static final int PARTITIONS = 3;
    private static final int RECORDS_PER_KILL = 3_000;

    /** The faults of one run. */
    enum Plan {
        TEN_KILLS(1, 10),
        THREE_FAILOVERS(3, 3);

        private final int nodes;
        private final int kills;

        Plan(int nodes, int kills) {
            this.nodes = nodes;
            this.kills = kills;
        }
    }

    private final Plan plan;
    private final ClusterProcesses cluster;
    private final List<String> processors = new ArrayList<>();

    ProcessorFaults(Path directory, Plan plan) throws IOException {
        this.plan = plan;
        this.cluster = new ClusterProcesses(directory, plan.nodes);
    }

    /** Starts the nodes and creates the topic {@link #INPUT}. */
    void start() throws Exception {
        cluster.start();
        awaitInSync();
        createTopic(INPUT);
    }

    /**
     * Creates a processor whose {@code output.topic} is its name.
     *
     * @param settings further settings, each as KEY=VALUE
     */
    void processor(String name, String plugin, String input, String... settings) throws Exception {
        createTopic(name);
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "connector",
                                "create",
                                name,
                                "--plugin",
                                plugin,
                                "--topics",
                                input));
        // With small batches, a processor spends most of its time in commits.
        Stream.concat(Stream.of("output.topic=" + name, "batch.max.records=7"), Stream.of(settings))
                .forEach(it -> words.addAll(List.of("--set", it)));
        command(words.toArray(String[]::new));
        processors.add(name);
    }

    /**
     * Before each kill of the active node, produces a backlog and lets the processors begin with
     * it. Returns when they have processed everything.
     *
     * @param input creates the record with a number, counted from 0
     * @return the number of records, each of which is stored once
     */
    int run(IntFunction<ProducerRecord<String, String>> input) throws Exception {
        var random = new Random(1);
        for (int kill = 0; kill < plan.kills; kill++) {
            int active = awaitInSync();
            produce(input, kill * RECORDS_PER_KILL);
            TimeUnit.MILLISECONDS.sleep(random.nextInt(200));
            System.out.println("Lag before kill " + kill + ": " + lag(processors.getFirst()));
            cluster.kill(active);
            if (plan.nodes > 1) {
                cluster.awaitActive();
            }
            cluster.start();
        }
        awaitInSync();
        for (String name : processors) {
            cluster.await(name + " without lag", () -> lag(name) == 0);
        }
        return plan.kills * RECORDS_PER_KILL;
    }

    private void produce(IntFunction<ProducerRecord<String, String>> input, int first)
            throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.kafkaBootstrap());
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (var sent :
                    IntStream.range(first, first + RECORDS_PER_KILL)
                            .mapToObj(input)
                            .map(producer::send)
                            .toList()) {
                sent.get();
            }
        }
    }

    /** Returns a processor's lag, or -1 if it is not running. */
    private long lag(String name) throws InterruptedException {
        try {
            JsonNode status =
                    new ObjectMapper()
                            .readTree(command("connector", "status", name, "-o", "json"))
                            .required("status");
            String state = status.required("state").asText();
            if (state.equals("FAILED")) {
                throw cluster.failure(name + " has failed: " + status);
            }
            return state.equals("RUNNING")
                    ? status.required("lag").findValues("lag").stream()
                            .mapToLong(JsonNode::asLong)
                            .sum()
                    : -1;
        } catch (IOException notServingYet) {
            return -1;
        }
    }

    /** Waits for at least {@code count} committed records, and returns all that the topic has. */
    List<ConsumerRecord<String, String>> committed(String topic, int count)
            throws InterruptedException {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaBootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "max.poll.records",
                        100_000);
        List<TopicPartition> partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(it -> new TopicPartition(topic, it))
                        .toList();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            cluster.await(
                    count + " records in " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                        return records.size() >= count
                                && consumer.endOffsets(partitions).entrySet().stream()
                                        .allMatch(
                                                it ->
                                                        consumer.position(it.getKey())
                                                                >= it.getValue());
                    });
        }
        return records;
    }

    private void createTopic(String name) throws IOException, InterruptedException {
        command("topic", "create", name, "--partitions", Integer.toString(PARTITIONS));
    }

    private int awaitInSync() throws InterruptedException {
        return plan.nodes == 1 ? cluster.awaitActive() : cluster.awaitInSync();
    }

    private String command(String... words) throws IOException, InterruptedException {
        return cluster.node(cluster.awaitActive()).command(words);
    }

    @Override
    public void close() throws InterruptedException {
        cluster.close();
    }
}
