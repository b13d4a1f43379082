// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ShiftedClock;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Messages keep their order across partitions although the next active node's clock is behind. */
@Tag("no-rerun")
class OrderAcrossFailoverTest {
    private final List<ShiftedClock> clocks =
            EmbeddedCluster.NODES.stream().map(_ -> new ShiftedClock()).toList();

    @Test
    void aBacklogFromBothLeadersArrivesInTheOrderOfPublishing(@TempDir Path folder)
            throws Exception {
        try (var cluster =
                new EmbeddedCluster(folder, "", (id, builder) -> builder.clock(clocks.get(id)))) {
            int first = cluster.start().awaitActive();
            clocks.get(first).shiftMillis(TimeUnit.MINUTES.toMillis(30));
            cluster.createTopic("early", Map.of());
            cluster.createTopic("late", Map.of());
            Mqtt5BlockingClient reader = cluster.mqtt("reader");
            reader.subscribeWith().topicFilter("+/#").qos(MqttQos.AT_LEAST_ONCE).send();
            reader.disconnect();
            publish(cluster, "early/a", "1");
            // A last batch without a stamp hides the earlier one from the recovery of a single
            // node.
            cluster.produce("early", List.of("2"));
            Await.until(
                    "a warning",
                    () -> cluster.command(first, "cluster status").contains("the clock of node"));

            cluster.failOver();
            publish(cluster, "late/a", "3");

            assertThat(cluster.receive("reader", 3)).containsSubsequence("1", "3");
        }
    }

    private static void publish(EmbeddedCluster cluster, String topic, String payload) {
        Mqtt5BlockingClient writer = cluster.mqtt("writer");
        writer.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
        writer.disconnect();
    }
}
