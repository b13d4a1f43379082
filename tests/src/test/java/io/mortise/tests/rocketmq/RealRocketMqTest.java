// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What remoting's clients and mqadmin get from Mortise, they get from RocketMQ 5.5.0. */
@Tag("deep")
@Timeout(1800)
class RealRocketMqTest {
    private static @Nullable RealRocketMq rocketMq;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        rocketMq = RealRocketMq.start(folder);
    }

    @AfterAll
    static void stop() throws Exception {
        rocketMq.close();
        rocketMq = null;
    }

    /** Several at a time: with RocketMQ they wait for routes and rebalances. */
    @Test
    void theApplicationsOfRemotingClientsTestPass() {
        Map<String, Future<?>> runs = new LinkedHashMap<>();
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (String name : RemotingClientsTest.APPLICATIONS) {
                if (name.equals("usesBinaryHeaders")) {
                    continue; // wants answers in that form too; RocketMQ's name server uses JSON
                }
                for (Release release : Release.values()) {
                    runs.put(name + " " + release, threads.submit(() -> run(release, name)));
                }
            }
        }
        SoftAssertions.assertSoftly(
                all ->
                        runs.forEach(
                                (name, run) ->
                                        all.assertThatCode(run::get)
                                                .as(name)
                                                .doesNotThrowAnyException()));
    }

    /**
     * Up to three times: by its timing, RocketMQ may store a commit twice, or end a long poll at a
     * message that the filter passes over.
     */
    private static void run(Release release, String application) {
        for (int attempt = 1; ; attempt++) {
            try {
                release.run(
                        application,
                        rocketMq.address(),
                        application + "-" + release + "-" + attempt);
                return;
            } catch (Throwable failure) {
                if (attempt == 3) {
                    throw new AssertionError(failure);
                }
            }
        }
    }

    @Test
    void mqadminPrintsTheSame(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker =
                PassiveEntry.start(RocketBroker.builder(data, "brokerName: broker-a"))) {
            Map<String, List<String>> ours = new Session(RocketBroker.address(broker)).run();
            Map<String, List<String>> theirs = new Session(rocketMq.address()).run();
            SoftAssertions.assertSoftly(
                    all ->
                            theirs.forEach(
                                    (command, result) ->
                                            all.assertThat(ours.get(command))
                                                    .as(command)
                                                    .isNotEmpty()
                                                    .isEqualTo(result)));
        }
    }

    /** Commands, with what each printed that does not depend on time or place. */
    private static final class Session {
        private final String address;
        private final Map<String, List<String>> results = new LinkedHashMap<>();

        Session(String address) {
            this.address = address;
        }

        @SuppressWarnings("deprecation") // the only way to a heartbeat now, and not in 30 seconds
        Map<String, List<String>> run() throws Exception {
            mqadmin("updateTopic -c DefaultCluster -t bills -r 1 -w 1", "success");
            mqadmin("updateSubGroup -c DefaultCluster -g billing", "success");
            Await.until(
                    "the route",
                    () -> MqAdmin.run(address, "topicRoute -t bills").contains("queueDatas"));
            try (var clients = new RocketClients(address)) {
                DefaultMQProducer producer = clients.producer();
                SendResult sent =
                        producer.send(
                                new Message("bills", "due", "bill-1", "first".getBytes(UTF_8)));
                mqadmin("sendMessage -t bills -p second -c due -k bill-2", "broker-a +0 +SEND_OK");
                var inbox = new RocketClients.Inbox();
                DefaultMQPushConsumer consumer =
                        clients.push(
                                "billing",
                                it -> {
                                    it.subscribe("bills", "due");
                                    it.registerMessageListener(inbox);
                                });
                assertThat(inbox.texts(2)).containsExactly("first", "second");
                producer.getDefaultMQProducerImpl()
                        .getMqClientFactory()
                        .sendHeartbeatToAllBrokerWithLock();
                mqadmin("producerConnection -g producers -t bills", "JAVA +V\\w+");
                mqadmin(
                        "consumerConnection -g billing",
                        "JAVA +V\\w+|bills +due|(?m)^(Consume|Message)\\w+: .*");
                mqadmin(
                        "consumerStatus -g billing -i " + consumer.buildMQClientId(),
                        "(?m)^#Consumer [\\w ]+#");
                consumer.shutdown();
                messages(sent);
            }
            offsets();
            mqadmin("clusterList", "DefaultCluster +broker-a +0 ");
            mqadmin("topicClusterList -t bills", "DefaultCluster");
            mqadmin("allocateMQ -t bills -i 10.0.0.1", "\"queueId\":\\d");
            mqadmin("updateTopicPerm -c DefaultCluster -t bills -p 4", "from 6 to 4");
            mqadmin("updateKvConfig -s space -k key -v value", "success");
            mqadmin("deleteKvConfig -s space -k key", "success");
            mqadmin(
                    "deleteSubGroup -c DefaultCluster -g billing",
                    "delete subscription group \\S+");
            return results;
        }

        private void messages(SendResult sent) {
            String fields = "(?m)^(Topic|Tags|Keys|Queue ID|Queue Offset|Reconsume Times): .*";
            mqadmin("queryMsgById -t bills -i " + sent.getOffsetMsgId(), fields);
            mqadmin("queryMsgByUniqueKey -t bills -i " + sent.getMsgId(), fields);
            mqadmin("queryMsgByOffset -t bills -b broker-a -i 0 -o 1", fields);
            mqadmin("printMsgByQueue -t bills -a broker-a -i 0 -p true -d true", "BODY: \\w+");
            mqadmin("consumeMessage -t bills -b broker-a -i 0 -o 1", "BODY: \\w+");
        }

        private void offsets() {
            Await.until(
                    "the offset",
                    () ->
                            MqAdmin.run(address, "consumerProgress -g billing")
                                    .contains("Diff Total: 0"));
            mqadmin("updateSubGroup -c DefaultCluster -g audit", "success");
            mqadmin("cloneGroupOffset -s billing -d audit -t bills", "success");
            mqadmin("resetOffsetByTime -g billing -t bills -s 0", "(?m)^broker-a +0 +\\d+");
            mqadmin("consumerProgress -g billing", "Diff Total: \\d+");
            mqadmin("statsAll -t bills", "bills +billing +\\d+");
            mqadmin("skipAccumulatedMessage -g billing -t bills", "(?m)^broker-a +0 +\\d+");
            mqadmin("consumerProgress -g billing -t bills", "Diff Total: \\d+");
        }

        private void mqadmin(String command, String pattern) {
            String printed = MqAdmin.run(address, command);
            results.put(
                    results.size() + " " + command.split(" ", 2)[0],
                    Pattern.compile(pattern + "|\\w*Exception")
                            .matcher(printed)
                            .results()
                            .map(MatchResult::group)
                            .sorted()
                            .toList());
        }
    }
}
