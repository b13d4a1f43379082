// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A way to publish and consume messages of one size, one at a time. The name is that of a topic
 * with one partition, or of a queue for AMQP. A refusal is an exception with the broker's message.
 */
enum Transport {
    MQTT {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) {
            Device device = account.mqtt(node, UUID.randomUUID().toString());
            return new Client(
                    () -> {
                        device.publish(name, PAYLOAD);
                        return 1;
                    },
                    device);
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) {
            Device device = account.mqtt(node, UUID.randomUUID().toString()).subscribe(name);
            return new Client(
                    () ->
                            device.inbox().receive(POLL_MILLIS, TimeUnit.MILLISECONDS).isPresent()
                                    ? 1
                                    : 0,
                    device);
        }
    },
    KAFKA {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) {
            var producer =
                    new KafkaProducer<>(
                            account.kafka(node, "PLAIN"),
                            new StringSerializer(),
                            new StringSerializer());
            producer.partitionsFor(name);
            return new Client(
                    () -> {
                        producer.send(new ProducerRecord<>(name, PAYLOAD)).get();
                        return 1;
                    },
                    producer);
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) {
            Map<String, Object> settings = account.kafka(node, "PLAIN");
            settings.put("auto.offset.reset", "earliest");
            var consumer =
                    new KafkaConsumer<>(
                            settings, new StringDeserializer(), new StringDeserializer());
            var partition = new TopicPartition(name, 0);
            consumer.assign(List.of(partition));
            consumer.position(partition);
            return new Client(
                    () -> consumer.poll(Duration.ofMillis(POLL_MILLIS)).count(),
                    () -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
        }
    },
    AMQP {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) throws Exception {
            Channel channel = queue(account, node, name);
            channel.confirmSelect();
            return new Client(
                    () -> {
                        channel.basicPublish("", name, null, PAYLOAD.getBytes(UTF_8));
                        channel.waitForConfirmsOrDie();
                        return 1;
                    },
                    channel.getConnection()::abort);
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) throws Exception {
            Channel channel = queue(account, node, name);
            var received = new Semaphore(0);
            channel.basicConsume(name, true, (_, _) -> received.release(), _ -> {});
            return new Client(
                    () -> received.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS) ? 1 : 0,
                    channel.getConnection());
        }
    },
    /** Publishes through RabbitMQ's management API, and consumes with basic.get. */
    AMQP_SINGLY {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) throws Exception {
            queue(account, node, name).getConnection().close();
            return post(
                    account,
                    node.port("amqp-management"),
                    "/api/exchanges/" + account.tenant() + "/amq.default/publish",
                    "{'routing_key': '%s', 'properties': {}, 'payload_encoding': 'string', 'payload': '%s'}"
                            .formatted(name, PAYLOAD));
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) throws Exception {
            Channel channel = queue(account, node, name);
            return new Client(
                    () -> channel.basicGet(name, true) == null ? 0 : 1, channel.getConnection());
        }
    },
    ROCKETMQ {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) throws Exception {
            var wire = new WireClient(node.port("rocketmq"));
            return new Client(
                    () -> {
                        RemotingCommand response =
                                wire.call(
                                        account.signed(
                                                RequestCode.SEND_MESSAGE_V2,
                                                "a=producers b=" + name + " e=0",
                                                PAYLOAD));
                        return messages(response, -1);
                    },
                    wire);
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) throws Exception {
            var wire = new WireClient(node.port("rocketmq"));
            int[] offset = {0};
            return new Client(
                    () -> {
                        String fields =
                                "consumerGroup=pullers topic=%s queueId=0 queueOffset=%d maxMsgNums=1 sysFlag=6 suspendTimeoutMillis=%d subscription=*"
                                        .formatted(name, offset[0], POLL_MILLIS);
                        RemotingCommand response =
                                wire.call(account.signed(RequestCode.PULL_MESSAGE, fields, ""));
                        int count = messages(response, ResponseCode.PULL_NOT_FOUND);
                        offset[0] += count;
                        return count;
                    },
                    wire);
        }
    },
    /** Publishes through the admin API, and consumes with RocketMQ's POP. */
    HTTP_AND_POP {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) {
            return post(
                    account,
                    node.port("admin"),
                    "/api/v1/messages",
                    "{'topic': '%s', 'value': '%s'}".formatted(name, PAYLOAD));
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) throws Exception {
            var wire = new WireClient(node.port("rocketmq"));
            String fields =
                    "consumerGroup=poppers topic=%s queueId=-1 maxMsgNums=1 invisibleTime=600000 pollTime=1000 initMode=0"
                            .formatted(name);
            return new Client(
                    () ->
                            messages(
                                    wire.call(account.signed(RequestCode.POP_MESSAGE, fields, "")),
                                    ResponseCode.POLLING_TIMEOUT),
                    wire);
        }
    },
    ROCKETMQ_GRPC {
        @Override
        Client producer(Account account, EmbeddedBroker node, String name) throws Exception {
            ClientConfiguration settings = grpc(account, node);
            var clients = ClientServiceProvider.loadService();
            var producer =
                    clients.newProducerBuilder()
                            .setClientConfiguration(settings)
                            .setTopics(name)
                            .build();
            var message =
                    clients.newMessageBuilder()
                            .setTopic(name)
                            .setBody(PAYLOAD.getBytes(UTF_8))
                            .build();
            return new Client(
                    () -> {
                        producer.send(message);
                        return 1;
                    },
                    producer);
        }

        @Override
        Client consumer(Account account, EmbeddedBroker node, String name) throws Exception {
            ClientConfiguration settings = grpc(account, node);
            var consumer =
                    ClientServiceProvider.loadService()
                            .newSimpleConsumerBuilder()
                            .setClientConfiguration(settings)
                            .setConsumerGroup("receivers")
                            .setSubscriptionExpressions(Map.of(name, FilterExpression.SUB_ALL))
                            .setAwaitDuration(Duration.ofSeconds(1))
                            .build();
            return new Client(() -> consumer.receive(1, Duration.ofMinutes(10)).size(), consumer);
        }
    };

    static final int MESSAGE_BYTES = 10_000;

    private static final String PAYLOAD = "x".repeat(MESSAGE_BYTES);
    private static final int POLL_MILLIS = 100;

    /** Sends one message or polls once, and returns the number of messages. */
    interface Step {
        int run() throws Exception;
    }

    /** A connected producer or consumer. */
    record Client(Step step, AutoCloseable connection) implements AutoCloseable {
        /** Returns when this many messages were acknowledged or received. */
        void transfer(int messages) throws Exception {
            for (int done = 0; done < messages; ) {
                done += step.run();
            }
        }

        @Override
        public void close() {
            try {
                connection.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    abstract Client producer(Account account, EmbeddedBroker node, String name) throws Exception;

    abstract Client consumer(Account account, EmbeddedBroker node, String name) throws Exception;

    private static Channel queue(Account account, EmbeddedBroker node, String name)
            throws Exception {
        Connection connection = account.amqp(node);
        Channel channel = connection.createChannel();
        channel.queueDeclare(name, true, false, false, null);
        return channel;
    }

    private static Client post(Account account, int port, String path, String body) {
        HttpClient http = HttpClient.newHttpClient();
        return new Client(
                () -> {
                    HttpResponse<String> response = account.http(http, port, "POST", path, body);
                    if (response.statusCode() != 200) {
                        throw new IOException(response.statusCode() + " " + response.body());
                    }
                    return 1;
                },
                http);
    }

    private static int messages(RemotingCommand response, int emptyCode) throws IOException {
        if (response.getCode() != ResponseCode.SUCCESS && response.getCode() != emptyCode) {
            throw new IOException(response.getCode() + " " + response.getRemark());
        }
        return response.getCode() == ResponseCode.SUCCESS ? 1 : 0;
    }

    private static ClientConfiguration grpc(Account account, EmbeddedBroker node) {
        Path logs = Path.of(System.getProperty("mortise.root"), "tests/target/rocketmq-logs");
        System.setProperty("rocketmq.log.root", logs.toString());
        System.setProperty("rocketmq.log.level", "warn");
        return ClientConfiguration.newBuilder()
                .setEndpoints("127.0.0.1:" + node.port("rocketmq-grpc"))
                .setRequestTimeout(Duration.ofSeconds(30))
                .setCredentialProvider(
                        new StaticSessionCredentialsProvider(
                                account.name(), account.signingSecret()))
                .build();
    }
}
