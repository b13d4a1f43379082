// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Set;

class ManyLoopsTest {
    @Test
    void onlyLoopsWithConnectionsStartTheirThreads(@TempDir Path data) throws Exception {
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        try (var broker =
                EmbeddedBroker.builder(data)
                        .config("eventLoops: 16")
                        .plugins(
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "storage-segment")
                        .start()) {
            Mqtt5BlockingClient client = connected(broker.port("mqtt"), "only");
            try (var inbox = inbox(client)) {
                subscribe(client, "late/#", 1);
                // The delay outlasts several ticks of the loops' watchdog.
                client.publishWith()
                        .topic("$delayed/1/late/a")
                        .payload("tea".getBytes(UTF_8))
                        .send();
                assertThat(inbox.texts(1)).containsExactly("tea");
            }

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(it -> !earlier.contains(it))
                    .map(Thread::getName)
                    .filteredOn(it -> it.startsWith("mortise-protocol-"))
                    .hasSize(1);
            client.disconnect();
        }
    }
}
