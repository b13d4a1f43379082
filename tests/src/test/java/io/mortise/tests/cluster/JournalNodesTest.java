// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Broker nodes and journal nodes adapt to changes without an operator. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalNodesTest extends JournalFixture {
    @Test
    void aFetchWithAMinimumReadsOnThroughABacklog() throws Exception {
        try (var producer = StoreCluster.producer(node, Map.of("linger.ms", 0))) {
            for (String value : values("small", 150)) {
                StoreCluster.send(producer, "t", List.of(value));
            }
        }
        emptyCache();

        // The minimum takes three reads of 32 packs, and the wait outlasts this test.
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers", StoreCluster.bootstrap(node),
                        "fetch.min.bytes", 150_000,
                        "fetch.max.wait.ms", 600_000,
                        "request.timeout.ms", 700_000);
        var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.assign(List.of(new TopicPartition("t", 0)));
            consumer.seek(new TopicPartition("t", 0), 0);
            assertThat(consumer.poll(Duration.ofMinutes(2)).count()).isGreaterThan(64);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void aGroupObeysAMemberThatItsConfigurationLacks() throws Exception {
        EmbeddedCluster members = cluster.members;
        cluster.stopNodes();
        members.start(3);
        members.awaitVoters(3);
        for (int active; (active = members.awaitActive()) != 3; ) {
            members.stop(active);
            members.awaitActive();
            members.start(active);
            members.awaitVoters(active);
        }
        first.await("ready");

        first.close();
        first.await("unavailable");
        first.start("ready");
        assertThat(members.awaitActive()).isEqualTo(3);
    }
}
