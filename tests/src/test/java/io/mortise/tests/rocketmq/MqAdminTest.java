// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.message;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** mqadmin's own commands. */
class MqAdminTest {
    private static @Nullable EmbeddedBroker broker;
    private static @Nullable RocketClients clients;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = PassiveEntry.start(RocketBroker.builder(data, ""));
        clients = new RocketClients(RocketBroker.address(broker));
    }

    @AfterAll
    static void stop() {
        clients.close();
        broker.close();
        clients = null;
        broker = null;
    }

    /** What it prints; {@code ADDRESS} stands for the broker's. */
    private static String mqadmin(String line) {
        return MqAdmin.run(RocketBroker.address(broker), line);
    }

    @Test
    void topicsAreCreatedChangedShownAndDeleted() throws Exception {
        assertThat(
                        mqadmin(
                                "updateTopic -c DefaultCluster -t shop%orders -r 2 -w 2 -o true -a"
                                        + " +message.type=FIFO"))
                .contains("success")
                .doesNotContain("Exception");
        assertThat(broker.broker().topics().find(TenantId.DEFAULT, "shop.orders").partitionCount())
                .isEqualTo(2);
        clients.producer().send(message("shop%orders", "one"));
        assertThat(RocketBroker.administer(broker, "GET", "/api/v1/topics/shop.orders", ""))
                .contains("\"rocketmq\":{\"topic\":\"shop%orders\"}");
        assertThat(mqadmin("topicList")).contains("shop%orders").doesNotContain("__mortise");
        assertThat(mqadmin("topicRoute -t shop%orders")).contains("\"readQueueNums\":2");
        assertThat(mqadmin("topicStatus -t shop%orders"))
                .containsPattern("mortise +[01] +0 +1 +20");
        assertThat(mqadmin("updateTopic -b ADDRESS -t shop%orders -r 3 -w 3")).contains("success");
        assertThat(mqadmin("updateTopic -b ADDRESS -t shop%orders -r 1 -w 1")).contains("success");
        assertThat(mqadmin("updateTopic -b ADDRESS -t shop_orders")).contains("success");
        assertThat(mqadmin("updateTopic -b ADDRESS -t t -a +queue.type=BatchCQ"))
                .contains("supports only the topic attribute message.type");
        assertThat(mqadmin("updateTopicPerm -c DefaultCluster -t shop%orders -p 4"))
                .contains("success");
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(wire.call(310, "a=p b=shop%orders e=0", "x").getRemark())
                    .contains("forbids sending");
            assertThat(new String(wire.call(351, "topic=shop%orders", "").getBody(), UTF_8))
                    .contains("\"message.type\":\"FIFO\"");
        }
        assertThat(mqadmin("deleteTopic -c DefaultCluster -t shop%orders"))
                .contains("success")
                .doesNotContain("Exception");
        assertThat(broker.broker().topics().find(TenantId.DEFAULT, "shop.orders")).isNull();
    }

    @Test
    @SuppressWarnings("deprecation") // the only way to a heartbeat now, and not in 30 seconds
    void groupsAreCreatedShownMovedAndDeleted() throws Exception {
        DefaultMQProducer producer = clients.producer();
        SendResult sent =
                producer.send(new Message("bills", "t", "bill-1", "first".getBytes(UTF_8)));
        assertThat(mqadmin("updateSubGroup -c DefaultCluster -g billing -r 3")).contains("success");
        assertThat(mqadmin("getConsumerConfig -g billing")).containsPattern("retryMaxTimes *= *3");
        assertThat(mqadmin("consumerConnection -g billing")).contains("not online");
        var inbox = new RocketClients.Inbox();
        DefaultMQPushConsumer consumer =
                clients.push(
                        "billing",
                        it -> {
                            it.subscribe("bills", "t");
                            it.registerMessageListener(inbox);
                        });
        assertThat(text(inbox.next())).isEqualTo("first");
        assertThat(mqadmin("consumerConnection -g billing"))
                .contains(consumer.buildMQClientId(), "JAVA", "bills", "CLUSTERING");
        assertThat(mqadmin("consumerStatus -g billing -i " + consumer.buildMQClientId()))
                .contains("#Consumer MQ Detail#");
        assertThat(mqadmin("queryMsgByKey -t bills -k bill-1")).contains(sent.getMsgId());
        assertThat(
                        mqadmin(
                                "queryMsgById -t bills -g billing -d "
                                        + consumer.buildMQClientId()
                                        + " -i "
                                        + sent.getOffsetMsgId()))
                .contains("CR_SUCCESS");
        assertThat(text(inbox.next())).isEqualTo("first");
        producer.getDefaultMQProducerImpl().getMqClientFactory().sendHeartbeatToAllBrokerWithLock();
        assertThat(mqadmin("producerConnection -g producers -t bills"))
                .contains(producer.buildMQClientId());
        assertThat(mqadmin("producer -b ADDRESS")).contains(producer.buildMQClientId());
        consumer.shutdown();

        Await.until(
                "the offset",
                () -> mqadmin("consumerProgress -g billing").contains("Consume Diff Total: 0"));
        assertThat(mqadmin("cloneGroupOffset -s billing -d audit -t bills")).contains("success");
        assertThat(mqadmin("resetOffsetByTime -g billing -t bills -s 0"))
                .doesNotContain("Exception");
        assertThat(mqadmin("consumerProgress -g billing")).contains("Consume Diff Total: 1");
        assertThat(mqadmin("consumerProgress -g audit")).contains("bills", "Consume Diff Total: 0");
        assertThat(mqadmin("statsAll -t bills")).containsPattern("bills +billing +1 ");
        assertThat(RocketBroker.administer(broker, "GET", "/api/v1/groups/billing", ""))
                .contains("Offline", "rocketmq.retry.billing");
        assertThat(mqadmin("deleteSubGroup -c DefaultCluster -g billing -r true"))
                .contains("success")
                .doesNotContain("Exception");
        assertThat(RocketBroker.administer(broker, "GET", "/api/v1/groups", ""))
                .contains("audit")
                .doesNotContain("billing");
        assertThat(broker.broker().topics().find(TenantId.DEFAULT, "rocketmq.retry.billing"))
                .isNull();
    }

    @Test
    void theBrokerIsShownAndWhatMakesNoSenseIsRefused() {
        assertThat(mqadmin("clusterList"))
                .containsPattern("DefaultCluster +mortise +0 +127.0.0.1:\\d+ +V5_5_0")
                .doesNotContain("Exception");
        assertThat(mqadmin("brokerStatus -b ADDRESS")).contains("putTps");
        assertThat(mqadmin("getBrokerConfig -b ADDRESS"))
                .containsPattern("maxMessageSize += +4194304");
        assertThat(mqadmin("updateKvConfig -s space -k key -v value")).contains("success");
        assertThat(mqadmin("deleteKvConfig -s space -k key")).contains("success");
        assertThat(mqadmin("updateBrokerConfig -b ADDRESS -k a -v b"))
                .contains("its settings are in mortise.yaml");
        assertThat(mqadmin("listUser -b ADDRESS")).contains("see 'mortise user' and 'mortise acl'");
    }
}
