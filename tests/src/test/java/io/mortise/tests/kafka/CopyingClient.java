// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * What {@link ClientProgramsTest} asks of every client, with Kafka's Java client. It calls only
 * what all versions from 2.8 on have, and runs in a process with one of them.
 */
public final class CopyingClient {
    private static final int COUNT = 100;

    private CopyingClient() {}

    /** Arguments: the name that topics and groups begin with, the groups' protocol. */
    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        System.out.println("version " + clientVersion());
        try (var plain = producer("enable.idempotence", "true")) {
            for (int i = 0; i < COUNT; i++) {
                plain.send(new ProducerRecord<>(name + "-in", "k" + i, Integer.toString(i)));
            }
        }
        try (var copier = producer("transactional.id", name);
                var consumer = consumer(name + "-copy", arguments[1])) {
            copier.initTransactions();
            List<ConsumerRecord<String, String>> records = read(consumer, name + "-in");
            copy(records, consumer, copier, name + "-out", "aborted");
            copier.abortTransaction();
            copy(records, consumer, copier, name + "-out", "committed");
            copier.commitTransaction();
        }
        try (var consumer = consumer(name + "-read", arguments[1])) {
            read(consumer, name + "-out").forEach(it -> System.out.println("read " + it.value()));
            consumer.commitSync();
        }
        try (var consumer = consumer(name + "-gaps", arguments[1])) {
            read(consumer, "gaps").forEach(it -> System.out.println("gaps " + it.value()));
        }
    }

    private static void copy(
            List<ConsumerRecord<String, String>> records,
            KafkaConsumer<String, String> from,
            KafkaProducer<String, String> to,
            String topic,
            String outcome) {
        to.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> ends = new HashMap<>();
        for (ConsumerRecord<String, String> record : records) {
            to.send(new ProducerRecord<>(topic, record.key(), outcome + " " + record.value()));
            ends.put(
                    new TopicPartition(record.topic(), record.partition()),
                    new OffsetAndMetadata(record.offset() + 1));
        }
        to.sendOffsetsToTransaction(ends, from.groupMetadata());
        to.flush();
    }

    private static List<ConsumerRecord<String, String>> read(
            KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        while (records.size() < COUNT) {
            consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
        }
        return records;
    }

    private static KafkaProducer<String, String> producer(String key, String value) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        System.getenv("URL"),
                        "compression.type",
                        "gzip",
                        key,
                        value);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String group, String protocol) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        System.getenv("URL"),
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        "false",
                        "fetch.max.wait.ms",
                        "100",
                        "max.partition.fetch.bytes",
                        "1024",
                        "isolation.level",
                        "read_committed");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    /** Reads the version from the jar, because Kafka's class for it differs between releases. */
    private static String clientVersion() throws IOException {
        try (InputStream in =
                ProducerRecord.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            var properties = new Properties();
            properties.load(in);
            return properties.getProperty("version");
        }
    }
}
