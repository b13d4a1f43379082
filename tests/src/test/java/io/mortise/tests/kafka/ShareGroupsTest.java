// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ShareClients.commit;
import static io.mortise.tests.kafka.ShareClients.counted;
import static io.mortise.tests.kafka.ShareClients.numbers;
import static io.mortise.tests.kafka.ShareClients.poll;
import static io.mortise.tests.kafka.ShareClients.settle;
import static io.mortise.tests.kafka.ShareClients.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

/** Share groups as Kafka's Java client meets them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class ShareGroupsTest {
    private EmbeddedBroker broker;
    private ShareClients clients;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(ShareClients.CONFIG)
                                .plugins("storage-segment", "protocol-kafka", "protocol-mqtt"));
        clients = new ShareClients(broker.port("kafka"));
    }

    @AfterAll
    void stop() {
        clients.close();
        broker.close();
    }

    @Test
    void moreMembersThanPartitionsGetEachRecordOnce() throws Exception {
        clients.prepare("work", 2);
        clients.produce("work", 0, 3000);
        var got = new ConcurrentLinkedQueue<ConsumerRecord<String, String>>();
        var working = new CountDownLatch(3);
        Callable<Integer> work =
                () -> {
                    try (var member = clients.member("work", "max.poll.records", 20)) {
                        var own = poll(member, 1);
                        got.addAll(own);
                        working.countDown();
                        working.await(); // so that nobody takes all before the others have joined
                        while (got.size() < 3000) {
                            member.poll(Duration.ofMillis(50)).forEach(got::add);
                        }
                        commit(member);
                        return own.size();
                    }
                };
        try (var threads = Executors.newCachedThreadPool()) {
            for (var each : threads.invokeAll(List.of(work, work, work))) {
                assertThat(each.get()).isBetween(1, 20);
            }
        }
        assertThat(values(List.copyOf(got))).containsExactlyInAnyOrderElementsOf(numbers(0, 3000));
        assertThat(got).allMatch(it -> it.deliveryCount().orElseThrow() == 1);
        assertThat(clients.standing("work")).hasSize(2).allMatch(it -> it.endsWith("lag 0"));
    }

    @Test
    void recordsComeAsTheyWereProduced() throws Exception {
        clients.prepare("verbatim", 1);
        List<Header> headers =
                List.of(
                        new RecordHeader("a", new byte[] {1}),
                        new RecordHeader("a", null),
                        new RecordHeader("m.q", new byte[0]));
        byte[] noText = new byte[300];
        Arrays.fill(noText, (byte) 0xff);
        var sent =
                List.of(
                        new ProducerRecord<byte[], byte[]>(
                                "verbatim", 0, 5000L, null, new byte[0], headers),
                        new ProducerRecord<byte[], byte[]>("verbatim", 0, 7L, noText, null),
                        new ProducerRecord<>(
                                "verbatim", 0, 1L << 40, new byte[0], new byte[500_000]),
                        new ProducerRecord<>("verbatim", 0, 0L, "a/+/#".getBytes(UTF_8), noText));
        try (var producer =
                new KafkaProducer<>(
                        clients.config("compression.type", "zstd"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            sent.forEach(producer::send);
        }
        var config =
                clients.config(
                        "group.id", "verbatim", "fetch.max.bytes", 1000, "fetch.max.wait.ms", 50);
        try (var member =
                new KafkaShareConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of("verbatim"));
            var got = poll(member, 4);
            for (int i = 0; i < 4; i++) {
                assertThat(got.get(i).offset()).isEqualTo(i);
                assertThat(got.get(i).key()).isEqualTo(sent.get(i).key());
                assertThat(got.get(i).value()).isEqualTo(sent.get(i).value());
                assertThat(got.get(i).headers()).containsExactlyElementsOf(sent.get(i).headers());
                assertThat(got.get(i).timestamp()).isEqualTo(sent.get(i).timestamp());
                assertThat(got.get(i).timestampType()).isEqualTo(TimestampType.CREATE_TIME);
            }
        }
    }

    @Test
    void theBrokersTimestampsStayItsOwn() throws Exception {
        var topic =
                new NewTopic("stamped", 1, (short) 1)
                        .configs(Map.of("message.timestamp.type", "LogAppendTime"));
        clients.admin.createTopics(List.of(topic)).all().get();
        clients.configure(
                "stamped", "share.auto.offset.reset=earliest", "share.assignment.interval.ms=0");
        List<Long> stamps = new ArrayList<>();
        try (var producer = clients.producer()) {
            for (String value : numbers(0, 3)) {
                stamps.add(
                        producer.send(new ProducerRecord<>("stamped", 0, 1L, "k", value))
                                .get()
                                .timestamp());
            }
        }
        try (var member = clients.member("stamped")) {
            var got = poll(member, 3);
            assertThat(got).map(ConsumerRecord::timestamp).isEqualTo(stamps);
            assertThat(got).allMatch(it -> it.timestampType() == TimestampType.LOG_APPEND_TIME);
        }
    }

    @Test
    void whatIsReleasedComesAgainUpToTheLimitAndNothingElseDoes() throws Exception {
        clients.prepare("answers", 1, "share.delivery.count.limit=3");
        clients.produce("answers", 0, 3);
        var types = Map.of("1", AcknowledgeType.RELEASE, "2", AcknowledgeType.REJECT);
        try (var member = clients.explicitMember("answers", 3)) {
            var got = settle(member, 5, it -> types.getOrDefault(it, AcknowledgeType.ACCEPT));
            assertThat(counted(got)).containsExactlyInAnyOrder("0x1", "1x1", "2x1", "1x2", "1x3");
            assertThat(clients.standing("answers")).containsExactly("answers-0 at 3 lag 0");
            clients.produce("answers", 3, 4);
            assertThat(counted(poll(member, 1))).containsExactly("3x1");
        }
    }

    @Test
    void anExpiredLockGoesToAnotherMemberAndItsAcknowledgementIsRefused() throws Exception {
        clients.prepare("slow", 1, "share.record.lock.duration.ms=1000");
        clients.produce("slow", 0, 1);
        try (var slow = clients.explicitMember("slow", 1)) {
            var record = poll(slow, 1).getFirst();
            assertThat(slow.acquisitionLockTimeoutMs()).contains(1000);
            try (var other = clients.member("slow")) {
                assertThat(counted(poll(other, 1))).containsExactly("0x2");
            }
            slow.acknowledge(record);
            assertThat(slow.commitSync().values())
                    .singleElement()
                    .satisfies(
                            it ->
                                    assertThat(it)
                                            .containsInstanceOf(InvalidRecordStateException.class));
        }
    }

    @Test
    void aMemberThatRenewsKeepsItsRecordIfTheGroupAllowsIt() throws Exception {
        clients.prepare("long", 1, "share.record.lock.duration.ms=3000");
        clients.produce("long", 0, 1);
        try (var member = clients.explicitMember("long", 1)) {
            long until = 0;
            do {
                assertThat(counted(settle(member, 1, _ -> AcknowledgeType.RENEW)))
                        .containsExactly("0x1");
                until =
                        until == 0
                                ? System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3200)
                                : until;
            } while (System.nanoTime() < until);
            clients.configure("long", "share.renew.acknowledge.enable=false");
            member.acknowledge(poll(member, 1).getFirst(), AcknowledgeType.RENEW);
            assertThat(member.commitSync().values())
                    .singleElement()
                    .satisfies(
                            it ->
                                    assertThat(it)
                                            .containsInstanceOf(InvalidRecordStateException.class));
        }
    }

    @Test
    void whatAMemberHasWhenItLeavesComesAgain() throws Exception {
        clients.prepare("leaving", 1);
        clients.produce("leaving", 0, 1);
        try (var member = clients.explicitMember("leaving", 1)) {
            poll(member, 1);
        }
        try (var member = clients.member("leaving")) {
            assertThat(counted(poll(member, 1))).containsExactly("0x2");
        }
    }

    @Test
    void aGroupBeginsAtTheEndUnlessItIsToldAnAge() throws Exception {
        clients.prepare("fresh", 1, "share.auto.offset.reset=latest");
        clients.configure(
                "recent",
                "share.auto.offset.reset=by_duration:PT1H",
                "share.assignment.interval.ms=0");
        try (var producer = clients.producer()) {
            producer.send(new ProducerRecord<>("fresh", 0, 1000L, "k", "ancient")).get();
            producer.send(new ProducerRecord<>("fresh", "k", "recent")).get();
            try (var latest = clients.member("fresh");
                    var recent = clients.member("fresh", "group.id", "recent")) {
                assertThat(values(poll(recent, 1))).containsExactly("recent");
                Await.until(
                        "the group has begun",
                        () ->
                                latest.poll(Duration.ofMillis(50)).isEmpty()
                                        && !clients.standing("fresh").isEmpty());
                producer.send(new ProducerRecord<>("fresh", "k", "new")).get();
                assertThat(values(poll(latest, 1))).containsExactly("new");
            }
        }
    }

    @Test
    void whatMqttPublishesIsShared() throws Exception {
        clients.prepare("factory", 1);
        var device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        device.connect();
        device.publishWith()
                .topic("factory/line1/temp")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("21.5".getBytes(UTF_8))
                .userProperties()
                .add("unit", "C")
                .applyUserProperties()
                .send();
        device.disconnect();
        try (var member = clients.member("factory")) {
            var record = poll(member, 1).getFirst();
            assertThat(record.key()).isEqualTo("line1/temp");
            assertThat(record.value()).isEqualTo("21.5");
            assertThat(record.headers().lastHeader("unit").value()).asString(UTF_8).isEqualTo("C");
        }
    }

    @Test
    void onlyCommittedTransactionsAreDeliveredAndAnOpenOneHoldsNobodyBack() throws Exception {
        clients.prepare("txn", 1);
        try (var producer = clients.producer("transactional.id", "txn");
                var member = clients.member("txn")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("txn", "k", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("txn", "k", "committed")).get();
            clients.produce("txn", 0, 1);
            assertThat(values(poll(member, 1))).containsExactly("0");
            commit(member);
            producer.commitTransaction();
            assertThat(poll(member, 1))
                    .map(it -> it.value() + "@" + it.offset())
                    .containsExactly("committed@2");
            commit(member);
            clients.awaitStanding("txn", "txn-0 at 5 lag 0"); // markers are no lag
        }
    }

    @Test
    void readUncommittedDeliversOpenAndAbortedTransactionsOnce() throws Exception {
        clients.prepare("dirty", 1, "share.isolation.level=read_uncommitted");
        try (var producer = clients.producer("transactional.id", "dirty");
                var member = clients.member("dirty")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("dirty", "aborted")).get();
            producer.abortTransaction();
            assertThat(values(poll(member, 1))).containsExactly("aborted");
            commit(member);

            producer.beginTransaction();
            producer.send(new ProducerRecord<>("dirty", "open")).get();
            assertThat(values(poll(member, 1))).containsExactly("open");
            commit(member);
            clients.awaitStanding("dirty", "dirty-0 at 3 lag 0");
            producer.commitTransaction();
            clients.awaitStanding("dirty", "dirty-0 at 4 lag 0");
        }
    }

    @Test
    void theLogWarnsOnceOfTheDefaultIsolationLevel(@TempDir Path data) throws Exception {
        Logger logger = Logger.getLogger("io.mortise.protocol.kafka.coordinator.IsolationWarning");
        List<String> warnings = new CopyOnWriteArrayList<>();
        logger.setFilter(record -> warnings.add(record.getMessage()));
        try (var fresh =
                        PassiveEntry.start(
                                EmbeddedBroker.builder(data)
                                        .config(ShareClients.CONFIG)
                                        .plugins("storage-segment", "protocol-kafka"));
                var own = new ShareClients(fresh.port("kafka"))) {
            own.prepare("explicit", 1, "share.isolation.level=read_committed");
            own.prepare("implicit", 2);
            for (String group : List.of("explicit", "implicit")) {
                own.produce(group, 0, 1);
                try (var member = own.member(group)) {
                    assertThat(values(poll(member, 1))).containsExactly("0");
                }
            }
        } finally {
            logger.setFilter(null);
        }
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("'implicit'", "share.isolation.level");
    }

    @Test
    void changingTheIsolationLevelLosesNothingOfAnOpenTransaction() throws Exception {
        clients.prepare("switch", 1);
        try (var producer = clients.producer("transactional.id", "switch");
                var member = clients.member("switch")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("switch", "before")).get();
            clients.produce("switch", 0, 1);
            assertThat(values(poll(member, 1))).containsExactly("0");
            commit(member);

            clients.configure("switch", "share.isolation.level=read_uncommitted");
            producer.send(new ProducerRecord<>("switch", "after")).get();
            assertThat(values(poll(member, 1))).containsExactly("after");
            commit(member);
            producer.commitTransaction();
            assertThat(values(poll(member, 1))).containsExactly("before");
            commit(member);
            clients.awaitStanding("switch", "switch-0 at 4 lag 0");
        }
    }

    @Test
    void aBadRecordDoesNotUseUpTheAttemptsOfOthersAndBecomesADeadLetter() throws Exception {
        clients.prepare("poison.dead", 1);
        clients.prepare(
                "poison",
                3,
                "errors.deadletterqueue.topic.name=poison.dead",
                "errors.deadletterqueue.copy.record.enable=true");
        clients.produce("poison", 0, 30);
        List<String> handled = new ArrayList<>();
        try (var member = clients.member("poison", "share.acknowledgement.mode", "explicit")) {
            for (int failures = 0; failures < 5 || handled.size() < 29; ) {
                var records = poll(member, 1);
                boolean fails = values(records).contains("0");
                records.forEach(
                        it ->
                                member.acknowledge(
                                        it,
                                        fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
                commit(member);
                if (fails) {
                    failures++;
                } else {
                    handled.addAll(values(records));
                }
            }
        }
        assertThat(handled).containsExactlyInAnyOrderElementsOf(numbers(1, 30));
        try (var member = clients.member("poison.dead")) {
            var letters = poll(member, 1);
            assertThat(values(letters)).containsExactly("0");
            assertThat(letters.getFirst().headers())
                    .map(it -> it.key() + "=" + new String(it.value(), UTF_8))
                    .contains(
                            "__dlq.errors.topic=poison",
                            "__dlq.errors.group=poison",
                            "__dlq.errors.offset=0",
                            "__dlq.errors.message=The record reached the delivery count limit.");
        }
    }

    @Test
    void aPartitionThatNeverHadARecordHasNoStartOffset() throws Exception {
        clients.prepare("half", 2);
        try (var producer = clients.producer();
                var member = clients.member("half")) {
            producer.send(new ProducerRecord<>("half", 1, "k", "v"));
            poll(member, 1);
            commit(member);
            assertThat(clients.standing("half")).containsExactly("half-1 at 1 lag 0");
        }
    }

    @Test
    void deletedRecordsAreSkippedAndOffsetsAreSetOnlyWithoutMembers() throws Exception {
        clients.prepare("trimmed", 1);
        clients.produce("trimmed", 0, 10);
        var partition = new TopicPartition("trimmed", 0);
        clients.admin.alterShareGroupOffsets("trimmed", Map.of(partition, 2L)).all().get();
        clients.awaitStanding("trimmed", "trimmed-0 at 2 lag 8");
        clients.admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(6))).all().get();
        assertThat(clients.standing("trimmed")).containsExactly("trimmed-0 at 6 lag 4");
        try (var member = clients.member("trimmed")) {
            assertThat(values(poll(member, 4))).isEqualTo(numbers(6, 10));
            assertThatThrownBy(
                            () ->
                                    clients.admin
                                            .alterShareGroupOffsets(
                                                    "trimmed", Map.of(partition, 7L))
                                            .all()
                                            .get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }
    }

    @Test
    void aMemberFollowsNewPartitionsAndATopicThatIsMadeAgain() throws Exception {
        clients.prepare("again", 1);
        clients.produce("again", 0, 1);
        try (var member = clients.member("again", "metadata.max.age.ms", 200)) {
            poll(member, 1);
            clients.admin
                    .createPartitions(Map.of("again", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            try (var producer = clients.producer()) {
                producer.send(new ProducerRecord<>("again", 1, "k", "grown"));
            }
            assertThat(values(poll(member, 1))).containsExactly("grown");
            commit(member);
            clients.admin.deleteTopics(List.of("again")).all().get();
            clients.awaitStanding("again");
            try (var producer = clients.producer()) { // whoever asks first creates it
                producer.send(new ProducerRecord<>("again", 0, "k", "anew"));
            }
            assertThat(counted(poll(member, 1))).containsExactly("anewx1");
        }
    }

    @Test
    void theBrokersAdministrationShowsResetsAndDeletesAGroup() throws Exception {
        clients.prepare("shown", 1);
        clients.produce("shown", 0, 5);
        clients.admin
                .alterShareGroupOffsets("shown", Map.of(new TopicPartition("shown", 0), 3L))
                .all()
                .get();
        clients.awaitStanding("shown", "shown-0 at 3 lag 2");
        assertThat(ask("GET", "/groups/shown", "")).contains("\"offset\":3", "\"lag\":2");
        ask("POST", "/groups/shown/reset", "{\"to\": \"earliest\"}");
        assertThat(clients.standing("shown")).containsExactly("shown-0 at 0 lag 5");
        ask("DELETE", "/groups/shown", "");
        try (var member = clients.member("shown")) {
            assertThat(values(poll(member, 5))).isEqualTo(numbers(0, 5));
        }
    }

    private String ask(String method, String path, String body) {
        var request =
                new Administration.Request(
                        method,
                        "/api/v1" + path,
                        Map.of(),
                        "application/json",
                        body.getBytes(UTF_8));
        var response = broker.administration().handle(request).toCompletableFuture().join();
        String text = new String(response.body(), UTF_8);
        assertThat(response.status()).as(text).isLessThan(300);
        return text;
    }
}
