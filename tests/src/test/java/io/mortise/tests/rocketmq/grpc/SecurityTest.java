// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static io.mortise.tests.rocketmq.grpc.GrpcClients.message;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.only;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.amqp.ForeignProgram;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** Signatures, rules and TLS on the listener of gRPC. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class SecurityTest {
    private static final String USERS =
            """
            users:
              - {name: trader, signingSecret: secret-of-trader}
              - {name: leaver, signingSecret: secret-of-leaver}
              - {name: boss, signingSecret: secret-of-boss}
            rules:
              - {principal: "User:boss", resource: all, pattern: "*"}
              - {principal: "User:*", pattern: orders, operation: write}
              - {principal: "User:trader", pattern: fills, operation: read}
              - {principal: "User:trader", resource: group, pattern: desk, operation: read}
            """;

    @TempDir static Path folder;
    private static GrpcBroker bed;

    @BeforeAll
    static void start() throws Exception {
        ForeignProgram.run(
                folder,
                "",
                ("openssl req -x509 -nodes -subj /CN=broker -keyout broker.key -out broker.crt"
                                + " -newkey ec -pkeyopt ec_paramgen_curve:P-256")
                        .split(" ", -1));
        String config =
                """
                security: {anonymous: false}
                listeners:
                  grpc-tls:
                    protocol: rocketmq-grpc
                    tls: {certificate: %1$s/broker.crt, key: %1$s/broker.key}
                """
                        .formatted(folder);
        bed =
                new GrpcBroker(
                        PassiveEntry.start(
                                GrpcBroker.builder(folder.resolve("data"))
                                        .config(config)
                                        .users(UsersFile.read("users.yaml", USERS))));
        Producer boss = bed.producer(as("boss"));
        boss.send(message("orders", "first").build());
        boss.send(message("fills", "filled").build());
    }

    @AfterAll
    static void stop() {
        bed.close();
        bed = null;
    }

    private static ClientConfigurationBuilder as(String user) {
        return as(user, "secret-of-" + user);
    }

    private static ClientConfigurationBuilder as(String user, String secret) {
        return bed.configuration()
                .setCredentialProvider(new StaticSessionCredentialsProvider(user, secret));
    }

    @Test
    void letsInOnlyWhoSignsWithTheirSecret() throws Exception {
        Message order = message("orders", "x").build();

        bed.producer(as("trader")).send(order);

        for (var wrong :
                List.of(as("trader", "guess"), as("nobody"), as("", ""), bed.configuration())) {
            assertThatThrownBy(() -> bed.producer(wrong).send(order))
                    .hasStackTraceContaining("40100");
        }
    }

    @Test
    void theRulesHoldForTopicsAndGroups() throws Exception {
        assertThat(only(bed.simple(as("trader"), "desk", "fills", FilterExpression.SUB_ALL), 1))
                .containsExactly("filled");

        assertThatThrownBy(
                        () -> bed.producer(as("trader")).send(message("fills", "forged").build()))
                .hasStackTraceContaining("40300");
        assertThatThrownBy(
                        () ->
                                receive(
                                        bed.simple(
                                                as("trader"),
                                                "desk",
                                                "orders",
                                                FilterExpression.SUB_ALL),
                                        1))
                .hasStackTraceContaining("40300");
    }

    @Test
    void aUserWhoIsRemovedSendsNoMore() throws Exception {
        Producer leaver = bed.producer(as("leaver"));
        leaver.send(message("orders", "x").build());

        var remove =
                new Administration.Request(
                        "DELETE",
                        "/api/v1/users/leaver",
                        Map.of(),
                        "application/json",
                        new byte[0]);
        assertThat(bed.broker.administration().handle(remove).toCompletableFuture().join().status())
                .isBetween(200, 299);

        Await.until(
                "it is refused",
                () ->
                        leaver.sendAsync(message("orders", "x").build())
                                .handle((_, failure) -> String.valueOf(failure).contains("40100"))
                                .join());
    }

    @Test
    void aListenerWithTlsShowsItsCertificateAndAgreesOnHttp2() throws Exception {
        KeyStore believed = KeyStore.getInstance(KeyStore.getDefaultType());
        believed.load(null, null);
        try (InputStream pem = Files.newInputStream(folder.resolve("broker.crt"))) {
            believed.setCertificateEntry(
                    "broker", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(believed);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);

        try (var socket =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(
                                        InetAddress.getLoopbackAddress(),
                                        bed.broker.port("grpc-tls"))) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
        }
        bed.producer(as("trader").setEndpoints(bed.address("grpc-tls")))
                .send(message("orders", "x").build());
    }
}
