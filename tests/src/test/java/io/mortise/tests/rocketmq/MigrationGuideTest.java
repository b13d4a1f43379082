// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.message;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;

import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A trading desk moves from RocketMQ 5.5.0 to Mortise, with the settings and commands of
 * docs/migrating-from-rocketmq.md as they stand there.
 */
@Tag("deep")
@Timeout(900)
class MigrationGuideTest {
    private static final int ACCOUNTS = 4;
    private static final int ORDERS = 100;

    private final List<Integer> booked = new CopyOnWriteArrayList<>();
    private final List<String> settled = new CopyOnWriteArrayList<>();
    private volatile boolean switched;

    @Test
    void nothingIsLostDoubledOrOutOfOrder(@TempDir Path folder) throws Exception {
        try (var old = RealRocketMq.start(folder);
                var before = new RocketClients(old.address())) {
            String guide =
                    Files.readString(
                                    Path.of(
                                            System.getProperty("mortise.root"),
                                            "docs/migrating-from-rocketmq.md"))
                            .replace("19876", Integer.toString(RealRocketMq.freePort()))
                            .replace("18081", Integer.toString(RealRocketMq.freePort()))
                            .replace("OLD", old.address());
            for (String command : commands(guide, "mqadmin update")) {
                assertThat(MqAdmin.run(command.replaceAll("-n \\S+", "-n " + old.address())))
                        .contains("success");
            }
            consume(before);
            produce(before, "old", 0);

            String settings = guide.split("```yaml\n|```", -1)[1];
            try (EmbeddedBroker broker =
                            RocketBroker.builder(folder.resolve("mortise"), "")
                                    .usualPorts()
                                    .config(settings)
                                    .start();
                    var after = new RocketClients(RocketBroker.address(broker))) {
                for (String command :
                        commands(guide, "mqadmin (topicList|topicRoute|getConsumerConfig)")) {
                    assertThat(MqAdmin.run(command))
                            .as(command)
                            .containsPattern("orders|QueueNums|desk")
                            .doesNotContain("Exception");
                }
                for (String command : commands(guide, "mqadmin update")) {
                    assertThat(MqAdmin.run(command)).as(command).contains("success");
                }

                consume(after);
                String progress =
                        commands(guide, "mqadmin consumerProgress -n " + old.address()).getFirst();
                Await.until(
                        "no more orders in RocketMQ",
                        () -> MqAdmin.run(progress).contains("Diff Total: 0"));
                assertThat(booked).hasSize(ORDERS);
                produce(after, "new", ORDERS);
                switched = true;
                Await.until(
                        "the last of both",
                        () ->
                                booked.size() >= 2 * ORDERS
                                        && settled.stream().distinct().count() == 6);

                for (int account = 0; account < ACCOUNTS; account++) {
                    int own = account;
                    assertThat(booked.stream().filter(it -> it % ACCOUNTS == own))
                            .isEqualTo(
                                    IntStream.iterate(
                                                    own, it -> it < 2 * ORDERS, it -> it + ACCOUNTS)
                                            .boxed()
                                            .toList());
                }
                for (String kind : List.of("delayed", "retried", "transaction")) {
                    assertThat(settled).contains(kind + " old").containsOnlyOnce(kind + " new");
                }
                assertThat(MqAdmin.run(commands(guide, "mqadmin topicStatus").getFirst()))
                        .containsPattern("mortise +3 +0 +" + ORDERS / ACCOUNTS + " ");
                String check = commands(guide, "mqadmin consumerProgress").getLast();
                Await.until("the offsets", () -> MqAdmin.run(check).contains("Diff Total: 0"));
            }
        }
    }

    /** The arguments of those that begin so; never none. */
    private static List<String> commands(String guide, String beginning) {
        List<String> found =
                Pattern.compile(beginning + "[^`#\n]*")
                        .matcher(guide)
                        .results()
                        .map(it -> it.group().substring("mqadmin ".length()).strip())
                        .toList();
        assertThat(found).as(beginning).isNotEmpty();
        return found;
    }

    /** Orders by account, and three payments, two of which stay in the broker until the switch. */
    private void produce(RocketClients clients, String broker, int from) throws Exception {
        DefaultMQProducer producer = clients.producer();
        for (int order = from; order < from + ORDERS; order++) {
            producer.send(
                    message("orders", Integer.toString(order)),
                    (queues, _, account) -> queues.get((int) account % queues.size()),
                    order % ACCOUNTS);
        }
        Message delayed = message("payments", "delayed " + broker);
        delayed.setDelayTimeSec(10);
        producer.send(delayed);
        producer.send(message("payments", "retried " + broker));
        clients.transactional(
                        "bank",
                        _ -> LocalTransactionState.UNKNOW,
                        _ ->
                                switched
                                        ? LocalTransactionState.COMMIT_MESSAGE
                                        : LocalTransactionState.UNKNOW)
                .sendMessageInTransaction(message("payments", "transaction " + broker), null);
    }

    private void consume(RocketClients clients) throws Exception {
        clients.push(
                "desk",
                it -> {
                    it.subscribe("orders", "*");
                    it.registerMessageListener(
                            (MessageListenerOrderly)
                                    (got, _) -> {
                                        booked.add(Integer.valueOf(text(got.getFirst())));
                                        return ConsumeOrderlyStatus.SUCCESS;
                                    });
                });
        clients.push(
                "settlement",
                it -> {
                    it.setMaxReconsumeTimes(1000);
                    it.subscribe("payments", "*");
                    it.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (got, context) -> {
                                        String payment = text(got.getFirst());
                                        if (payment.startsWith("retried")
                                                && (!switched
                                                        || got.getFirst().getReconsumeTimes()
                                                                == 0)) {
                                            context.setDelayLevelWhenNextConsume(1);
                                            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                                        }
                                        settled.add(payment);
                                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                                    });
                });
    }
}
