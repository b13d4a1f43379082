// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static io.mortise.tests.process.ChildProcess.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Sessions, subscriptions and retained messages are counted wherever they are kept. */
class SessionCountsTest {
    @TempDir private Path data;

    private WatchedBroker start(String index) throws Exception {
        return new WatchedBroker(
                EmbeddedBroker.builder(data)
                        .config("state: {index: " + index + "}")
                        .plugins("protocol-mqtt", "storage-segment", "storage-rocksdb")
                        .start());
    }

    private static List<Integer> counts(WatchedBroker broker) {
        return Stream.of(
                        "connected",
                        "disconnected",
                        "subscriptions",
                        "shared_subscriptions",
                        "retained_messages")
                .map(it -> (int) broker.metric("mortise_session_" + it))
                .toList();
    }

    private static void await(WatchedBroker broker, Integer... expected) {
        Await.until(
                "counts of " + List.of(expected), () -> counts(broker).equals(List.of(expected)));
    }

    @Test
    void throughSleepRestartsAndAnotherIndex() throws Exception {
        try (var broker = start("rocksdb")) {
            String sub = "mosquitto_sub" + broker.mqtt() + "-V 5 -q 1 -c ";
            String pub = "mosquitto_pub" + broker.mqtt() + "-q 1 -r ";
            run(sub + "-E -i a -t x/1 -t x/2 && " + sub + "-E -i b -t x/1 -t '$share/g/x/#'");
            run(sub + "-E -i c -t x/3 && " + sub + "-E -i brief -x 1 -t x/4");
            run(pub + "-t r/1 -m 1 && " + pub + "-t r/1 -m 2 && " + pub + "-t r/2 -m 3");
            run(pub + "-t r/3 -m 4 && " + pub + "-t r/3 -n");
            broker.await("mortise_session_expired_total", 1);
            await(broker, 0, 3, 4, 1, 2);
            broker.await("mortise_session_states_in_memory", 1); // who is in a group stays awake
            assertThat(counts(broker)).containsExactly(0, 3, 4, 1, 2);
        }
        try (var broker = start("rocksdb")) {
            assertThat(counts(broker)).containsExactly(0, 3, 4, 1, 2);
            assertThat(broker.metric("mortise_session_states_in_memory")).isEqualTo(1);
            try (var _ =
                    ChildProcess.bash(
                            "mosquitto_sub"
                                    + broker.mqtt()
                                    + "-V 5 -c -i a -t y -U x/1 -U x/2 --will-topic w")) {
                await(broker, 1, 2, 3, 1, 2);
                broker.embedded().plugins().stop("protocol-mqtt");
                await(broker, 0, 3, 3, 1, 2);
                broker.embedded().plugins().start("protocol-mqtt");
            }
        }
        try (var broker = start("memory")) {
            assertThat(counts(broker)).containsExactly(0, 3, 3, 1, 2);
            run("mosquitto_sub" + broker.mqtt() + "-E -i c -t z --will-topic w"); // a clean session
            await(broker, 0, 2, 2, 1, 2);
            assertThat(broker.metric("mortise_session_expired_total")).isZero();
        }
        try (var broker = start("rocksdb")) { // its index is behind
            assertThat(counts(broker)).containsExactly(0, 2, 2, 1, 2);
        }
    }
}
