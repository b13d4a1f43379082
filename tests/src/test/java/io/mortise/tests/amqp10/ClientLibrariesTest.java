// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.amqp.Environment;
import com.rabbitmq.client.amqp.impl.AmqpEnvironmentBuilder;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.amqp.ForeignProgram;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.login.QuickPasswords;

import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;

import javax.net.ssl.SSLContext;

/** Four client libraries on one broker, each with and without TLS. */
@Tag("system")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientLibrariesTest implements RabbitClientCases, SpringJmsCases {
    private static final Path PYTHON_SCRIPTS = ForeignProgram.CLIENTS.resolve("python");

    private Path home;
    private Path rhea;
    private Certificates certificates;
    private EmbeddedBroker broker;
    private Environment environment;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        home = directory;
        rhea = ForeignProgram.withNodeModules("rhea");
        certificates = new Certificates(home);
        certificates.issue("server", Certificates.EC, 2);
        certificates.issue("press", Certificates.EC, 2);
        String users =
                """
                users:
                  - {name: %s, password: %s}
                  - {name: CN=press, password: never-presented}
                rules:
                  - {principal: "User:%1$s", resource: all, pattern: "*"}
                  - {principal: "User:CN=press", resource: all, pattern: "*"}
                  - {effect: deny, principal: "User:*", resource: queue, pattern: forbidden}
                """
                        .formatted(ClientEndpoint.USER, ClientEndpoint.PASSWORD);
        String listeners =
                """
                listeners:
                  amqps:
                    protocol: amqp
                    port: %d
                    tls: {certificate: server.crt, key: server.key, clients: ca.crt}
                """
                        .formatted(FreePorts.next());
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(home.resolve("data"))
                                .home(home)
                                .plugins("protocol-amqp", "storage-segment", "auth-builtin")
                                .users(UsersFile.read("users.yaml", users))
                                .config(listeners + QuickPasswords.CONFIG));
        environment = new AmqpEnvironmentBuilder().build();
    }

    @AfterAll
    void stop() {
        try (var _ = broker) {
            environment.close();
        }
    }

    @Override
    public Environment environment() {
        return environment;
    }

    private ClientEndpoint plain() {
        return new ClientEndpoint(broker.port("amqp"), null);
    }

    List<ClientEndpoint> endpoints() throws Exception {
        return List.of(plain(), new ClientEndpoint(broker.port("amqps"), certificates.trusting()));
    }

    @Test
    void aCertificateLogsInWithSaslExternal() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificates.keys("press").getKeyManagers(),
                certificates.trust().getTrustManagers(),
                null);
        var factory =
                new JmsConnectionFactory(
                        "amqps://127.0.0.1:"
                                + broker.port("amqps")
                                + "?amqp.saslMechanisms=EXTERNAL");
        factory.setSslContext(tls);
        try (JMSContext context = factory.createContext()) {
            Queue queue = context.createQueue("external");
            Amqp10Fixture.send(context, queue, "signed");
            assertThatThrownBy(() -> context.createConsumer(context.createQueue("forbidden")))
                    .hasMessageContaining("CN=press");
            assertThat(Amqp10Fixture.drain(context, queue)).containsExactly("signed");
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    void rheaAndPikaExchangeMessages(ClientEndpoint endpoint) throws Exception {
        ForeignProgram.needPython("pika");
        String queue = endpoint.name("rhea");
        try (var pika =
                new ForeignProgram(
                        PYTHON_SCRIPTS,
                        plain().url(),
                        List.of(ForeignProgram.PYTHON, "pika_responder.py", queue))) {
            pika.await("(?m)^ready$");
            assertThat(
                            ForeignProgram.run(
                                    rhea,
                                    endpoint.url(),
                                    "node",
                                    "requester.mjs",
                                    queue,
                                    authority()))
                    .contains("passed");
            pika.succeeds();
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    void protonUsesOutcomesSelectorsAndTransactions(ClientEndpoint endpoint) throws Exception {
        ForeignProgram.needPython("proton");
        ForeignProgram.run(
                PYTHON_SCRIPTS,
                endpoint.url(),
                ForeignProgram.PYTHON,
                "proton_test.py",
                authority());
    }

    private String authority() {
        return home.resolve("ca.crt").toString();
    }
}
