// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static io.mortise.tests.rocketmq.grpc.GrpcClients.body;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.clients;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.message;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.only;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.receive;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;

import io.mortise.spi.testing.Await;

import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.remoting.protocol.body.ConsumerConnection;
import org.apache.rocketmq.shaded.com.google.protobuf.util.Timestamps;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Uses every feature of the 5.x Java client, and notes what does not depend on time or place. Each
 * step has a topic and a group of its name.
 */
final class GrpcApplication {
    /** The shortest that RocketMQ allows. */
    private static final Duration INVISIBLE = Duration.ofSeconds(10);

    private static final String CHECKS = "TRANSACTION_CHECK_TIMES";

    /** What RocketMQ shows consumers of its own properties, and Mortise does not. */
    private static final Set<String> BOOKKEEPING =
            Set.of("__SHARDINGKEY", "__transactionId__", CHECKS);

    private static final Pattern CODE = Pattern.compile("response-code=(\\d+)");

    private final GrpcClients bed;
    private final Producer producer;

    private record Step(String name, String type, Callable<List<String>> body) {}

    GrpcApplication(GrpcClients bed) throws Exception {
        bed.withoutTls(); // the client gives a handshake 10 s: too little beside two cold brokers
        this.bed = bed;
        bed.topic("first", 1, "NORMAL");
        // It connects now: first sends from several threads at once break the client's telemetry.
        this.producer =
                bed.closing(
                        clients()
                                .newProducerBuilder()
                                .setClientConfiguration(bed.configuration().build())
                                .setTopics("first")
                                .build());
    }

    /** The steps run side by side: most of their time they wait. */
    Map<String, List<String>> run() throws Exception {
        List<Step> steps =
                List.of(
                        new Step("plain", "NORMAL", this::plain),
                        new Step("filtered", "NORMAL", this::filtered),
                        new Step("forgotten", "NORMAL", this::forgotten),
                        new Step("pushed", "NORMAL", this::pushed),
                        new Step("ordered", "FIFO", this::ordered),
                        new Step("later", "DELAY", this::later),
                        new Step("paid", "TRANSACTION", this::paid),
                        new Step("listed", "NORMAL", this::listed),
                        new Step("refused", "NORMAL", this::refused),
                        new Step("wrong", "NORMAL", this::wrong));
        for (Step step : steps) {
            bed.topic(step.name, 2, step.type);
            bed.group(step.name, step.type.equals("FIFO"), 1);
        }
        Map<String, Future<List<String>>> running = new LinkedHashMap<>();
        try (var threads = Executors.newCachedThreadPool()) {
            steps.forEach(step -> running.put(step.name, threads.submit(step.body)));
        }
        Map<String, List<String>> results = new LinkedHashMap<>();
        for (var each : running.entrySet()) {
            results.put(each.getKey(), each.getValue().get());
        }
        return results;
    }

    private static String shown(MessageView message) {
        Map<String, String> properties = new TreeMap<>(message.getProperties());
        properties.keySet().removeAll(BOOKKEEPING);
        return List.of(
                        message.getTopic(),
                        body(message),
                        message.getTag(),
                        new TreeSet<>(message.getKeys()),
                        properties,
                        message.getMessageGroup(),
                        message.getDeliveryTimestamp().isPresent(),
                        message.getBornHost(),
                        // In RocketMQ a dead letter brings some of its earlier attempts along.
                        message.getTopic().startsWith("%DLQ%")
                                ? "dead"
                                : message.getDeliveryAttempt())
                .toString();
    }

    /** The status code that a call fails with, else the kind of its failure. */
    private static String outcome(Executable call) {
        try {
            call.execute();
            return "OK";
        } catch (Throwable failure) {
            var code = CODE.matcher(failure + " " + failure.getCause());
            return code.find() ? code.group(1) : failure.getClass().getSimpleName();
        }
    }

    private MessageView deadLetter(String group) throws Exception {
        String topic = "%DLQ%" + group;
        Await.until(
                topic, () -> outcome(() -> bed.admin().examineTopicRouteInfo(topic)).equals("OK"));
        bed.group(group + "-undertaker", false, 16);
        return receive(bed.simple(group + "-undertaker", topic), 1).getFirst();
    }

    private List<String> plain() throws Exception {
        SendReceipt sent =
                producer.send(
                        message("plain", "größe")
                                .setTag("a")
                                .setKeys("k1", "k2")
                                .addProperty("city", "杭州")
                                .build());
        SimpleConsumer consumer = bed.simple("plain", "plain");
        MessageView got = receive(consumer, 1).getFirst();
        return List.of(
                shown(got),
                "same id " + got.getMessageId().equals(sent.getMessageId()),
                outcome(() -> consumer.changeInvisibleDuration(got, Duration.ofMinutes(1))),
                outcome(() -> consumer.ack(got)),
                outcome(() -> consumer.ack(got)),
                only(consumer, 0).toString());
    }

    private List<String> filtered() throws Exception {
        bed.group("by-sql", false, 1);
        for (int i = 0; i < 12; i++) {
            producer.send(
                    message("filtered", "m" + i)
                            .setTag("t" + i % 6)
                            .addProperty("n", "" + i)
                            .build());
        }
        var tags = new FilterExpression("t1 || t4");
        var sql = new FilterExpression("n > 8 AND TAGS <> 't4'", FilterExpressionType.SQL92);
        return Stream.of(
                        only(bed.simple(bed.configuration(), "filtered", "filtered", tags), 4),
                        only(bed.simple(bed.configuration(), "by-sql", "filtered", sql), 2))
                .map(bodies -> new TreeSet<>(bodies).toString())
                .toList();
    }

    private List<String> forgotten() throws Exception {
        SendReceipt sent =
                producer.send(message("forgotten", "x").setTag("t").setKeys("k").build());
        SimpleConsumer consumer = bed.simple("forgotten", "forgotten");
        MessageView first = receive(consumer, 1, INVISIBLE).getFirst();
        MessageView second = receive(consumer, 1, INVISIBLE).getFirst();
        String late = outcome(() -> consumer.ack(first));
        consumer.changeInvisibleDuration(second, Duration.ofSeconds(1));
        List<MessageView> more = new ArrayList<>();
        // RocketMQ finds a dead letter only when it is popped once more.
        Await.until(
                "a dead letter",
                () -> {
                    more.addAll(consumer.receiveAsync(1, INVISIBLE).join());
                    return outcome(() -> bed.admin().examineTopicRouteInfo("%DLQ%forgotten"))
                            .equals("OK");
                });
        MessageView dead = deadLetter("forgotten");
        return List.of(
                shown(first),
                shown(second),
                late,
                "more " + more.size(),
                shown(dead),
                "same id " + dead.getMessageId().equals(sent.getMessageId()));
    }

    /** Gives what its listener sees, which fails on the body "bad". */
    private List<String> push(String name) throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        bed.push(
                name,
                name,
                each -> {
                    seen.add(shown(each));
                    return body(each).equals("bad") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                });
        return seen;
    }

    private List<String> pushed() throws Exception {
        List<String> seen = push("pushed");
        producer.send(message("pushed", "good").build());
        producer.send(message("pushed", "bad").build());
        String dead = shown(deadLetter("pushed"));
        return Stream.concat(seen.stream().sorted(), Stream.of(dead)).toList();
    }

    private List<String> ordered() throws Exception {
        List<String> seen = push("ordered");
        for (String text : List.of("first", "bad", "last")) {
            producer.send(message("ordered", text).setMessageGroup("account").build());
        }
        String dead = shown(deadLetter("ordered"));
        Await.until("the last", () -> seen.toString().contains("last"));
        return Stream.concat(seen.stream(), Stream.of(dead)).toList();
    }

    private List<String> later() throws Exception {
        SimpleConsumer consumer = bed.simple("later", "later");
        long due = System.currentTimeMillis() + 8000;
        SendReceipt recalled =
                producer.send(message("later", "recalled").setDeliveryTimestamp(due).build());
        var recall = producer.recallMessage("later", recalled.getRecallHandle());
        producer.send(message("later", "due").setDeliveryTimestamp(due).build());
        MessageView got = receive(consumer, 1).getFirst();
        long inAMonth = due + TimeUnit.DAYS.toMillis(30);
        return List.of(
                shown(got),
                "as sent " + (got.getDeliveryTimestamp().orElseThrow() == due),
                "same id " + recall.getMessageId().equals(recalled.getMessageId()),
                only(consumer, 0).toString(),
                outcome(
                        () ->
                                producer.send(
                                        message("later", "x")
                                                .setDeliveryTimestamp(inAMonth)
                                                .build())),
                outcome(
                        () ->
                                producer.send(
                                        message("later", "past")
                                                .setDeliveryTimestamp(1000)
                                                .build())),
                only(consumer, 1).toString());
    }

    private List<String> paid() throws Exception {
        List<String> asked = new CopyOnWriteArrayList<>();
        Producer payer =
                bed.closing(
                        clients()
                                .newProducerBuilder()
                                .setClientConfiguration(bed.configuration().build())
                                .setTopics("paid")
                                .setTransactionChecker(
                                        half -> {
                                            if (!body(half).equals("orphan")) {
                                                return TransactionResolution.UNKNOWN;
                                            }
                                            asked.add(
                                                    shown(half)
                                                            + " counted "
                                                            + half.getProperties()
                                                                    .containsKey(CHECKS));
                                            return TransactionResolution.COMMIT;
                                        })
                                .build());
        half(payer, "rolled back").rollback();
        half(payer, "committed").commit();
        SimpleConsumer consumer = bed.simple("paid", "paid");
        MessageView committed = receive(consumer, 1).getFirst();
        half(payer, "orphan");
        MessageView orphan = receive(consumer, 1).getFirst();
        return List.of(shown(committed), asked.getFirst(), shown(orphan));
    }

    private static Transaction half(Producer payer, String body) throws Exception {
        Transaction transaction = payer.beginTransaction();
        payer.send(message("paid", body).setTag("t").addProperty("sum", "7").build(), transaction);
        return transaction;
    }

    /** What mqadmin is told of the clients. */
    private List<String> listed() throws Exception {
        Producer sender =
                clients()
                        .newProducerBuilder()
                        .setClientConfiguration(bed.configuration().build())
                        .setTopics("listed")
                        .build();
        SimpleConsumer consumer =
                bed.simple(bed.configuration(), "listed", "listed", new FilterExpression("a || b"));
        var admin = bed.admin();
        List<String> results = new ArrayList<>();
        try (sender;
                consumer) {
            sender.send(message("listed", "x").setTag("a").build());
            consumer.ack(receive(consumer, 1).getFirst());
            Await.until(
                    "the group",
                    () ->
                            outcome(
                                            () ->
                                                    admin.examineConsumerConnectionInfo(
                                                            "listed", bed.brokerAddress))
                                    .equals("OK"));
            ConsumerConnection group =
                    admin.examineConsumerConnectionInfo("listed", bed.brokerAddress);
            results.add(
                    group.getConsumeType().name()
                            + " "
                            + group.getMessageModel().name()
                            + " "
                            + group.getConsumeFromWhere());
            group.getSubscriptionTable()
                    .forEach(
                            (topic, it) ->
                                    results.add(
                                            List.of(
                                                            topic,
                                                            it.getExpressionType(),
                                                            it.getSubString(),
                                                            new TreeSet<>(it.getTagsSet()))
                                                    .toString()));
            Stream.concat(
                            group.getConnectionSet().stream(),
                            admin
                                    .examineProducerConnectionInfo("listed", "listed")
                                    .getConnectionSet()
                                    .stream())
                    .forEach(it -> results.add(it.getLanguage() + " " + it.getVersion()));
        }
        results.add(
                outcome(() -> admin.examineConsumerConnectionInfo("listed", bed.brokerAddress)));
        return results;
    }

    private List<String> refused() throws Exception {
        SimpleConsumer consumer = bed.simple("refused", "refused");
        return List.of(
                outcome(() -> producer.send(message("refused", "x").setMessageGroup("g").build())),
                outcome(
                        () ->
                                producer.send(
                                        message("refused", "x")
                                                .setBody(new byte[(4 << 20) + 1])
                                                .build())),
                outcome(
                        () ->
                                producer.send(
                                        message("refused", "x").addProperty("KEYS", "k").build())),
                outcome(
                        () ->
                                producer.send(
                                        message("refused", "x")
                                                .addProperty("p", "v".repeat(20_000))
                                                .build())),
                outcome(() -> consumer.receive(1, Duration.ofHours(13))));
    }

    /** What this client would not send, by the makers' stubs. */
    private List<String> wrong() {
        RawClient raw = bed.raw();
        List<Consumer<SystemProperties.Builder>> changes =
                List.of(
                        it -> it.setMessageGroup("a").setMessageType(MessageType.FIFO),
                        it -> it.setMessageType(MessageType.TRANSACTION),
                        it -> it.setDeliveryTimestamp(Timestamps.fromMillis(1000)),
                        it -> it.setMessageGroup("g".repeat(64)),
                        it -> it.setTag("a|b"),
                        it -> it.setTag(" "),
                        it -> it.addKeys("\n"),
                        it -> it.setMessageId(""));
        List<String> results = new ArrayList<>();
        for (var change : changes) {
            Message.Builder message = RawClient.message("wrong", "x");
            change.accept(message.getSystemPropertiesBuilder());
            results.add(raw.send(message).getStatus().getCode().name());
        }
        Stream.of(
                        raw.send().getStatus(),
                        raw.send(RawClient.message("no.dots", "x")).getStatus(),
                        raw.send(RawClient.message("wrong", "")).getStatus(),
                        raw.send(RawClient.message("wrong", "x"), RawClient.message("plain", "y"))
                                .getStatus(),
                        raw.acknowledge("no group", "wrong", "nonsense").getStatus())
                .forEach(status -> results.add(status.getCode().name()));
        return results;
    }
}
