// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.outside.SampleBundle;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The archetype's protocol, as docs/plugins/writing-a-protocol.md uses it. It is compiled here
 * without Maven; {@code StrangersPluginsTest} builds the generated project.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class SampleProtocolTest {
    private static final String PUBLISH = "publish.bytes.per.second";

    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "auth-builtin", "protocol-mqtt")
                        .config("topics: {defaults: {partitions: 1}}\n" + QuickPasswords.CONFIG)
                        .start();
        broker.plugins()
                .install(broker.plugins().receive(new ByteArrayInputStream(SampleBundle.bytes())));
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private static String login(Account account) {
        return "LOGIN " + account.name() + " " + account.secret();
    }

    private LineClient loggedIn(Account account) throws IOException {
        var client = new LineClient(broker.port("lines"));
        assertThat(client.say(login(account))).isEqualTo("OK");
        return client;
    }

    @Test
    void aClientLogsInAndExchangesMessagesWithMqtt() throws Exception {
        Account account = LimitedTenant.create(broker, "home", "room", "door").account();
        Account sensor = new Account("sensor@home", "home").create(broker, "administrator");
        try (LineClient client = loggedIn(account);
                Device device = sensor.mqtt(broker, "sensor").subscribe("door")) {
            assertThat(client.say("SUB room/+")).isEqualTo("OK");

            device.publish("room/kitchen", "21.5\nOK");
            assertThat(client.next()).isEqualTo("MSG room/kitchen 21.5\\nOK");
            assertThat(client.say("PUB door open wide")).isEqualTo("OK");
            assertThat(device.receiveUntil("open wide")).hasSize(1);

            asOwner(broker, 200, "DELETE /users/" + account.name() + "?tenant=home", "");
            assertThat(client.next()).startsWith("ERROR user 'admin@home' was removed");
            assertThat(client.next()).isEqualTo(LineClient.CLOSED);
        }
    }

    @Test
    void wrongPasswordsAndMissingRightsAreRefused() throws Exception {
        LimitedTenant.create(broker, "guarded", "room");
        Account guest = new Account("guest@guarded", "guarded").create(broker, "none");
        try (var guesser = new LineClient(broker.port("lines"));
                LineClient client = loggedIn(guest)) {
            assertThat(guesser.say("LOGIN guest@guarded guess\nPUB room a")).startsWith("ERROR");
            assertThat(guesser.next()).isEqualTo(LineClient.CLOSED);
            assertThat(client.say("PUB room a")).startsWith("ERROR NOT_AUTHORIZED");
            assertThat(client.say("SUB room")).startsWith("ERROR NOT_AUTHORIZED");
        }
    }

    @Test
    void answersKeepTheOrderOfPipelinedCommands() throws Exception {
        Account account = LimitedTenant.create(broker, "hurried", "room").account();
        try (var client = new LineClient(broker.port("lines"))) {
            assertThat(client.say(login(account) + "\nPUB room a\nnonsense".repeat(1500)))
                    .isEqualTo("OK");
            for (int i = 0; i < 1500; i++) {
                assertThat(client.next()).isEqualTo("OK");
                assertThat(client.next()).isEqualTo("ERROR expected PUB or SUB");
            }
        }
    }

    @Test
    void theQuotasOfConnectionsRateAndStorageHold() throws Exception {
        var tenant = LimitedTenant.create(broker, "limited", "room");
        tenant.limit(broker, "connections", 1);
        try (LineClient client = loggedIn(tenant.account());
                var second = new LineClient(broker.port("lines"))) {
            assertThat(second.say(login(tenant.account()))).contains("quota of 1 connections");

            tenant.limitMessages(broker, PUBLISH, 1);
            tenant.limit(broker, "stored.bytes", 1_000_000);
            String line = "PUB room " + "x".repeat(5_000);
            assertThat(client.say(line + "\n" + line)).isEqualTo("OK");
            Await.until("the stored message", () -> tenant.used(broker, "stored.bytes") > 0);
            assertThat(tenant.used(broker, "stored.bytes")).isLessThan(10_000);
            tenant.limit(broker, PUBLISH, null);
            assertThat(client.next()).isEqualTo("OK");

            tenant.fill(broker);
            assertThat(client.say("PUB room a")).startsWith("ERROR").contains("stored.bytes");
        }
    }
}
