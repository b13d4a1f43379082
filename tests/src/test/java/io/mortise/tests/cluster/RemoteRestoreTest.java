// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.TieredBrokers.cold;
import static io.mortise.tests.cluster.TieredBrokers.produceCold;
import static io.mortise.tests.cluster.TieredBrokers.run;
import static io.mortise.tests.cluster.TieredBrokers.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

@Tag("no-rerun")
class RemoteRestoreTest {
    private static final int PARTITIONS = Boolean.getBoolean("mortise.deep") ? 1_000 : 20;

    @TempDir private Path folder;
    @TempDir private Path bucket;

    @Test
    void anEmptyDiskRegainsEverythingAndTheFencedBrokerCanTakeTheStoreBack() throws Exception {
        var position = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(1));
        try (var old = TieredBrokers.create(folder.resolve("old"), bucket);
                var restored = TieredBrokers.create(folder.resolve("new"), bucket)) {
            assertThatThrownBy(() -> restored.member(0).restoreRemote())
                    .hasMessageContaining("no complete backup");
            old.startAlone(0);
            old.createTopic("t", cold());
            old.createTopic("tail", cold("local.retention.ms", "-1"));
            old.createTopic("plain", Map.of());
            var sleeper = old.mqtt("sleeper");
            sleeper.subscribeWith().topicFilter("t/#").qos(MqttQos.AT_LEAST_ONCE).send();
            sleeper.disconnect();
            try (Admin admin = old.admin();
                    var producer = old.producer(Map.of())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("wide", PARTITIONS, (short) 1)
                                                .configs(cold())))
                        .all()
                        .get();
                for (int i = 0; i < PARTITIONS; i++) {
                    producer.send(new ProducerRecord<>("wide", i, null, "v")).get();
                }
                for (String topic : List.of("t", "tail", "plain")) {
                    producer.send(new ProducerRecord<>(topic, "saved")).get();
                }
                admin.alterConsumerGroupOffsets("readers", position).all().get();
            }
            run(old, "acl add --user ANONYMOUS --resource all *");
            run(old, "user put ann --generate");
            sync(old);
            produceCold(old, "t", "after the backup");
            assertThat(restored.member(0).verifyRemote().logs()).isGreaterThan(PARTITIONS);
            assertThat(run(old, "remote status")).contains("ready");

            Files.move(bucket.resolve("logs"), folder.resolve("away"));
            assertThatThrownBy(() -> restored.member(0).verifyRemote())
                    .hasMessageContaining("topic 't' partition 0: the store lacks");
            Files.move(folder.resolve("away"), bucket.resolve("logs"));

            restored.member(0).restoreRemote();
            restored.startAlone(0);
            assertThat(restored.read("wide")).hasSize(PARTITIONS);
            assertThat(restored.read("tail")).containsExactly("0=saved");
            assertThat(restored.read("t")).containsExactly("0=saved");
            assertThat(restored.partition("plain").logStartOffset()).isEqualTo(1);
            assertThat(restored.receive("sleeper", 1)).containsExactly("saved");
            assertThat(run(restored, "user list")).contains("ann");
            try (Admin admin = restored.admin()) {
                assertThat(
                                admin.listConsumerGroupOffsets("readers")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .isEqualTo(position);
            }
            produceCold(restored, "t", "of the restored broker");
            Await.until(
                    "a cycle of the restored broker",
                    () -> !run(restored, "remote status").contains("none since"));

            old.produce("t", List.of("while fenced"));
            assertThat(run(old, "remote sync")).contains("has claimed the store");
            assertThat(run(old, "status")).contains("[remote-fenced]");
            assertThat(old.partition("t").localStartOffset()).isEqualTo(2);
            assertThat(restored.read("t")).containsExactly("0=saved", "1=of the restored broker");

            String takeOver = "remote sync --take-over ";
            UnaryOperator<String> confirmation =
                    preview -> takeOver + preview.replaceAll("(?s).*(--confirm \\S+).*", "$1");
            assertThat(run(old, takeOver + "--dry-run")).contains("is fenced, and its records");
            assertThat(run(old, takeOver + "--confirm none")).contains("Nothing was changed");
            Await.until(
                    "a take-over between two cycles",
                    () ->
                            run(old, confirmation.apply(run(old, takeOver + "--dry-run")))
                                    .contains("is up to date"));
            assertThat(run(restored, "remote sync")).contains("has claimed the store");
            String late = confirmation.apply(run(restored, takeOver + "--dry-run"));
            sync(old);
            assertThat(run(restored, late)).contains("preview again");
            assertThat(old.read("t"))
                    .containsExactly("0=saved", "1=after the backup", "2=while fenced");
            assertThat(run(old, "remote check")).endsWith(" 0 orphans\n");
            assertThat(run(restored, "remote sync --take-over"))
                    .contains("the store lacks the object");
        }
    }
}
