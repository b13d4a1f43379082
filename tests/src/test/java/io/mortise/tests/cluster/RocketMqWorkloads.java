// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.cluster.ClientLoop.Client;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.Recorder.Call;
import io.mortise.tests.rocketmq.ShutdownWaker;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * The workloads of RocketMQ's remoting clients. The producers never send a message again, so none
 * may be stored twice.
 */
final class RocketMqWorkloads {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int SETUP_TIMEOUT_MILLIS = 60_000;
    private static final int REFRESH_MILLIS = 500;
    private static final int INVISIBLE_MILLIS = 10_000;
    private static final int DELAY_MILLIS = 1_500;

    static {
        String files = Path.of("target", "rocketmq-clients").toAbsolutePath().toString();
        System.setProperty("rocketmq.client.logRoot", files);
        System.setProperty("rocketmq.client.localOffsetStoreDir", files);
    }

    /** The kind of a message. The name is the message's tag, by which a check is answered. */
    private enum Kind {
        PLAIN,
        DELAYED,
        COMMIT,
        ROLLBACK,
        COMMIT_AT_CHECK,
        ROLLBACK_AT_CHECK;

        boolean isHalf() {
            return this != PLAIN && this != DELAYED;
        }

        boolean rollsBack() {
            return this == ROLLBACK || this == ROLLBACK_AT_CHECK;
        }

        boolean waitsForCheck() {
            return this == COMMIT_AT_CHECK || this == ROLLBACK_AT_CHECK;
        }
    }

    private final ClusterProcesses cluster;
    private final Topics topics;

    RocketMqWorkloads(ClusterProcesses cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
    }

    /** Plain messages, and a consumer that pops. */
    Workload pop() throws Exception {
        String topic = topics.create("rocketmq-pop", 1);
        defineGroup(topic, MessageRequestMode.POP);
        return new Workload(
                topic,
                producer(topic, List.of(Kind.PLAIN)),
                consumer(topic, MessageRequestMode.POP),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_LIVE);
    }

    /** Half messages and delayed messages among plain ones, and a consumer that pulls. */
    Workload held() throws Exception {
        String topic = topics.create("rocketmq-held", 1);
        defineGroup(topic, MessageRequestMode.PULL);
        return new Workload(
                topic,
                producer(topic, List.of(Kind.values())),
                consumer(topic, MessageRequestMode.PULL),
                STORED_ONCE,
                DELIVERED_LIVE);
    }

    /** Defines the consumer group that has the name of its topic. */
    private void defineGroup(String topic, MessageRequestMode mode) throws Exception {
        String address =
                ClusterProcesses.HOST + ":" + cluster.node(cluster.awaitActive()).rocketMqPort();
        var admin = configure(new DefaultMQAdminExt(SETUP_TIMEOUT_MILLIS));
        admin.setMqClientApiTimeout(SETUP_TIMEOUT_MILLIS);
        admin.start();
        try {
            var group = new SubscriptionGroupConfig();
            group.setGroupName(topic);
            admin.createAndUpdateSubscriptionGroupConfig(address, group);
            admin.setMessageRequestMode(address, topic, topic, mode, 0, SETUP_TIMEOUT_MILLIS);
        } finally {
            shutDown(admin::shutdown);
        }
    }

    private Client producer(String topic, List<Kind> kinds) {
        return (loop, recorder) -> {
            var producer = configure(new TransactionMQProducer(topic + "-producers"));
            producer.setSendMsgTimeout(TIMEOUT_MILLIS);
            producer.setRetryTimesWhenSendFailed(0);
            producer.setTransactionListener(new TagListener());
            try {
                producer.start();
                loop.repeat(() -> send(producer, topic, kinds, recorder));
                // The producer must answer checks until its last half messages are decided.
                loop.linger();
            } finally {
                shutDown(producer::shutdown);
            }
        };
    }

    private static void send(
            TransactionMQProducer producer, String topic, List<Kind> kinds, Recorder recorder)
            throws InterruptedException {
        Call call = recorder.begin();
        Kind kind = kinds.get(call.number() % kinds.size());
        var message = new Message(topic, kind.name(), call.value().getBytes(UTF_8));
        if (kind == Kind.DELAYED) {
            message.setDelayTimeMs(DELAY_MILLIS);
        }
        if (kind.rollsBack()) {
            call.end(Outcome.REFUSED);
        }
        try {
            SendResult result =
                    kind.isHalf()
                            ? producer.sendMessageInTransaction(message, null)
                            : producer.send(message);
            if (result.getSendStatus() == SendStatus.SEND_OK && !kind.rollsBack()) {
                // A held message gets another offset when it becomes visible.
                call.end(Outcome.DONE, kind == Kind.PLAIN ? result.getQueueOffset() : History.NONE);
            }
        } catch (MQClientException | MQBrokerException | RemotingException e) {
            recorder.failed(e);
        }
    }

    /** Decides each local transaction as the tag of its message says. */
    private static final class TagListener implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return Kind.valueOf(message.getTags()).waitsForCheck()
                    ? LocalTransactionState.UNKNOW
                    : decide(message);
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return decide(message);
        }

        private static LocalTransactionState decide(Message message) {
            return Kind.valueOf(message.getTags()).rollsBack()
                    ? LocalTransactionState.ROLLBACK_MESSAGE
                    : LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    private Client consumer(String topic, MessageRequestMode mode) {
        return (loop, recorder) -> {
            var consumer = configure(new DefaultMQPushConsumer(topic));
            consumer.setClientRebalance(mode == MessageRequestMode.PULL);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.setPopInvisibleTime(INVISIBLE_MILLIS);
            consumer.setConsumeThreadMin(1);
            consumer.setConsumeThreadMax(1);
            consumer.subscribe(topic, "*");
            MessageListenerConcurrently listener =
                    (messages, _) -> {
                        for (MessageExt message : messages) {
                            recorder.delivered(
                                    new String(message.getBody(), UTF_8),
                                    message.getQueueId(),
                                    message.getQueueOffset(),
                                    /* settled= */ false);
                        }
                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                    };
            consumer.registerMessageListener(listener);
            try {
                consumer.start();
                loop.idle();
            } finally {
                shutDown(consumer::shutdown);
            }
        };
    }

    private <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(cluster.rocketMqNameServers());
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        client.setPollNameServerInterval(REFRESH_MILLIS);
        client.setHeartbeatBrokerInterval(REFRESH_MILLIS);
        client.setPullTimeDelayMillsWhenException(REFRESH_MILLIS);
        return client;
    }

    private static void shutDown(Runnable shutdown) {
        try (var _ = new ShutdownWaker()) {
            shutdown.run();
        }
    }
}
