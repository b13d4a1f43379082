// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/** The smoke test of broker nodes; {@link BrokerNodesTest} has the other cases. */
class BrokerNodeDeliveryTest {
    @Test
    void aBrokerNodeDeliversMessagesAndTheClusterStoresThem(@TempDir Path folder) throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start();
                var node = cluster.startBrokerNode(10, "")) {
            cluster.createTopic("plant", Map.of());
            try (var reader =
                            new Device(node.port("mqtt"), "reader", true).subscribe("plant/#", 2);
                    var sensor = new Device(node.port("mqtt"), "sensor", true)) {
                sensor.publish("plant/press", 2, "first").join();
                sensor.publish("plant/press", 2, "last").join();

                assertThat(reader.receiveUntil("last")).containsExactly("first", "last");
            }
            assertThat(cluster.read("plant")).containsExactly("0=first", "1=last");
        }
    }
}
