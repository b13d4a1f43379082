// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The part of {@link DiscardModelTest} in which the active node is killed during a confirmation.
 * Its successor gets the confirmations of all earlier previews. A failover may duplicate messages.
 */
final class FailoverDiscardRun {
    private static final List<String> QUEUES = List.of("work", "small");
    private static final int MAX_KILL_DELAY_NANOS = 20_000_000;

    /** A confirmation, with the messages that its preview has shown as lost. */
    private record Confirmation(String path, Map<String, ?> body, List<String> shown) {}

    private final ClusterProcesses cluster;
    private final long seed;
    private final Random random;
    private final List<Confirmation> confirmations = new ArrayList<>();

    /** The acknowledged messages that were neither consumed nor shown by a confirmed preview. */
    private final Set<String> owed = new HashSet<>();

    private int published;
    private int accepted;

    FailoverDiscardRun(ClusterProcesses cluster, long seed) {
        this.cluster = cluster;
        this.seed = seed;
        this.random = new Random(seed);
    }

    void play(int failovers, int stepsBetween) throws Exception {
        for (int term = 0; term <= failovers; term++) {
            int active = cluster.awaitInSync();
            BrokerProcess node = cluster.node(active);
            cluster.await("the active node", node::ready);
            var api = new AdminClient(node);
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(node.amqpPort());
            factory.setAutomaticRecoveryEnabled(false);
            try (Connection connection = factory.newConnection()) {
                work(api, connection.createChannel(), stepsBetween);
            }
            if (term < failovers) {
                preview(api);
                Confirmation last = confirmations.getLast();
                last.shown.forEach(owed::remove);
                Thread sending = Thread.startVirtualThread(() -> sendToDyingNode(api, last));
                LockSupport.parkNanos(random.nextInt(MAX_KILL_DELAY_NANOS));
                cluster.kill(active);
                sending.join();
                cluster.awaitActive();
                cluster.restart(active);
            }
        }
        assertThat(accepted).as("seed %d: accepted confirmations", seed).isPositive();
    }

    private void work(AdminClient api, Channel channel, int steps) throws Exception {
        channel.confirmSelect();
        channel.queueDeclare("work", true, false, false, Map.of());
        channel.queueDeclare("small", true, false, false, Map.of("x-max-length", 4));
        requireOwed(api);
        publish(channel);
        confirmations.forEach(it -> confirm(api, it));
        for (int step = 0; step < steps; step++) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> publish(channel);
                case 3 -> consume(channel);
                case 4, 5 -> preview(api);
                default -> {
                    if (!confirmations.isEmpty()) {
                        int age = random.nextInt(Math.min(confirmations.size(), 4));
                        confirm(api, confirmations.get(confirmations.size() - 1 - age));
                    }
                }
            }
        }
        requireOwed(api);
    }

    private void requireOwed(AdminClient api) {
        Set<String> missing = new HashSet<>(owed);
        QUEUES.forEach(queue -> ready(api, queue).forEach(missing::remove));
        assertThat(missing).as("seed %d: lost messages", seed).isEmpty();
    }

    private void publish(Channel channel) throws Exception {
        String value = "m" + published++;
        channel.basicPublish("", "work", MessageProperties.PERSISTENT_BASIC, value.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
        owed.add(value);
    }

    private void consume(Channel channel) throws Exception {
        GetResponse message = channel.basicGet(QUEUES.get(random.nextInt(QUEUES.size())), true);
        if (message != null) {
            owed.remove(new String(message.getBody(), UTF_8));
        }
    }

    private void preview(AdminClient api) {
        boolean moves = random.nextBoolean();
        String queue = moves ? "work" : QUEUES.get(random.nextInt(QUEUES.size()));
        String path = "/queues/" + queue + (moves ? "/move" : "/discard");
        Map<String, Object> body =
                new HashMap<>(Map.of("limit", 1 + random.nextInt(3), "preview", true));
        if (moves) {
            body.put("to", "small");
        }
        JsonNode loss = api.call("POST", path, body).path("loss");
        body.remove("preview");
        body.put("bounds", loss.path("bounds"));
        confirmations.add(
                new Confirmation(
                        path, body, ready(api, queue).subList(0, loss.path("count").asInt())));
    }

    private void confirm(AdminClient api, Confirmation confirmation) {
        try {
            api.call("POST", confirmation.path, confirmation.body);
            confirmation.shown.forEach(owed::remove);
            accepted++;
        } catch (AssertionError refused) {
            assertThat(refused).as("seed %d", seed).hasMessageContaining("IN_USE");
        }
    }

    private static void sendToDyingNode(AdminClient api, Confirmation confirmation) {
        try {
            api.call("POST", confirmation.path, confirmation.body);
        } catch (AssertionError | RuntimeException _) {
            // The outcome is unknown, and the next active node gets the request again.
        }
    }

    private static List<String> ready(AdminClient api, String queue) {
        return column(
                api.call("GET", "/queues/" + queue + "/messages?limit=500").path("messages"),
                "value");
    }
}
