// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients of one broker for tests of share groups, which are named as their topics. */
final class ShareClients implements AutoCloseable {
    /** Of a broker whose groups form at once and whose locks may be short. */
    static final String CONFIG =
            """
            plugins:
              protocol-kafka:
                groups.partitions: 2
                group.share.heartbeat.interval.ms: 50
                group.share.min.heartbeat.interval.ms: 50
                group.share.min.record.lock.duration.ms: 1000
                group.streams.heartbeat.interval.ms: 100
                group.streams.min.heartbeat.interval.ms: 100
                group.streams.initial.rebalance.delay.ms: 0
            """;

    private static final Duration POLL = Duration.ofMillis(50);

    final String bootstrap;
    final Admin admin;
    private final Map<String, Object> common;

    /**
     * @param settings of every client: keys and values in turn
     */
    ShareClients(int port, Object... settings) {
        bootstrap = "127.0.0.1:" + port;
        common = with(Map.of("bootstrap.servers", bootstrap, "retry.backoff.ms", 20), settings);
        admin = Admin.create(common);
    }

    private static Map<String, Object> with(Map<String, Object> base, Object... settings) {
        Map<String, Object> all = new HashMap<>(base);
        for (int i = 0; i < settings.length; i += 2) {
            all.put((String) settings[i], settings[i + 1]);
        }
        return all;
    }

    Map<String, Object> config(Object... settings) {
        return with(common, settings);
    }

    /** Makes a topic, and has the group of its name begin at the earliest record. */
    void prepare(String name, int partitions, String... groupConfigs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
        configure(name, "share.auto.offset.reset=earliest", "share.assignment.interval.ms=0");
        configure(name, groupConfigs);
    }

    /** Sets a group's configs, each written as {@code key=value}. */
    void configure(String group, String... configs) throws Exception {
        Collection<AlterConfigOp> changes =
                Stream.of(configs)
                        .map(it -> it.split("=", 2))
                        .map(
                                it ->
                                        new AlterConfigOp(
                                                new ConfigEntry(it[0], it[1]),
                                                AlterConfigOp.OpType.SET))
                        .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    KafkaProducer<String, String> producer(Object... settings) {
        return new KafkaProducer<>(
                config(settings), new StringSerializer(), new StringSerializer());
    }

    /** Produces the numbers from {@code from} to below {@code to} as keys and values. */
    void produce(String topic, int from, int to) {
        try (var producer = producer()) {
            numbers(from, to).forEach(it -> producer.send(new ProducerRecord<>(topic, it, it)));
        }
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    /** A member of a group, subscribed to the topic of that name. */
    KafkaShareConsumer<String, String> member(String name, Object... settings) {
        var config = with(config("group.id", name, "fetch.max.wait.ms", 50), settings);
        var member =
                new KafkaShareConsumer<>(
                        config, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(name));
        return member;
    }

    /** One that acknowledges each record itself, and gets so many at once. */
    KafkaShareConsumer<String, String> explicitMember(String name, int records) {
        // A fetch waits for them all.
        return member(
                name,
                "share.acknowledgement.mode",
                "explicit",
                "max.poll.records",
                records,
                "fetch.min.bytes",
                1 << 20,
                "fetch.max.wait.ms",
                200);
    }

    /** Polls until so many records have come, at least. */
    static <K, V> List<ConsumerRecord<K, V>> poll(KafkaShareConsumer<K, V> member, int count) {
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        Await.until(
                count + " records",
                () -> {
                    member.poll(POLL).forEach(records::add);
                    return records.size() >= count;
                });
        return records;
    }

    /** Acknowledges so many records, each as its value says, and waits until that is durable. */
    static List<ConsumerRecord<String, String>> settle(
            KafkaShareConsumer<String, String> member,
            int count,
            Function<String, AcknowledgeType> byValue) {
        List<ConsumerRecord<String, String>> all = new ArrayList<>();
        while (all.size() < count) {
            var records = poll(member, 1);
            records.forEach(it -> member.acknowledge(it, byValue.apply(it.value())));
            commit(member);
            all.addAll(records);
        }
        return all;
    }

    /**
     * Sends the acknowledgements for the last poll and waits for the result. The client keeps those
     * of an earlier poll for its next fetch, which may not happen before another poll. A test that
     * checks the group's offsets must therefore commit after each poll.
     */
    static void commit(KafkaShareConsumer<?, ?> member) {
        assertThat(member.commitSync().values()).allSatisfy(it -> assertThat(it).isEmpty());
    }

    static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    /** Value and delivery count, as in {@code 7x2}. */
    static List<String> counted(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(it -> it.value() + "x" + it.deliveryCount().orElseThrow())
                .toList();
    }

    /**
     * Start offset and lag in each partition that the group knows, as in {@code t-0 at 5 lag 2}.
     */
    List<String> standing(String group) {
        var all = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
        return all
                .partitionsToOffsetInfo(group)
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .entrySet()
                .stream()
                .filter(it -> it.getValue() != null)
                .map(
                        it ->
                                it.getKey()
                                        + " at "
                                        + it.getValue().startOffset()
                                        + " lag "
                                        + it.getValue().lag().orElseThrow())
                .sorted()
                .toList();
    }

    void awaitStanding(String group, String... partitions) {
        Await.until(
                List.of(partitions).toString(), () -> standing(group).equals(List.of(partitions)));
    }

    @Override
    public void close() {
        admin.close();
    }
}
