// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.SecuredBroker.assertRefused;
import static io.mortise.tests.kafka.SecuredBroker.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;
import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;

/**
 * Logging in by PLAIN, SCRAM and certificates, and administering users by their SCRAM keys.
 * Refusals are slow from the eleventh on, so {@link TokenLoginTest} has a broker of its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class SaslTest {
    private static final String SHA_256 = "SCRAM-SHA-256";
    private static final String SHA_512 = "SCRAM-SHA-512";

    private Path folder;
    private SecuredBroker broker;
    private Admin root;
    private ConfigsScript script;

    @BeforeAll
    void start(@TempDir Path files, @TempDir Path data) throws Exception {
        folder = files;
        script = new ConfigsScript();
        String certificate =
                "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj"
                        + " /O=Plant/CN=%1$s -keyout %1$s.key -out %1$s.crt";
        run(certificate.formatted("ca"));
        for (String name : List.of("server", "PRESS", "stranger")) {
            run(
                    certificate.formatted(name)
                            + " -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext"
                            + " subjectAltName=IP:127.0.0.1");
        }
        String config =
                """
                  protocol-kafka:
                    connections.max.reauth.ms: 3600000
                    ssl.principal.mapping.rules: "RULE:^CN=(.*),O=Plant$/$1/L,DEFAULT"
                listeners:
                  kafka-tls:
                    protocol: kafka
                    tls: {certificate: %1$s/server.crt, key: %1$s/server.key, clients: %1$s/ca.crt}
                """
                        .formatted(folder);
        broker = new SecuredBroker(data, config);
        root = Admin.create(broker.as(SHA_512, "root", "root-secret"));
        root.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
    }

    @AfterAll
    void stop() throws IOException {
        script.close();
        root.close();
        broker.close();
    }

    @Test
    void onlySmallRequestsAreReadBeforeTheLogin() throws IOException {
        assertThat(answersApiVersions(100_000)).isTrue();
        assertThat(answersApiVersions(1_000_000)).isFalse();
    }

    private boolean answersApiVersions(int bytes) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port("kafka"))) {
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(4 + bytes)
                                    .putInt(bytes)
                                    .putShort((short) 18)
                                    .array());
            return socket.getInputStream().read() >= 0;
        } catch (SocketException reset) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", SHA_256, SHA_512})
    void aUserOfTheBrokerHasEveryMechanism(String mechanism) throws Exception {
        String name = "a=b," + mechanism;
        broker.call("PUT /users/" + name, "{'password': 'pässword, =1', 'role': 'reader'}");

        assertThat(topics(broker.as(mechanism, name, "pässword, =1"))).contains("t");
        assertRefused(broker.as(mechanism, name, "guess"), "user name or password is wrong");
        assertRefused(broker.as(mechanism, "nobody", "guess"), "user name or password is wrong");
    }

    /** Debian's librdkafka sends its nonce twice, for which Kafka 4 refuses it. */
    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", SHA_256, SHA_512})
    void kcatLogsInWithAGeneratedSecret(String mechanism) throws Exception {
        String secret =
                broker.call("PUT /users/device", "{'generate': true, 'role': 'reader'}")
                        .path("secret")
                        .asText();
        String login =
                "-X security.protocol=SASL_PLAINTEXT -X sasl.username=device -X sasl.mechanism="
                        + mechanism
                        + " -X sasl.password="
                        + secret;

        assertThat(run("kcat -L -m 60 -b " + broker.bootstrap() + " " + login))
                .contains("topic \"t\"");
    }

    @Test
    void aUserOfKafkaConfigsIsAUserEverywhere() throws Exception {
        AdminTool configs = broker.tool(script, "root");
        String bob = " --entity-type users --entity-name bob";
        configs.run(
                "--alter --add-config"
                    + " SCRAM-SHA-256=[iterations=8192,password=one],SCRAM-SHA-512=[password=two]"
                        + bob);

        assertThat(configs.run("--describe" + bob))
                .contains("SCRAM-SHA-256=iterations=8192", "SCRAM-SHA-512=iterations=4096");
        assertThat(broker.command("user list")).contains("bob");
        assertThat(topics(broker.as(SHA_256, "bob", "one"))).isEmpty();
        assertThat(topics(broker.as(SHA_512, "bob", "two"))).isEmpty();
        assertThat(topics(broker.as("PLAIN", "bob", "one"))).isEmpty();
        assertThat(broker.audit())
                .contains(
                        "user bob",
                        "{'SCRAM-SHA-256':'8192 iterations','SCRAM-SHA-512':'4096 iterations'}");

        configs.run("--alter --delete-config SCRAM-SHA-256" + bob);
        assertRefused(broker.as("PLAIN", "bob", "one"), "wrong");
        assertThat(configs.refused("--alter --delete-config SCRAM-SHA-256" + bob))
                .contains("no credential for SCRAM-SHA-256");
        configs.run("--alter --delete-config SCRAM-SHA-512" + bob);
        assertThat(broker.command("user list")).doesNotContain("bob");
    }

    @Test
    void aPasswordThatIsReplacedForOneMechanismWorksForNone() throws Exception {
        broker.call("PUT /users/carol", "{'password': 'carol-secret', 'role': 'administrator'}");
        assertThat(broker.command("user signing-secret carol")).contains("secret: ");
        try (Admin carol = broker.admin("carol")) {
            carol.alterUserScramCredentials(List.of(keys("carol", 4096, "newer"))).all().get();
        }

        assertThat(topics(broker.as(SHA_256, "carol", "newer"))).contains("t");
        assertRefused(broker.as(SHA_512, "carol", "carol-secret"), "wrong");
        assertRefused(broker.as("carol"), "wrong");
        assertThat(broker.call("GET /users", "").toString()).contains("\"signs\":true");
    }

    @Test
    void aHashOfAnEarlierReleaseWorksForPlainAlone() throws Exception {
        String hash =
                "pbkdf2-sha512$1000$MDEyMzQ1Njc4OWFiY2RlZg==$vgFvU7zWIDgDAUi7d8ayt+cfRiPWVVWfv8iQRsGZaZviWzsSNgWYXEE5PmvI/VELMsOmEbqLz0PKuePNjOk41A==";
        broker.call("PUT /users/old", "{'credential': '" + hash + "', 'role': 'reader'}");

        assertThat(topics(broker.as("PLAIN", "old", "secret"))).contains("t");
        assertRefused(broker.as(SHA_512, "old", "secret"), "wrong");
        assertThat(root.describeUserScramCredentials().users().get())
                .contains("root")
                .doesNotContain("old");
    }

    @Test
    void badKeysAreRefusedUserByUser() throws Exception {
        var results =
                root.alterUserScramCredentials(
                                List.of(
                                        keys("few", 4095, "p"),
                                        keys("with space", 4096, "p"),
                                        keys("twice", 4096, "p"),
                                        keys("twice", 4096, "q"),
                                        keys("good", 4096, "p")))
                        .values();

        assertThatThrownBy(results.get("few")::get)
                .hasCauseInstanceOf(UnacceptableCredentialException.class);
        assertThatThrownBy(results.get("with space")::get)
                .hasCauseInstanceOf(UnacceptableCredentialException.class);
        assertThatThrownBy(results.get("twice")::get)
                .hasCauseInstanceOf(DuplicateResourceException.class);
        results.get("good").get();
        assertThat(root.describeUserScramCredentials().users().get())
                .contains("good")
                .doesNotContain("few", "twice");
    }

    @Test
    void kafkasAdministratorCannotBecomeTheBrokers() throws Exception {
        broker.user("dave");
        broker.command("acl add --user dave --resource cluster --operation alter kafka-cluster");
        try (Admin dave = broker.admin("dave")) {
            dave.alterUserScramCredentials(List.of(keys("app", 4096, "p"))).all().get();
            assertThatThrownBy(
                            () ->
                                    dave.alterUserScramCredentials(List.of(keys("root", 4096, "p")))
                                            .all()
                                            .get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class)
                    .hasMessageContaining("permissions that Kafka ACLs cannot grant");

            broker.call(
                    "POST /rules",
                    Map.of("tenant", "other"),
                    "{'principal': 'User:app', 'pattern': '*'}");
            assertThatThrownBy(
                            () ->
                                    dave.alterUserScramCredentials(List.of(keys("app", 4096, "q")))
                                            .all()
                                            .get())
                    .hasMessageContaining("permissions that Kafka ACLs cannot grant");
        }
    }

    private static UserScramCredentialAlteration keys(
            String user, int iterations, String password) {
        return new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, iterations), password);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n,,n=root",
                "p=tls-unique,,n=root,r=abc",
                "n,a=other,n=root,r=abc",
                "n,,m=must,n=root,r=abc",
                "n,,n=root,r=abc,tokenauth=true",
                "n,,n=root,r=abc|c=biws,r=abc,p=AAAA",
                "n,,n=root,r=abc|c=eSws,r=NONCE,p=AAAA",
                "n,,n=root,r=abc|c=biws,r=NONCE,p=?",
                "n,,n=root,r=abc|c=biws,r=NONCE"
            })
    void aMalformedExchangeIsRefusedBeforeItsProofIsJudged(String messages) throws Exception {
        try (var client = new SchemaClient(broker.port("kafka"), "")) {
            client.call(ApiKeys.SASL_HANDSHAKE, 1, Map.of("mechanism", SHA_256));
            String[] each = messages.split("\\|", -1);
            Struct answer = client.authenticate(each[0]);
            if (each.length > 1) {
                String challenge = UTF_8.decode((ByteBuffer) answer.get("auth_bytes")).toString();
                answer =
                        client.authenticate(
                                each[1].replace(
                                        "NONCE", challenge.substring(2, challenge.indexOf(','))));
            }

            assertThat(answer.get("error_code"))
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            assertThat((String) answer.get("error_message")).doesNotContain("password");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void afterHandshakeZeroMessagesComeBare() throws Exception {
        logInWithBareMessages(Duration.ZERO);
    }

    @Test
    @Tag("deep")
    void aSlowClientsProofMayArriveAfterTheFirstFrameTimeout() throws Exception {
        logInWithBareMessages(Duration.ofSeconds(13));
    }

    private void logInWithBareMessages(Duration hashing) throws Exception {
        try (var client = new SchemaClient(broker.port("kafka"), "")) {
            client.call(ApiKeys.SASL_HANDSHAKE, 0, Map.of("mechanism", SHA_256));
            var sasl =
                    new ScramSaslClient(
                            org.apache.kafka.common.security.scram.internals.ScramMechanism
                                    .SCRAM_SHA_256,
                            SaslTest::asRoot);
            byte[] message = sasl.evaluateChallenge(new byte[0]);
            while (!sasl.isComplete()) {
                client.sendFrame(message);
                message = sasl.evaluateChallenge(client.receiveFrame());
                Thread.sleep(sasl.isComplete() ? Duration.ZERO : hashing);
            }

            assertThat(
                            SchemaClient.find(
                                    client.call(ApiKeys.METADATA, 1, Map.of("name", "t")),
                                    "error_code"))
                    .containsOnly((short) 0);
        }
    }

    private static void asRoot(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName("root");
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword("root-secret".toCharArray());
            }
        }
    }

    @Test
    void kafkasClientLogsInAgainOnItsConnectionAndNoTokenIsOfferedUnasked(@TempDir Path data)
            throws Exception {
        try (var brief =
                        new SecuredBroker(
                                data, "  protocol-kafka: {connections.max.reauth.ms: 1000}");
                Admin admin = Admin.create(brief.as(SHA_256, "root", "root-secret"))) {
            while (SecuredBroker.metric(admin.metrics(), "successful-reauthentication-total")
                    == 0) {
                admin.listTopics().names().get();
            }
            try (var client = new SchemaClient(brief.port("kafka"), "")) {
                Struct answer =
                        client.call(ApiKeys.SASL_HANDSHAKE, 1, Map.of("mechanism", "OAUTHBEARER"));
                assertThat(answer.get("error_code"))
                        .isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
                assertThat((Object[]) answer.get("mechanisms"))
                        .containsExactly("PLAIN", SHA_256, SHA_512);
            }
        }
    }

    @Test
    void aCertificateLogsInAsTheUserOfItsSubject() throws Exception {
        broker.call("PUT /users/press", "{'generate': true, 'role': 'reader'}");
        Map<String, Object> sasl = tls("stranger");
        sasl.putAll(broker.as(SHA_256, "root", "root-secret"));
        sasl.putAll(Map.of("security.protocol", "SASL_SSL", "bootstrap.servers", secure()));

        assertThat(topics(tls("PRESS"))).contains("t");
        assertThat(topics(sasl)).contains("t");
        assertThat(
                        run(
                                "kcat -L -m 60 -b "
                                        + secure()
                                        + " -X security.protocol=SSL -X ssl.ca.location=ca.crt -X"
                                        + " ssl.certificate.location=PRESS.crt -X"
                                        + " ssl.key.location=PRESS.key -X"
                                        + " ssl.endpoint.identification.algorithm=none"))
                .contains("topic \"t\"");
        try (Admin stranger = Admin.create(tls("stranger"))) {
            KafkaFuture<Set<String>> names = stranger.listTopics().names();
            Await.until(
                    "it is closed",
                    () -> SecuredBroker.metric(stranger.metrics(), "connection-close-total") > 0);
            assertThat(names.isDone()).isFalse();
            stranger.close(Duration.ZERO);
        }
    }

    private String secure() {
        return "127.0.0.1:" + broker.port("kafka-tls");
    }

    private Map<String, Object> tls(String name) throws IOException {
        return new HashMap<>(
                Map.of(
                        "bootstrap.servers", secure(),
                        "security.protocol", "SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.certificates", Files.readString(folder.resolve("ca.crt")),
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.certificate.chain",
                                Files.readString(folder.resolve(name + ".crt")),
                        "ssl.keystore.key", Files.readString(folder.resolve(name + ".key"))));
    }

    /** What a program prints that ends well. */
    private String run(String line) throws Exception {
        return ForeignProgram.run(folder, "", line.split(" "));
    }

    @Test
    void aScramPasswordMustDifferFromTheSigningSecret() throws Exception {
        broker.call(
                "PUT /users/signer",
                "{'password': 'signer-secret', 'signingSecret': 'signs', 'role': 'reader'}");

        assertThatThrownBy(
                        () ->
                                root.alterUserScramCredentials(
                                                List.of(keys("signer", 4096, "signs")))
                                        .all()
                                        .get())
                .hasCauseInstanceOf(UnacceptableCredentialException.class)
                .hasMessageContaining("must differ from the password");
        assertThat(topics(broker.as(SHA_256, "signer", "signer-secret"))).contains("t");
    }

    @Test
    void deletingTheLastMechanismLeavesNoRightToTheNextUserOfTheName() throws Exception {
        alter(keys("dora", 4096, "first"));
        broker.command("user role dora reader");
        var sha512 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);

        alter(
                new UserScramCredentialDeletion("dora", ScramMechanism.SCRAM_SHA_256),
                new UserScramCredentialUpsertion("dora", sha512, "rotated"));
        assertThat(topics(broker.as(SHA_512, "dora", "rotated"))).contains("t");

        alter(new UserScramCredentialDeletion("dora", ScramMechanism.SCRAM_SHA_512));
        alter(keys("dora", 4096, "successor"));
        assertThat(topics(broker.as(SHA_256, "dora", "successor"))).isEmpty();
    }

    private void alter(UserScramCredentialAlteration... alterations) throws Exception {
        root.alterUserScramCredentials(List.of(alterations)).all().get();
    }
}
