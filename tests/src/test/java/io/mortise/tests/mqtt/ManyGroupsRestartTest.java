// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A broker starts again with as many wildcard shared subscriptions as it accepts. */
@Tag("deep")
@Tag("no-rerun")
class ManyGroupsRestartTest {
    private static final int TOPICS = 300;
    private static final int MAX_GROUPS = 5_000;

    @Test
    @Timeout(900)
    void everyGroupHasItsMessageAfterAKill(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerProcess(directory)) {
            broker.under("env", "MORTISE_JAVA_OPTS=-Xmx128m").start();
            publish(broker, TOPICS);
            int groups = 0;
            while (groups < MAX_GROUPS && join(broker, groups)) {
                groups++;
            }
            assertThat(groups).isBetween(100, MAX_GROUPS - 1);
            publish(broker, groups);

            broker.kill();
            broker.start();

            for (int i = 0; i < groups; i++) {
                try (var member = DeviceClient.resume(broker.mqttPort(), "member-" + i)) {
                    assertThat(member.receive().getInt()).isEqualTo(i);
                }
            }
        }
    }

    private static boolean join(BrokerProcess broker, int group) throws IOException {
        try (var member = new DeviceClient(broker.mqttPort(), "member-" + group, true)) {
            return member.trySubscribe("$share/g" + group + "/+/" + group, 1);
        } catch (DeviceClient.UnavailableException full) {
            return false;
        }
    }

    private static void publish(BrokerProcess broker, int count) throws IOException {
        try (var publisher = new DeviceClient(broker.mqttPort(), "publisher", false)) {
            for (int i = 0; i < count; i++) {
                publisher.publish(
                        "t" + i % TOPICS + "/" + i,
                        ByteBuffer.allocate(4).putInt(i).array(),
                        false);
            }
            publisher.awaitAcknowledgements();
        }
    }
}
