// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;

import java.nio.file.Path;
import java.util.Map;

/** A tiered topic whose records are only in its object store. Since 0.7.0. */
final class KeptTieredTopic implements KeptFeature {
    private static final String TOPIC = "archive";

    private final BrokerProcess broker;
    private final AdminClient admin;
    private final KafkaClients kafka;

    KeptTieredTopic(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    /** Returns the store's folder. It is in the data directory, so that the fixture has both. */
    static Path store(Path brokerFolder) {
        return brokerFolder.resolve("data/object-store");
    }

    /** Returns the settings that follow {@link OlderDataTest#CONFIG}. */
    static String config(Path brokerFolder) {
        return "  storage-directory: {path: '%s'}\nremoteStorage: {store: directory}\n"
                .formatted(store(brokerFolder));
    }

    @Override
    public void fill() throws Exception {
        Map<String, String> configs =
                Map.of(
                        "retention.ms", "-1",
                        "remote.storage.enable", "true",
                        "local.retention.ms", "0");
        admin.call("POST", "/topics", Map.of("name", TOPIC, "partitions", 1, "configs", configs));
        kafka.commit(TOPIC, "1", "2");
        awaitEviction();
    }

    /** Must follow the features that uninstall plugins, or the store's backup has their jars. */
    @Override
    public void fillMore() throws Exception {
        assertThat(broker.command("remote", "sync")).contains("is up to date");
        kafka.commit(TOPIC, "3");
        awaitEviction();
    }

    private void awaitEviction() {
        Await.until(
                "the end of the local records",
                () -> {
                    JsonNode partition = partition();
                    return partition.path("localStartOffset").asLong()
                            == partition.path("logEndOffset").asLong();
                });
    }

    private JsonNode partition() {
        return admin.call("GET", "/topics/" + TOPIC).at("/partitionDetails/0");
    }

    @Override
    public void check() throws Exception {
        assertThat(partition().path("localStartOffset").asLong()).isGreaterThanOrEqualTo(4);
        assertThat(kafka.committed(TOPIC)).containsExactly("1", "2", "3");
        kafka.commit(TOPIC, "4");
        assertThat(broker.command("remote", "sync")).contains("is up to date");
    }

    @Override
    public void checkAgain() {
        assertThat(kafka.committed(TOPIC)).containsExactly("1", "2", "3", "4");
    }
}
