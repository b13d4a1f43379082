// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/**
 * Tests the console's pages for traces, bans and client events, and deleting sessions by filter.
 */
@Timeout(300)
class FleetPagesTest {
    private static final String MARKUP =
            "<img src=x onerror=alert(1)>" + Character.toString(0x202e);
    private static final String ID = "fleet-" + MARKUP + "/../%2F?a&b#c+";

    @Test
    void tracesAndBansAClientAndDeletesItsSession(@TempDir Path folder) throws Exception {
        try (var broker =
                        new BrokerProcess(folder, "clients: {events: true}\n")
                                .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
                var browser = new Browser(broker)) {
            broker.start();
            browser.step("logInByLink", Browser.token(broker.command("console")));
            try (var clients = new RealClients(broker)) {
                browser.step("startTrace", ID);
                Mqtt5BlockingClient device = clients.mqtt(ID);
                device.connectWith().sessionExpiryInterval(600).send();
                device.publishWith()
                        .topic("plant/" + MARKUP)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .payload(("p" + MARKUP).getBytes(UTF_8))
                        .send();
                browser.step("readTrace", "plant/" + MARKUP, "p" + MARKUP);

                browser.step("ban", ID);
                assertThatThrownBy(clients.mqtt(ID)::connect)
                        .isInstanceOf(Mqtt5ConnAckException.class);
                browser.step("removeBan");
                browser.step("clientEvents");

                browser.step("deleteSessionsByFilter", ID);
                assertThat(
                                clients.mqtt(ID)
                                        .connectWith()
                                        .cleanStart(false)
                                        .send()
                                        .isSessionPresent())
                        .isFalse();
            }
        }
    }
}
