// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;
import static io.mortise.tests.tenants.LimitedTenant.RATE;
import static io.mortise.tests.tenants.LimitedTenant.assertWithinRate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubRecException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account.Device;
import io.mortise.tests.tenants.Transport.Client;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/** The quotas of tenants on one node. {@link QuotaRatesTest} measures how exactly rates hold. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class QuotasTest {
    private static final String PUBLISH = "publish.bytes.per.second";
    private static final String CONSUME = "consume.bytes.per.second";
    private static final String STORED = "stored.bytes";
    private static final String CONNECTIONS = "connections";

    /** Takes 1.5 s more than the burst. */
    private static final int MESSAGES = 25;

    private Path data;
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        broker = LimitedTenant.startBroker(data);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private String command(int exitCode, String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Main.run(out, out, (line + " --data=" + data).split(" ", -1)))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }

    @Test
    void commandsSetChangeAndRemoveQuotas() {
        command(0, "tenant create shop --set " + PUBLISH + "=10MB --set connections=5000");
        command(0, "tenant config shop --set partitions=7 --reset connections");
        assertThat(command(0, "tenant create shop --set stored.bytes=1kB"))
                .contains("exists already; its quotas are changed");

        assertThat(command(0, "tenant describe shop"))
                .containsPattern(PUBLISH + " +0 +10485760")
                .containsPattern(CONSUME + " +- +none")
                .containsPattern("connections +0 +none")
                .containsPattern("partitions +0 +7")
                .containsPattern(STORED + " +0 +1024");

        command(0, "tenant delete shop");
        command(0, "tenant create shop");
        assertThat(command(0, "tenant describe shop")).containsPattern("partitions +0 +none");
    }

    @Test
    void aLaterTenantInheritsNoLimitsOfTheProtocols() throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, "billing");
        var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "shop"));
        Account operator = new Account("operator", "default").create(broker, "administrator");
        int port = broker.port("amqp-management");
        Account first = LimitedTenant.create(broker, "reused").account();
        try (HttpClient http = HttpClient.newHttpClient()) {
            try (Admin admin = Admin.create(first.kafka(broker, "PLAIN"))) {
                admin.alterClientQuotas(
                                List.of(
                                        new ClientQuotaAlteration(
                                                client,
                                                List.of(
                                                        new ClientQuotaAlteration.Op(
                                                                "producer_byte_rate", 1024.0)))))
                        .all()
                        .get();
                admin.incrementalAlterConfigs(
                                Map.of(
                                        group,
                                        List.of(
                                                new AlterConfigOp(
                                                        new ConfigEntry(
                                                                "share.auto.offset.reset",
                                                                "earliest"),
                                                        AlterConfigOp.OpType.SET))))
                        .all()
                        .get();
            }
            assertThat(
                            operator.http(
                                            http,
                                            port,
                                            "PUT",
                                            "/api/vhost-limits/reused/max-connections",
                                            "{'value': 0}")
                                    .statusCode())
                    .isEqualTo(204);
        }
        asOwner(broker, 200, "DELETE /users/" + first.name() + "?tenant=reused", "");
        for (String rule :
                asOwner(broker, 200, "GET /rules?tenant=reused", "").findValuesAsText("id")) {
            asOwner(broker, 200, "DELETE /rules/" + rule + "?tenant=reused", "");
        }
        asOwner(broker, 200, "DELETE /tenants/reused", "");

        Account second = LimitedTenant.create(broker, "reused").account();
        second.amqp(broker).close();
        try (Admin admin = Admin.create(second.kafka(broker, "PLAIN"))) {
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                    .isEmpty();
            assertThat(
                            admin.describeConfigs(List.of(group))
                                    .all()
                                    .get()
                                    .get(group)
                                    .get("share.auto.offset.reset")
                                    .value())
                    .isEqualTo("latest");
        }
    }

    @Test
    void invalidChangesAreRefused() throws Exception {
        var tenant = LimitedTenant.create(broker, "strict");
        for (String quota :
                List.of(
                        "'speed': 1",
                        "'connections': -1",
                        "'connections': '1MB'",
                        "'partitions': 1.5",
                        "'" + PUBLISH + "': 0")) {
            asOwner(broker, 400, "PATCH /tenants/strict", "{'quotas': {" + quota + "}}");
            asOwner(broker, 400, "PUT /tenants/never", "{'quotas': {" + quota + "}}");
        }
        String valid = "{'quotas': {'connections': 1}}";
        asOwner(broker, 404, "PATCH /tenants/never", valid);
        asOwner(broker, 400, "PATCH /tenants/default", valid);
        asOwner(broker, 200, "POST /topics?tenant=plain", "{'name': 'orders'}");
        asOwner(broker, 400, "PATCH /tenants/plain", valid);
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (String method : List.of("PATCH", "PUT")) {
                assertThat(
                                tenant.account()
                                        .http(
                                                http,
                                                broker.port("admin"),
                                                method,
                                                "/api/v1/tenants/strict",
                                                valid)
                                        .statusCode())
                        .isEqualTo(403);
            }
        }
        assertThat(tenant.quota(broker, CONNECTIONS).path("limit").isNull()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = "ROCKETMQ_GRPC", mode = EnumSource.Mode.EXCLUDE)
    void ratesSlowClientsAndLoseNothing(Transport transport) throws Exception {
        var tenant =
                LimitedTenant.create(broker, transport.name().toLowerCase(Locale.ROOT), "orders");
        try (Client producer = transport.producer(tenant.account(), broker, "orders");
                Client consumer = transport.consumer(tenant.account(), broker, "orders")) {
            long start = System.nanoTime();
            tenant.limit(broker, CONSUME, RATE);
            producer.transfer(MESSAGES);
            consumer.transfer(MESSAGES);
            assertWithinRate(MESSAGES, 3, start);

            tenant.limit(broker, CONSUME, null);
            start = System.nanoTime();
            tenant.limit(broker, PUBLISH, RATE);
            if (transport == Transport.AMQP_SINGLY) {
                // This route refuses instead of waiting, and a slow machine needs a lower rate.
                tenant.limit(broker, PUBLISH, 1);
                assertThatThrownBy(() -> producer.transfer(2))
                        .hasMessageContaining("503")
                        .hasMessageContaining(PUBLISH);
                return;
            }
            producer.transfer(MESSAGES);
            assertWithinRate(MESSAGES, 3, start);
            consumer.transfer(MESSAGES);
        }
    }

    /** Without the change, each of these waits would last for an hour. */
    @Test
    void aChangedRateEndsTheWaits() throws Exception {
        var tenant = LimitedTenant.create(broker, "stuck", "orders");
        Account account = tenant.account();
        try (Device device = account.mqtt(broker, "pump");
                Connection connection = account.amqp(broker);
                Client rocketMq = Transport.ROCKETMQ.producer(account, broker, "orders")) {
            Channel channel = connection.createChannel();
            var blocked = new Semaphore(0);
            connection.addBlockedListener(_ -> blocked.release(), () -> {});
            tenant.limit(broker, PUBLISH, 1);

            channel.basicPublish("", "nowhere", null, new byte[Transport.MESSAGE_BYTES]);
            blocked.acquire();
            CompletableFuture<?> acknowledged =
                    device.client()
                            .toAsync()
                            .publishWith()
                            .topic("orders")
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .send();
            assertThatThrownBy(() -> rocketMq.transfer(1))
                    .hasMessageStartingWith("2 ")
                    .hasMessageContaining(PUBLISH);
            Await.until("the stored message", () -> tenant.used(broker, STORED) > 0);
            assertThat(acknowledged).isNotDone();

            tenant.limit(broker, PUBLISH, null);
            acknowledged.join();
            channel.queueDeclare();
            rocketMq.transfer(1);
        }
    }

    @Test
    void connectionsOfAllProtocolsShareOneQuota() throws Exception {
        var tenant = LimitedTenant.create(broker, "crowded", "orders");
        Account account = tenant.account();
        tenant.limit(broker, CONNECTIONS, 3);
        try (Device _ = account.mqtt(broker, "first");
                Connection _ = account.amqp(broker);
                Client third = Transport.ROCKETMQ.producer(account, broker, "orders");
                Client fourth = Transport.ROCKETMQ.producer(account, broker, "orders")) {
            third.transfer(1);
            assertThat(tenant.used(broker, CONNECTIONS)).isEqualTo(3);

            assertThatThrownBy(() -> account.mqtt(broker, "fourth"))
                    .isInstanceOfSatisfying(
                            Mqtt5ConnAckException.class,
                            it ->
                                    assertThat(it.getMqttMessage().getReasonCode())
                                            .isEqualTo(Mqtt5ConnAckReasonCode.QUOTA_EXCEEDED));
            assertThatThrownBy(() -> account.amqp(broker))
                    .hasStackTraceContaining(
                            "NOT_ALLOWED - tenant 'crowded' has reached its quota of 3");
            assertThatThrownBy(() -> fourth.transfer(1)).hasMessageContaining("quota of 3");
            long refused = refusedConnections();
            try (Admin admin = Admin.create(account.kafka(broker, "PLAIN"))) {
                var topics = admin.listTopics().names();
                Await.until("a refused Kafka client", () -> refusedConnections() > refused);
                assertThat(topics.isDone()).isFalse();

                tenant.limit(broker, CONNECTIONS, 10);
                assertThat(topics.get()).contains("orders");
                assertThat(tenant.used(broker, CONNECTIONS)).isGreaterThan(3);
            }
        }
        Await.until("no connections", () -> tenant.used(broker, CONNECTIONS) == 0);
    }

    private long refusedConnections() {
        String name = "mortise_quota_refused_logins_total ";
        return broker.administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith(name))
                .mapToLong(it -> (long) Double.parseDouble(it.substring(name.length())))
                .sum();
    }

    @Test
    void partitionsAreLimitedHoweverTheyAreCreated() throws Exception {
        var tenant = LimitedTenant.create(broker, "narrow", "first", "second");
        tenant.limit(broker, "partitions", 2);

        assertThat(
                        asOwner(broker, 503, "POST /topics?tenant=narrow", "{'name': 'third'}")
                                .toString())
                .contains("would have 3 partitions");
        try (Admin admin = Admin.create(tenant.account().kafka(broker, "PLAIN"));
                Device device = tenant.account().mqtt(broker, "pump")) {
            assertThatThrownBy(
                            () ->
                                    admin.createPartitions(
                                                    Map.of("first", NewPartitions.increaseTo(2)))
                                            .all()
                                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            assertQuotaExceeded(() -> device.publish("third", "refused"));

            admin.deleteTopics(List.of("second")).all().get();
            device.publish("fourth", "accepted");
        }
        assertThat(tenant.used(broker, "partitions")).isEqualTo(2);
    }

    @Test
    void aProducerWithoutAcksLosesNothingIfItClosesWhileOverTheRate() throws Exception {
        var tenant = LimitedTenant.create(broker, "hasty", "readings");
        tenant.limit(broker, PUBLISH, 10_000);
        Await.until("the quota", () -> isLimited("hasty"));
        Map<String, Object> settings = tenant.account().kafka(broker, "PLAIN");
        settings.putAll(Map.of("acks", "0", "batch.size", 1_500));
        List<String> sent = IntStream.range(0, 30).mapToObj("%01000d"::formatted).toList();
        try (Device reader = tenant.account().mqtt(broker, "reader").subscribe("readings")) {
            try (var producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (String value : sent) {
                    producer.send(new ProducerRecord<>("readings", value)).get();
                }
            }

            assertThat(reader.receiveUntil(sent.getLast())).isEqualTo(sent);
        }
        Await.until("the end of the connections", () -> tenant.used(broker, CONNECTIONS) == 0);
    }

    @Test
    void anAmqpClientIsToldThatItsQueueExceedsThePartitions() throws Exception {
        var tenant = LimitedTenant.create(broker, "cramped", "first");
        tenant.limit(broker, "partitions", 1);
        Connection connection = tenant.account().amqp(broker);
        try {
            Channel channel = connection.createChannel();
            assertThatThrownBy(() -> channel.queueDeclare("jobs", true, false, false, Map.of()))
                    .cause()
                    .hasMessageContaining("quota 'partitions' is 1");
        } finally {
            connection.abort();
        }
    }

    /** A refusal at the commit would lose the message whose acknowledgement is committed. */
    @Test
    void anAmqpTransactionCommitsWhatWasAcceptedBeforeTheStorageFilled() throws Exception {
        var tenant = LimitedTenant.create(broker, "committing");
        try (Connection connection = tenant.account().amqp(broker)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());
            channel.txSelect();
            channel.basicPublish("", "jobs", null, "job".getBytes(UTF_8));
            channel.txCommit();
            Await.until("the job", () -> isReady(channel, "jobs"));
            channel.basicAck(channel.basicGet("jobs", false).getEnvelope().getDeliveryTag(), false);
            channel.basicPublish("", "jobs", null, "result".getBytes(UTF_8));
            channel.queueDeclarePassive("jobs"); // The publish has arrived.
            tenant.fill(broker);

            channel.txCommit();

            Await.until("the result", () -> isReady(channel, "jobs"));
            assertThat(channel.basicGet("jobs", true).getBody())
                    .asString(UTF_8)
                    .isEqualTo("result");
        }
    }

    private static boolean isReady(Channel channel, String queue) {
        try {
            return channel.messageCount(queue) > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aDiversionToTheCatchAllTopicEndsWithTheQuota() throws Exception {
        var tenant = LimitedTenant.create(broker, "diverted", "mqtt");
        tenant.limit(broker, "partitions", 1);
        try (Device device = tenant.account().mqtt(broker, "till").subscribe("orders/#")) {
            device.publish("orders/1", "diverted");
            assertThat(device.receiveUntil("diverted")).hasSize(1);

            tenant.limit(broker, "partitions", 2);

            Await.until(
                    "the topic",
                    () -> {
                        device.publish("orders/1", "later");
                        return tenant.used(broker, "partitions") == 2;
                    });
            assertThat(
                            asOwner(broker, 200, "GET /messages?tenant=diverted&topic=orders", "")
                                    .toString())
                    .contains("later");
        }
    }

    @Test
    void anAcceptedWillIsPublishedAtTheQuotaOfPartitions() throws Exception {
        var tenant = LimitedTenant.create(broker, "bereaved", "first");
        Account account = tenant.account();
        var pump =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        pump.connectWith()
                .willPublish()
                .topic("status/pump")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("offline".getBytes(UTF_8))
                .applyWillPublish()
                .simpleAuth()
                .username(account.name())
                .password(account.secret().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        tenant.limit(broker, "partitions", 1);
        try (Device watcher = account.mqtt(broker, "watcher").subscribe("status/#")) {
            pump.disconnectWith()
                    .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                    .send();

            assertThat(watcher.receiveUntil("offline")).hasSize(1);
        }
        asOwner(broker, 404, "GET /topics/status?tenant=bereaved", "");
    }

    private static void assertQuotaExceeded(Runnable publish) {
        assertThatThrownBy(publish::run)
                .isInstanceOfSatisfying(
                        Mqtt5PubAckException.class,
                        it ->
                                assertThat(it.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5PubAckReasonCode.QUOTA_EXCEEDED));
    }

    @Test
    void shortConnectionsAtQos0WaitForThePublishRate() throws Exception {
        var tenant = LimitedTenant.create(broker, "brief", "readings");
        tenant.limit(broker, PUBLISH, LimitedTenant.RATE);
        Await.until("the quota", () -> isLimited("brief"));
        String fiveMessages = "x".repeat(5 * Transport.MESSAGE_BYTES);
        try (Device reader = tenant.account().mqtt(broker, "reader").subscribe("readings")) {
            long startNanos = System.nanoTime();
            for (int i = 0; i < 12; i++) {
                try (Device brief = tenant.account().mqtt(broker, "brief" + i)) {
                    brief.client()
                            .publishWith()
                            .topic("readings")
                            .payload(fiveMessages.getBytes(UTF_8))
                            .send();
                }
                reader.receiveUntil(fiveMessages);
            }
            // A second of debt and the last connection's bytes are not paid for.
            LimitedTenant.assertWithinRate(60, 16, startNanos);
        }
    }

    private boolean isLimited(String tenant) {
        try (ClientQuota quota = broker.broker().quotas().connect(new TenantId(tenant))) {
            return quota.isLimited();
        }
    }

    @Test
    void aFullTenantReadsAndDeletesButDoesNotWrite() throws Exception {
        var tenant = LimitedTenant.create(broker, "full", "orders", "spare");
        Account account = tenant.account();
        try (Device device = account.mqtt(broker, "pump")) {
            device.publish("orders", "x".repeat(Transport.MESSAGE_BYTES));
            Await.until("the size", () -> tenant.used(broker, STORED) > Transport.MESSAGE_BYTES);
            tenant.limit(broker, STORED, Transport.MESSAGE_BYTES);

            assertQuotaExceeded(() -> device.publish("orders", "refused"));
            assertThatThrownBy(
                            () ->
                                    device.client()
                                            .publishWith()
                                            .topic("orders")
                                            .qos(MqttQos.EXACTLY_ONCE)
                                            .send())
                    .isInstanceOf(Mqtt5PubRecException.class);
            for (Transport transport :
                    List.of(
                            Transport.KAFKA,
                            Transport.AMQP,
                            Transport.AMQP_SINGLY,
                            Transport.ROCKETMQ,
                            Transport.HTTP_AND_POP)) {
                try (Client producer = transport.producer(account, broker, "orders")) {
                    assertThatThrownBy(() -> producer.transfer(1))
                            .hasMessageContaining(transport == Transport.AMQP ? "nacks" : STORED);
                }
            }
            try (Connection connection = account.amqp(broker)) {
                Channel unconfirmed = connection.createChannel();
                unconfirmed.basicPublish("", "orders", null, new byte[1]);
                Await.until("the closed channel", () -> !unconfirmed.isOpen());
                assertThat(unconfirmed.getCloseReason()).hasMessageContaining(STORED);
            }

            try (Client consumer = Transport.KAFKA.consumer(account, broker, "orders")) {
                consumer.transfer(1);
            }
            device.client()
                    .publishWith()
                    .topic("spare")
                    .retain(true)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            asOwner(broker, 200, "DELETE /topics/orders?tenant=full", "");
            Await.until("an accepted message", () -> accepts(device));
        }
    }

    private static boolean accepts(Device device) {
        try {
            device.publish("spare", "accepted");
            return true;
        } catch (Mqtt5PubAckException _) {
            return false;
        }
    }

    @Test
    void rocketMqRetriesAndDeadLettersUseAReserveOfPartitions() throws Exception {
        var tenant = LimitedTenant.create(broker, "retrying", "jobs");
        Account account = tenant.account();
        tenant.limit(broker, "partitions", 1);
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            var sent =
                    wire.call(account.signed(RequestCode.SEND_MESSAGE_V2, "a=p b=jobs e=0", "job"));
            long position =
                    MessageDecoder.decodeMessageId(sent.getExtFields().get("msgId")).getOffset();
            String fields = "originTopic=jobs offset=" + position;
            int sendBack = RequestCode.CONSUMER_SEND_MSG_BACK;

            for (int level : new int[] {1, -1}) {
                var response =
                        wire.call(
                                account.signed(
                                        sendBack, fields + " group=g delayLevel=" + level, ""));
                assertThat(response.getCode()).as(response.getRemark()).isZero();
            }
            assertThat(tenant.used(broker, "partitions")).isEqualTo(3);
            assertThat(
                            asOwner(
                                            broker,
                                            200,
                                            "GET /messages?tenant=retrying&topic=rocketmq.dlq.g",
                                            "")
                                    .findValuesAsText("value"))
                    .contains("job");

            tenant.limit(broker, "partitions", null);
            asOwner(
                    broker,
                    200,
                    "POST /topics?tenant=retrying",
                    "{'name': 'wide', 'partitions': 98}");
            tenant.limit(broker, "partitions", 1);
            assertThat(
                            wire.call(
                                            account.signed(
                                                    sendBack,
                                                    fields + " group=h delayLevel=-1",
                                                    ""))
                                    .getRemark())
                    .contains("would have 102 partitions");
        }
    }

    @Test
    void clientEventsAreStoredAtTheQuotaOfPartitions(@TempDir Path folder) throws Exception {
        try (var own =
                EmbeddedBroker.builder(folder)
                        .plugins("storage-segment", "auth-builtin", "protocol-mqtt")
                        .config("clients: {events: true}\n" + QuickPasswords.CONFIG)
                        .start()) {
            var tenant = LimitedTenant.create(own, "watched", "data");
            tenant.limit(own, "partitions", 1);

            tenant.account().mqtt(own, "pump").close();

            Await.until(
                    "the topic of events",
                    () ->
                            asOwner(own, 200, "GET /topics?tenant=watched", "")
                                    .toString()
                                    .contains("mortise-client-events"));
        }
    }
}
