// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.TIMEOUT_MILLIS;
import static io.mortise.tests.rocketmq.RocketClients.message;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

/** Situations in which users of RocketMQ have reported faults. */
class ReportedFaultsTest {
    private static @Nullable EmbeddedBroker broker;
    private static @Nullable RocketClients clients;
    private static @Nullable DefaultMQProducer producer;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        RocketBroker.builder(
                                data,
                                "transactionTimeOut: 50, transactionCheckInterval: 50,"
                                        + " transactionCheckMax: 10000"));
        clients = new RocketClients(RocketBroker.address(broker));
        producer = clients.producer();
    }

    @AfterAll
    static void stop() {
        clients.close();
        broker.close();
        producer = null;
        clients = null;
        broker = null;
    }

    private static String mqadmin(String line) {
        return MqAdmin.run(RocketBroker.address(broker), line);
    }

    private static WireClient wire() throws Exception {
        return new WireClient(broker.port("rocketmq"));
    }

    /** Creates a topic of one queue. */
    private static MessageQueue queue(String topic) throws Exception {
        try (WireClient wire = wire()) {
            wire.call(
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    "readQueueNums=1 writeQueueNums=1 perm=6 topic=" + topic,
                    "");
        }
        return new MessageQueue(topic, "mortise", 0);
    }

    private static void heartbeat(WireClient wire, String clientId, String group) throws Exception {
        assertThat(
                        wire.call(
                                        RequestCode.HEART_BEAT,
                                        "",
                                        "{'clientID':'%s','consumerDataSet':[{'groupName':'%s','consumeType':'PUSH','messageModel':'Clustering','subscriptionDataSet':[]}]}"
                                                .formatted(clientId, group))
                                .getCode())
                .isZero();
    }

    @Test
    void aResetByTimeFindsTheFirstOfABatchOrTheEnd() throws Exception {
        queue("times");
        producer.send(List.of(message("times", "a"), message("times", "b"), message("times", "c")));
        long stored = clients.read("timed", "times").next().getStoreTimestamp();

        assertThat(mqadmin("resetOffsetByTime -g timed -t times -s " + stored))
                .containsPattern("mortise +0 +0\\s");
        assertThat(mqadmin("resetOffsetByTime -g timed -t times -s " + (stored + 1)))
                .containsPattern("mortise +0 +3\\s");
    }

    @Test
    void aResetMovesALitePullConsumerThatRuns() throws Exception {
        queue("lite");
        producer.send(message("lite", "a"));
        DefaultLitePullConsumer consumer =
                clients.litePull("lite", it -> it.subscribe("lite", "*"));
        assertThat(consumer.poll(TIMEOUT_MILLIS))
                .extracting(RocketClients::text)
                .containsExactly("a");

        mqadmin("resetOffsetByTime -g lite -t lite -s 0");
        producer.send(message("lite", "b"));
        assertThat(consumer.poll(TIMEOUT_MILLIS)).extracting(RocketClients::text).startsWith("a");
    }

    @Test
    void aResetReachesEveryConsumerThatBroadcastsOnce() throws Exception {
        queue("all");
        producer.send(message("all", "a"));
        String pull = "consumerGroup=all topic=all queueId=0 queueOffset=1 maxMsgNums=1 sysFlag=0";
        try (WireClient one = wire();
                WireClient other = wire()) {
            broadcast(one, "all");
            broadcast(other, "all");
            mqadmin("resetOffsetByTime -g all -t all -s 0");

            for (WireClient each : List.of(one, other)) {
                assertThat(each.call(RequestCode.PULL_MESSAGE, pull, "").getExtFields())
                        .containsEntry("nextBeginOffset", "0");
                assertThat(each.call(RequestCode.PULL_MESSAGE, pull, "").getExtFields())
                        .containsEntry("nextBeginOffset", "1");
            }
        }
    }

    private static void broadcast(WireClient wire, String group) throws Exception {
        wire.call(
                RequestCode.HEART_BEAT,
                "",
                "{'clientID':'a','consumerDataSet':[{'groupName':'%s','messageModel':'BROADCASTING'}]}"
                        .formatted(group));
    }

    @Test
    void aReplyReachesAProducerBeforeItsFirstHeartbeat() throws Exception {
        queue("asked");
        String asker = " i=REPLY_TO_CLIENT\1asker\2";
        try (WireClient requester = wire();
                WireClient responder = wire()) {
            requester.call(RequestCode.SEND_MESSAGE_V2, "a=askers b=asked e=0" + asker, "question");
            responder.call(
                    RequestCode.SEND_MESSAGE_V2, "a=askers b=asked e=0" + asker, "passed on");
            responder.write(
                    WireClient.request(
                                    RequestCode.SEND_REPLY_MESSAGE_V2,
                                    "a=askers b=DefaultCluster_REPLY_TOPIC e=0" + asker,
                                    "answer")
                            .encode()
                            .array());

            assertThat(requester.read().getBody()).asString(UTF_8).isEqualTo("answer");
        }
    }

    @Test
    void aResetThatNobodyHeardOfGoesWithItsGroup() throws Exception {
        queue("unheard");
        producer.send(message("unheard", "a"));
        String queue = "consumerGroup=unheard topic=unheard queueId=0";
        try (WireClient wire = wire()) {
            heartbeat(wire, "a", "unheard");
            wire.call(
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                    "group=unheard topic=unheard timestamp=0",
                    "");
            wire.call(
                    RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName=unheard cleanOffset=true", "");

            wire.call(RequestCode.UPDATE_CONSUMER_OFFSET, queue + " commitOffset=1", "");
            assertThat(wire.call(RequestCode.QUERY_CONSUMER_OFFSET, queue, "").getExtFields())
                    .containsEntry("offset", "1");
            assertThat(
                            wire.call(
                                            RequestCode.PULL_MESSAGE,
                                            queue + " queueOffset=1 maxMsgNums=1 sysFlag=0",
                                            "")
                                    .getCode())
                    .isEqualTo(ResponseCode.PULL_NOT_FOUND);
        }
    }

    @Test
    void aGroupWithoutARetryTopicAndAnOldGoClientAreShown() throws Exception {
        queue("plain");
        producer.send(message("plain", "a"));
        try (WireClient wire = wire()) {
            heartbeat(wire, "go@1", "plain");
            wire.call(
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    "consumerGroup=plain topic=plain queueId=0 commitOffset=0",
                    "");

            assertThat(mqadmin("consumerProgress -g plain")).contains("Diff Total: 1");
            assertThat(mqadmin("consumerConnection -g plain"))
                    .contains("go@1")
                    .doesNotContain("Exception");
        }
    }

    @Test
    void aMessageThatWasSentTwiceIsFoundTwice() throws Exception {
        queue("twice");
        Message message = message("twice", "a");
        String id = producer.send(message).getMsgId();
        assertThat(producer.send(message).getMsgId()).isEqualTo(id);

        assertThat(mqadmin("queryMsgByUniqueKey -a -t twice -i " + id))
                .containsPattern("Queue Offset: +0")
                .containsPattern("Queue Offset: +1");
    }

    @Test
    void aSelectorThatIsNotKnownYetLetsNothingThrough() throws Exception {
        queue("selected");
        producer.send(message("selected", "a"));
        try (WireClient wire = wire()) {
            String pull =
                    "consumerGroup=selected topic=selected queueId=0 queueOffset=0 maxMsgNums=1"
                            + " sysFlag=0 expressionType=SQL92";
            assertThat(wire.call(RequestCode.PULL_MESSAGE, pull, "").getCode())
                    .isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
        }
    }

    @Test
    @SuppressWarnings("deprecation") // the namespaces of 4.x
    void aSlowTransactionInANamespaceIsCheckedAndCommittedOnce() throws Exception {
        MessageQueue queue = queue("live%slow");
        List<MessageExt> checks = new CopyOnWriteArrayList<>();
        var slow = new TransactionMQProducer("slow");
        slow.setNamespace("live");
        slow.setTransactionListener(
                RocketClients.listener(
                        _ -> {
                            Await.until("three checks", () -> checks.size() >= 3);
                            return LocalTransactionState.COMMIT_MESSAGE;
                        },
                        it -> {
                            checks.add(it);
                            return LocalTransactionState.UNKNOW;
                        }));
        clients.start(slow, _ -> {}).sendMessageInTransaction(message("slow", "a"), null);

        assertThat(text(clients.read("slow", "live%slow").next())).isEqualTo("a");
        assertThat(checks).extracting(MessageExt::getTopic).containsOnly("slow");
        assertThat(producer.maxOffset(queue)).isEqualTo(1);
    }

    @Test
    void checksGetPastAProducerOfTheGroupThatKnowsNothing() throws Exception {
        queue("shared");
        try (WireClient other = wire()) {
            other.call(
                    RequestCode.HEART_BEAT,
                    "",
                    "{'clientID':'other','producerDataSet':[{'groupName':'shared'}]}");
            TransactionMQProducer own =
                    clients.transactional(
                            "shared",
                            _ -> LocalTransactionState.UNKNOW,
                            _ -> LocalTransactionState.COMMIT_MESSAGE);
            own.sendMessageInTransaction(message("shared", "a"), null);
            own.sendMessageInTransaction(message("shared", "b"), null);

            assertThat(clients.read("shared", "shared").texts(2))
                    .containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    void twoConsumersOfOneClientIdAreWarnedOf() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("io.mortise.protocol.rocketmq.session.Clients");
        log.setFilter(it -> !warnings.add(it.getMessage()));
        try (WireClient one = wire();
                WireClient other = wire()) {
            heartbeat(one, "172.17.0.1@DEFAULT", "twins");
            heartbeat(other, "172.17.0.1@DEFAULT", "twins");
            heartbeat(other, "172.17.0.1@DEFAULT", "twins");

            assertThat(warnings).singleElement().asString().contains("'twins'", "instanceName");
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    @Timeout(600)
    @Tag("deep")
    void aConsumerThatHeartbeatsNameNoMoreLeavesItsGroup() throws Exception {
        try (WireClient shared = wire()) {
            heartbeat(shared, "a", "stopped");
            int code;
            do {
                heartbeat(shared, "a", "running");
                TimeUnit.SECONDS.sleep(5);
                code =
                        shared.call(
                                        RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                        "consumerGroup=stopped",
                                        "")
                                .getCode();
            } while (code == ResponseCode.SUCCESS);

            assertThat(
                            new String(
                                    shared.call(
                                                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                                    "consumerGroup=running",
                                                    "")
                                            .getBody(),
                                    UTF_8))
                    .contains("\"a\"");
        }
    }
}
