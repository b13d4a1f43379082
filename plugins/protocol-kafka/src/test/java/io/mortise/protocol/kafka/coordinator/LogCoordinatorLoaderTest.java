// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.kafka.testing.FakeBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.testing.Await;

import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;

/** The loader under Kafka's runtime, which listens to the high watermark once it is loaded. */
@Timeout(120)
class LogCoordinatorLoaderTest {
    @Test
    void aWriteThatBecomesDurableWhileTheLogIsLoadedIsNotWaitedForAfterwards() throws Exception {
        try (var broker = new FakeBroker()) {
            var spec = new Topics.TopicSpec(TenantId.DEFAULT, "state", 1, Map.of(), true);
            Topic topic = broker.topics().create(spec).toCompletableFuture().get();
            var producer = new TransactionalProducer("id", -1, (short) -1);
            var state =
                    new TransactionRules(broker.clock(), () -> 7, 0).init(null, producer, 1).next();
            var records = List.of(TransactionRecords.record("id", state));
            try (var predecessor = loaded(broker, topic)) {
                predecessor.write(0, _ -> new CoordinatorResult<>(records)).get();
            }

            broker.topics().partition("state", 0).durableAfter(1);

            try (var successor = loaded(broker, topic)) {
                assertThat(successor.read(0, it -> it.state("id").producerId()).get()).isEqualTo(7);
            }
        }
    }

    private static TransactionRuntime loaded(FakeBroker broker, Topic topic) {
        var runtime =
                new TransactionRuntime(
                        new TopicCoordinatorLog(topic), broker.scheduler(), broker.clock());
        runtime.onElection(0, 0);
        Await.until(
                "it answers", () -> runtime.read(0, _ -> true).exceptionally(_ -> false).join());
        return runtime;
    }
}
