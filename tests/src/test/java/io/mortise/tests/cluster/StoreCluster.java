// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Three members and their broker nodes in this JVM, with a directory as their object store. */
final class StoreCluster implements AutoCloseable {
    static final Map<String, String> PACKED =
            Map.of("remote.storage.enable", "true", "write.path", "store");

    private static final int VALUE_BYTES = 1_500;

    final EmbeddedCluster members;
    final Path bucket;
    private final List<EmbeddedBroker> nodes = new ArrayList<>();

    StoreCluster(Path folder) throws Exception {
        bucket = Files.createDirectory(folder.resolve("bucket"));
        members = TieredBrokers.create(folder, bucket).withStableLeader().start();
    }

    /** Starts a broker node, and waits until it has a state of its store that contains a text. */
    EmbeddedBroker startNode(@Nullable Path store, String state) throws Exception {
        EmbeddedBroker node =
                members.startBrokerNode(
                        100 + nodes.size(),
                        store == null
                                ? ""
                                : "remoteStorage: {store: directory, flushMillis: 20}\nplugins: {storage-directory: {path: '%s'}}"
                                        .formatted(store));
        nodes.add(node);
        awaitStore(node, state);
        return node;
    }

    EmbeddedBroker startNode() throws Exception {
        return startNode(bucket, "ready");
    }

    void awaitStore(EmbeddedBroker node, String state) {
        Await.until(
                "the state '" + state + "'",
                () ->
                        members.status(members.awaitActive())
                                .path("brokers")
                                .valueStream()
                                .anyMatch(
                                        it ->
                                                it.path("id").asInt() == node.broker().self().id()
                                                        && it.path("remote")
                                                                .asText()
                                                                .contains(state)));
    }

    /** Stops all broker nodes, which also empties their caches. */
    void stopNodes() {
        nodes.forEach(EmbeddedBroker::close);
        nodes.clear();
        Await.until(
                "the end of the leases", () -> members.active().broker().brokerNodes().isEmpty());
    }

    /** Returns values that are large enough for a stub, even when compressed. */
    static List<String> values(String name, int count) {
        return IntStream.range(0, count)
                .mapToObj(
                        i -> {
                            byte[] noise = new byte[VALUE_BYTES];
                            new Random(i).nextBytes(noise);
                            return "<" + name + i + ">" + Base64.getEncoder().encodeToString(noise);
                        })
                .toList();
    }

    static String bootstrap(EmbeddedBroker node) {
        return "127.0.0.1:" + node.port("kafka");
    }

    static KafkaProducer<String, String> producer(EmbeddedBroker node, Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap(node));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    static List<String> produce(EmbeddedBroker node, String topic, List<String> values)
            throws Exception {
        try (var producer = producer(node, Map.of("linger.ms", 100))) {
            send(producer, topic, values);
        }
        return values;
    }

    /** Sends values with their indexes as keys, and waits for the acknowledgements. */
    static void send(KafkaProducer<String, String> producer, String topic, List<String> values)
            throws Exception {
        for (var result :
                IntStream.range(0, values.size())
                        .mapToObj(
                                i ->
                                        producer.send(
                                                new ProducerRecord<>(
                                                        topic, "k" + i, values.get(i))))
                        .toList()) {
            result.get();
        }
    }

    static List<String> read(EmbeddedBroker node, String topic) {
        return KafkaRead.all(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap(node),
                                "isolation.level",
                                "read_committed"),
                        topic)
                .stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    long packedBytes(String topic) {
        return TieredLog.of(members.partition(topic)).packedBytes();
    }

    List<Path> packsWith(String text) {
        return TieredBrokers.objectsWith(bucket.resolve("packs"), text);
    }

    /** Runs cycles until the store has no pack. */
    void rewrite() {
        Await.until(
                "the end of the packs",
                () -> {
                    TieredBrokers.sync(members);
                    return packsWith("").isEmpty();
                });
    }

    String run(String command) {
        return TieredBrokers.run(members, command);
    }

    @Override
    public void close() {
        nodes.forEach(EmbeddedBroker::close);
        members.close();
    }
}
