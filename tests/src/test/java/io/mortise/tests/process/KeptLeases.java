// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.header.AckMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ExtraInfoUtil;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * RocketMQ's state that is new in 0.5.0: popped messages that are invisible, a compressed body, and
 * a topic with fewer queues than partitions.
 */
final class KeptLeases implements KeptFeature {
    private static final String USER = "dora";
    private static final String SECRET = "signing2secret";
    private static final String GROUP = "lessees";
    private static final String LEASED = "leased";
    private static final String LAPSED = "lapsed";
    private static final String NARROWED = "narrowed";

    /** The topic in which the fixture keeps the receipt handle of the leased message. */
    private static final String HANDLES = "handles";

    /** Long enough for the producer to compress it. */
    private static final String BODY = "large ".repeat(2_000);

    private static final Duration LONGEST_LEASE = Duration.ofHours(12);
    private static final Duration SHORT_LEASE = Duration.ofSeconds(5);

    private final BrokerProcess broker;
    private final KafkaClients kafka;

    KeptLeases(BrokerProcess broker) {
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
        List.of(LEASED, LAPSED, HANDLES).forEach(http::createTopic);
        http.call("POST", "/topics", Map.of("name", NARROWED, "partitions", 3));
        try (RemotingClients clients = clients();
                var handles = kafka.producer(Map.of())) {
            clients.admin()
                    .createAndUpdateTopicConfig(clients.address(), new TopicConfig(NARROWED, 2, 1));
            var client = new PopClient(clients);
            client.send(LAPSED);
            assertThat(client.pop(LAPSED, SHORT_LEASE)).hasSize(1);
            client.send(LEASED);
            MessageExt leased = client.pop(LEASED, LONGEST_LEASE).getFirst();
            handles.send(new ProducerRecord<>(HANDLES, handle(leased))).get();
        }
    }

    @Override
    public void check() throws Exception {
        try (RemotingClients clients = clients()) {
            TopicConfig topic = clients.admin().examineTopicConfig(clients.address(), NARROWED);
            assertThat(topic.getReadQueueNums()).isEqualTo(2);
            assertThat(topic.getWriteQueueNums()).isEqualTo(1);

            var client = new PopClient(clients);
            checkRedelivery(client, LAPSED);

            String handle = kafka.committed(HANDLES).getFirst();
            long poppedMillis = ExtraInfoUtil.getPopTime(ExtraInfoUtil.split(handle));
            Duration left = LONGEST_LEASE.minusMillis(System.currentTimeMillis() - poppedMillis);
            if (left.isNegative()) {
                checkRedelivery(client, LEASED);
            } else if (left.toMinutes() > 0) { // Otherwise the lease may end during the check.
                assertThat(client.popNow(LEASED)).isEmpty();
                assertThat(client.acknowledge(LEASED, handle)).isEqualTo(AckStatus.OK);
            }
        }
    }

    private static void checkRedelivery(PopClient client, String topic) throws Exception {
        MessageExt message = client.pop(topic, LONGEST_LEASE).getFirst();
        assertThat(new String(message.getBody(), UTF_8)).isEqualTo(BODY);
        assertThat(message.getStoreSize()).as("compressed size").isLessThan(BODY.length() / 2);
        assertThat(client.acknowledge(topic, handle(message))).isEqualTo(AckStatus.OK);
    }

    @Override
    public void checkAgain() throws Exception {
        try (RemotingClients clients = clients()) {
            var client = new PopClient(clients);
            client.send(LAPSED);
            assertThat(client.pop(LAPSED, LONGEST_LEASE))
                    .map(MessageExt::getQueueOffset)
                    .containsExactly(1L);
        }
    }

    private static String handle(MessageExt message) {
        return message.getProperty(MessageConst.PROPERTY_POP_CK);
    }

    /** Sends single POP requests. RocketMQ's consumers would acknowledge on their own. */
    private static final class PopClient {
        private static final long POLL_MILLIS = 20_000;

        private final String address;
        private final DefaultMQProducer producer;

        PopClient(RemotingClients clients) throws Exception {
            this.address = clients.address();
            this.producer = clients.producer();
        }

        @SuppressWarnings("deprecation") // The client has no other way to send single requests.
        private MQClientAPIImpl api() {
            return producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
        }

        void send(String topic) throws Exception {
            producer.send(new Message(topic, BODY.getBytes(UTF_8)));
        }

        List<MessageExt> pop(String topic, Duration invisible) throws Exception {
            return pop(topic, invisible, POLL_MILLIS);
        }

        /** Pops with a short wait, for a check that no message is visible. */
        List<MessageExt> popNow(String topic) throws Exception {
            return pop(topic, LONGEST_LEASE, 500);
        }

        private List<MessageExt> pop(String topic, Duration invisible, long pollMillis)
                throws Exception {
            MessageQueue queue = producer.fetchPublishMessageQueues(topic).getFirst();
            var header = new PopMessageRequestHeader();
            header.setConsumerGroup(GROUP);
            header.setTopic(topic);
            header.setQueueId(-1);
            header.setMaxMsgNums(32);
            header.setInvisibleTime(invisible.toMillis());
            header.setPollTime(pollMillis);
            var result = new CompletableFuture<PopResult>();
            PopCallback callback =
                    new PopCallback() {
                        @Override
                        public void onSuccess(PopResult popped) {
                            result.complete(popped);
                        }

                        @Override
                        public void onException(Throwable failure) {
                            result.completeExceptionally(failure);
                        }
                    };
            api().popMessageAsync(
                            queue.getBrokerName(),
                            address,
                            header,
                            RemotingClients.TIMEOUT_MILLIS,
                            callback);
            List<MessageExt> found = result.get().getMsgFoundList();
            return found == null ? List.of() : found;
        }

        /** Acknowledges the first message of a topic. */
        AckStatus acknowledge(String topic, String handle) throws Exception {
            var header = new AckMessageRequestHeader();
            header.setConsumerGroup(GROUP);
            header.setTopic(topic);
            header.setQueueId(0);
            header.setOffset(0L);
            header.setExtraInfo(handle);
            var status = new CompletableFuture<AckStatus>();
            AckCallback callback =
                    new AckCallback() {
                        @Override
                        public void onSuccess(AckResult result) {
                            status.complete(result.getStatus());
                        }

                        @Override
                        public void onException(Throwable failure) {
                            status.completeExceptionally(failure);
                        }
                    };
            api().ackMessageAsync(address, RemotingClients.TIMEOUT_MILLIS, callback, header);
            return status.get();
        }
    }
}
