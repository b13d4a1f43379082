// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.Durability;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Tests jnats, logins, rules and limits on an embedded broker. */
class NatsClientsTest {
    private static final int LARGE_MESSAGES = 40;
    private static final String JWT_SECRET = "0123456789abcdef0123456789abcdef";

    private static EmbeddedBroker broker;

    private final List<WireClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "auth-builtin", "auth-jwt", "protocol-nats")
                        .config(
                                """
                                security: {anonymous: false}
                                plugins:
                                  %s
                                  auth-jwt: {secret: %s}
                                  protocol-nats: {maxSubscriptions: 40, writeDeadlineSeconds: 600}
                                """
                                        .formatted(QuickPasswords.SETTING, JWT_SECRET))
                        .start();
        for (String user : List.of("service", "ann", "bob")) {
            administer("PUT", "/users/" + user, "{'password':'secret'}");
        }
        allow("service", "all", "*");
        allow("*", "read", "_INBOX/{user}/+/+");
        allow("*", "write", "time");
    }

    private static void allow(String user, String operation, String pattern) {
        administer(
                "POST",
                "/rules",
                "{'principal':'User:%s','operation':'%s','resource':'topic','pattern':'%s'}"
                        .formatted(user, operation, pattern));
    }

    private static void administer(String method, String path, String body) {
        var request =
                new Administration.Request(
                        method,
                        "/api/v1" + path,
                        Map.of(),
                        "application/json",
                        body.replace('\'', '"').getBytes(UTF_8));
        assertThat(broker.administration().handle(request).toCompletableFuture().join().status())
                .isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(WireClient::close);
    }

    private static Options.Builder options() {
        return JavaService.options("nats://127.0.0.1:" + broker.port("nats"));
    }

    private WireClient greeted() throws IOException {
        clients.add(WireClient.greeted(broker.port("nats")));
        return clients.getLast();
    }

    private WireClient logIn(String user) throws IOException {
        WireClient client = greeted();
        assertThat(
                        client.flush(
                                "CONNECT {'verbose':false,'headers':true,'no_responders':true,'user':'%s','pass':'secret'}"
                                        .formatted(user)
                                        .replace('\'', '"')))
                .isEmpty();
        return client;
    }

    private static String numbered(String subject, int count) {
        return String.join(
                "|",
                IntStream.range(0, count)
                        .mapToObj(i -> "PUB " + subject + " 6|" + (100_000 + i))
                        .toList());
    }

    @Test
    void jnatsUsesRequestsHeadersGroupsAndDrain() throws Exception {
        try (var service = new JavaService(options().userInfo("service", "secret"))) {
            service.work();
            service.drain();
        }
        assertThat(
                        requireNonNull(broker.broker().topics().find(TenantId.DEFAULT, "_INBOX"))
                                .durability())
                .isEqualTo(Durability.MEMORY);
    }

    @Test
    void aTokenLogsInAndJetStreamIsRefused() throws Exception {
        String signed =
                base64("{\"alg\":\"HS256\"}".getBytes(UTF_8))
                        + "."
                        + base64("{\"sub\":\"service\",\"exp\":9000000000}".getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(JWT_SECRET.getBytes(UTF_8), "HmacSHA256"));
        String token = signed + "." + base64(mac.doFinal(signed.getBytes(UTF_8)));
        try (Connection client =
                Nats.connect(options().token(token.toCharArray()).reportNoResponders().build())) {
            assertThat(client.getServerInfo().isJetStreamAvailable()).isFalse();
            assertThatThrownBy(
                            () ->
                                    client.requestWithTimeout(
                                                    "$JS.API.INFO", null, JavaService.TIMEOUT)
                                            .get())
                    .hasMessageContaining("503");
        }
        assertThat(logIn("service").flush("PUB $JS.API.INFO 0|"))
                .singleElement()
                .asString()
                .contains("JetStream is not supported");
    }

    @Test
    void theGreetingHasTheAddressOfTheClient() throws Exception {
        try (Connection client = Nats.connect(options().userInfo("service", "secret").build())) {
            assertThat(client.getServerInfo().getClientIp()).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void aFilterThatDiffersAfterItsWildcardIsNoResponder() throws Exception {
        assertThat(logIn("service").flush("SUB users.*.get 1")).isEmpty();
        try (Connection client =
                Nats.connect(
                        options().userInfo("service", "secret").reportNoResponders().build())) {
            assertThatThrownBy(
                            () ->
                                    client.requestWithTimeout(
                                                    "users.7.delete", null, JavaService.TIMEOUT)
                                            .get())
                    .hasMessageContaining("503");
        }
    }

    @Test
    void aRequestIsEitherStoredOrReportedAsUnanswered() throws Exception {
        WireClient client = logIn("service");

        assertThat(client.flush("SUB r.* 1|PUB unheard r.1 2|hi"))
                .singleElement()
                .asString()
                .contains("NATS/1.0 503");
        assertThat(broker.broker().topics().find(TenantId.DEFAULT, "unheard")).isNull();

        assertThat(client.flush("PUB unheard elsewhere 2|hi")).isEmpty();
        assertThat(broker.broker().topics().find(TenantId.DEFAULT, "unheard")).isNotNull();

        assertThat(logIn("ann").flush("SUB _INBOX.ann.a.* 1|PUB forbidden _INBOX.ann.a.1 2|hi"))
                .singleElement()
                .asString()
                .contains("Permissions Violation");
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUB > 1",
                "CONNECT {}",
                "CONNECT {\"auth_token\":\"wrong\"}",
                "CONNECT {\"user\":\"ann\",\"pass\":\"wrong\"}"
            })
    void refusesAClientWithoutValidCredentials(String line) throws IOException {
        assertThat(greeted().flush(line))
                .containsExactly("-ERR 'Authorization Violation'", WireClient.CLOSED);
    }

    @Test
    void refusesNkeysByName() throws IOException {
        assertThat(greeted().flush("CONNECT {\"nkey\":\"UA\"}").getFirst())
                .contains("NKeys and accounts are not supported");
    }

    @Test
    void rulesKeepRepliesPrivate() throws IOException {
        WireClient ann = logIn("ann");
        WireClient bob = logIn("bob");
        assertThat(ann.flush("SUB _INBOX.ann.x.* 1")).isEmpty();
        assertThat(
                        bob.flush(
                                "SUB > 1|SUB _INBOX.ann.> group 2|SUB _INBOX.ann.x.1 3|PUB"
                                        + " _INBOX.ann.x.1 1|f"))
                .containsExactly(
                        "-ERR 'Permissions Violation for Subscription to \"_INBOX.ann.>\" using"
                                + " queue \"group\"'",
                        "-ERR 'Permissions Violation for Subscription to \"_INBOX.ann.x.1\"'",
                        "-ERR 'Permissions Violation for Publish to \"_INBOX.ann.x.1\"'");

        assertThat(
                        logIn("service")
                                .flush(
                                        "PUB _INBOX.ann.x.1 1|a|PUB _INBOX.bob.lee.x.1 1|c|PUB"
                                                + " _INBOX.bob.x.1 1|b"))
                .isEmpty();

        assertThat(ann.next()).isEqualTo("MSG _INBOX.ann.x.1 1 1~a");
        assertThat(bob.flush("UNSUB 2")).containsExactly("MSG _INBOX.bob.x.1 1 1~b");
    }

    @Test
    void membersThatDrainTogetherGetEachMessageOnce() throws IOException {
        List<WireClient> members = List.of(logIn("service"), logIn("service"), logIn("service"));
        for (WireClient member : members) {
            assertThat(member.flush("SUB jobs workers 1")).isEmpty();
        }
        assertThat(members.getFirst().flush("UNSUB 1 3")).isEmpty();
        assertThat(logIn("service").flush(numbered("jobs", 1000))).isEmpty();
        for (WireClient member : members) {
            member.send("UNSUB 1");
        }
        List<String> received = new ArrayList<>();
        for (WireClient member : members) {
            received.addAll(member.flush("PONG"));
        }
        assertThat(received).hasSize(1000).doesNotHaveDuplicates();
    }

    @Test
    void aFlushCompletesWhileOthersWriteToTheSubscribedTopic() throws IOException {
        WireClient publisher = logIn("service");
        WireClient subscriber = logIn("service");
        assertThat(publisher.flush("PUB busy.other 0|")).isEmpty();
        for (int i = 0; i < 20; i++) {
            publisher.send(numbered("busy.other", 50));
            subscriber.send("SUB busy.quiet 1");
            assertThat(publisher.flush("PUB busy.other 0|")).isEmpty();
            assertThat(subscriber.flush("UNSUB 1")).isEmpty();
        }
    }

    @Test
    void storesThePublishesOfAClientThatClosesAtOnce() throws IOException {
        WireClient subscriber = logIn("service");
        assertThat(subscriber.flush("SUB hasty 1")).isEmpty();
        try (WireClient publisher = logIn("service")) {
            publisher.send(numbered("hasty", 500));
        }
        for (int i = 0; i < 500; i++) {
            assertThat(subscriber.next()).isEqualTo("MSG hasty 1 6~" + (100_000 + i));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUB a -1",
                "PUB a 99999999999",
                "HPUB a 5 4",
                "HPUB a 4 4|junk",
                "SUB",
                "CONNECT {",
                "GET / HTTP/1.1"
            })
    void aMalformedCommandEndsOnlyItsConnection(String line) throws IOException {
        WireClient other = logIn("service");
        assertThat(other.flush("SUB a 1")).isEmpty();
        assertThat(logIn("service").flush("PUB a 1|x|" + line + "|PUB a 1|y"))
                .hasSize(2)
                .endsWith(WireClient.CLOSED)
                .first()
                .asString()
                .startsWith("-ERR");
        assertThat(other.flush("PUB a 1|z")).containsExactly("MSG a 1 1~x", "MSG a 1 1~z");
    }

    @Test
    void aClientThatAsksForTooManyCopiesIsASlowConsumer() throws IOException {
        WireClient greedy = logIn("service");
        assertThat(
                        greedy.flush(
                                String.join(
                                        "|",
                                        IntStream.rangeClosed(0, 40)
                                                .mapToObj(i -> "SUB large " + i)
                                                .toList())))
                .containsExactly("-ERR 'maximum subscriptions exceeded'");
        assertThat(greedy.flush("PUB large 1048576|" + "x".repeat(1 << 20)))
                .filteredOn(it -> !it.startsWith("MSG"))
                .containsExactly("-ERR 'Slow Consumer'", WireClient.CLOSED);
    }

    @Test
    void aDrainDeliversABacklogThatExceedsThePendingBytes() throws IOException {
        WireClient behind = logIn("service");
        assertThat(behind.flush("SUB backlog.* 1")).isEmpty();
        WireClient publisher = logIn("service");
        publishLarge(publisher, "backlog.large");
        assertThat(publisher.flush(numbered("backlog.small", 100))).isEmpty();

        assertThat(behind.flush("UNSUB 1"))
                .map(it -> it.substring(0, 28))
                .hasSize(LARGE_MESSAGES + 100)
                .endsWith("MSG backlog.small 1 6~100099");
    }

    /** Publishes more than the sockets' buffers and the pending bytes of a subscriber hold. */
    private static void publishLarge(WireClient publisher, String subject) throws IOException {
        for (int i = 0; i < LARGE_MESSAGES; i++) {
            assertThat(publisher.flush("PUB " + subject + " 500000|" + "x".repeat(500_000)))
                    .isEmpty();
        }
    }

    @Test
    void aSubscriberWhoseBacklogIsDeletedIsASlowConsumer() throws IOException {
        WireClient behind = logIn("service");
        assertThat(behind.flush("SUB deleted 1")).isEmpty();
        publishLarge(logIn("service"), "deleted");
        Topic topic = requireNonNull(broker.broker().topics().find(TenantId.DEFAULT, "deleted"));
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = requireNonNull(topic.partition(i));
            var done = new CompletableFuture<Boolean>();
            partition.advanceStart(
                    partition.highWatermark(),
                    Runnable::run,
                    refusal -> done.complete(refusal == null));
            assertThat(done.join()).isTrue();
        }
        assertThat(behind.flush("PONG"))
                .filteredOn(it -> !it.startsWith("MSG"))
                .containsExactly("-ERR 'Slow Consumer'", WireClient.CLOSED);
    }

    @Test
    void aSubscriberThatDoesNotReadIsASlowConsumer(@TempDir Path data) throws Exception {
        try (var impatient =
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment", "protocol-nats")
                                .config("plugins: {protocol-nats: {writeDeadlineSeconds: 1}}")
                                .start();
                var stuck = WireClient.greeted(impatient.port("nats"));
                var publisher = WireClient.greeted(impatient.port("nats"))) {
            assertThat(stuck.flush("SUB a 1")).containsExactly("+OK");
            publisher.send("CONNECT {\"verbose\":false}");
            publishLarge(publisher, "a");
            Await.until(
                    "the end of the subscription",
                    () ->
                            !impatient
                                    .broker()
                                    .sessions()
                                    .hasSubscribers(TenantId.DEFAULT, Address.of("a")));
            assertThat(stuck.flush("PONG"))
                    .filteredOn(it -> !it.startsWith("MSG"))
                    .containsExactly("-ERR 'Slow Consumer'", WireClient.CLOSED);
        }
    }

    @Test
    void aSilentClientIsDisconnected(@TempDir Path data) throws Exception {
        try (var impatient =
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment", "protocol-nats")
                                .config("plugins: {protocol-nats: {pingIntervalSeconds: 1}}")
                                .start();
                var client = WireClient.greeted(impatient.port("nats"))) {
            client.send("CONNECT {\"verbose\":false}");
            assertThat(client.next()).isEqualTo("-ERR 'Stale Connection'");
        }
    }
}
