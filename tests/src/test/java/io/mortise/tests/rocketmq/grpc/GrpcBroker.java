// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.remoting.protocol.subscription.CustomizedRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;

/** A broker in this JVM, set up as mqadmin does it, with clients that are closed with it. */
final class GrpcBroker implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(30);

    static {
        Path logs = Path.of(System.getProperty("mortise.root"), "tests/target/rocketmq-logs");
        System.setProperty("rocketmq.log.root", logs.toString());
        System.setProperty("rocketmq.log.level", "warn");
    }

    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();

    final EmbeddedBroker broker;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private @Nullable DefaultMQAdminExt admin;

    GrpcBroker(EmbeddedBroker broker) {
        this.broker = broker;
    }

    /** Asks for a check-back soon, and again and again. */
    static EmbeddedBroker.Builder builder(Path data) {
        return EmbeddedBroker.builder(data)
                .plugins("storage-segment", "auth-builtin", "protocol-kafka", "protocol-rocketmq")
                .config(
                        "plugins: {protocol-rocketmq: {transactionTimeOut: 500,"
                                + " transactionCheckInterval: 500, transactionCheckMax: 1000}}");
    }

    static GrpcBroker start(Path data) throws Exception {
        return new GrpcBroker(builder(data).start());
    }

    String address(String listener) {
        return "127.0.0.1:" + broker.port(listener);
    }

    DefaultMQAdminExt admin() throws Exception {
        if (admin == null) {
            admin = new DefaultMQAdminExt(PATIENCE.toMillis());
            admin.setNamesrvAddr(address("rocketmq"));
            admin.setInstanceName(UUID.randomUUID().toString());
            admin.start();
            clients.add(admin::shutdown);
        }
        return admin;
    }

    void topic(String name, int queues, String type) throws Exception {
        var config = new TopicConfig(name, queues, queues);
        config.setAttributes(Map.of("+message.type", type));
        admin().createAndUpdateTopicConfig(address("rocketmq"), config);
    }

    /** Its push consumers retry after 50 ms. */
    void group(String name, boolean orderly, int retries) throws Exception {
        var waits = new CustomizedRetryPolicy();
        waits.setNext(new long[] {50});
        var config = new SubscriptionGroupConfig();
        config.setGroupName(name);
        config.setConsumeMessageOrderly(orderly);
        config.setRetryMaxTimes(retries);
        config.getGroupRetryPolicy().setCustomizedRetryPolicy(waits);
        admin().createAndUpdateSubscriptionGroupConfig(address("rocketmq"), config);
    }

    /** As mqadmin's consumerProgress shows it. */
    long lag(String group, String topic) {
        try {
            return admin().examineConsumeStats(
                            address("rocketmq"), group, topic, PATIENCE.toMillis())
                    .computeTotalDiff();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    /** As the client is by default: with TLS. */
    ClientConfigurationBuilder configuration() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(address("rocketmq-grpc"))
                .setRequestTimeout(PATIENCE);
    }

    <T extends AutoCloseable> T closing(T client) {
        clients.add(client);
        return client;
    }

    static ClientServiceProvider clients() {
        return CLIENTS;
    }

    Producer producer(ClientConfigurationBuilder configuration) throws ClientException {
        return closing(
                CLIENTS.newProducerBuilder().setClientConfiguration(configuration.build()).build());
    }

    SimpleConsumer simple(String group, String topic) throws ClientException {
        return simple(configuration(), group, topic, FilterExpression.SUB_ALL);
    }

    SimpleConsumer simple(
            ClientConfigurationBuilder configuration,
            String group,
            String topic,
            FilterExpression filter)
            throws ClientException {
        return closing(
                CLIENTS.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration.build())
                        .setConsumerGroup(group)
                        .setSubscriptionExpressions(Map.of(topic, filter))
                        .setAwaitDuration(Duration.ofMillis(300))
                        .build());
    }

    void push(String group, String topic, MessageListener listener) throws ClientException {
        closing(
                CLIENTS.newPushConsumerBuilder()
                        .setClientConfiguration(configuration().build())
                        .setConsumerGroup(group)
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .setMessageListener(listener)
                        .build());
    }

    static MessageBuilder message(String topic, String body) {
        return CLIENTS.newMessageBuilder().setTopic(topic).setBody(body.getBytes(UTF_8));
    }

    static String body(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    /** Receives so many, which stay invisible for ten minutes. */
    static List<MessageView> receive(SimpleConsumer consumer, int count) throws ClientException {
        return receive(consumer, count, Duration.ofMinutes(10));
    }

    static List<MessageView> receive(SimpleConsumer consumer, int count, Duration invisible)
            throws ClientException {
        List<MessageView> all = new ArrayList<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (all.size() < count && System.nanoTime() - deadline < 0) {
            all.addAll(consumer.receive(count - all.size(), invisible));
        }
        assertThat(all).hasSize(count);
        return all;
    }

    /** Receives so many, and sees that there are no more. */
    static List<String> only(SimpleConsumer consumer, int count) throws ClientException {
        List<String> bodies = receive(consumer, count).stream().map(GrpcBroker::body).toList();
        assertThat(consumer.receive(32, PATIENCE)).isEmpty();
        return bodies;
    }

    /** Closes the clients side by side: a push consumer takes seconds. */
    @Override
    public void close() {
        try (broker;
                var closers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (AutoCloseable client : clients) {
                var _ =
                        closers.submit(
                                () -> {
                                    client.close();
                                    return null;
                                });
            }
        }
    }
}
