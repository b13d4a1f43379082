// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ShareClients.counted;
import static io.mortise.tests.kafka.ShareClients.settle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What a share group has settled outlives kill -9, and its members go on. */
@Timeout(300)
@Tag("system")
@Tag("no-rerun")
class ShareGroupKillTest {
    @TempDir Path home;

    @Test
    void acknowledgementsDeliveryCountsAndDeadLettersAreKept() throws Exception {
        int port = FreePorts.next();
        JavaProcess broker = start(port, "first.log");
        try (var clients = new ShareClients(port)) {
            clients.prepare("jobs", 1, "errors.deadletterqueue.topic.name=dead");
            clients.produce("jobs", 0, 6);
            try (var member = clients.explicitMember("jobs", 6)) {
                var types =
                        Map.of(
                                "1",
                                AcknowledgeType.RELEASE,
                                "3",
                                AcknowledgeType.REJECT,
                                "4",
                                AcknowledgeType.RELEASE);
                settle(member, 6, it -> types.getOrDefault(it, AcknowledgeType.ACCEPT));
                broker.close();
                broker = start(port, "second.log");
                clients.awaitStanding("jobs", "jobs-0 at 1 lag 2");

                clients.prepare("dead", 1); // the letter has waited for its topic
                try (var reader = clients.member("dead")) {
                    var letter = ShareClients.poll(reader, 1).getFirst();
                    assertThat(letter.headers().lastHeader("__dlq.errors.offset").value())
                            .asString()
                            .isEqualTo("3");
                    assertThat(letter.value()).isNull();
                }

                clients.produce("jobs", 6, 7);
                assertThat(counted(settle(member, 3, _ -> AcknowledgeType.ACCEPT)))
                        .containsExactly("1x2", "4x2", "6x1");
                assertThat(clients.standing("jobs")).containsExactly("jobs-0 at 7 lag 0");
            }
        } finally {
            broker.close();
        }
    }

    @Test
    @Tag("deep")
    void anUncommittedRecordIsNotRepeatedByACommitAfterTheRestart() throws Exception {
        int port = FreePorts.next();
        JavaProcess broker = start(port, "first.log");
        try (var clients = new ShareClients(port);
                var producer = clients.producer("transactional.id", "jobs")) {
            clients.prepare("jobs", 1, "share.isolation.level=read_uncommitted");
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("jobs", "open")).get();
            try (var member = clients.explicitMember("jobs", 1)) {
                settle(member, 1, _ -> AcknowledgeType.ACCEPT);
            }
            broker.close();
            broker = start(port, "second.log");
            producer.commitTransaction();
            clients.awaitStanding("jobs", "jobs-0 at 2 lag 0");
        } finally {
            broker.close();
        }
    }

    private JavaProcess start(int port, String log) throws IOException {
        return new JavaProcess(
                home.resolve(log),
                List.of(),
                Server.class.getName(),
                home.resolve("data").toString(),
                Integer.toString(port));
    }

    /** The broker's process: data directory and port. */
    static final class Server {
        private Server() {}

        public static void main(String[] arguments) throws Exception {
            EmbeddedBroker.builder(Path.of(arguments[0]))
                    .config(ShareClients.CONFIG)
                    .plugins("storage-segment", "protocol-kafka")
                    .port("kafka", Integer.parseInt(arguments[1]))
                    .start();
            Thread.sleep(Long.MAX_VALUE);
        }
    }
}
