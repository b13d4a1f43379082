// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** The warnings that the guide for users of mosquitto and EMQX promises. */
class DeliveryWarningsTest {
    private final List<Logger> loggers =
            List.of(
                    Logger.getLogger("io.mortise.kernel.session.SubscriptionWarnings"),
                    Logger.getLogger("io.mortise.kernel.delivery.publish.Publisher"));
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private EmbeddedBroker broker;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        loggers.forEach(it -> it.setFilter(record -> warnings.add(record.getMessage())));
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data).plugins("protocol-mqtt", "storage-segment"));
    }

    @AfterEach
    void stop() {
        loggers.forEach(it -> it.setFilter(null));
        broker.close();
    }

    private Mqtt5BlockingClient connect(String id) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connect();
        return client;
    }

    private void subscribe(String id, String... filters) {
        Mqtt5BlockingClient client = connect(id);
        for (String filter : filters) {
            client.subscribeWith().topicFilter(filter).send();
        }
        client.disconnect();
    }

    @Test
    void theFirstClientWithASharedAndAnotherSubscriptionIsNamed() {
        subscribe("plain", "a/#", "b/#");
        subscribe("shared", "$share/g/a/#");
        subscribe("first", "$share/g/a/#", "b/#");
        subscribe("second", "b/#", "$share/g/a/#");

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("'first' has a shared subscription");
    }

    @Test
    void onlyAPublishToAReservedTopicIsReported() {
        subscribe("worker", "$queue/jobs");
        subscribe("owner", "$exclusive/lock");
        Mqtt5BlockingClient publisher = connect("publisher");
        publisher.publishWith().topic("$delayed/soon/jobs").send();

        Await.until("a warning", () -> !warnings.isEmpty());
        publisher.disconnect();
        assertThat(warnings).singleElement().asString().contains("'$delayed/soon/jobs'");
    }
}
