// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginWarmUp;
import io.mortise.spi.protocol.WarmUpClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The clients that the protocol plugins bring for the warm-up and for the training run. */
class WarmUpClientsTest {
    @Test
    void eachClientReceivesWhatItHasSent(@TempDir Path folder) throws Exception {
        List<String> protocols =
                List.of("protocol-mqtt", "protocol-kafka", "protocol-amqp", "protocol-rocketmq");
        String[] plugins =
                Stream.concat(protocols.stream(), Stream.of("storage-segment"))
                        .toArray(String[]::new);
        try (var broker = EmbeddedBroker.builder(folder).plugins(plugins).start();
                var dialer = broker.newDialer()) {
            Map<String, WarmUpClient> clients = new PluginWarmUp(broker.plugins()).clients();

            assertThat(clients).containsOnlyKeys(protocols);
            for (Map.Entry<String, WarmUpClient> each : clients.entrySet()) {
                assertThat(each.getValue().exchangeMessages(dialer, 30))
                        .as(each.getKey())
                        .isEqualTo(30);
            }
        }
    }
}
