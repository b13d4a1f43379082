// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.message;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.kafka.JavaProcess;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** kill -9 under sends, transactions and POP. */
@Tag("system")
@Tag("no-rerun")
class KilledBrokerTest {
    private static final int KILLS = Boolean.getBoolean("mortise.deep") ? 10 : 1;
    private static final String POP =
            "consumerGroup=g topic=t initMode=0 maxMsgNums=32 invisibleTime=600000 pollTime=";

    @TempDir Path home;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<String, RemotingCommand> acks = new HashMap<>();
    private volatile boolean decided;

    /** The broker's process. */
    static final class Main {
        private Main() {}

        public static void main(String[] arguments) throws Exception {
            RocketBroker.builder(
                            Path.of(arguments[0]),
                            RocketBroker.QUICK + ", transactionCheckMax: 10000")
                    .port("rocketmq", Integer.parseInt(arguments[1]))
                    .start();
            System.out.println("is serving");
            System.in.readAllBytes(); // ends with the test's process at the latest
            System.exit(0);
        }
    }

    private JavaProcess start(int port) throws IOException {
        var process =
                new JavaProcess(
                        home.resolve("log"),
                        List.of(),
                        Main.class.getName(),
                        home.resolve("data").toString(),
                        Integer.toString(port));
        Await.until(
                "the broker",
                () -> {
                    assertThat(process.alive()).as(process.tail()).isTrue();
                    return process.output().contains("is serving");
                });
        return process;
    }

    @Test
    @SuppressWarnings("deprecation") // the only way to a heartbeat now, and not in 30 seconds
    void nothingAcknowledgedIsLostAndNoHalfMessageAppears() throws Exception {
        int port = RealRocketMq.freePort();
        for (int life = 0; life < KILLS; life++) {
            sendUntilKilled(port, life + 1);
        }
        try (JavaProcess _ = start(port);
                var clients = new RocketClients("127.0.0.1:" + port);
                var wire = new WireClient(port)) {
            assertThat(wire.call(14, "consumerGroup=marker topic=t queueId=0", "").getExtFields())
                    .containsEntry("offset", Integer.toString(KILLS));
            RocketClients.Inbox inbox = clients.read("g", "t");
            // Another producer of the group, which has sent no half message itself, is asked.
            decided = true;
            TransactionMQProducer heir = producer(clients);
            heir.fetchPublishMessageQueues("t");
            heir.send(message("t", "plain last"));
            heir.getDefaultMQProducerImpl().getMqClientFactory().sendHeartbeatToAllBrokerWithLock();
            Set<String> missing = new HashSet<>(acknowledged);
            missing.removeIf(it -> it.startsWith("rollback"));
            Set<String> seen = new HashSet<>();
            while (!missing.isEmpty()) {
                String body = text(inbox.next());
                assertThat(body).doesNotStartWith("rollback");
                assertThat(seen.add(body)).as("once: " + body).isTrue();
                missing.remove(body);
            }
        }
    }

    @Test
    void acknowledgementsAndReceiptsOfPoppedMessagesAreKept() throws Exception {
        int port = RealRocketMq.freePort();
        try (JavaProcess _ = start(port);
                var clients = new RocketClients("127.0.0.1:" + port);
                var wire = new WireClient(port)) {
            TransactionMQProducer producer = producer(clients);
            for (String body : List.of("done 1", "open 1", "done 2", "open 2", "open 3")) {
                producer.send(message("t", body));
            }
            assertThat(pop(wire, 5)).hasSize(5);
        }
        try (JavaProcess _ = start(port);
                var wire = new WireClient(port)) {
            assertThat(wire.call(acks.get("open 1")).getCode()).isZero();
            assertThat(wire.call(acks.get("done 1")).getCode()).as("repeated").isZero();
            RemotingCommand release = acks.get("open 2");
            release.setCode(RequestCode.CHANGE_MESSAGE_INVISIBLETIME);
            release.addExtField("invisibleTime", "0");
            assertThat(wire.call(release).getCode()).isZero();
            assertThat(pop(wire, 1)).containsExactly("open 2");
            assertThat(wire.call(RequestCode.POP_MESSAGE, POP + 0, "").getCode())
                    .isEqualTo(ResponseCode.POLLING_TIMEOUT);
        }
    }

    /** Takes at least so many, and acknowledges those that say "done". */
    private List<String> pop(WireClient wire, int count) throws Exception {
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < count) {
            RemotingCommand popped = wire.call(RequestCode.POP_MESSAGE, POP + 30_000, "");
            assertThat(popped.getCode()).as(popped.getRemark()).isZero();
            for (MessageExt each : MessageDecoder.decodes(ByteBuffer.wrap(popped.getBody()))) {
                bodies.add(text(each));

                RemotingCommand ack =
                        WireClient.request(
                                RequestCode.ACK_MESSAGE,
                                "consumerGroup=g topic=t queueId=%d offset=%d"
                                        .formatted(each.getQueueId(), each.getQueueOffset()),
                                "");
                ack.addExtField(
                        "extraInfo", "0 " + popped.getExtFields().get("popTime") + " 600000 0");
                acks.put(text(each), ack);
                if (text(each).startsWith("done")) {
                    // A repetition's answer promises as much as the first one's would have.
                    wire.write(ack.encode().array());
                    ack.setOpaque(RemotingCommand.createNewRequestId());
                    assertThat(wire.call(ack).getCode()).isZero();
                }
            }
        }
        return bodies;
    }

    private TransactionMQProducer producer(RocketClients clients) throws Exception {
        TransactionMQProducer producer = clients.transactional("p", this::outcome, this::outcome);
        producer.setRetryTimesWhenSendFailed(0);
        return producer;
    }

    private LocalTransactionState outcome(Message message) {
        if (text(message).contains("late") && !decided) {
            return LocalTransactionState.UNKNOW;
        }
        return text(message).startsWith("commit")
                ? LocalTransactionState.COMMIT_MESSAGE
                : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    private void sendUntilKilled(int port, int marker) throws Exception {
        List<Thread> senders = new ArrayList<>();
        try (var clients = new RocketClients("127.0.0.1:" + port)) {
            try (JavaProcess _ = start(port);
                    var wire = new WireClient(port)) {
                TransactionMQProducer producer = producer(clients);
                int before = acknowledged.size();
                for (int i = 0; i < 4; i++) {
                    senders.add(Thread.ofPlatform().start(() -> send(producer)));
                }
                Await.until("some sends", () -> acknowledged.size() > before + 300);
                assertThat(
                                wire.call(
                                                15,
                                                "consumerGroup=marker topic=t queueId=0"
                                                        + " commitOffset="
                                                        + marker,
                                                "")
                                        .getCode())
                        .isZero();
            }
            for (Thread sender : senders) {
                sender.join();
            }
        }
    }

    private void send(TransactionMQProducer producer) {
        List<String> kinds =
                List.of("plain", "delayed", "commit", "rollback", "commit late", "rollback late");
        try {
            while (true) {
                int number = numbers.incrementAndGet();
                String kind = kinds.get(number % kinds.size());
                Message message = message("t", kind + " " + number);
                if (kind.equals("delayed")) {
                    message.setDelayTimeLevel(1);
                }
                SendResult sent =
                        kind.equals("plain") || kind.equals("delayed")
                                ? producer.send(message)
                                : producer.sendMessageInTransaction(message, null);
                if (sent.getSendStatus() == SendStatus.SEND_OK) {
                    acknowledged.add(text(message));
                }
            }
        } catch (MQClientException
                | RemotingException
                | MQBrokerException
                | InterruptedException killed) {
            // Whether this one is stored, nobody was told.
        }
    }
}
