// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.rocketmq.ShutdownWaker;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The 5.x clients of one broker, which is set up as mqadmin does it. They are closed with this. */
class GrpcClients implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(30);

    static {
        Path logs = Path.of(System.getProperty("mortise.root"), "tests/target/rocketmq-logs");
        System.setProperty("rocketmq.log.root", logs.toString());
        System.setProperty("rocketmq.log.level", "warn");
    }

    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();

    private final String nameServer;
    final String brokerAddress;
    private final String endpoints;
    private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();
    private final ExecutorService closers = Executors.newCachedThreadPool();
    private @Nullable DefaultMQAdminExt admin;
    private volatile boolean tls = true;

    GrpcClients(String nameServer, String brokerAddress, String endpoints) {
        this.nameServer = nameServer;
        this.brokerAddress = brokerAddress;
        this.endpoints = endpoints;
    }

    synchronized DefaultMQAdminExt admin() throws Exception {
        if (admin == null) {
            admin = new DefaultMQAdminExt(PATIENCE.toMillis());
            admin.setNamesrvAddr(nameServer);
            admin.setInstanceName(UUID.randomUUID().toString());
            admin.start();
            clients.add(admin::shutdown);
        }
        return admin;
    }

    void topic(String name, int queues, String type) throws Exception {
        var config = new TopicConfig(name, queues, queues);
        config.setAttributes(Map.of("+message.type", type));
        admin().createAndUpdateTopicConfig(brokerAddress, config);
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
        admin().createAndUpdateSubscriptionGroupConfig(brokerAddress, config);
    }

    /** As mqadmin's consumerProgress shows it. */
    long lag(String group, String topic) {
        try {
            return admin().examineConsumeStats(brokerAddress, group, topic, PATIENCE.toMillis())
                    .computeTotalDiff();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    /** Holds for the clients that are made from now on. */
    void withoutTls() {
        tls = false;
    }

    /** As the client is by default: with TLS. */
    ClientConfigurationBuilder configuration() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoints)
                .enableSsl(tls)
                .setRequestTimeout(PATIENCE);
    }

    RawClient raw() {
        int port = Integer.parseInt(endpoints.substring(endpoints.indexOf(':') + 1));
        return closing(new RawClient(port, "x-mq-language", "JAVA"));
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
        List<String> bodies = receive(consumer, count).stream().map(GrpcClients::body).toList();
        assertThat(consumer.receive(32, PATIENCE)).isEmpty();
        return bodies;
    }

    /** Returns at once. Such a consumer waits for its poll to end, which takes seconds. */
    void beginClosingPushConsumers() {
        clients.stream().filter(PushConsumer.class::isInstance).forEach(this::beginClosing);
    }

    private void beginClosing(AutoCloseable client) {
        clients.remove(client);
        var _ =
                closers.submit(
                        () -> {
                            try (var _ = new ShutdownWaker()) {
                                client.close();
                            }
                            return null;
                        });
    }

    /** Closes the clients side by side. */
    @Override
    public void close() {
        clients.forEach(this::beginClosing);
        closers.close();
    }
}
