// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * RocketMQ's state: the definitions of a topic, a group and a config item, messages with their
 * properties, the progress of a group that pulls and of one that pops, an undecided half message,
 * and the signing secret that the clients use. Since 0.4.0.
 */
final class KeptRocketMq implements KeptFeature {
    private static final String USER = "carl";
    private static final String SECRET = "signing1secret";
    private static final String TOPIC = "invoices";
    private static final String HALF_TOPIC = "transfers";
    private static final String PULLING = "pulling";
    private static final String POPPING = "popping";
    private static final int RETRIES = 7;
    private static final int FLAG = 42;
    private static final Duration HALF_MESSAGE_LIFE = Duration.ofDays(3);

    private final BrokerProcess broker;
    private final KafkaClients kafka;
    private boolean halfMessageExpired;

    KeptRocketMq(BrokerProcess broker) {
        this.broker = broker;
        this.kafka = new KafkaClients(broker);
    }

    private RemotingClients clients() {
        return new RemotingClients(broker, USER, SECRET);
    }

    @Override
    public void fillMore() throws Exception {
        var http = new AdminClient(broker);
        http.call("PUT", "/users/" + USER, Map.of("signingSecret", SECRET));
        http.createTopic(TOPIC);
        http.createTopic(HALF_TOPIC);
        try (RemotingClients clients = clients()) {
            DefaultMQAdminExt admin = clients.admin();
            define(admin, clients.address());
            TransactionMQProducer producer = clients.producer();
            producer.send(invoice(0));
            producer.send(invoice(1));
            try (RemotingClients consumers = clients()) {
                consumers.consume(POPPING, TOPIC);
                Await.until("two acknowledged messages", () -> offset(admin, POPPING) == 2);
            }
            // A consumer would commit without waiting for an answer, which SIGKILL could undo.
            MessageQueue queue = producer.fetchPublishMessageQueues(TOPIC).getFirst();
            admin.updateConsumeOffset(clients.address(), PULLING, queue, 2);
            producer.send(invoice(2));
            producer.send(invoice(3));
            producer.send(new Message(HALF_TOPIC, "before".getBytes(UTF_8)));
            producer.sendMessageInTransaction(
                    new Message(HALF_TOPIC, "half".getBytes(UTF_8)), null);
        }
    }

    private static void define(DefaultMQAdminExt admin, String address) throws Exception {
        var topic = new TopicConfig(TOPIC, 1, 1);
        topic.setAttributes(Map.of("+message.type", "NORMAL"));
        admin.createAndUpdateTopicConfig(address, topic);
        for (String name : List.of(PULLING, POPPING)) {
            var group = new SubscriptionGroupConfig();
            group.setGroupName(name);
            group.setRetryMaxTimes(RETRIES);
            admin.createAndUpdateSubscriptionGroupConfig(address, group);
        }
        admin.setMessageRequestMode(
                address, TOPIC, POPPING, MessageRequestMode.POP, 0, RemotingClients.TIMEOUT_MILLIS);
        admin.createAndUpdateKvConfig("plant", "site", "Zurich");
    }

    private static Message invoice(int number) {
        var message =
                new Message(
                        TOPIC,
                        "paid",
                        "key" + number,
                        FLAG,
                        ("invoice " + number).getBytes(UTF_8),
                        true);
        message.putUserProperty("currency", "CHF");
        return message;
    }

    private static long offset(DefaultMQAdminExt admin, String group) {
        try {
            return admin.examineConsumeStats(group, TOPIC).getOffsetTable().values().stream()
                    .mapToLong(offsets -> offsets.getConsumerOffset())
                    .sum();
        } catch (MQClientException
                | MQBrokerException
                | RemotingException
                | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void check() throws Exception {
        try (RemotingClients clients = clients()) {
            DefaultMQAdminExt admin = clients.admin();
            assertThat(admin.examineTopicConfig(clients.address(), TOPIC).getAttributes())
                    .containsEntry("message.type", "NORMAL");
            assertThat(
                            admin.examineSubscriptionGroupConfig(clients.address(), PULLING)
                                    .getRetryMaxTimes())
                    .isEqualTo(RETRIES);
            assertThat(admin.getKVConfig("plant", "site")).isEqualTo("Zurich");
            assertThat(offset(admin, PULLING)).isEqualTo(2);
            List<MessageExt> pulled = clients.consume(PULLING, TOPIC);
            List<MessageExt> popped = clients.consume(POPPING, TOPIC);
            checkInvoices(pulled);
            checkInvoices(popped);
            assertThat(popped.getFirst().getProperties()).containsKey(MessageConst.PROPERTY_POP_CK);
            commitHalfMessage(clients);
        }
    }

    private static void checkInvoices(List<MessageExt> received) {
        Await.until("two invoices", () -> received.size() >= 2);
        assertThat(received)
                .map(message -> new String(message.getBody(), UTF_8) + " " + message.getKeys())
                .containsExactlyInAnyOrder("invoice 2 key2", "invoice 3 key3");
        for (MessageExt message : received) {
            assertThat(message.getTags()).isEqualTo("paid");
            assertThat(message.getFlag()).isEqualTo(FLAG);
            assertThat(message.getUserProperty("currency")).isEqualTo("CHF");
        }
    }

    /**
     * The broker drops a half message at the age of three days, and no setting changes that. In an
     * older fixture, the warning that names the message's topic shows that the broker has read it.
     */
    @SuppressWarnings("deprecation") // The client has no other way to send a heartbeat at once.
    private void commitHalfMessage(RemotingClients clients) throws Exception {
        TransactionMQProducer producer = clients.producer();
        producer.send(new Message(HALF_TOPIC, "later".getBytes(UTF_8)));
        assertThat(kafka.committed(HALF_TOPIC)).containsExactly("before", "later");
        clients.commitOnCheck();
        producer.getDefaultMQProducerImpl().getMqClientFactory().sendHeartbeatToAllBrokerWithLock();
        String warning = "for topic '" + HALF_TOPIC + "' is dropped";
        Await.until(
                "the half message to be committed or dropped",
                () ->
                        broker.log().contains(warning)
                                || kafka.committed(HALF_TOPIC).contains("half"));
        halfMessageExpired = broker.log().contains(warning);
        if (halfMessageExpired) {
            long sent = KafkaRead.all(broker.bootstrap(), HALF_TOPIC).getFirst().timestamp();
            assertThat(Duration.ofMillis(System.currentTimeMillis() - sent))
                    .isGreaterThan(HALF_MESSAGE_LIFE);
        }
    }

    @Override
    public void checkAgain() {
        assertThat(kafka.committed(HALF_TOPIC))
                .isEqualTo(
                        halfMessageExpired
                                ? List.of("before", "later")
                                : List.of("before", "later", "half"));
    }
}
