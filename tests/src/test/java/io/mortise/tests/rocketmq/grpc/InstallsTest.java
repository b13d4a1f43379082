// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static io.mortise.tests.rocketmq.grpc.RawClient.message;
import static io.mortise.tests.rocketmq.grpc.RawClient.poll;
import static io.mortise.tests.rocketmq.grpc.RawClient.queue;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;

import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.cluster.SingleNode;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.plugin.MqttLoad;
import io.mortise.tests.process.KafkaRead;
import io.netty.util.ResourceLeakDetector;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The shipped bundle comes and goes, beside clients of the other protocols that must not notice.
 */
@Timeout(value = 900, unit = TimeUnit.SECONDS)
@SingleNode("A cluster refuses to install plugins")
@Tag("system")
class InstallsTest {
    private static final String PLUGIN = "protocol-rocketmq";
    private static final int ROUNDS = Boolean.getBoolean("mortise.deep") ? 20 : 2;

    private final ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
    private String receipt = "";

    /** Its records hold the classes on the stack of every access to a buffer. */
    @BeforeEach
    void withoutLeakRecords() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterEach
    void withLeakRecords() {
        ResourceLeakDetector.setLevel(level);
    }

    @Test
    void nothingStaysAndNothingIsLost(@TempDir Path data) throws Exception {
        Path bundle =
                Shipped.bundles().stream()
                        .filter(jar -> jar.getFileName().toString().startsWith("mortise-" + PLUGIN))
                        .findFirst()
                        .orElseThrow();
        try (var bed =
                        new GrpcBroker(
                                PassiveEntry.start(
                                        EmbeddedBroker.builder(data)
                                                .bundles(Shipped.home().resolve("plugins"))));
                var mqtt = new MqttLoad(bed.broker.port("mqtt"), 10);
                var kafka =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", bed.address("kafka")),
                                new StringSerializer(),
                                new StringSerializer());
                var amqp = amqp(bed.broker).newConnection()) {
            var channel = amqp.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.confirmSelect();
            for (int round = 0; round < ROUNDS; round++) {
                serve(bed, round);
                var record = kafka.send(new ProducerRecord<>("beside", "" + round));
                channel.basicPublish("", queue, null, new byte[1]);

                bed.broker.plugins().uninstall(PLUGIN);

                record.get();
                assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().contains(PLUGIN));
                try (InputStream jar = Files.newInputStream(bundle)) {
                    assertThat(
                                    bed.broker
                                            .plugins()
                                            .install(bed.broker.plugins().receive(jar))
                                            .state())
                            .isEqualTo(PluginState.ACTIVE);
                }
            }
            serve(bed, ROUNDS);

            assertThat(bed.broker.plugins().doctor()).isEmpty();
            assertThat(channel.waitForConfirms()).isTrue();
            assertThat(channel.messageCount(queue)).isEqualTo(ROUNDS);
            assertThat(KafkaRead.all(bed.address("kafka"), "beside")).hasSize(ROUNDS);
            assertThat(mqtt.sent()).isPositive();
        }
    }

    private static ConnectionFactory amqp(EmbeddedBroker broker) {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    /**
     * Acknowledges the message that the round before has left invisible, and leaves one so, on an
     * open connection.
     */
    private void serve(GrpcBroker bed, int round) {
        Await.until("the plugin is ready", () -> bed.broker.administration().health().ready());
        RawClient client = bed.closing(new RawClient(bed.broker.port("rocketmq-grpc")));
        if (round > 0) {

            assertThat(client.acknowledge("g", "rounds", receipt).getStatus().getCode())
                    .isEqualTo(Code.OK);
        }
        assertThat(client.send(message("rounds", "" + round)).getStatus().getCode())
                .isEqualTo(Code.OK);
        List<Message> received = client.receive(poll("g", "rounds").setBatchSize(9));
        assertThat(received).map(it -> it.getBody().toStringUtf8()).containsExactly("" + round);
        receipt = received.getFirst().getSystemProperties().getReceiptHandle();
    }
}
