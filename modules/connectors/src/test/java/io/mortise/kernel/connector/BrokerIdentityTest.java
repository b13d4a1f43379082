// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The names under which sinks store positions and generate ids. */
@Tag("no-rerun")
class BrokerIdentityTest {
    private final MemorySystem system = new MemorySystem();
    private final Map<String, String> names = new ConcurrentHashMap<>();

    private void install(ConnectorNode node) {
        system.step =
                (moment, task) -> {
                    if (moment == MemorySystem.Moment.FLUSH) {
                        names.put(
                                task.connector(),
                                task.qualifiedName() + " " + task.qualifiedTopic("t"));
                    }
                };
        node.install(system);
    }

    private String namesOf(String connector) {
        Await.until(connector + " runs", () -> names.containsKey(connector));
        return names.get(connector);
    }

    @Test
    void namesSurviveDeletionAndACrash() throws Exception {
        VolatileFileLayer disk;
        String qualified;
        try (var node = new ConnectorNode()) {
            node.topic("t", 1);
            node.earlierConnector("old", List.of("t"));
            ConnectorNode.done(node.runtime.remove("old"));
            install(node);
            node.connector("new", List.of("t"), Map.of());
            qualified = namesOf("new");
            assertThat(qualified).matches("new@\\p{XDigit}{16} t@\\p{XDigit}{16}");
            disk = node.crashed();
        }
        names.clear();
        try (var node = ConnectorNode.after(disk)) {
            install(node);
            node.connector("old", List.of("t"), Map.of());
            assertThat(namesOf("old")).isEqualTo("old t");
            assertThat(namesOf("new")).isEqualTo(qualified);
        }
    }

    @Test
    void aRecreatedConnectorSkipsNothingOfARecreatedTopic() throws Exception {
        system.keepsPositions = true;
        try (var node = new ConnectorNode()) {
            node.topic("t", 1);
            node.append("t", 0, "a");
            install(node);
            node.connector("c", List.of("t"), Map.of());
            Await.until("a is stored", () -> !system.positions.isEmpty());
            ConnectorNode.done(node.runtime.remove("c"));
            Await.until("the task has ended", system.shares::isEmpty);
            node.delete("t");
            node.topic("t", 1);
            node.append("t", 0, "b", "c");
            node.connector("c", List.of("t"), Map.of());
            assertThat(node.await("c", ConnectorStatus.State.FAILED).lastError())
                    .contains("deleted and recreated");
        }
    }
}
