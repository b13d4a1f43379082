// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import static java.nio.charset.StandardCharsets.US_ASCII;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Each pair of a writing and a reading protocol. An operation is a message. */
final class PairScenes {
    private static final int PAYLOAD_BYTES = 200;
    private static final List<String> PROTOCOLS =
            List.of("MQTT", "AMQP 0-9-1", "JMS", "NATS", "RocketMQ", "Kafka");
    private static final List<String> CODECS = List.of("gzip", "snappy", "lz4", "zstd");

    /** Writes or reads as many messages as the stage's size. */
    private interface Step {
        void run() throws Exception;
    }

    private PairScenes() {}

    static List<Scene> all() {
        List<Scene> scenes = new ArrayList<>();
        for (String writer :
                Stream.concat(PROTOCOLS.stream(), CODECS.stream().map("Kafka with "::concat))
                        .toList()) {
            for (String reader : PROTOCOLS) {
                scenes.add(
                        new Scene(
                                writer + " to " + reader,
                                "at once",
                                50,
                                it -> pair(it, writer, reader)));
            }
        }
        return scenes;
    }

    private static void pair(Stage stage, String writer, String reader) throws Exception {
        KafkaClients.createTopic(KafkaClients.admin(stage), stage.name, 1);
        Step read = reader(stage, reader);
        Step write = writer(stage, writer, stage.payload(PAYLOAD_BYTES));
        stage.time(
                "",
                () -> {
                    write.run();
                    read.run();
                    return stage.size;
                });
    }

    private static Step writer(Stage stage, String protocol, byte[] payload) throws Exception {
        return switch (protocol) {
            case "MQTT" -> {
                var client = stage.own(new MqttWire(stage.server, stage.name + "w", false));
                List<String> topics = Collections.nCopies(stage.size, stage.name + "/a");
                yield () -> client.publish(topics, payload, 1, false);
            }
            case "AMQP 0-9-1" -> {
                var client = new AmqpClient(stage);
                yield () -> client.publish("amq.topic", stage.name + ".a", stage.size);
            }
            case "JMS" -> {
                JMSContext context = jms(stage);
                JMSProducer producer = context.createProducer();
                var topic = context.createTopic(stage.name + ".a");
                yield repeated(stage, () -> producer.send(topic, payload));
            }
            case "NATS" -> {
                String publish =
                        "PUB %s.a %d\r\n%s\r\n"
                                .formatted(
                                        stage.name, payload.length, new String(payload, US_ASCII));
                var client = new Nats(stage);
                yield () -> client.call(publish.repeat(stage.size));
            }
            case "RocketMQ" -> {
                var producer = new DefaultMQProducer(stage.name);
                producer.setNamesrvAddr(stage.server.address("rocketmq"));
                producer.start();
                stage.atEnd(producer::shutdown);
                yield () ->
                        producer.send(
                                Stream.generate(() -> new Message(stage.name, "", "a", payload))
                                        .limit(stage.size)
                                        .toList());
            }
            default -> {
                String codec =
                        protocol.equals("Kafka")
                                ? "none"
                                : protocol.substring("Kafka with ".length());
                KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(stage, codec);
                Step sends =
                        repeated(
                                stage,
                                () -> {
                                    var _ =
                                            producer.send(
                                                    new ProducerRecord<>(
                                                            stage.name,
                                                            new byte[] {'a'},
                                                            stage.payload(PAYLOAD_BYTES)));
                                });
                yield () -> {
                    sends.run();
                    producer.flush();
                };
            }
        };
    }

    private static Step reader(Stage stage, String protocol) throws Exception {
        var arrivals = new Arrivals();
        switch (protocol) {
            case "MQTT" -> {
                var client = stage.own(new MqttWire(stage.server, stage.name + "r", false));
                client.subscribe(stage.name + "/#", 1);
                return () -> client.take(stage.size);
            }
            case "NATS" -> {
                var client = new Nats(stage);
                client.call("SUB " + stage.name + ".> 1\r\n");
                return repeated(stage, () -> client.awaitLine("MSG "));
            }
            case "Kafka" -> {
                KafkaConsumer<byte[], byte[]> consumer = KafkaClients.consumer(stage);
                consumer.assign(List.of(new TopicPartition(stage.name, 0)));
                return () -> {
                    for (int left = stage.size; left > 0; ) {
                        left -= consumer.poll(Duration.ofSeconds(1)).count();
                    }
                };
            }
            case "AMQP 0-9-1" -> {
                var client = new AmqpClient(stage);
                client.channel.queueBind(
                        client.queue(stage.name, Map.of()), "amq.topic", stage.name + ".#");
                client.consume(stage.name, 100, arrivals);
            }
            case "JMS" -> {
                JMSContext context = jms(stage);
                context.createConsumer(context.createTopic(stage.name + ".#"))
                        .setMessageListener(_ -> arrivals.add(1));
            }
            default -> {
                var consumer = new DefaultMQPushConsumer(stage.name);
                consumer.setNamesrvAddr(stage.server.address("rocketmq"));
                consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
                consumer.subscribe(stage.name, "*");
                MessageListenerConcurrently listener =
                        (batch, _) -> {
                            arrivals.add(batch.size());
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        };
                consumer.registerMessageListener(listener);
                consumer.start();
                stage.atEnd(consumer::shutdown);
            }
        }
        return () -> arrivals.await(stage.size);
    }

    private static Step repeated(Stage stage, Step one) {
        return () -> {
            for (int i = 0; i < stage.size; i++) {
                one.run();
            }
        };
    }

    private static JMSContext jms(Stage stage) {
        String url = "amqp://" + stage.server.address("amqp") + "?jms.forceAsyncSend=true";
        return stage.own(new JmsConnectionFactory("guest", "guest", url).createContext());
    }

    /** A NATS connection whose payloads are single lines of text. */
    private static final class Nats {
        private final Socket socket;
        private final BufferedReader in;

        Nats(Stage stage) throws IOException {
            socket =
                    stage.own(
                            new Socket(
                                    InetAddress.getLoopbackAddress(), stage.server.port("nats")));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(60_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            call("CONNECT {\"verbose\":false}\r\n");
        }

        /** Sends commands, and waits until they have taken effect. */
        void call(String commands) throws IOException {
            socket.getOutputStream().write((commands + "PING\r\n").getBytes(US_ASCII));
            awaitLine("PONG");
        }

        void awaitLine(String prefix) throws IOException {
            for (String line = ""; !line.startsWith(prefix); ) {
                line = in.readLine();
                if (line == null || line.startsWith("-ERR")) {
                    throw new IOException("NATS has answered " + line);
                }
            }
        }
    }
}
