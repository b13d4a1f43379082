// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.memory.RawClients.Http;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;

/** A tenant without quotas fills its share of a small heap, and its neighbour is still served. */
@Tag("system")
final class TenantShareTest {
    private static final int BATCH = 500;

    private static void createTenant(Http http, String name) throws Exception {
        assertThat(http.call("PUT", "/api/v1/tenants/" + name, "").statusCode()).isEqualTo(200);
        String user = "/api/v1/users/%1$s?tenant=%1$s".formatted(name);
        assertThat(
                        http.call("PUT", user, "{'password': 'secret', 'role': 'administrator'}")
                                .statusCode())
                .isEqualTo(200);
    }

    /** Connects with a persistent session. */
    private static Mqtt5BlockingClient connect(BrokerProcess broker, String user, String id) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildBlocking();
        client.connectWith()
                .cleanStart(false)
                .noSessionExpiry()
                .simpleAuth()
                .username(user)
                .password("secret".getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        return client;
    }

    private static Mqtt5Publish newRetained() {
        return Mqtt5Publish.builder()
                .topic("state/" + UUID.randomUUID() + "/status")
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(new byte[] {1})
                .build();
    }

    /** Retains a batch of messages, and returns how many were accepted. */
    private static long retainBatch(Mqtt5BlockingClient client) {
        var results =
                Stream.generate(() -> client.toAsync().publish(newRetained()))
                        .limit(BATCH)
                        .toList();
        return results.stream()
                .filter(
                        it ->
                                it.handle(
                                                (result, failure) ->
                                                        failure == null
                                                                && result.getError().isEmpty())
                                        .join())
                .count();
    }

    @Test
    void aTenantAtItsShareLeavesRoomForItsNeighbour(@TempDir Path directory) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient();
                BrokerProcess broker = new BrokerProcess(directory, QuickPasswords.CONFIG)) {
            broker.under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx128m").start();
            var http = new Http(client, broker.adminPort(), broker.data());
            createTenant(http, "big");
            createTenant(http, "small");

            Mqtt5BlockingClient big = connect(broker, "big", "first");
            long retained = 0;
            while (retainBatch(big) == BATCH) {
                retained += BATCH;
            }
            assertThat(retained).isGreaterThan(100_000);
            assertThatThrownBy(() -> connect(broker, "big", "second"))
                    .isInstanceOf(Mqtt5ConnAckException.class);
            assertThatThrownBy(() -> big.subscribeWith().topicFilter("new").send())
                    .isInstanceOf(Mqtt5SubAckException.class);
            big.disconnect();

            Mqtt5BlockingClient small = connect(broker, "small", "first");
            small.subscribeWith().topicFilter("new").send();
            assertThat(retainBatch(small)).isEqualTo(BATCH);
            small.disconnect();
            assertThat(
                            http.call("POST", "/api/v1/topics?tenant=small", "{'name': 'n'}")
                                    .statusCode())
                    .isEqualTo(200);
            assertThat(broker.log()).doesNotContain("New state is refused");
        }
    }
}
