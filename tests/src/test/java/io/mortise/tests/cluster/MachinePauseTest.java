// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Suspends all nodes at once, as the host of a virtual machine does. The timeouts are the defaults.
 */
@Tag("system")
@Tag("no-rerun")
class MachinePauseTest {
    private static final int PAUSES = Boolean.getBoolean("mortise.deep") ? 100 : 12;

    @Test
    void pausesOfASecondCauseNoFailoverAndCloseNoConnection(@TempDir Path folder) throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3)) {
            int active = cluster.start().awaitInSync();
            int passive = (active + 1) % cluster.size();
            cluster.await("a ready passive node", cluster.node(passive)::ready);
            int logStart = cluster.node(active).log().length();
            var factory = new ConnectionFactory();
            factory.setHost(ClusterProcesses.HOST);
            factory.setPort(cluster.node(passive).amqpPort());
            factory.setAutomaticRecoveryEnabled(false);
            try (var connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("jobs", true, false, false, null);
                channel.confirmSelect();

                for (int i = 0; i < PAUSES; i++) {
                    pause(cluster, active);
                    assertThat(cluster.node(active).log().substring(logStart))
                            .as("pause %d", i)
                            .doesNotContain("leaves its cluster");
                    channel.basicPublish(
                            "", "jobs", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                    channel.waitForConfirmsOrDie();
                }

                assertThat(channel.messageCount("jobs")).isEqualTo(PAUSES);
            }
            assertThat(cluster.awaitInSync()).isEqualTo(active);
        }
    }

    /** The pause begins shortly before a heartbeat is due, and the active node resumes last. */
    private static void pause(ClusterProcesses cluster, int active) throws Exception {
        String followers =
                IntStream.range(0, cluster.size())
                        .filter(id -> id != active)
                        .mapToObj(id -> Long.toString(cluster.node(id).pid()))
                        .collect(joining(" "));
        ChildProcess.run(
                "sleep 0.3; kill -STOP %1$s %2$s; sleep 1; kill -CONT %1$s; sleep 0.1; kill -CONT %2$s; sleep 0.5"
                        .formatted(followers, cluster.node(active).pid()));
    }
}
