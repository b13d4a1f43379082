// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.WireClient;

import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.consumer.PopStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.header.AckMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ChangeInvisibleTimeRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** POP and rebalancing by the broker, with RocketMQ's remoting client. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class RemotingPopTest {
    private static final long PATIENCE_MILLIS = 30_000;
    private static final long LONG_MILLIS = 600_000;

    private static GrpcBroker bed;
    private static DefaultMQProducer producer;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        bed = GrpcBroker.start(data);
        producer = new DefaultMQProducer("senders");
        producer.setNamesrvAddr(broker());
        producer.setUseTLS(true);
        producer.setSendMsgTimeout((int) PATIENCE_MILLIS);
        producer.setMqClientApiTimeout((int) PATIENCE_MILLIS);
        producer.start();
        bed.closing((AutoCloseable) producer::shutdown);
    }

    @AfterAll
    static void stop() {
        bed.close();
        bed = null;
        producer = null;
    }

    private static String broker() {
        return bed.address("rocketmq");
    }

    @SuppressWarnings("deprecation") // the only way to the client's single requests
    private static MQClientAPIImpl api() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    private static void send(String topic, String tag, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            producer.send(new Message(topic, tag, (tag + i).getBytes(UTF_8)));
        }
    }

    private static DefaultMQPushConsumer consume(
            String group, String topic, Collection<MessageExt> seen) throws Exception {
        var consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(broker());
        consumer.setInstanceName(UUID.randomUUID().toString());
        consumer.setClientRebalance(false);
        consumer.subscribe(topic, "a");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, _) -> {
                            seen.addAll(messages);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        bed.closing((AutoCloseable) consumer::shutdown);
        return consumer;
    }

    @Test
    void aPushConsumerPopsOnceItsModeIsSet() throws Exception {
        bed.topic("popped", 4, "NORMAL");
        bed.admin()
                .setMessageRequestMode(
                        broker(), "popped", "poppers", MessageRequestMode.POP, 8, PATIENCE_MILLIS);
        send("popped", "b", 10);
        send("popped", "a", 50);
        var seen = new ConcurrentLinkedQueue<MessageExt>();

        consume("poppers", "popped", seen);

        Await.until(
                "all is acknowledged",
                () -> seen.size() >= 50 && bed.lag("poppers", "popped") == 0);
        assertThat(seen)
                .hasSize(50)
                .allMatch(it -> it.getTags().equals("a") && it.getProperty("POP_CK") != null);
    }

    @Test
    void theBrokerDealsOutQueuesToThoseWhoPull() throws Exception {
        bed.topic("dealt", 5, "NORMAL");
        var seen = new ConcurrentLinkedQueue<MessageExt>();
        List<String> ids =
                Stream.of(consume("dealers", "dealt", seen), consume("dealers", "dealt", seen))
                        .map(DefaultMQPushConsumer::buildMQClientId)
                        .sorted()
                        .toList();
        send("dealt", "a", 10);

        Await.until(
                "all has come",
                () -> seen.stream().map(MessageExt::getMsgId).distinct().count() == 10);
        assertThat(assigned(ids.getFirst(), "AVG")).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(assigned(ids.getLast(), "AVG")).containsExactlyInAnyOrder(3, 4);
        assertThat(assigned(ids.getLast(), "AVG_BY_CIRCLE")).containsExactlyInAnyOrder(1, 3);
        assertThatThrownBy(() -> assigned(ids.getLast(), "MACHINE_ROOM"))
                .hasMessageContaining("clientRebalance");
    }

    private static List<Integer> assigned(String clientId, String strategy) throws Exception {
        return api()
                .queryAssignment(
                        broker(),
                        "dealt",
                        "dealers",
                        clientId,
                        strategy,
                        MessageModel.CLUSTERING,
                        PATIENCE_MILLIS)
                .stream()
                .map(it -> it.getMessageQueue().getQueueId())
                .toList();
    }

    @Test
    void changesInvisibleTimesAndAcknowledgesSinglyOrInBatches() throws Exception {
        bed.topic("single", 1, "NORMAL");
        send("single", "a", 3);
        List<MessageExt> first = new ArrayList<>();
        while (first.size() < 3) {
            first.addAll(pop(PATIENCE_MILLIS / 2).getMsgFoundList());
        }

        assertThat(change(first.getFirst(), 20)).isEqualTo(AckStatus.OK);
        MessageExt again = pop(PATIENCE_MILLIS / 2).getMsgFoundList().getFirst();
        assertThat(again.getMsgId()).isEqualTo(first.getFirst().getMsgId());
        assertThat(again.getReconsumeTimes()).isEqualTo(1);
        assertThat(acknowledge(first.getFirst())).isEqualTo(AckStatus.NO_EXIST);
        var batch = new Acknowledged();
        api().batchAckMessageAsync(
                        broker(),
                        PATIENCE_MILLIS,
                        batch,
                        "single",
                        "singles",
                        first.subList(1, 3).stream().map(it -> it.getProperty("POP_CK")).toList());

        assertThat(batch.status.get()).isEqualTo(AckStatus.OK);
        Await.until("only the first is backlog", () -> bed.lag("singles", "single") == 1);
        Await.until("the broker's own figure agrees", () -> group().contains("\"lag\":1,"));
        assertThat(acknowledge(again)).isEqualTo(AckStatus.OK);
        Await.until("all is acknowledged", () -> bed.lag("singles", "single") == 0);
        assertThat(pop(0).getPopStatus()).isEqualTo(PopStatus.POLLING_NOT_FOUND);
    }

    private static void sendWithKeys(String topic) throws Exception {
        bed.topic(topic, 1, "FIFO");
        for (String step : List.of("created", "paid")) {
            producer.send(new Message(topic, "", step, step.getBytes(UTF_8)));
        }
    }

    @Test
    void aFifoGroupKeepsTheOrderOfAQueueWhateverTheKeys() throws Exception {
        sendWithKeys("keyed");
        bed.group("fifo", true, 16);
        var consumer = bed.simple("fifo", "keyed");
        var first = GrpcClients.receive(consumer, 1).getFirst();
        assertThat(GrpcClients.only(consumer, 0)).isEmpty();
        consumer.ack(first);
        assertThat(GrpcClients.only(consumer, 1)).containsExactly("paid");
    }

    @Test
    void anyGroupCanPopInOrder() throws Exception {
        sendWithKeys("ordered");
        MessageExt first = pop("ordered", true, PATIENCE_MILLIS / 2).getMsgFoundList().getFirst();
        assertThat(pop("ordered", true, 0).getPopStatus()).isEqualTo(PopStatus.POLLING_NOT_FOUND);
        assertThat(acknowledge(first)).isEqualTo(AckStatus.OK);
        assertThat(pop("ordered", true, PATIENCE_MILLIS / 2).getMsgFoundList())
                .map(MessageExt::getKeys)
                .containsExactly("paid");
    }

    private static void sendBacklog(String topic, int count) throws Exception {
        bed.topic(topic, 1, "NORMAL");
        send(topic, "m", count);
    }

    /** Describes each message by its body and the number of its earlier deliveries. */
    private static List<String> deliveries(List<MessageExt> messages) {
        return messages.stream()
                .map(it -> new String(it.getBody(), UTF_8) + "/" + it.getReconsumeTimes())
                .toList();
    }

    @Test
    void anUnacknowledgedOrderedBatchReturnsWhole() throws Exception {
        sendBacklog("unacknowledged", 3);

        assertThat(deliveries(popBatch("unacknowledged", 3, 100, null)))
                .containsExactly("m0/0", "m1/0", "m2/0");
        assertThat(deliveries(popBatch("unacknowledged", 3, 100, null)))
                .containsExactly("m0/1", "m1/1", "m2/1");
        assertThat(deliveries(popBatch("unacknowledged", 3, 100, null)))
                .containsExactly("m0/2", "m1/2", "m2/2");
    }

    @Test
    void anOrderedBatchReturnsWhenItsLastInvisibleTimeHasPassed() throws Exception {
        sendBacklog("changed", 4);
        List<MessageExt> batch = popBatch("changed", 3, LONG_MILLIS, null);
        assertThat(acknowledge(batch.get(0))).isEqualTo(AckStatus.OK);

        assertThat(change(batch.get(1), 1)).isEqualTo(AckStatus.OK);
        assertThat(pop("changed", true, 0).getPopStatus()).isEqualTo(PopStatus.POLLING_NOT_FOUND);
        assertThat(change(batch.get(2), 100)).isEqualTo(AckStatus.OK);

        assertThat(deliveries(popBatch("changed", 3, LONG_MILLIS, null)))
                .containsExactly("m1/1", "m2/1", "m3/0");
    }

    @Test
    void aRepeatedAttemptIdReturnsTheSameMessages() throws Exception {
        sendBacklog("repeated", 3);
        assertThat(deliveries(popBatch("repeated", 2, LONG_MILLIS, "a")))
                .containsExactly("m0/0", "m1/0");
        assertThat(pop("repeated", true, 0).getPopStatus()).isEqualTo(PopStatus.POLLING_NOT_FOUND);

        List<MessageExt> again = popBatch("repeated", 3, LONG_MILLIS, "a");
        assertThat(deliveries(again)).containsExactly("m0/0", "m1/0");

        assertThat(acknowledge(again.get(0))).isEqualTo(AckStatus.OK);
        assertThat(deliveries(popBatch("repeated", 3, LONG_MILLIS, "a"))).containsExactly("m1/0");
        assertThat(acknowledge(again.get(1))).isEqualTo(AckStatus.OK);
        assertThat(deliveries(popBatch("repeated", 3, LONG_MILLIS, "a"))).containsExactly("m2/0");
    }

    @Test
    void aRepeatedAttemptKeepsTheOrderIfItCannotGetTheSameMessages() throws Exception {
        sendBacklog("partly", 2);
        List<MessageExt> batch = popBatch("partly", 2, LONG_MILLIS, "a");
        assertThat(change(batch.getFirst(), 0)).isEqualTo(AckStatus.OK);

        assertThat(deliveries(popBatch("partly", 2, LONG_MILLIS, "a")))
                .containsExactly("m0/1", "m1/0");
        assertThat(deliveries(popBatch("partly", 1, LONG_MILLIS, "a"))).containsExactly("m0/1");
    }

    @Test
    void makingAGroupFifoRepeatsNothing() throws Exception {
        sendWithKeys("switched");
        var consumer = bed.simple("switching", "switched");
        var both = GrpcClients.receive(consumer, 2);
        consumer.ack(both.getLast());
        bed.group("switching", true, 16);
        assertThat(GrpcClients.only(consumer, 0)).isEmpty();
        consumer.ack(both.getFirst());
        assertThat(bed.lag("switching", "switched")).isZero();
    }

    @Test
    void aConsumerWaitsForADeletedTopicWithoutCreatingIt() throws Exception {
        bed.topic("deleted", 1, "NORMAL");
        bed.admin().deleteTopicInBroker(Set.of(broker()), "deleted");
        var consumer = bed.simple("patient", "deleted");
        assertThat(GrpcClients.only(consumer, 0)).isEmpty();
        assertThat(bed.admin().fetchAllTopicList().getTopicList()).doesNotContain("deleted");
        send("deleted", "a", 1);
        assertThat(GrpcClients.only(consumer, 1)).containsExactly("a0");
    }

    @Test
    void grpcProducersUseOnlyTheWriteQueues() throws Exception {
        bed.admin().createAndUpdateTopicConfig(broker(), new TopicConfig("narrow", 4, 1));
        var sender = bed.producer(bed.configuration());
        for (int i = 0; i < 4; i++) {
            sender.send(GrpcClients.message("narrow", "x").build());
            sender.send(GrpcClients.message("narrow", "x").setMessageGroup("g" + i).build());
        }
        assertThat(bed.admin().examineTopicStats("narrow").getOffsetTable().values())
                .map(it -> it.getMaxOffset())
                .containsExactlyInAnyOrder(8L, 0L, 0L, 0L);
    }

    @Test
    void theLogWarnsOfDifferencesThatClientsCannotSee() throws Exception {
        try (var log = new LoggedWarnings()) {
            sendWithKeys("warned");
            bed.group("warned", false, 0);
            var like = new FilterExpression("KEYS LIKE '%d'", FilterExpressionType.SQL92);
            var consumer = bed.simple(bed.configuration(), "warned", "warned", like);
            var both = GrpcClients.receive(consumer, 2);
            consumer.ack(both.getLast());
            log.await("group 'default/warned' uses LIKE");
            try (var wire = new WireClient(bed.broker.port("rocketmq"))) {
                wire.call(14, "consumerGroup=warned topic=warned queueId=0", "");
                log.await("acknowledged by POP");
                wire.call(
                        34,
                        "",
                        "{'clientID':'c','consumerDataSet':[{'groupName':'a%-%b'},"
                            + "{'groupName':'late','consumeFromWhere':'CONSUME_FROM_TIMESTAMP'}]}");
                log.await("cannot join group 'a%-%b'");
                wire.call(14, "consumerGroup=late topic=warned queueId=0", "");
                log.await("'default/late' may skip");
            }
            consumer.changeInvisibleDuration(both.getFirst(), Duration.ofMillis(1));
            log.await("exceeded retryMaxTimes");
        }
    }

    private static String group() {
        var request =
                new Administration.Request(
                        "GET", "/api/v1/groups/singles", Map.of(), "application/json", new byte[0]);
        return new String(
                bed.broker.administration().handle(request).toCompletableFuture().join().body(),
                UTF_8);
    }

    /** Each topic has its own group, so that one test's backlog does not count in another. */
    private static String groupOf(String topic) {
        return topic + "s";
    }

    private static PopResult pop(long waitMillis) throws Exception {
        return pop("single", false, waitMillis);
    }

    private static PopResult pop(String topic, boolean ordered, long waitMillis) throws Exception {
        return pop(header(topic, ordered, waitMillis));
    }

    /** Pops in order, and waits for messages. */
    private static List<MessageExt> popBatch(
            String topic, int size, long invisibleMillis, String attemptId) throws Exception {
        PopMessageRequestHeader header = header(topic, true, PATIENCE_MILLIS / 2);
        header.setMaxMsgNums(size);
        header.setInvisibleTime(invisibleMillis);
        header.setAttemptId(attemptId);
        return pop(header).getMsgFoundList();
    }

    private static PopMessageRequestHeader header(String topic, boolean ordered, long waitMillis) {
        var header = new PopMessageRequestHeader();
        header.setConsumerGroup(groupOf(topic));
        header.setTopic(topic);
        header.setQueueId(-1);
        header.setOrder(ordered);
        header.setMaxMsgNums(ordered ? 1 : 32);
        header.setInvisibleTime(LONG_MILLIS);
        header.setPollTime(waitMillis);
        return header;
    }

    private static PopResult pop(PopMessageRequestHeader header) throws Exception {
        var result = new CompletableFuture<PopResult>();
        api().popMessageAsync(
                        "mortise",
                        broker(),
                        header,
                        PATIENCE_MILLIS,
                        new PopCallback() {
                            @Override
                            public void onSuccess(PopResult popped) {
                                result.complete(popped);
                            }

                            @Override
                            public void onException(Throwable failure) {
                                result.completeExceptionally(failure);
                            }
                        });
        return result.get();
    }

    private static AckStatus acknowledge(MessageExt message) throws Exception {
        var header = new AckMessageRequestHeader();
        header.setConsumerGroup(groupOf(message.getTopic()));
        header.setTopic(message.getTopic());
        header.setQueueId(message.getQueueId());
        header.setOffset(message.getQueueOffset());
        header.setExtraInfo(message.getProperty("POP_CK"));
        var answer = new Acknowledged();
        api().ackMessageAsync(broker(), PATIENCE_MILLIS, answer, header);
        return answer.status.get();
    }

    private static AckStatus change(MessageExt message, long millis) throws Exception {
        var header = new ChangeInvisibleTimeRequestHeader();
        header.setConsumerGroup(groupOf(message.getTopic()));
        header.setTopic(message.getTopic());
        header.setQueueId(message.getQueueId());
        header.setOffset(message.getQueueOffset());
        header.setExtraInfo(message.getProperty("POP_CK"));
        header.setInvisibleTime(millis);
        var answer = new Acknowledged();
        api().changeInvisibleTimeAsync("mortise", broker(), header, PATIENCE_MILLIS, answer);
        return answer.status.get();
    }

    private static final class Acknowledged implements AckCallback {
        final CompletableFuture<AckStatus> status = new CompletableFuture<>();

        @Override
        public void onSuccess(AckResult result) {
            status.complete(result.getStatus());
        }

        @Override
        public void onException(Throwable failure) {
            status.completeExceptionally(failure);
        }
    }
}
