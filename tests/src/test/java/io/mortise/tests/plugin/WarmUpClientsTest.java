// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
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
        try (var broker = EmbeddedBroker.builder(folder).plugins(plugins).start()) {
            for (String protocol : protocols) {
                assertThat(broker.exchangeMessages(protocol, 30)).as(protocol).hasValue(30);
            }
            assertThat(broker.exchangeMessages("protocol-nats", 30)).isEmpty();
        }
    }
}
