// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The load of rocketmq.sh, by RocketMQ's remoting client. Run from its source on the peer's jars,
 * which have a Netty and a RocksDB of their own and so stay off the class path of bench. Prints a
 * line for each measurement, which begins with its kind. Two of them take turns: each measurement
 * waits for a line of input, or its end, and {@code your-turn} is printed between two.
 *
 * <p>Arguments: the broker's address and process, seconds of warm-up, seconds of a run, runs, and
 * whether to measure retries.
 */
final class RocketMqLoad {
    private static final int THREADS = 16;
    private static final int RETRIES = 500;
    private static final int RETRIES_OF_WARM_UP = 100;
    private static final byte[] BODY = new byte[1024];

    private final String broker;
    private final ProcessHandle process;
    private final int warmUpSeconds;
    private final int seconds;
    private final int runs;
    private final boolean withRetries;
    private final DefaultMQAdminExt admin = new DefaultMQAdminExt();
    private final TransactionMQProducer producer = new TransactionMQProducer("load");

    private interface Send {
        SendResult once() throws Exception;
    }

    private RocketMqLoad(String[] arguments) {
        broker = arguments[0];
        process = ProcessHandle.of(Long.parseLong(arguments[1])).orElseThrow();
        warmUpSeconds = Integer.parseInt(arguments[2]);
        seconds = Integer.parseInt(arguments[3]);
        runs = Integer.parseInt(arguments[4]);
        withRetries = Boolean.parseBoolean(arguments[5]);
    }

    public static void main(String[] arguments) {
        try {
            new RocketMqLoad(arguments).run();
            System.exit(0);
        } catch (Exception failed) {
            failed.printStackTrace();
            System.exit(1);
        }
    }

    private void run() throws Exception {
        admin.start();
        for (String topic : List.of("sends", "transactions", "retries-pull", "retries-pop")) {
            admin.createAndUpdateTopicConfig(broker, new TopicConfig(topic, 8, 8));
        }
        producer.setTransactionListener(new Committing());
        producer.setSendMsgTimeout(30_000);
        producer.start();
        IO.readln();
        long sent = sends("sends", () -> producer.send(new Message("sends", BODY)));
        long warm = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds) / 2;
        for (int pass = 0; System.nanoTime() < warm; pass++) {
            consume("warm-up", "sends", "warm-up-" + pass, sent);
        }
        for (int run = 0; run < runs; run++) {
            giveWay();
            consume("push", "sends", "push-" + run, sent);
        }
        giveWay();
        long committed =
                sends(
                        "transactions",
                        () ->
                                producer.sendMessageInTransaction(
                                        new Message("transactions", BODY), null));
        consume("check", "transactions", "committed", committed);
        if (withRetries) {
            giveWay();
            retries("retries-pull", false);
            retries("retries-pop", true);
        }
    }

    private static void giveWay() {
        System.out.println("your-turn");
        IO.readln();
    }

    /** Returns how many messages were sent in all. */
    private long sends(String kind, Send send) throws Exception {
        long total = 0;
        for (int run = 0; run <= runs; run++) {
            long cpu = cpuNanos();
            long begun = System.nanoTime();
            long end = begun + TimeUnit.SECONDS.toNanos(run == 0 ? warmUpSeconds : seconds);
            List<Long> nanos = new ArrayList<>();
            try (var pool = Executors.newFixedThreadPool(THREADS)) {
                List<Future<List<Long>>> threads = new ArrayList<>();
                for (int i = 0; i < THREADS; i++) {
                    threads.add(pool.submit(() -> sendUntil(end, send)));
                }
                for (var thread : threads) {
                    nanos.addAll(thread.get());
                }
            }
            String rates = rates(nanos.size(), begun, cpu);
            System.out.println((run == 0 ? "warm-up" : kind) + rates + percentiles(nanos));
            total += nanos.size();
            giveWay();
        }
        return total;
    }

    private static List<Long> sendUntil(long endNanos, Send send) throws Exception {
        List<Long> nanos = new ArrayList<>();
        for (long before = System.nanoTime(); before < endNanos; ) {
            SendStatus status = send.once().getSendStatus();
            if (status != SendStatus.SEND_OK) {
                throw new IllegalStateException("a send ended as " + status);
            }
            long after = System.nanoTime();
            nanos.add(after - before);
            before = after;
        }
        return nanos;
    }

    /** A new group reads all that was sent; the clock starts with its first message. */
    private void consume(String kind, String topic, String group, long messages) throws Exception {
        var left = new CountDownLatch(Math.toIntExact(messages));
        var begun = new AtomicLong();
        long cpu = cpuNanos();
        DefaultMQPushConsumer consumer = consumer(topic, group);
        consumer.setConsumeMessageBatchMaxSize(32);
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (batch, _) -> {
                            begun.compareAndSet(0, System.nanoTime());
                            batch.forEach(_ -> left.countDown());
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        await(left, topic);
        System.out.println(kind + rates(messages, begun.get(), cpu));
        consumer.shutdown();
    }

    /**
     * Each message fails once. Its retry is due after 10 s, whether it is sent back or popped. The
     * first ones are not counted: the client loads its classes while it sends them back.
     */
    private void retries(String topic, boolean pop) throws Exception {
        Map<Integer, Long> due = new ConcurrentHashMap<>();
        var lateNanos = new ConcurrentLinkedQueue<Long>();
        var left = new CountDownLatch(RETRIES_OF_WARM_UP + RETRIES);
        DefaultMQPushConsumer consumer = consumer(topic, topic);
        if (pop) {
            admin.setMessageRequestMode(broker, topic, topic, MessageRequestMode.POP, 8, 3000);
            consumer.setClientRebalance(false);
        } else {
            // A client finds a retry topic that is made later only after 30 s.
            admin.createAndUpdateTopicConfig(broker, new TopicConfig("%RETRY%" + topic, 1, 1));
        }
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (batch, _) -> {
                            long now = System.nanoTime();
                            int number = Integer.parseInt(batch.getFirst().getKeys());
                            Long dueNanos =
                                    due.putIfAbsent(number, now + TimeUnit.SECONDS.toNanos(10));
                            if (dueNanos == null) {
                                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                            }
                            if (number >= RETRIES_OF_WARM_UP) {
                                lateNanos.add(now - dueNanos);
                            }
                            left.countDown();
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        for (int i = 0; i < RETRIES_OF_WARM_UP + RETRIES; i++) {
            producer.send(new Message(topic, "", Integer.toString(i), BODY));
            Thread.sleep(10);
        }
        await(left, topic);
        System.out.println(topic + percentiles(new ArrayList<>(lateNanos)));
        consumer.shutdown();
    }

    private static DefaultMQPushConsumer consumer(String topic, String group) throws Exception {
        var consumer = new DefaultMQPushConsumer(group);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private static void await(CountDownLatch left, String topic) throws InterruptedException {
        if (!left.await(5, TimeUnit.MINUTES)) {
            throw new IllegalStateException(
                    left.getCount() + " messages of " + topic + " did not come");
        }
    }

    private long cpuNanos() {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    private String rates(long messages, long begunNanos, long cpuBefore) {
        double cpu = Math.max(1, cpuNanos() - cpuBefore);
        return " rate=%d cpu_us=%s"
                .formatted(
                        Math.round(messages * 1e9 / (System.nanoTime() - begunNanos)),
                        Math.round(cpu / messages / 10) / 100.0);
    }

    private static String percentiles(List<Long> nanos) {
        nanos.sort(null);
        return " p50_ms=%s p99_ms=%s"
                .formatted(
                        nanos.get(nanos.size() / 2) / 10_000 / 100.0,
                        nanos.get(nanos.size() * 99 / 100) / 10_000 / 100.0);
    }

    private static final class Committing implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }
}
