// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.WireClient;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** What happens to open connections and their messages when a user loses a right. */
class WithdrawnRightsTest extends TenantFixture {
    @Test
    void aWithdrawnRightEndsAmqpConsumersAndLeavesTheirMessages() throws Exception {
        Account boss = tenant("mill");
        Account ann = new Account("ann@mill", "mill").create(broker, "none");
        command(0, "acl add --tenant mill --user-group staff --resource all *");
        command(0, "acl add --tenant mill --user ann@mill --resource queue kept");
        command(0, "user groups ann@mill staff --tenant mill");
        try (Connection owner = boss.amqp(broker);
                Connection reader = ann.amqp(broker)) {
            Channel channel = owner.createChannel();
            for (String queue : List.of("busy", "idle", "kept")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            var received = new CopyOnWriteArrayList<String>();
            var ended =
                    List.of(
                            consume(reader, "busy", true, received),
                            consume(reader, "idle", false, received),
                            consume(reader, "log", false, received));
            var kept = consume(reader, "kept", true, received);
            publish(channel, "", "idle", "unacknowledged");
            Await.until("the first delivery", () -> !received.isEmpty());

            asOwner(broker, 200, "PUT /users/ann@mill?tenant=mill", "{'groups': []}");
            for (String queue : List.of("busy", "log", "kept")) {
                publish(channel, "", queue, queue);
            }

            for (var closed : ended) {
                assertThat(closed.get(60, SECONDS))
                        .hasMessageContaining("reply-code=403")
                        .hasMessageContaining("read access to queue");
            }
            Await.until("the delivery that is still allowed", () -> received.contains("kept"));
            assertThat(received).containsExactly("unacknowledged", "kept");
            assertThat(kept).isNotDone();
            var others = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "busy", true, others);
            var _ = consume(owner, "idle", true, others);
            Await.until("the messages that were left", () -> others.size() == 2);
            assertThat(others).containsExactlyInAnyOrder("busy", "unacknowledged");
        }
    }

    @Test
    void anOpenAmqpConnectionLosesATenantThatItsUserMayNoLongerEnter() throws Exception {
        tenant("yard");
        Account guest = new Account("visitor", "default").create(broker, "administrator");
        command(0, "acl add --tenant yard --user visitor --resource all *");
        try (Connection connection = guest.amqp(broker, "yard")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());
            publish(channel, "", "jobs", "first");
            var closed = consume(connection, "jobs", true, new CopyOnWriteArrayList<>());

            command(0, "acl add --deny --user visitor --resource user --operation read @yard");

            assertThatThrownBy(() -> publish(channel, "", "jobs", "second"))
                    .hasMessageContaining("access to vhost 'yard' refused");
            assertThat(closed.get(60, SECONDS)).hasMessageContaining("reply-code=403");
        }
    }

    @ParameterizedTest
    @CsvSource({"pop, group", "pop, topic", "pull, group"})
    void aWaitingRocketMqRequestGetsNothingAfterItsRightIsWithdrawn(String kind, String resource)
            throws Exception {
        String tenant = kind + "-" + resource;
        Account boss = tenant(tenant);
        Account ann = new Account("ann@" + tenant, tenant).create(broker, "operator");
        command(0, "topic create jobs --partitions 1 --tenant " + tenant);
        int code = kind.equals("pop") ? RequestCode.POP_MESSAGE : RequestCode.PULL_MESSAGE;
        String fields =
                "consumerGroup=jobs topic=jobs queueId=0 maxMsgNums=1 initMode=0"
                        + " invisibleTime=600000 queueOffset=0 sysFlag=6 subscription=*"
                        + " commitOffset=0 subVersion=0 pollTime=%1$d suspendTimeoutMillis=%1$d";
        try (var reader = new WireClient(broker.port("rocketmq"));
                var other = new WireClient(broker.port("rocketmq"))) {
            assertThat(reader.call(ann.signed(code, fields.formatted(1), "")).getCode())
                    .isIn(ResponseCode.POLLING_TIMEOUT, ResponseCode.PULL_NOT_FOUND);
            RemotingCommand waiting = ann.signed(code, fields.formatted(30_000), "");
            reader.send(waiting);
            // Requests start in order, so this response shows that the first one was authorized.
            reader.call(ann.signed(RequestCode.GET_BROKER_CLUSTER_INFO, "", ""));

            command(
                    0,
                    "acl add --deny --tenant %s --user %s --resource %s jobs"
                            .formatted(tenant, ann.name(), resource));
            asOwner(
                    broker,
                    200,
                    "POST /messages?tenant=" + tenant,
                    "{'topic': 'jobs', 'value': 'x'}");

            assertThat(reader.responseTo(waiting).getCode())
                    .isIn(ResponseCode.NO_PERMISSION, ResponseCode.PULL_NOT_FOUND);
            assertThat(other.call(boss.signed(code, fields.formatted(30_000), "")).getCode())
                    .isEqualTo(ResponseCode.SUCCESS);
        }
    }

    @Test
    void aNewPasswordNeverHasTheRightsThatItsRequestWithdraws() throws Exception {
        tenant("vault");
        command(0, "topic create keys --tenant vault");
        command(0, "acl add --deny --tenant vault --user-group guests keys");
        String put = "PUT /users/eve@vault?tenant=vault";
        asOwner(broker, 200, put, "{'password': 'earlier', 'role': 'reader'}");
        var changed = new CompletableFuture<Void>();
        var checked = new CompletableFuture<Void>();
        CompletableFuture<Void> request;

        // The listener holds the metadata thread at the change of the password.
        try (var _ =
                broker.broker()
                        .security()
                        .onRevoked(
                                _ -> {
                                    changed.complete(null);
                                    checked.join();
                                })) {
            String body = "{'password': 'eve@vault-secret', 'groups': ['guests']}";
            request = CompletableFuture.runAsync(() -> asOwner(broker, 200, put, body));
            changed.get(60, SECONDS);

            call(new Account("eve@vault", "vault"), 403, "GET", "/topics/keys", "");
        } finally {
            checked.complete(null);
        }
        request.get(60, SECONDS);
    }

    @Test
    void aWithdrawnRightDoesNotDeleteAnAutoDeleteQueue() throws Exception {
        Account boss = tenant("pier");
        Account ann = new Account("ann@pier", "pier").create(broker, "operator");
        List<String> queues = List.of("denied", "same-channel");
        try (Connection owner = boss.amqp(broker);
                Connection reader = ann.amqp(broker)) {
            Channel channel = owner.createChannel();
            Channel revoked = reader.createChannel();
            for (String queue : queues) {
                channel.queueDeclare(queue, true, false, true, Map.of());
                revoked.basicConsume(queue, false, (_, _) -> {}, _ -> {});
                publish(channel, "", queue, queue);
            }

            command(0, "acl add --deny --tenant pier --user ann@pier --resource queue denied");
            Await.until("the end of the channel", () -> !revoked.isOpen());

            for (String queue : queues) {
                var received = new CompletableFuture<String>();
                String tag =
                        channel.basicConsume(
                                queue,
                                true,
                                (_, it) -> received.complete(new String(it.getBody(), UTF_8)),
                                _ -> received.complete("the queue is deleted"));
                assertThat(received.get(60, SECONDS)).isEqualTo(queue);
                channel.basicCancel(tag);
                assertThatThrownBy(() -> owner.createChannel().queueDeclarePassive(queue))
                        .cause()
                        .hasMessageContaining("reply-code=404");
            }
        }
    }

    @Test
    void isolatingATenantAppliesToOpenAmqpConnections() throws Exception {
        Account guest = new Account("lodger", "default").create(broker, "none");
        command(0, "acl add --user lodger --resource all *");
        command(0, "acl add --user lodger --resource cluster management");
        call(guest, 201, "PUT", "/api/vhosts/inn", "");
        try (Connection connection = guest.amqp(broker, "inn")) {
            Channel channel = connection.createChannel();
            publish(channel, "", "rooms", "first");

            command(0, "tenant create inn");

            assertThatThrownBy(() -> publish(channel, "", "rooms", "second"))
                    .hasMessageContaining("access to vhost 'inn' refused");
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"quay, DELETE, \"\"", "port, PUT, {'password': 'another'}"})
    void aRevokedLoginDoesNotDeleteAnAutoDeleteQueue(String tenant, String method, String body)
            throws Exception {
        Account boss = tenant(tenant);
        Account ann = new Account("ann@" + tenant, tenant).create(broker, "operator");
        Connection reader = ann.amqp(broker);
        try (Connection owner = boss.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("jobs", true, false, true, Map.of());
            var closed = consume(reader, "jobs", false, new CopyOnWriteArrayList<>());
            publish(channel, "", "jobs", "waiting");

            call(boss, 200, method, "/users/" + ann.name(), body);
            closed.get(60, SECONDS);
            Await.until(
                    "the end of the connection",
                    () ->
                            !asOwner(broker, 200, "GET /clients?tenant=" + tenant, "")
                                    .toString()
                                    .contains(ann.name()));

            var received = new CompletableFuture<String>();
            channel.basicConsume(
                    "jobs",
                    true,
                    (_, it) -> received.complete(new String(it.getBody(), UTF_8)),
                    _ -> received.complete("the queue is deleted"));
            assertThat(received.get(60, SECONDS)).isEqualTo("waiting");
        } finally {
            reader.abort();
        }
    }

    /** The session outlasts the test, so its expiry cannot end the assignment. */
    @Test
    void aKafkaConsumerThatIsDeniedItsGroupLosesItsPartitions() throws Exception {
        Account ann = new Account("ann@forge", "forge").create(broker, "operator");
        command(0, "topic create jobs --partitions 1 --tenant forge");
        Map<String, Object> settings = ann.kafka(broker, "PLAIN");
        settings.put("group.id", "workers");
        settings.put("group.protocol", "classic");
        settings.put("enable.auto.commit", false);
        settings.put("heartbeat.interval.ms", 100);
        settings.put("session.timeout.ms", 300_000);
        var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("jobs"));
            Await.until(
                    "the assignment",
                    () -> !isPollDenied(consumer) && !consumer.assignment().isEmpty());

            command(0, "acl add --deny --tenant forge --user ann@forge --resource group workers");

            Await.until("the denial", () -> isPollDenied(consumer));
            assertThat(consumer.assignment()).isEmpty();
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** The consumer's first heartbeat is due only after the test. */
    @Test
    void aKafkaConsumerThatIsDeniedItsGroupGetsNoRecordBeforeItsHeartbeat() throws Exception {
        Account ann = new Account("ann@foundry", "foundry").create(broker, "operator");
        command(0, "topic create jobs --partitions 1 --tenant foundry");
        Map<String, Object> settings = ann.kafka(broker, "PLAIN");
        try (var producer =
                        new KafkaProducer<>(
                                settings, new StringSerializer(), new StringSerializer());
                var other = slowlyHeartbeating(settings, "auditors");
                var denied = slowlyHeartbeating(settings, "workers")) {
            producer.send(new ProducerRecord<>("jobs", "first")).get();
            awaitRecord(other);
            awaitRecord(denied);

            command(
                    0,
                    "acl add --deny --tenant foundry --user ann@foundry --resource group workers");
            producer.send(new ProducerRecord<>("jobs", "second")).get();

            awaitRecord(other);
            assertThat(denied.poll(Duration.ofSeconds(1))).isEmpty();
        }
    }

    private static KafkaConsumer<String, String> slowlyHeartbeating(
            Map<String, Object> login, String group) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("group.id", group);
        settings.put("client.id", group);
        settings.put("group.protocol", "classic");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        settings.put("heartbeat.interval.ms", 100_000);
        settings.put("session.timeout.ms", 300_000);
        var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("jobs"));
        return consumer;
    }

    private static void awaitRecord(KafkaConsumer<?, ?> consumer) throws Exception {
        Await.until("a record", () -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
    }

    private static boolean isPollDenied(KafkaConsumer<?, ?> consumer) {
        try {
            consumer.poll(Duration.ofMillis(50));
            return false;
        } catch (GroupAuthorizationException e) {
            return true;
        }
    }
}
