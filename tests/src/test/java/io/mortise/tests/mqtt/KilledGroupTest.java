// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Several clients share what one filter matches and the broker is killed: what was acknowledged
 * does not come again, all the rest does.
 */
@Tag("system")
@Tag("no-rerun")
class KilledGroupTest {
    private static final String GROUP = "$share/g/factory/#";
    private static final int MESSAGES = 1_000;

    /** One client that acknowledges some of what it gets. */
    private static final class Member implements Runnable {
        final CodecClient client;
        final IntPredicate acknowledges;
        final Set<Integer> seen;
        final Set<Integer> acknowledged;

        Member(
                BrokerProcess broker,
                String id,
                IntPredicate acknowledges,
                Set<Integer> seen,
                Set<Integer> acknowledged)
                throws IOException {
            this.client = CodecClient.connect(broker.mqttPort());
            this.acknowledges = acknowledges;
            this.seen = seen;
            this.acknowledged = acknowledged;
            client.open(id, true);
            client.subscribe(GROUP, 1);
        }

        @Override
        public void run() {
            try (client) {
                while (true) {
                    Publish publish = (Publish) client.receive();
                    int number = Integer.parseInt(CodecClient.text(publish));
                    if (acknowledges.test(number)) {
                        client.acknowledge(PacketType.PUBACK, publish.packetId());
                        acknowledged.add(number);
                    }
                    seen.add(number);
                }
            } catch (IOException killed) {
                return;
            }
        }
    }

    @Test
    void whatIsAcknowledgedStaysSoAndTheRestIsDeliveredAgain(@TempDir Path directory)
            throws Exception {
        Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
        List<Thread> threads = new ArrayList<>();
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            broker.start();
            List<Set<Integer>> seen = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                Set<Integer> own = ConcurrentHashMap.newKeySet();
                seen.add(own);
                Member member = new Member(broker, "m" + i, n -> n % 3 != 0, own, acknowledged);
                threads.add(Thread.ofPlatform().start(member));
            }
            send(broker);
            await(seen, MESSAGES);
            TimeUnit.SECONDS.sleep(1); // nothing tells when an acknowledgement is durable
            broker.kill();

            broker.start();
            Set<Integer> again = ConcurrentHashMap.newKeySet();
            Set<Integer> rest = ConcurrentHashMap.newKeySet();
            threads.add(
                    Thread.ofPlatform().start(new Member(broker, "heir", n -> true, again, rest)));
            await(List.of(again), MESSAGES - acknowledged.size());
            TimeUnit.MILLISECONDS.sleep(500);
            assertThat(again).doesNotContainAnyElementsOf(acknowledged);
            assertThat(again.size() + acknowledged.size()).isEqualTo(MESSAGES);
            assertThat(broker.stop()).as(broker.log()).isZero();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void aQos2MessageIsCompletedByTheSessionThatGotIt(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            broker.start();
            int packetId;
            try (CodecClient first = CodecClient.connect(broker.mqttPort())) {
                first.open("first", false);
                assertThat(first.subscribe(GROUP, 2).reasons())
                        .containsExactly(ReasonCode.granted(2));
                sendAtQos2(broker, "started");
                packetId = ((Publish) first.receive()).packetId();
                broker.kill();
            }
            broker.start();
            try (CodecClient other = CodecClient.connect(broker.mqttPort());
                    CodecClient first = CodecClient.connect(broker.mqttPort())) {
                other.open("other", true);
                other.subscribe(GROUP, 2);
                sendAtQos2(broker, "new");
                assertThat(CodecClient.text((Publish) other.receive())).isEqualTo("new");
                first.open("first", false);
                Publish again = (Publish) first.receive();
                assertThat(CodecClient.text(again)).isEqualTo("started");
                assertThat(again.packetId()).isEqualTo(packetId);
                assertThat(again.isDuplicate()).isTrue();
                first.acknowledge(PacketType.PUBREC, packetId);
                assertThat(((Acknowledgement) first.receive()).type()).isEqualTo(PacketType.PUBREL);
            }
        }
    }

    @Test
    void waitingMessagesOfQos0SurviveACleanStopButNoCrash(@TempDir Path directory)
            throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            broker.start();
            try (CodecClient member = CodecClient.connect(broker.mqttPort())) {
                member.open("member", false);
                member.subscribe(GROUP, 1);
                disconnect(member);
            }
            sendAtQos0And1(broker, "stopped");
            assertThat(broker.stop()).as(broker.log()).isZero();
            broker.start();
            assertThat(receiveUpToQos1(broker)).containsExactly("stopped 0", "stopped 1");

            sendAtQos0And1(broker, "killed");
            broker.kill();
            broker.start();
            assertThat(receiveUpToQos1(broker)).containsExactly("killed 1");
        }
    }

    private static void sendAtQos0And1(BrokerProcess broker, String text) throws Exception {
        try (CodecClient sender = CodecClient.connect(broker.mqttPort())) {
            sender.open("sender", true);
            sender.publish("factory/a", 0, 0, (text + " 0").getBytes(StandardCharsets.UTF_8));
            sender.publish("factory/a", 1, 1, (text + " 1").getBytes(StandardCharsets.UTF_8));
            sender.receive();
        }
    }

    private static List<String> receiveUpToQos1(BrokerProcess broker) throws IOException {
        List<String> texts = new ArrayList<>();
        try (CodecClient member = CodecClient.connect(broker.mqttPort())) {
            member.open("member", false);
            Publish publish;
            do {
                publish = (Publish) member.receive();
                texts.add(CodecClient.text(publish));
            } while (publish.packetId() == 0);
            member.acknowledge(PacketType.PUBACK, publish.packetId());
            disconnect(member);
        }
        return texts;
    }

    /** Returns when the broker has closed the connection. */
    private static void disconnect(CodecClient client) throws IOException {
        client.send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
        assertThatThrownBy(client::receive).isInstanceOf(IOException.class);
    }

    private static void sendAtQos2(BrokerProcess broker, String text) throws IOException {
        try (CodecClient sender = CodecClient.connect(broker.mqttPort())) {
            sender.open("sender", true);
            sender.publish("factory/a", 2, 1, text.getBytes(StandardCharsets.UTF_8));
            sender.receive();
        }
    }

    private static void send(BrokerProcess broker) throws IOException {
        try (CodecClient sender = CodecClient.connect(broker.mqttPort())) {
            sender.open("sender", true);
            for (int i = 0; i < MESSAGES; i++) {
                byte[] payload = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
                sender.publish("factory/" + i % 7, 1, i + 1, payload);
                sender.receive();
            }
        }
    }

    /** Waits until so many came, and no one twice. */
    private static void await(List<Set<Integer>> seen, int count) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (seen.stream().mapToInt(Set::size).sum() < count) {
            assertThat(System.nanoTime()).as("only %s came", seen).isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(seen.stream().flatMap(Set::stream)).doesNotHaveDuplicates().hasSize(count);
    }
}
