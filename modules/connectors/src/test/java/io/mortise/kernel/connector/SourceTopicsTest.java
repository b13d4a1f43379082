// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

class SourceTopicsTest {
    /** Else the task would fail and begin again, which repeats its dead letters. */
    @Test
    void waitsForATopicThatSomebodyElseHasJustMade() throws Exception {
        try (var node = new ConnectorNode()) {
            var topics =
                    new SourceTopics(
                            node.topics,
                            node.backend(
                                    new ConnectorDefinition(
                                            "c",
                                            TenantId.DEFAULT,
                                            "p",
                                            List.of(),
                                            Map.of(),
                                            false)),
                            TenantId.DEFAULT,
                            List.of(),
                            _ -> Map.of());
            SourceRecord record = new CountingSystem().record("t", 0, 0, "first");
            var placed = new FutureTask<>(() -> topics.place(record));

            node.mayServe = new CompletableFuture<>();
            try {
                var _ = node.topics.createAutomatically(TenantId.DEFAULT, "t");
                Await.until("t is known", () -> node.topics.find(TenantId.DEFAULT, "t") != null);
                Thread task = Thread.ofPlatform().start(placed);
                Await.until(
                        "the task waits or has ended",
                        () -> task.getState() == Thread.State.WAITING || placed.isDone());
            } finally {
                node.mayServe.complete(null);
            }

            assertThat(placed.get().topic().name()).isEqualTo("t");
        }
    }
}
