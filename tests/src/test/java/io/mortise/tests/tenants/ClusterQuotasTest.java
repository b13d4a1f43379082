// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;
import static io.mortise.tests.tenants.LimitedTenant.RATE;
import static io.mortise.tests.tenants.LimitedTenant.assertWithinRate;
import static io.mortise.tests.tenants.StateQuotasTest.assertRefused;
import static io.mortise.tests.tenants.StateQuotasTest.retain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.EmbeddedCluster;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.tenants.Account.Device;
import io.mortise.tests.tenants.Transport.Client;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Quotas survive a failover, and hold for the active node and a broker node together. */
@Timeout(420)
@Tag("system")
class ClusterQuotasTest {
    private static final int MESSAGES = 20;

    @Test
    void quotasHoldForTheCluster(@TempDir Path folder) throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "topics: {defaults: {partitions: 1}}\n" + QuickPasswords.CONFIG,
                                (_, builder) ->
                                        builder.plugins(
                                                "storage-segment",
                                                "auth-builtin",
                                                "protocol-mqtt",
                                                "protocol-kafka"))
                        .start()) {
            cluster.awaitInSync();
            var crowded = LimitedTenant.create(cluster.active(), "crowded", "orders");
            var slow = LimitedTenant.create(cluster.active(), "slow", "orders");
            crowded.limit(cluster.active(), "connections", 2);
            crowded.limit(cluster.active(), "partitions", 1);
            crowded.limit(cluster.active(), "stored.bytes", 0);
            var full = LimitedTenant.create(cluster.active(), "full", "t");
            fillState(full, cluster.active());

            cluster.failOver();
            try (EmbeddedBroker node = cluster.startBrokerNode(10, "")) {
                refusals(crowded, cluster.active(), node);
                stateIsRefused(full, cluster.active());
                stateIsRefused(full, node);
                rates(slow, cluster.active(), node);
                sharedDebt(slow, cluster.active(), node);
            }
        }
    }

    private static void refusals(LimitedTenant tenant, EmbeddedBroker active, EmbeddedBroker node) {
        Account account = tenant.account();
        try (Device local = account.mqtt(active, "local");
                Device remote = account.mqtt(node, "remote")) {
            Await.until("both connections", () -> tenant.used(active, "connections") == 2);
            assertThatThrownBy(() -> account.mqtt(active, "third"))
                    .isInstanceOf(Mqtt5ConnAckException.class);
            Await.until("a refusal by the broker node", () -> isRefused(account, node));

            assertThatThrownBy(() -> local.publish("orders", "x"))
                    .isInstanceOf(Mqtt5PubAckException.class);
            assertThatThrownBy(() -> remote.publish("orders", "x"))
                    .isInstanceOf(Mqtt5PubAckException.class);
            tenant.limit(active, "stored.bytes", null);
            assertThatThrownBy(() -> local.publish("second", "x"))
                    .isInstanceOf(Mqtt5PubAckException.class);
            assertThatThrownBy(() -> remote.publish("second", "x"))
                    .isInstanceOf(Mqtt5PubAckException.class);
        }
        Await.until("no connections", () -> tenant.used(active, "connections") == 0);
    }

    private static void fillState(LimitedTenant tenant, EmbeddedBroker active) {
        tenant.limit(active, "sessions", 1);
        tenant.limit(active, "retained.messages", 1);
        tenant.limit(active, "delayed.bytes", 1);
        try (Device device = tenant.account().mqtt(active, "only")) {
            retain(device, "t/1", "on");
            device.publish("$delayed/86400/t/a", "later");
        }
    }

    private static void stateIsRefused(LimitedTenant tenant, EmbeddedBroker node) {
        assertThat(isRefused(tenant.account(), node)).as("a second session is refused").isTrue();
        try (Device device = tenant.account().mqtt(node, "only")) {
            assertRefused(() -> retain(device, "t/2", "on"));
            assertRefused(() -> device.publish("$delayed/86400/t/a", "later"));
            retain(device, "t/1", "no");
            device.publish("t/2", "at once");
        }
    }

    private static boolean isRefused(Account account, EmbeddedBroker node) {
        try (Device _ = account.mqtt(node, "third")) {
            return false;
        } catch (Mqtt5ConnAckException _) {
            return true;
        }
    }

    private static void rates(LimitedTenant tenant, EmbeddedBroker active, EmbeddedBroker node)
            throws Exception {
        long start = System.nanoTime();
        tenant.limit(active, "consume.bytes.per.second", RATE);
        try (Client mqtt = Transport.MQTT.consumer(tenant.account(), node, "orders");
                Client kafka = Transport.KAFKA.consumer(tenant.account(), node, "orders");
                Client producer = Transport.MQTT.producer(tenant.account(), active, "orders")) {
            producer.transfer(MESSAGES);
            kafka.transfer(MESSAGES);
            mqtt.transfer(MESSAGES);
            assertWithinRate(2 * MESSAGES, 4, start);
        }
        tenant.limit(active, "consume.bytes.per.second", null);

        for (Transport transport : List.of(Transport.MQTT, Transport.KAFKA)) {
            start = System.nanoTime();
            tenant.limit(active, "publish.bytes.per.second", RATE);
            try (Client producer = transport.producer(tenant.account(), node, "orders")) {
                producer.transfer(2 * MESSAGES);
                assertWithinRate(2 * MESSAGES, 3, start);
            }
            tenant.limit(active, "publish.bytes.per.second", null);
        }
    }

    /** One message on either node uses up the rate of an hour, also on the other node. */
    private static void sharedDebt(
            LimitedTenant tenant, EmbeddedBroker active, EmbeddedBroker node) {
        tenant.limit(active, "publish.bytes.per.second", 1);
        try (Device remote = tenant.account().mqtt(node, "remote")) {
            remote.client()
                    .publishWith()
                    .topic("orders")
                    .payload(new byte[Transport.MESSAGE_BYTES])
                    .send();
            Await.until("the debt on the active node", () -> debtMinutes(tenant, active) > 30);

            tenant.limit(active, "publish.bytes.per.second", 2);
            Await.until(
                    "the end of the debt",
                    () -> debtMinutes(tenant, node) == 0 && debtMinutes(tenant, active) == 0);
            asOwner(
                    active,
                    200,
                    "POST /messages?tenant=slow",
                    "{'topic': 'orders', 'value': '%s'}"
                            .formatted("x".repeat(Transport.MESSAGE_BYTES)));
            Await.until("the debt on the broker node", () -> debtMinutes(tenant, node) > 30);
            tenant.limit(active, "publish.bytes.per.second", null);
        }
    }

    private static long debtMinutes(LimitedTenant tenant, EmbeddedBroker node) {
        try (ClientQuota quota =
                node.broker().quotas().attach(new TenantId(tenant.account().tenant()))) {
            return TimeUnit.NANOSECONDS.toMinutes(quota.publishing().charge(0));
        }
    }
}
