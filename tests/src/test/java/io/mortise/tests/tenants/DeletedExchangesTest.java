// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The topics of deleted exchanges, which count against the quota of partitions. */
@Tag("system")
class DeletedExchangesTest {
    @Test
    void onlyAnUnusedTopicGoesWithItsExchange(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment", "auth-builtin", "protocol-amqp", "protocol-mqtt")
                        .config("logs: {retentionCheckSeconds: 1}\n" + QuickPasswords.CONFIG)
                        .start()) {
            Account account = LimitedTenant.create(broker, "jobs").account();
            account.mqtt(broker, "audit").subscribe("amq.exchange.read/#").close();
            try (Connection connection = account.amqp(broker)) {
                Channel channel = connection.createChannel();
                for (String name : List.of("live", "waiting", "configured", "read", "done_1")) {
                    declareAndPublish(channel, name);
                }
                var topics = broker.broker().topics();
                topics.alterConfig(
                                topics.find(new TenantId("jobs"), "amq.exchange.configured").id(),
                                Map.of("max.message.bytes", "5000"))
                        .toCompletableFuture()
                        .join();
                for (String name : List.of("live", "configured", "read", "done_1")) {
                    channel.queueDelete(name);
                }
                for (String name : List.of("waiting", "configured", "read", "done_1")) {
                    channel.exchangeDelete(name);
                }

                Await.until("the deletion", () -> !exchangeTopics(broker).contains("done_5F1"));
                assertThat(channel.basicGet("waiting", true).getBody()).asString().isEqualTo("job");
                Await.until(
                        "the deletion after the last message",
                        () -> !exchangeTopics(broker).contains("waiting"));

                assertThat(exchangeTopics(broker))
                        .containsExactlyInAnyOrder("live", "configured", "read");
                declareAndPublish(channel, "waiting");
                assertThat(channel.basicGet("waiting", true).getBody()).asString().isEqualTo("job");
            }
        }
    }

    private static void declareAndPublish(Channel channel, String name) throws Exception {
        channel.exchangeDeclare(name, "fanout", true);
        channel.queueDeclare(name, true, false, false, Map.of());
        channel.queueBind(name, name, "");
        TenantFixture.publish(channel, name, "step", "job");
    }

    private static List<String> exchangeTopics(EmbeddedBroker broker) {
        String prefix = "amq.exchange.";
        return broker.broker().topics().all(new TenantId("jobs")).stream()
                .filter(it -> it.name().startsWith(prefix))
                .map(it -> it.name().substring(prefix.length()))
                .toList();
    }
}
