// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Starts remoting clients, each as an application of its own, and stops them. For 4.x and 5.x
 * alike.
 */
public final class RocketClients implements AutoCloseable {
    static final int TIMEOUT_MILLIS = 30_000;

    static {
        Path files = Path.of("target", "rocketmq-clients").toAbsolutePath();
        System.setProperty("rocketmq.client.logRoot", files.toString());
        System.setProperty("rocketmq.client.localOffsetStoreDir", files.toString());
    }

    private final String address;
    private final @Nullable RPCHook hook;
    private final List<Runnable> stops = new ArrayList<>();
    private final ShutdownWaker waker = new ShutdownWaker();

    /** Prepares a client before it starts. */
    interface Setup<T> {
        void apply(T client) throws Exception;
    }

    RocketClients(String address) {
        this(address, null);
    }

    public RocketClients(String address, @Nullable RPCHook hook) {
        this.address = address;
        this.hook = hook;
    }

    public static RPCHook signing(String accessKey, String secretKey) {
        return new AclClientRPCHook(new SessionCredentials(accessKey, secretKey));
    }

    private <T extends ClientConfig> T prepared(T client, Setup<T> setup) throws Exception {
        client.setNamesrvAddr(address);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        setup.apply(client);
        return client;
    }

    public DefaultMQProducer producer() throws Exception {
        return start(new DefaultMQProducer("producers", hook), _ -> {});
    }

    <T extends DefaultMQProducer> T start(T producer, Setup<T> setup) throws Exception {
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        prepared(producer, setup).start();
        stops.add(producer::shutdown);
        return producer;
    }

    /**
     * Says that a local transaction's outcome is what {@code local} gives, and later what {@code
     * check} does.
     */
    TransactionMQProducer transactional(
            String group,
            Function<Message, LocalTransactionState> local,
            Function<MessageExt, LocalTransactionState> check)
            throws Exception {
        return start(
                new TransactionMQProducer(group, hook),
                it -> it.setTransactionListener(listener(local, check)));
    }

    static TransactionListener listener(
            Function<Message, LocalTransactionState> local,
            Function<MessageExt, LocalTransactionState> check) {
        return new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return local.apply(message);
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return check.apply(message);
            }
        };
    }

    DefaultMQPushConsumer push(String group, Setup<DefaultMQPushConsumer> setup) throws Exception {
        var consumer = new DefaultMQPushConsumer(group, hook, new AllocateMessageQueueAveragely());
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT_MILLIS);
        prepared(consumer, setup).start();
        stops.add(consumer::shutdown);
        return consumer;
    }

    /** What a new push consumer gets of a whole topic. */
    public Inbox read(String group, String topic) throws Exception {
        var inbox = new Inbox();
        push(
                group,
                it -> {
                    it.subscribe(topic, "*");
                    it.registerMessageListener(inbox);
                });
        return inbox;
    }

    DefaultLitePullConsumer litePull(String group, Setup<DefaultLitePullConsumer> setup)
            throws Exception {
        DefaultLitePullConsumer consumer =
                prepared(new DefaultLitePullConsumer(group, hook), setup);
        consumer.start();
        stops.add(consumer::shutdown);
        return consumer;
    }

    public static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    static String text(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    /** Keeps what a push consumer gets. */
    public static final class Inbox implements MessageListenerConcurrently {
        final BlockingQueue<MessageExt> messages = new LinkedBlockingQueue<>();

        @Override
        public ConsumeConcurrentlyStatus consumeMessage(
                List<MessageExt> got, ConsumeConcurrentlyContext context) {
            messages.addAll(got);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        }

        public MessageExt next() throws InterruptedException {
            return Objects.requireNonNull(messages.poll(60, TimeUnit.SECONDS), "no message came");
        }

        /** The bodies of the next messages. */
        public List<String> texts(int count) throws InterruptedException {
            List<String> texts = new ArrayList<>();
            while (texts.size() < count) {
                texts.add(text(next()));
            }
            return texts;
        }
    }

    @Override
    public void close() {
        try (waker) {
            stops.reversed().forEach(Runnable::run);
        }
    }
}
