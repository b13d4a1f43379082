// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.TIMEOUT_MILLIS;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.RocketClients.Inbox;

import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullCallback;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.SerializeType;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * What applications do with a remoting client, in the calls that 4.x and 5.x share; see {@link
 * Release}.
 */
@SuppressWarnings("deprecation") // what 5.x deprecates is what applications of 4.x use
public final class Applications implements AutoCloseable {
    private final String address;
    private final RocketClients clients;

    /** Of the topic, and of the group. */
    private final String name;

    public Applications(String address, String name) {
        this.address = address;
        this.clients = new RocketClients(address);
        this.name = name;
    }

    private Message message(String body) {
        return RocketClients.message(name, body);
    }

    private Message tagged(String tag) {
        return new Message(name, tag, tag.getBytes(UTF_8));
    }

    /** Creates the topic, and gives its first queue. */
    private MessageQueue begin(DefaultMQProducer producer) throws Exception {
        SendResult sent = producer.send(message("first"));
        return new MessageQueue(name, sent.getMessageQueue().getBrokerName(), 0);
    }

    public void sendsInEveryForm() throws Exception {
        DefaultMQProducer producer = clients.producer();
        var full = new Message(name, "TagA", "k1 k2", 7, "sync".getBytes(UTF_8), true);
        full.putUserProperty("m.q", "gr\u00fc\u00df \"dich\"");
        SendResult sent = producer.send(full);
        assertThat(sent.getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        Inbox inbox = clients.read(name, name);
        MessageExt got = inbox.next();
        assertThat(got.getMsgId()).isEqualTo(sent.getMsgId());
        assertThat(got.getQueueId()).isEqualTo(sent.getMessageQueue().getQueueId());
        assertThat(got.getFlag()).isEqualTo(7);
        assertThat(got.getBodyCRC()).isEqualTo(UtilAll.crc32(got.getBody()));
        assertThat(got.getBornHostString()).isEqualTo("127.0.0.1");
        assertThat(got.getProperties())
                .containsEntry("TAGS", "TagA")
                .containsEntry("KEYS", "k1 k2")
                .containsEntry("m.q", "gr\u00fc\u00df \"dich\"");

        producer.sendOneway(message("one-way"));
        var answered = new CompletableFuture<SendResult>();
        producer.send(
                message("async"),
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        answered.complete(result);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        answered.completeExceptionally(failure);
                    }
                });
        assertThat(answered.get().getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        assertThat(
                        producer.send(List.of(message("b1"), message("b2")))
                                .getOffsetMsgId()
                                .split(",", -1))
                .hasSize(2);
        String compressed = "large ".repeat(600_000);
        producer.send(message(compressed));
        assertThat(inbox.texts(5))
                .containsExactlyInAnyOrder("one-way", "async", "b1", "b2", compressed);
    }

    public void usesBinaryHeaders() throws Exception {
        var binary =
                new RPCHook() {
                    @Override
                    public void doBeforeRequest(String remote, RemotingCommand request) {
                        request.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
                    }

                    @Override
                    public void doAfterResponse(
                            String remote, RemotingCommand request, RemotingCommand response) {
                        assertThat(response.getSerializeTypeCurrentRPC())
                                .isEqualTo(SerializeType.ROCKETMQ);
                    }
                };
        try (var own = new RocketClients(address, binary)) {
            own.producer().send(tagged("\u4e2d\u6587"));
            assertThat(own.read(name, name).next().getTags()).isEqualTo("\u4e2d\u6587");
        }
    }

    public void usesTls() throws Exception {
        DefaultMQProducer producer =
                clients.start(new DefaultMQProducer("p"), it -> it.setUseTLS(true));
        // A send waits a fixed 3 s for the client's periodic route update, which includes the first
        // handshake of this JVM. This request has a timeout of its own.
        var request =
                RemotingCommand.createRequestCommand(RequestCode.GET_BROKER_CLUSTER_INFO, null);
        producer.getDefaultMQProducerImpl()
                .getMqClientFactory()
                .getMQClientAPIImpl()
                .getRemotingClient()
                .invokeSync(null, request, TIMEOUT_MILLIS);
        SendResult sent = producer.send(message("encrypted"));
        assertThat(clients.read(name, name).next().getMsgId()).isEqualTo(sent.getMsgId());
    }

    /** The default of old 4.x clients and of rocketmq-dashboard. */
    public void usesTheVipPort() throws Exception {
        SendResult sent =
                clients.start(new DefaultMQProducer("p"), it -> it.setVipChannelEnabled(true))
                        .send(message("vip"));
        assertThat(clients.read(name, name).next().getMsgId()).isEqualTo(sent.getMsgId());
    }

    public void keepsSimilarNamesApart() throws Exception {
        DefaultMQProducer producer = clients.producer();
        for (String similar : List.of("dev_" + name, "dev%" + name)) {
            producer.send(RocketClients.message(similar, similar));
            assertThat(clients.read(similar, similar).texts(1)).containsExactly(similar);
        }
    }

    public void filters() throws Exception {
        DefaultMQProducer producer = clients.producer();
        MessageQueue queue = begin(producer);
        // "Aa" and "BB" have one hash code.
        List<String> tags = List.of("BB", "Aa", "x_1", "xy1", "last");
        for (int i = 0; i < tags.size(); i++) {
            Message message = tagged(tags.get(i));
            message.putUserProperty("n", Integer.toString(i));
            producer.send(message, queue);
        }
        assertThat(selected("-tag", MessageSelector.byTag("Aa || last")).texts(2))
                .containsExactly("Aa", "last");
        assertThat(
                        selected(
                                        "-sql",
                                        MessageSelector.bySql(
                                                "n BETWEEN 1 AND 3 AND TAGS STARTSWITH 'x_' OR TAGS"
                                                        + " IN ('last')"))
                                .texts(2))
                .containsExactly("x_1", "last");
        assertThatThrownBy(() -> selected("-wrong", MessageSelector.bySql("n >")))
                .hasMessageContaining("CODE: 23 ");
    }

    private Inbox selected(String suffix, MessageSelector selector) throws Exception {
        var inbox = new Inbox();
        clients.push(
                name + suffix,
                it -> {
                    it.subscribe(name, selector);
                    it.registerMessageListener(inbox);
                });
        return inbox;
    }

    public void pullsAndWaits() throws Exception {
        DefaultMQProducer producer = clients.producer();
        MessageQueue queue = begin(producer);
        var consumer = new DefaultMQPullConsumer(name);
        consumer.setNamesrvAddr(address);
        consumer.setInstanceName(name);
        consumer.start();
        try {
            long end = consumer.maxOffset(queue);
            assertThat(consumer.pull(queue, "*", end, 32).getPullStatus())
                    .isEqualTo(PullStatus.NO_NEW_MSG);
            assertThat(consumer.pull(queue, "*", end + 9, 32).getPullStatus())
                    .isEqualTo(PullStatus.OFFSET_ILLEGAL);
            var waiting = new CompletableFuture<PullResult>();
            consumer.pullBlockIfNotFound(
                    queue,
                    "wanted",
                    end,
                    32,
                    new PullCallback() {
                        @Override
                        public void onSuccess(PullResult result) {
                            waiting.complete(result);
                        }

                        @Override
                        public void onException(Throwable failure) {
                            waiting.completeExceptionally(failure);
                        }
                    });
            // Once a later pull is answered, that one waits.
            assertThat(consumer.pull(queue, "*", end, 32).getPullStatus())
                    .isEqualTo(PullStatus.NO_NEW_MSG);
            producer.send(tagged("other"), queue);
            producer.send(tagged("wanted"), queue);
            assertThat(waiting.get().getMsgFoundList())
                    .extracting(RocketClients::text)
                    .containsExactly("wanted");
            assertThat(waiting.get().getNextBeginOffset()).isEqualTo(end + 2);
            assertThat(consumer.pull(queue, "*", end, 1).getMsgFoundList()).hasSize(1);
            assertThat(consumer.pull(queue, "none", end, 32).getPullStatus())
                    .isEqualTo(PullStatus.NO_MATCHED_MSG);
            assertThat(consumer.searchOffset(queue, 0)).isEqualTo(consumer.minOffset(queue));
            assertThat(consumer.searchOffset(queue, Long.MAX_VALUE)).isEqualTo(end + 2);
            assertThat(consumer.earliestMsgStoreTime(queue)).isPositive();
        } finally {
            consumer.shutdown();
        }
    }

    public void pullsLitely() throws Exception {
        DefaultMQProducer producer = clients.producer();
        MessageQueue queue = begin(producer);
        long from = producer.send(message("a"), queue).getQueueOffset();
        producer.send(message("b"), queue);
        DefaultLitePullConsumer consumer = clients.litePull(name, it -> it.setAutoCommit(false));
        consumer.assign(List.of(queue));
        assertThat(consumer.poll(TIMEOUT_MILLIS))
                .extracting(RocketClients::text)
                .endsWith("a", "b");
        consumer.commitSync();
        consumer.shutdown();
        assertThat(clients.litePull(name, _ -> {}).committed(queue)).isEqualTo(from + 2);
    }

    public void rebalances() throws Exception {
        DefaultMQProducer producer = clients.producer();
        begin(producer);
        var inbox = new Inbox();
        RocketClients.Setup<DefaultMQPushConsumer> setup =
                it -> {
                    it.subscribe(name, "*");
                    it.registerMessageListener(inbox);
                };
        DefaultMQPushConsumer one = clients.push(name, setup);
        DefaultMQPushConsumer other = clients.push(name, setup);
        Await.until("two queues each", () -> queues(one).size() == 2 && queues(other).size() == 2);
        assertThat(queues(one)).doesNotContainAnyElementsOf(queues(other));
        other.shutdown();
        Await.until("all queues", () -> queues(one).size() == 4);
    }

    private List<MessageQueue> queues(DefaultMQPushConsumer consumer) {
        return consumer
                .getDefaultMQPushConsumerImpl()
                .getRebalanceImpl()
                .getProcessQueueTable()
                .keySet()
                .stream()
                .filter(it -> it.getTopic().equals(name))
                .toList();
    }

    public void broadcasts() throws Exception {
        clients.producer().send(message("for all"));
        // The releases have the model in different packages.
        Method setter =
                Stream.of(DefaultMQPushConsumer.class.getMethods())
                        .filter(it -> it.getName().equals("setMessageModel"))
                        .findAny()
                        .orElseThrow();
        Object broadcasting = setter.getParameterTypes()[0].getField("BROADCASTING").get(null);
        for (int i = 0; i < 2; i++) {
            var inbox = new Inbox();
            clients.push(
                    name,
                    it -> {
                        setter.invoke(it, broadcasting);
                        it.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
                        it.subscribe(name, "*");
                        it.registerMessageListener(inbox);
                    });
            assertThat(inbox.texts(1)).containsExactly("for all");
        }
    }

    public void retriesThenGivesUp() throws Exception {
        SendResult sent = clients.producer().send(tagged("poison"));
        List<String> attempts = new CopyOnWriteArrayList<>();
        clients.push(
                name,
                it -> {
                    it.setMaxReconsumeTimes(2);
                    it.subscribe(name, "poison");
                    it.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (got, _) -> {
                                        attempts.add(
                                                got.getFirst().getTopic()
                                                        + " "
                                                        + got.getFirst().getReconsumeTimes());
                                        return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                                    });
                });
        MessageExt dead = deadLetter();
        assertThat(attempts).containsExactly(name + " 0", name + " 1", name + " 2");
        assertThat(dead.getMsgId()).isEqualTo(sent.getMsgId());
        assertThat(dead.getProperties())
                .containsEntry("RETRY_TOPIC", name)
                .containsEntry("ORIGIN_MESSAGE_ID", sent.getOffsetMsgId());
    }

    private MessageExt deadLetter() throws Exception {
        DefaultLitePullConsumer asking = clients.litePull(name + "-asking", _ -> {});
        Await.until(
                "a dead-letter topic",
                () -> {
                    try {
                        return !asking.fetchMessageQueues("%DLQ%" + name).isEmpty();
                    } catch (MQClientException notYet) {
                        return false;
                    }
                });
        return clients.read(name + "-dead", "%DLQ%" + name).next();
    }

    public void consumesInOrder() throws Exception {
        DefaultMQProducer producer = clients.producer();
        MessageQueue queue = begin(producer);
        for (String tag : List.of("1", "poison", "2")) {
            producer.send(tagged(tag), queue);
        }
        List<String> seen = new CopyOnWriteArrayList<>();
        clients.push(
                name,
                it -> {
                    it.setMaxReconsumeTimes(1);
                    it.setSuspendCurrentQueueTimeMillis(10);
                    it.subscribe(name, "1 || poison || 2");
                    it.registerMessageListener(
                            (MessageListenerOrderly)
                                    (got, _) -> {
                                        seen.add(text(got.getFirst()));
                                        return seen.getLast().equals("poison")
                                                ? ConsumeOrderlyStatus
                                                        .SUSPEND_CURRENT_QUEUE_A_MOMENT
                                                : ConsumeOrderlyStatus.SUCCESS;
                                    });
                });
        Await.until("the last message", () -> seen.contains("2"));
        assertThat(seen).containsExactly("1", "poison", "poison", "2");
        assertThat(text(deadLetter())).isEqualTo("poison");
    }

    public void delays() throws Exception {
        DefaultMQProducer producer = clients.producer();
        MessageQueue queue = begin(producer);
        Message delayed = message("delayed");
        delayed.setDelayTimeLevel(1);
        producer.send(delayed, queue);
        Inbox inbox = clients.read(name, name);
        MessageExt got = inbox.next();
        got = text(got).equals("first") ? inbox.next() : got;
        assertThat(got.getStoreTimestamp() - got.getBornTimestamp()).isGreaterThanOrEqualTo(1000);
        assertThat(got.getTopic() + got.getQueueId()).isEqualTo(name + 0);
    }

    public void transacts() throws Exception {
        List<String> checked = new CopyOnWriteArrayList<>();
        TransactionMQProducer producer =
                clients.transactional(
                        name,
                        it -> state(text(it).split(" ", -1)[0]),
                        it -> {
                            checked.add(text(it));
                            return Integer.parseInt(it.getProperty("TRANSACTION_CHECK_TIMES")) < 2
                                    ? LocalTransactionState.UNKNOW
                                    : state(text(it).split(" ", -1)[1]);
                        });
        for (String plan : List.of("no no", "? no", "yes yes", "? yes")) {
            assertThat(producer.sendMessageInTransaction(message(plan), null).getSendStatus())
                    .isEqualTo(SendStatus.SEND_OK);
        }
        assertThat(clients.read(name, name).texts(2)).containsExactlyInAnyOrder("yes yes", "? yes");
        Await.until("two checks", () -> Collections.frequency(checked, "? no") >= 2);
        long stored = 0;
        for (MessageQueue queue : producer.fetchPublishMessageQueues(name)) {
            stored += producer.maxOffset(queue);
        }
        assertThat(stored).isEqualTo(2);
    }

    private static LocalTransactionState state(String word) {
        return switch (word) {
            case "yes" -> LocalTransactionState.COMMIT_MESSAGE;
            case "no" -> LocalTransactionState.ROLLBACK_MESSAGE;
            default -> LocalTransactionState.UNKNOW;
        };
    }

    public void requestsAndReplies() throws Exception {
        DefaultMQProducer responder = clients.producer();
        begin(responder);
        clients.push(
                name,
                it -> {
                    it.subscribe(name, "question");
                    it.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (got, _) -> {
                                        try {
                                            responder.send(
                                                    MessageUtil.createReplyMessage(
                                                            got.getFirst(),
                                                            "answer".getBytes(UTF_8)));
                                        } catch (Exception e) {
                                            throw new IllegalStateException(e);
                                        }
                                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                                    });
                });
        assertThat(text(clients.producer().request(tagged("question"), TIMEOUT_MILLIS)))
                .isEqualTo("answer");
    }

    public void queries() throws Exception {
        DefaultMQProducer producer = clients.producer();
        SendResult sent =
                producer.send(new Message(name, "t", "order-1 customer-9", "one".getBytes(UTF_8)));
        producer.send(new Message(name, "t", "order-11 customer-9", "two".getBytes(UTF_8)));
        assertThat(text(producer.viewMessage(name, sent.getOffsetMsgId()))).isEqualTo("one");
        assertThat(text(producer.viewMessage(name, sent.getMsgId()))).isEqualTo("one");
        assertThat(producer.queryMessage(name, "order-1", 9, 0, Long.MAX_VALUE).getMessageList())
                .extracting(RocketClients::text)
                .containsExactly("one");
        assertThat(producer.queryMessage(name, "customer-9", 9, 0, Long.MAX_VALUE).getMessageList())
                .hasSize(2);
        assertThatThrownBy(() -> producer.queryMessage(name, "order-1", 9, 0, 1))
                .hasMessageContaining("no message");
    }

    public void keepsNamespacesApart() throws Exception {
        clients.start(new DefaultMQProducer("p"), it -> it.setNamespace("test"))
                .send(message("test"));
        clients.start(new DefaultMQProducer("p"), it -> it.setNamespace("live"))
                .send(message("live"));
        List<String> seen = new CopyOnWriteArrayList<>();
        clients.push(
                name,
                it -> {
                    it.setNamespace("live");
                    it.subscribe(name, "*");
                    it.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (got, _) -> {
                                        seen.add(
                                                got.getFirst().getTopic()
                                                        + " "
                                                        + text(got.getFirst()));
                                        return seen.size() == 1
                                                ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                                                : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                                    });
                });
        Await.until("a retry", () -> seen.size() == 2);
        assertThat(seen).containsOnly(name + " live");
    }

    public void traces() throws Exception {
        String traceTopic = name + "-trace";
        clients.producer().send(RocketClients.message(traceTopic, "first"));
        DefaultMQProducer producer =
                clients.start(new DefaultMQProducer(name, true, traceTopic), _ -> {});
        String id = producer.send(message("traced")).getMsgId();
        for (int i = 0; i < 9; i++) {
            producer.send(message("more")); // 5.x sends traces by tens, or else after 5 s
        }
        Inbox inbox = clients.read(name, traceTopic);
        String trace;
        do {
            trace = text(inbox.next());
        } while (!trace.contains(id));
        assertThat(trace).startsWith("Pub");
    }

    /**
     * Against a broker whose user {@code ann} may do everything with topics and groups {@code
     * signs...}.
     */
    public void signs() throws Exception {
        try (var ann = new RocketClients(address, RocketClients.signing("ann", "ann-secret"))) {
            DefaultMQProducer producer = ann.producer();
            String id =
                    producer.send(new Message(name, "t", "k", "signed".getBytes(UTF_8))).getMsgId();
            assertThat(ann.read(name, name).texts(1)).containsExactly("signed");
            assertThat(text(producer.viewMessage(name, id))).isEqualTo("signed");
            assertThat(producer.queryMessage(name, "k", 1, 0, Long.MAX_VALUE).getMessageList())
                    .hasSize(1);
            assertThatThrownBy(() -> producer.send(RocketClients.message("other", "x")))
                    .hasStackTraceContaining("user 'ann' has no permission to write topic 'other'");
        }
        assertThatThrownBy(() -> clients.producer().send(message("x")))
                .hasStackTraceContaining("No accessKey is configured");
    }

    @Override
    public void close() {
        clients.close();
    }
}
