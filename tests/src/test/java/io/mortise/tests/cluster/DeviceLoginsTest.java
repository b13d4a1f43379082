// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.login.MqttUser;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.netty.TlsSystemConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/** Logins by certificate and groups, through every kind of node and across a failover. */
@Tag("system")
class DeviceLoginsTest {
    private static final String LISTENERS =
            """
            security: {anonymous: false}
            listeners:
              devices: {protocol: mqtt, tls: {TLS, login: {user: cn, tenant: acme, groups: [devices]}}}
              by-host: {protocol: mqtt, tls: {TLS, login: {user: dns, tenant: acme, groups: [devices]}}}
              kafka-tls: {protocol: kafka, tls: {TLS, login: {tenant: acme, groups: [devices]}}}
              amqps: {protocol: amqp, tls: {TLS, login: {tenant: acme, groups: [devices]}}}
              rocketmq: {tls: {TLS, login: {tenant: acme, groups: [devices]}}}
            """
                    .replace("TLS", "certificate: server.crt, key: server.key, clients: ca.crt");
    private static final String USERS =
            """
            users:
              - {name: admin, credential: unusable}
              - {name: boss, tenant: acme, credential: unusable, role: administrator}
            rules:
              - {tenant: acme, principal: 'Group:devices', pattern: 'plant/{user}/#'}
              - {tenant: acme, principal: 'Group:devices', pattern: plant, operation: create}
              - {tenant: acme, principal: 'Group:devices', resource: all, patternType: prefix, pattern: '{user}_'}
              - {tenant: acme, principal: 'Group:devices', resource: cluster, pattern: vhost, operation: describe}
              - {principal: 'Group:staff', pattern: orders}
            """;

    enum Entry {
        ACTIVE,
        PASSIVE,
        BROKER_NODE
    }

    /** A directory with one user, whose groups the test changes. */
    private static final class Directory implements ExternalAuthenticator, GroupSource {
        volatile Set<String> groups = Set.of("staff");

        @Override
        public Verdict authenticate(Credentials credentials) {
            var ann = new Principal(TenantId.DEFAULT, "ann", false);
            return Verdict.accept(new Admission(ann, Admission.UNLIMITED, groups));
        }

        @Override
        public Set<String> groups(Principal user) {
            return groups;
        }

        @Override
        public void close() {}

        void addTo(EmbeddedBroker node) {
            ((BrokerSecurity) node.broker().security()).register("directory", this);
        }
    }

    private static Path folder;
    private static Certificates certificates;
    private static EmbeddedCluster cluster;
    private static EmbeddedBroker brokerNode;

    @RegisterExtension
    static final SharedFixture FIXTURE =
            new SharedFixture(DeviceLoginsTest::start, DeviceLoginsTest::stop);

    private static void start(Path temporary) throws Exception {
        folder = temporary;
        certificates = new Certificates(folder);
        certificates.issue("server", Certificates.EC, 1);
        certificates.issue("press", "/O=Plant/CN=press", Certificates.EC, 1);
        certificates.issue("wildcard", "/CN=#", Certificates.EC, 1);
        certificates.issue("nameless", "/O=CN=press", Certificates.EC, 1);
        certificates.issue("ambiguous", "/CN=press/CN=drill", Certificates.EC, 1);
        certificates.issue("admin", Certificates.EC, 1);
        certificates.issue("boss", Certificates.EC, 1);
        UsersFile users = UsersFile.read("users.yaml", USERS);
        cluster =
                new EmbeddedCluster(
                        folder,
                        LISTENERS,
                        (_, node) ->
                                node.home(folder)
                                        .users(users)
                                        .plugins(
                                                "storage-segment",
                                                "auth-builtin",
                                                "protocol-mqtt",
                                                "protocol-kafka",
                                                "protocol-amqp",
                                                "protocol-rocketmq"));
        cluster.start().awaitInSync();
        brokerNode = cluster.startBrokerNode(3, LISTENERS);
    }

    private static void stop() {
        if (brokerNode != null) {
            brokerNode.close();
        }
        cluster.close();
    }

    private static int port(Entry entry, String listener) {
        EmbeddedBroker node =
                switch (entry) {
                    case ACTIVE -> cluster.active();
                    case PASSIVE -> cluster.node(cluster.passive());
                    case BROKER_NODE -> brokerNode;
                };
        Await.until(
                "the listener " + listener,
                () -> node.endpoints().stream().anyMatch(it -> it.listener().equals(listener)));
        return node.port(listener);
    }

    private static MqttUser mqtt(Entry entry, String listener, @Nullable String certificate)
            throws Exception {
        return MqttUser.connect(
                MqttUser.builder(port(entry, listener), "")
                        .simpleAuth()
                        .username("admin")
                        .applySimpleAuth()
                        .sslConfig()
                        .handshakeTimeout(60, TimeUnit.SECONDS)
                        .trustManagerFactory(certificates.trust())
                        .keyManagerFactory(
                                certificate == null ? null : certificates.keys(certificate))
                        .applySslConfig());
    }

    private static boolean existsInAcme(String topic) {
        return cluster.active().broker().topics().find(new TenantId("acme"), topic) != null;
    }

    @ParameterizedTest
    @EnumSource
    void anMqttDeviceIsConfinedToItsTopics(Entry entry) throws Exception {
        try (MqttUser press = mqtt(entry, "devices", "press")) {
            assertThat(press.mayWrite("plant/press/temp")).isTrue();
            assertThat(press.mayRead("plant/press/command")).isTrue();
            assertThat(press.mayWrite("plant/drill/temp")).isFalse();
            assertThat(press.mayRead("plant/drill/command")).isFalse();
        }
        assertThat(existsInAcme("plant")).isTrue();
    }

    @Test
    void theListenerSelectsTheNameAndRefusesUnusableOnes() throws Exception {
        try (MqttUser host = mqtt(Entry.ACTIVE, "by-host", "nameless");
                MqttUser wildcard = mqtt(Entry.ACTIVE, "devices", "wildcard")) {
            assertThat(host.mayWrite("plant/localhost/temp")).isTrue();
            assertThat(wildcard.mayWrite("plant/press/temp")).isFalse();
        }
        for (String certificate : Arrays.asList("nameless", "ambiguous", "admin", null)) {
            assertThatThrownBy(() -> mqtt(Entry.ACTIVE, "devices", certificate), "%s", certificate)
                    .isInstanceOf(Mqtt5ConnAckException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCertificateDoesNotLogInAnAdministrator(Entry entry) {
        assertThatThrownBy(() -> mqtt(entry, "devices", "boss"))
                .isInstanceOf(Mqtt5ConnAckException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aKafkaDeviceIsConfinedToItsTopics(Entry entry) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port(entry, "kafka-tls"),
                        "enable.metrics.push",
                        false,
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        folder.resolve("ca.crt").toString(),
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.key",
                        Files.readString(folder.resolve("press.key")),
                        "ssl.keystore.certificate.chain",
                        Files.readString(folder.resolve("press.crt")));
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("press_" + entry, "1")).get();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("drill_a", "1")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        assertThat(existsInAcme("press_" + entry)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void anAmqpDeviceIsConfinedToItsQueues(Entry entry) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificates.keys("press").getKeyManagers(),
                certificates.trust().getTrustManagers(),
                null);
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port(entry, "amqps"));
        factory.setVirtualHost("acme");
        factory.setHandshakeTimeout(60_000);
        factory.useSslProtocol(tls);
        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("press_jobs", true, false, false, null);
            assertThatThrownBy(() -> channel.queueDeclare("drill_jobs", true, false, false, null))
                    .cause()
                    .hasMessageContaining("ACCESS_REFUSED");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRocketMqDeviceIsConfinedToItsTopics(Entry entry) throws Exception {
        String topic = "press_rocket_" + entry;
        cluster.command(cluster.awaitActive(), "topic create " + topic + " --tenant acme");
        cluster.command(cluster.awaitActive(), "topic create drill_rocket --tenant acme");
        var producer = new DefaultMQProducer("press_producers");
        producer.setNamesrvAddr("127.0.0.1:" + port(entry, "rocketmq"));
        producer.setInstanceName(topic);
        producer.setSendMsgTimeout(30_000);
        producer.setMqClientApiTimeout(30_000);
        producer.setUseTLS(true);
        // The client takes its certificate only from static fields, which it reads at its start.
        TlsSystemConfig.tlsTestModeEnable = false;
        TlsSystemConfig.tlsClientCertPath = folder.resolve("press.crt").toString();
        TlsSystemConfig.tlsClientKeyPath = folder.resolve("press.key").toString();
        try {
            producer.start();
            assertThat(producer.send(new Message(topic, new byte[1])).getSendStatus())
                    .isEqualTo(SendStatus.SEND_OK);
            assertThatThrownBy(() -> producer.send(new Message("drill_rocket", new byte[1])))
                    .isInstanceOfAny(MQClientException.class, MQBrokerException.class);
        } finally {
            TlsSystemConfig.tlsTestModeEnable = true;
            TlsSystemConfig.tlsClientCertPath = null;
            TlsSystemConfig.tlsClientKeyPath = null;
            producer.shutdown();
        }
    }

    @Test
    void groupsSurviveAFailoverAndTheNewNodePollsThem() throws Exception {
        var directory = new Directory();
        directory.addTo(brokerNode);
        try (MqttUser press = mqtt(Entry.BROKER_NODE, "devices", "press");
                MqttUser ann = MqttUser.connect(brokerNode.port("mqtt"), "ann", "ann", "secret")) {
            assertThat(ann.mayWrite("orders")).isTrue();

            cluster.failOver();

            assertThat(press.mayWrite("plant/press/temp")).isTrue();
            assertThat(ann.mayWrite("orders")).isTrue();
            directory.addTo(cluster.active());
            directory.groups = Set.of();
            var user = new Principal(TenantId.DEFAULT, "ann", false);
            var security = (BrokerSecurity) brokerNode.broker().security();
            // This read does not count as a use, so only the connection can cause the poll.
            Await.until("the poll", () -> security.memberships().groups(user).isEmpty());
            assertThat(ann.mayWrite("orders")).isFalse();
        }
        cluster.awaitInSync();
    }
}
