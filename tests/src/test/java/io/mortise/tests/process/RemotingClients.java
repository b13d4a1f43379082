// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import io.mortise.tests.rocketmq.ShutdownWaker;

import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** RocketMQ's remoting clients for a {@link BrokerProcess}. They sign their requests. */
final class RemotingClients implements AutoCloseable {
    static final int TIMEOUT_MILLIS = 30_000;

    static {
        String files = Path.of("target", "rocketmq-clients").toAbsolutePath().toString();
        System.setProperty("rocketmq.client.logRoot", files);
        System.setProperty("rocketmq.client.localOffsetStoreDir", files);
    }

    private final String address;
    private final RPCHook signer;
    private final List<Runnable> shutdowns = new ArrayList<>();
    private volatile LocalTransactionState answerToChecks = LocalTransactionState.UNKNOW;

    RemotingClients(BrokerProcess broker, String user, String signingSecret) {
        this.address = "127.0.0.1:" + broker.rocketMqPort();
        this.signer = new AclClientRPCHook(new SessionCredentials(user, signingSecret));
    }

    /** Returns the address of the name server, which is also that of the broker. */
    String address() {
        return address;
    }

    DefaultMQAdminExt admin() throws MQClientException {
        var admin = configure(new DefaultMQAdminExt(signer, TIMEOUT_MILLIS));
        admin.start();
        shutdowns.add(admin::shutdown);
        return admin;
    }

    /** Starts a producer that leaves its transactions undecided until {@link #commitOnCheck}. */
    TransactionMQProducer producer() throws MQClientException {
        var producer = configure(new TransactionMQProducer("producers", signer));
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.setTransactionListener(
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(
                            Message message, Object argument) {
                        return LocalTransactionState.UNKNOW;
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt message) {
                        return answerToChecks;
                    }
                });
        producer.start();
        shutdowns.add(producer::shutdown);
        return producer;
    }

    /** Makes the producers answer all further transaction checks with a commit. */
    void commitOnCheck() {
        answerToChecks = LocalTransactionState.COMMIT_MESSAGE;
    }

    /**
     * Starts a consumer that pulls or pops, as the broker's definition of its group says.
     *
     * @return a live list of the messages that it has consumed
     */
    List<MessageExt> consume(String group, String topic) throws MQClientException {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        var consumer =
                configure(
                        new DefaultMQPushConsumer(
                                group, signer, new AllocateMessageQueueAveragely()));
        consumer.setClientRebalance(false);
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT_MILLIS);
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently listener =
                (messages, _) -> {
                    received.addAll(messages);
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        shutdowns.add(consumer::shutdown);
        return received;
    }

    private <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(address);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        return client;
    }

    @Override
    public void close() {
        try (var _ = new ShutdownWaker()) {
            shutdowns.reversed().forEach(Runnable::run);
        }
    }
}
