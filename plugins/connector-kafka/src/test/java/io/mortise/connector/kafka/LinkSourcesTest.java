// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static io.mortise.connector.kafka.LinkFixture.PLUGIN;
import static io.mortise.connector.kafka.LinkFixture.awaitWarning;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.KafkaContent;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.spi.testing.TcpProxy.Filter;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Links through a line that counts its bytes, and hides topic ids as Kafka before 2.8 does. */
@Tag("system")
@Tag("no-rerun")
class LinkSourcesTest {
    private static final Set<String> HIDDEN_IDS = ConcurrentHashMap.newKeySet();
    private static final AtomicLong RECEIVED_BYTES = new AtomicLong();

    private static ApacheKafka kafka;
    private static TcpProxy line;
    private static Admin source;

    @TempDir Path data;

    @BeforeAll
    static void start() throws Exception {
        int port = FreePorts.next();
        int behindLine = FreePorts.next();
        line =
                new TcpProxy(
                        link ->
                                link.connect(behindLine)
                                        .forward(Filter.UNCHANGED, LinkSourcesTest::hideIds));
        kafka =
                new ApacheKafka(
                        port,
                        """
                        auto.create.topics.enable=false
                        transaction.state.log.num.partitions=1
                        listeners=PLAINTEXT://127.0.0.1:%1$d,LINE://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%4$d
                        advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,LINE://127.0.0.1:%3$d
                        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,LINE:PLAINTEXT,CONTROLLER:PLAINTEXT
                        controller.quorum.voters=1@127.0.0.1:%4$d
                        """
                                .formatted(port, behindLine, line.port(), FreePorts.next()));
        source = LinkFixture.admin(kafka.bootstrap());
    }

    @AfterAll
    static void stop() throws Exception {
        source.close();
        line.close();
        kafka.close();
    }

    private static void hideIds(byte[] bytes, int count, OutputStream to) throws IOException {
        RECEIVED_BYTES.addAndGet(count);
        String text = new String(bytes, 0, count, ISO_8859_1);
        for (String id : HIDDEN_IDS) {
            text = text.replace(id, "\0".repeat(id.length()));
        }
        to.write(text.getBytes(ISO_8859_1));
    }

    @Test
    void aReplacedTopicWithoutAnIdIsNotAppendedToItsCopy() throws Exception {
        for (String topic : List.of("a.replaced", "a.kept")) {
            createWithoutId(topic);
            // The copy ends in a gap: an aborted record and two markers.
            try (var producer =
                    LinkFixture.producer(kafka.bootstrap(), Map.of("transactional.id", topic))) {
                producer.initTransactions();
                for (boolean commits : List.of(true, false)) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(topic, 0, "key", "first")).get();
                    if (commits) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
            }
        }
        List<String> copy;
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "a[.].*", "");
            awaitEqual(broker, "a.kept");
            copy = awaitEqual(broker, "a.replaced");
        }

        source.deleteTopics(List.of("a.replaced")).all().get();
        createWithoutId("a.replaced");
        write("a.replaced", 20, "second");
        write("a.kept", 20, "second");

        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            awaitWarning(broker, "a.replaced-0 is stopped");
            awaitWarning(broker, "a.replaced-1 is stopped");
            awaitEqual(broker, "a.kept");
            assertThat(KafkaContent.of(broker.bootstrap(), "a.replaced")).isEqualTo(copy);
            assertThat(broker.status("old").toString()).doesNotContain("a.kept-0 is stopped");
        }
    }

    @Test
    void theTasksShareTheBandwidth() throws Exception {
        int bytesPerSecond = 400_000;
        for (String topic : List.of("b.1", "b.2")) { // One for each task.
            source.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
            write(topic, 2_000, "x".repeat(1_000));
        }
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            long beforeBytes = RECEIVED_BYTES.get();
            long beforeNanos = System.nanoTime();
            link(
                    broker,
                    "b[.].*",
                    ", \"tasks.max\": 2, \"max.bytes.per.second\": " + bytesPerSecond);

            ConnectorBroker.await(
                    () -> {
                        long bytes = RECEIVED_BYTES.get() - beforeBytes;
                        double seconds = (System.nanoTime() - beforeNanos) / 1e9;
                        // A task may be two fetches ahead, each of which has a second's bytes.
                        assertThat(bytes).isLessThan((long) ((seconds + 2.5) * bytesPerSecond));
                        return bytes > 4_000_000;
                    },
                    () -> "not all records are fetched");

            assertThat(awaitEqual(broker, "b.1")).hasSize(2 + 2_000);
            assertThat(awaitEqual(broker, "b.2")).hasSize(2 + 2_000);
            assertThat(RECEIVED_BYTES.get() - beforeBytes).isLessThan(4_500_000);
        }
    }

    private static void createWithoutId(String topic) throws Exception {
        Uuid id =
                source.createTopics(List.of(new NewTopic(topic, 2, (short) 1)))
                        .topicId(topic)
                        .get();
        ByteBuffer bytes = ByteBuffer.allocate(16);
        bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        HIDDEN_IDS.add(new String(bytes.array(), ISO_8859_1));
    }

    private static void write(String topic, int count, String value) {
        try (var producer = LinkFixture.producer(kafka.bootstrap(), Map.of())) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % 2, "key", value));
            }
        }
    }

    private static void link(ConnectorBroker broker, String pattern, String more) throws Exception {
        broker.connector(
                "old",
                PLUGIN,
                "",
                """
                {"type": "link", "bootstrap.servers": "127.0.0.1:%d", "source.topics.pattern": "%s"%s}
                """
                        .formatted(line.port(), pattern, more));
    }

    private static List<String> awaitEqual(ConnectorBroker broker, String topic) throws Exception {
        ConnectorBroker.await(
                () ->
                        KafkaContent.of(broker.bootstrap(), topic)
                                .equals(KafkaContent.of(kafka.bootstrap(), topic)),
                () -> topic + " differs from its source");
        return KafkaContent.of(broker.bootstrap(), topic);
    }
}
