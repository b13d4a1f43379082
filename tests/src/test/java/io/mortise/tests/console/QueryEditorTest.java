// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests the console's editor of SQL queries. */
@Timeout(300)
@Tag("system")
class QueryEditorTest {
    @Test
    void triesAQueryOnStoredMessagesAndCreatesIt(@TempDir Path folder) throws Exception {
        try (var broker =
                        new BrokerProcess(folder)
                                .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
                var browser = new Browser(broker)) {
            broker.start();
            broker.command("plugin", "install", "connector-sql");
            try (var clients = new RealClients(broker)) {
                Mqtt5BlockingClient device = clients.mqtt("sensor");
                device.connect();
                publish(device, "factory/line1/temp", "{\"celsius\": 21.5}");
                publish(device, "factory/line2/temp", "{\"celsius\": 34.5}");
                publish(device, "factory/line3/temp", "broken");
            }
            browser.step("logInByLink", Browser.token(broker.command("console")));
            browser.step("tryQuery");
            assertThat(broker.command("topic", "list")).doesNotContain("query-results");
            browser.step("createAndEditQuery");
            assertThat(broker.command("connector", "status", "hot", "-o", "json"))
                    .contains("celsius > 30")
                    .doesNotContain("avg(");
            browser.step("saveWindowedQuery");
        }
    }

    private static void publish(Mqtt5BlockingClient device, String topic, String payload) {
        device.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
    }
}
