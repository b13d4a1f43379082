// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.nats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A queue group whose members have overlapping subjects repeats nothing after a crash. */
@Tag("system")
@Tag("no-rerun")
class RestartedQueueGroupTest {
    private static final String BURST =
            ("PUB jobs.new 1000|" + "x".repeat(1_000) + "|").repeat(1_000);

    /** These leave a member further behind than the sockets' buffers and the horizon reach. */
    private static final int BURSTS = 30;

    private final int port = FreePorts.next();

    @Test
    void aCrashRepeatsNothingThatAnotherSubjectHasDelivered(@TempDir Path directory)
            throws Exception {
        try (var broker = new BrokerProcess(directory, "  nats: {port: " + port + "}\n").start()) {
            broker.command("plugin", "install", "protocol-nats");
            broker.command("topic", "create", "jobs", "--partitions", "1");
            try (var _ = connect("SUB jobs.* stays 1");
                    var _ = connect("SUB jobs.* leaves 1");
                    var staying = connect("SUB jobs.new stays 1");
                    var leaving = connect("SUB jobs.new leaves 1");
                    var publisher = connect("PONG")) {
                for (int i = 0; i < BURSTS; i++) {
                    assertThat(publisher.flush(BURST + "PONG")).isEmpty();
                }
                assertThat(publisher.flush("PUB jobs.new 4|last|PUB jobs.old 4|kept")).isEmpty();
                readUntilLast(staying);
                readUntilLast(leaving);
                assertThat(leaving.flush("UNSUB 1")).isEmpty();
                assertThat(queues(broker)).contains("stays/jobs/new");
                Await.until(
                        "the deletion of its queue",
                        () -> !queues(broker).contains("leaves/jobs/new"));
                broker.kill();
            }

            broker.start();
            try (var early = connect("PONG");
                    var late = connect("PONG")) {
                assertThat(drain(late, "SUB jobs.* leaves 1")).containsExactly("kept");

                early.send("SUB jobs.new stays 1|PUB jobs.new 4|next");
                assertThat(early.next()).endsWith("next");
                assertThat(drain(late, "SUB jobs.* stays 1")).containsExactly("kept");
            }
        }
    }

    private static String queues(BrokerProcess broker) {
        try {
            return broker.command("queue", "list");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void readUntilLast(WireClient member) throws IOException {
        String message;
        do {
            message = member.next();
            assertThat(message).startsWith("MSG");
        } while (!message.endsWith("last"));
    }

    /** Joins and leaves a group, and returns the distinct ends of the messages in between. */
    private static List<String> drain(WireClient member, String subscription) throws IOException {
        return member.flush(subscription + "|UNSUB 1").stream()
                .map(it -> it.substring(it.length() - 4))
                .distinct()
                .toList();
    }

    private WireClient connect(String command) throws IOException {
        var client = WireClient.greeted(port);
        assertThat(client.flush("CONNECT {\"verbose\":false}|" + command)).isEmpty();
        return client;
    }
}
