// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A paused link with a topic and a group. A link knows its source's topics by their ids, so the
 * fixture also holds the data directory of the source. Since 0.9.0.
 */
final class KeptLink implements KeptFeature {
    private static final String NAME = "linked";
    private static final String LINK = "/connectors/" + NAME;
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);

    private final BrokerProcess broker;
    private final AdminClient admin;
    private final KafkaClients kafka;
    private final Path sourceZip;

    KeptLink(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
        this.sourceZip = broker.data().resolve("link-source.zip");
    }

    @Override
    public void fillMore() throws Exception {
        try (BrokerProcess source = source().start()) {
            new AdminClient(source).createTopic(NAME);
            admin.call("POST", "/plugins?id=connector-kafka");
            Map<String, String> settings =
                    Map.of(
                            "type",
                            "link",
                            "bootstrap.servers",
                            source.bootstrap(),
                            "source.topics",
                            NAME,
                            "source.groups",
                            NAME);
            admin.call(
                    "POST",
                    "/connectors",
                    Map.of("name", NAME, "plugin", "connector-kafka", "settings", settings));
            copy(source, 1, "1", "2");
            source.stop();
            FixtureFiles.zip(source.data(), sourceZip);
        }
        admin.call("DELETE", "/plugins/connector-kafka?force=true");
    }

    @Override
    public void check() throws Exception {
        checkCopy(1, "1", "2");
        try (BrokerProcess source = source()) {
            FixtureFiles.unzip(sourceZip, source.data());
            source.start();
            admin.call("POST", "/plugins?id=connector-kafka");
            admin.call(
                    "PATCH",
                    LINK,
                    Map.of("settings", Map.of("bootstrap.servers", source.bootstrap())));
            admin.call("POST", LINK + "/resume");
            copy(source, 3, "3");
        }
        checkAgain();
    }

    @Override
    public void checkAgain() throws Exception {
        checkCopy(3, "1", "2", "3");
    }

    private BrokerProcess source() throws Exception {
        return new BrokerProcess(
                Files.createTempDirectory(broker.data().getParent(), "source"),
                OlderDataTest.CONFIG);
    }

    /**
     * Writes records and the group's offset in the source, and pauses the link once it has both.
     */
    private void copy(BrokerProcess source, long offset, String... values) throws Exception {
        var remote = new KafkaClients(source);
        remote.commit(NAME, values);
        try (Admin client = remote.admin()) {
            client.alterConsumerGroupOffsets(NAME, Map.of(PARTITION, new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
        Await.until("the linked topic", () -> admin.recordCount(NAME) > 0);
        kafka.committedThrough(NAME, values[values.length - 1]);
        broker.command("link", "sync", NAME, "--group", NAME);
        admin.call("POST", LINK + "/pause");
        Await.until(
                "the link to pause",
                () -> admin.call("GET", LINK).at("/status/state").asText().equals("PAUSED"));
    }

    private void checkCopy(long groupOffset, String... values) throws Exception {
        assertThat(kafka.committed(NAME)).containsExactly(values);
        try (Admin client = kafka.admin();
                var producer = kafka.producer(Map.of())) {
            assertThat(client.listConsumerGroupOffsets(NAME).partitionsToOffsetAndMetadata().get())
                    .extractingByKey(PARTITION)
                    .extracting(OffsetAndMetadata::offset)
                    .isEqualTo(groupOffset);
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(NAME, "other")).get())
                    .hasMessageContaining("link");
        }
    }
}
