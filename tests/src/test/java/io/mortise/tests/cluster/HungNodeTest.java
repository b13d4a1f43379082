// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.spi.testing.SharedFixture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Suspends nodes under clients whose own heartbeats would take minutes to notice it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
@Tag("no-rerun")
class HungNodeTest {
    private final List<Connection> connections = new ArrayList<>();
    private ClusterProcesses cluster;

    @RegisterExtension final SharedFixture fixture = new SharedFixture(this::start, this::stop);

    private void start(Path folder) throws Exception {
        cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 2000").start();
    }

    private void stop() throws InterruptedException {
        cluster.close();
        connections.forEach(Connection::abort);
    }

    @Test
    void theClientsOfAHungPassiveNodeLoseWhatTheyHeld() throws Exception {
        int active = cluster.awaitInSync();
        int hung = (active + 1) % cluster.size();
        Channel held = withMessage(hung, "tasks");
        assertThat(held.basicGet("tasks", false)).isNotNull();
        Channel other = channel(active);
        var redelivered = new CompletableFuture<Boolean>();
        other.basicConsume(
                "tasks",
                true,
                (_, delivery) -> redelivered.complete(delivery.getEnvelope().isRedeliver()),
                _ -> {});

        cluster.suspend(hung);
        try {
            cluster.await("the redelivery", redelivered::isDone);
        } finally {
            cluster.resume(hung);
        }

        assertThat(redelivered).isCompletedWithValue(true);
        assertThat(cluster.node(active).log())
                .contains("because node " + hung + " relays them and is unreachable");
    }

    @Test
    void aDeposedNodeAnswersNothingWhenItResumes() throws Exception {
        int deposed = cluster.awaitInSync();
        Channel stale = withMessage(deposed, "jobs");
        cluster.suspend(deposed);
        CompletableFuture<Command> answer;
        try {
            assertThat(channel(cluster.awaitActive()).basicGet("jobs", true)).isNotNull();
            answer = stale.asyncCompletableRpc(new AMQP.Basic.Get.Builder().queue("jobs").build());
        } finally {
            cluster.resume(deposed);
        }

        assertThatThrownBy(() -> answer.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(ShutdownSignalException.class);
    }

    private Channel withMessage(int node, String queue) throws Exception {
        Channel channel = channel(node);
        channel.queueDeclare(queue, true, false, false, null);
        channel.confirmSelect();
        channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
        channel.waitForConfirmsOrDie();
        return channel;
    }

    private Channel channel(int node) throws Exception {
        cluster.await("node " + node + " to be ready", cluster.node(node)::ready);
        var factory = new ConnectionFactory();
        factory.setHost(ClusterProcesses.HOST);
        factory.setPort(cluster.node(node).amqpPort());

        factory.setAutomaticRecoveryEnabled(false);
        connections.add(factory.newConnection());
        return connections.getLast().createChannel();
    }
}
