// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.listener.Programs;
import io.mortise.tests.tenants.Account;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import javax.net.ssl.SSLContext;

/**
 * Authenticators see the listener and the certificate of real clients, and no cached verdict serves
 * another origin. A local plugin judges the user {@code near}, and an external one {@code far}.
 */
@Timeout(180)
@Tag("system")
class ClientOriginTest {
    private static final List<String> PROTOCOLS = List.of("mqtt", "kafka", "amqp", "admin");
    private static final String SOURCE =
            """
            package toy;

            import io.mortise.spi.*;
            import io.mortise.spi.security.*;

            public final class Toy implements AuthenticatorProvider, KIND {
                public Authenticator open(AuthenticatorContext context) { return this; }
                public boolean usesClientDetails() { return true; }
                public void close() { }
                public Verdict authenticate(Credentials shown) { throw new IllegalStateException(); }
                public Verdict authenticate(Credentials shown, ClientOrigin origin) {
                    if (!"USER".equals(shown.username())) {
                        return Verdict.ABSTAIN;
                    }
                    return origin.listener().endsWith("-inside")
                            && origin.certificate().getSubjectX500Principal().getName().equals("CN=USER")
                            ? Verdict.accept(new Principal(TenantId.DEFAULT, "USER", false))
                            : Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "wrong origin"));
                }
            }
            """;

    @TempDir private static Path folder;
    private static Certificates certificates;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        certificates = new Certificates(folder);
        for (String name : List.of("server", "near", "far", "other")) {
            certificates.issue(name, Certificates.EC, 1);
        }
        var config = new StringBuilder("security: {anonymous: false}\nlisteners:\n");
        for (String protocol : PROTOCOLS) {
            for (String side : List.of("inside", "outside")) {
                config.append(
                        """
                          %1$s-%2$s:
                            protocol: %1$s
                            tls: {certificate: server.crt, key: server.key, clients: ca.crt}
                        """
                                .formatted(protocol, side));
            }
        }
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .home(folder)
                        .config(config.toString())
                        .plugins(
                                "storage-segment",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "admin-http")
                        .start();
        Account.asOwner(
                broker,
                200,
                "POST /rules",
                "{'principal': 'User:*', 'resource': 'all', 'pattern': '*'}");
        install("near", "Authenticator");
        install("far", "ExternalAuthenticator");
    }

    private static void install(String user, String kind) throws Exception {
        byte[] jar =
                TestBundle.of("auth-" + user)
                        .kind("auth", "io.mortise.spi.security.AuthenticatorProvider")
                        .spiRange("[1.3,2)")
                        .imports("io.mortise.spi.security,javax.security.auth.x500")
                        .provider("toy.Toy")
                        .source("toy.Toy", SOURCE.replace("KIND", kind).replace("USER", user))
                        .bytes();
        broker.plugins().install(broker.plugins().receive(new ByteArrayInputStream(jar)));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"near", "far"})
    void aUserIsAdmittedOnlyWithItsCertificateOnTheInnerListener(String user) throws Exception {
        for (String protocol : PROTOCOLS) {
            int inside = broker.port(protocol + "-inside");
            int outside = broker.port(protocol + "-outside");

            assertThat(logsIn(protocol, inside, user, user)).as(protocol).isTrue();
            assertThat(logsIn(protocol, inside, user, "other")).as(protocol).isFalse();
            assertThat(logsIn(protocol, outside, user, user)).as(protocol).isFalse();
        }
    }

    private static boolean logsIn(String protocol, int port, String user, String certificate)
            throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificates.keys(certificate).getKeyManagers(),
                certificates.trust().getTrustManagers(),
                null);
        return switch (protocol) {
            case "mqtt" -> mqtt(port, user, certificate);
            case "kafka" -> kafka(port, user, certificate);
            case "amqp" -> amqp(port, user, tls);
            default -> http(port, user, tls);
        };
    }

    private static boolean mqtt(int port, String user, String certificate) throws Exception {
        String login = "-h 127.0.0.1 -p %d -i same -u %s -P x".formatted(port, user);
        String tls = " --cafile ca.crt --cert %1$s.crt --key %1$s.key".formatted(certificate);
        return Programs.attempt(folder, "mosquitto_pub -t a -n " + login + tls).exit() == 0;
    }

    private static boolean kafka(int port, String user, String certificate) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port,
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "%s required username=\"%s\" password=\"x\";"
                                .formatted(PlainLoginModule.class.getName(), user),
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        folder.resolve("ca.crt").toString(),
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.key",
                        Files.readString(folder.resolve(certificate + ".key")),
                        "ssl.keystore.certificate.chain",
                        Files.readString(folder.resolve(certificate + ".crt")));
        try (Admin admin = Admin.create(settings)) {
            return !admin.describeCluster().nodes().get().isEmpty();
        } catch (ExecutionException refused) {
            assertThat(refused).hasCauseInstanceOf(SaslAuthenticationException.class);
            return false;
        }
    }

    private static boolean amqp(int port, String user, SSLContext tls) throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setUsername(user);
        factory.setPassword("x");
        factory.useSslProtocol(tls);
        try (var connection = factory.newConnection()) {
            return connection.isOpen();
        } catch (AuthenticationFailureException _) {
            return false;
        }
    }

    private static boolean http(int port, String user, SSLContext tls) throws Exception {
        String basic = Base64.getEncoder().encodeToString((user + ":x").getBytes(UTF_8));
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/api/v1/topics"))
                        .header("Authorization", "Basic " + basic)
                        .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            int status = http.send(request, BodyHandlers.discarding()).statusCode();
            assertThat(status).isIn(200, 401, 403);
            return status != 401;
        }
    }
}
