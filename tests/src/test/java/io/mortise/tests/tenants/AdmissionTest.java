// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.security.Admission;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A third party's protocol that only calls {@code Connection.admit}. It checks no quota, ignores
 * backpressure and requests to disconnect, and closes nothing. The rates are one byte per second,
 * so a wait ends only when the test removes the quota.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(180)
@Tag("system")
class AdmissionTest {
    private static final String PUBLISH = "publish.bytes.per.second";
    private static final String CONSUME = "consume.bytes.per.second";

    private static final String SOURCE =
            """
            package toy;

            import static java.nio.charset.StandardCharsets.UTF_8;

            import io.mortise.spi.*;
            import io.mortise.spi.broker.*;
            import io.mortise.spi.protocol.*;
            import io.mortise.spi.security.*;
            import io.netty.buffer.*;
            import io.netty.channel.*;
            import io.netty.handler.codec.LineBasedFrameDecoder;
            import java.util.*;

            public final class Toy implements ProtocolProvider, Protocol {
                @Override public Protocol start(ProtocolContext context) {
                    context.listen(new ListenerSpec("toy", 7000, Detector.ANY, 60), it ->
                            it.channel().pipeline().addLast(
                                    new LineBasedFrameDecoder(999), new Client(it, context.broker())));
                    return this;
                }
                @Override public boolean ready() { return true; }
                @Override public void drain(long timeoutNanos) { }
                @Override public void close() { }
            }

            final class Client extends SimpleChannelInboundHandler<ByteBuf>
                    implements ConnectedClient, Receiver {
                final Connection connection;
                final Broker broker;
                AdmittedClient admitted;
                Principal principal;
                Publisher publisher;
                Session session;
                boolean waits;

                Client(Connection connection, Broker broker) {
                    this.connection = connection;
                    this.broker = broker;
                }

                void write(Object line) {
                    connection.channel().writeAndFlush(Unpooled.copiedBuffer(line + "\\n", UTF_8));
                }

                static String result(Refusal refusal) {
                    return refusal == null ? "OK" : refusal.reason().name();
                }

                static Message message(int bytes) {
                    return new Message(Address.of("t"), Unpooled.wrappedBuffer(new byte[bytes]),
                            List.of(), (byte) 1, false, -1);
                }

                @Override protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
                    String[] words = line.toString(UTF_8).split(" ");
                    switch (words[0]) {
                        case "login" -> login(words[1], words[2], Long.parseLong(words[3]));
                        case "publisher" -> {
                            publisher = admitted.openPublisher(this::publishable);
                            write("OK");
                        }
                        case "unadmitted" -> {
                            publisher = broker.messages().publisher(principal, "127.0.0.1",
                                    context.executor(), () -> { });
                            write("OK");
                        }
                        case "session" -> admitted.openSession(
                                new AdmittedClient.SessionOptions(UUID.randomUUID().toString(),
                                        true, 0, 10, new Sessions.Will(message(7), 0)),
                                this,
                                (opened, refusal) -> {
                                    session = opened;
                                    session.start();
                                    write("OK");
                                });
                        case "subscribe" -> session.subscribe(
                                List.of(new Subscription(new AddressFilter("t"), 0, false, false,
                                        Subscription.RetainHandling.SEND, 0)),
                                refusals -> write(result(refusals.getFirst())));
                        case "read" -> {
                            session.read(broker.topics().find(principal.tenant(), "t").partition(0),
                                    0, (offset, delivery) -> deliver(delivery));
                        }
                        case "publish" -> publish(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
                        case "once" -> session.publishExactlyOnce(1, message(1), it -> write(result(it)));
                        case "publishable" -> {
                            waits = !(session == null ? publisher.publishable() : session.publishable());
                            write(!waits);
                        }
                        default -> write("?");
                    }
                }

                void login(String name, String password, long lifeMillis) {
                    broker.security().authenticate(
                            new Credentials(name, password.getBytes(UTF_8), "", "toy", connection.remote()),
                            connection.channel().eventLoop(),
                            (admission, refusal) -> {
                                try {
                                    principal = admission.principal();
                                    admitted = connection.admit("gadget", new Admission(principal, lifeMillis));
                                    write("OK");
                                } catch (RefusedException e) {
                                    write(result(e.refusal()));
                                }
                            });
                }

                void publish(int count, int bytes) {
                    var results = new TreeMap<String, Integer>();
                    int[] missing = {count};
                    Session.PublishCallback callback = refusal -> {
                        results.merge(result(refusal), 1, Integer::sum);
                        if (--missing[0] == 0) {
                            write(results);
                        }
                    };
                    for (int i = 0; i < count; i++) {
                        if (session == null) {
                            publisher.publish(message(bytes), callback);
                        } else {
                            session.publish(message(bytes), callback);
                        }
                    }
                }

                @Override public void disconnect(String reason) {
                    write(reason);
                    publish(1, 1);
                }
                @Override public void publishable() {
                    if (waits) {
                        waits = false;
                        write("resumed");
                    }
                }
                @Override public boolean deliver(Delivery delivery) {
                    write("message " + delivery.payload().readableBytes());
                    return true;
                }
                @Override public Activity activity() { return new Activity(List.of(), 0, Map.of(), null); }
                @Override public void flush() { }
                @Override public void release(int deliveryId) { }
                @Override public void closed(Refusal reason) { }
            }
            """;

    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        byte[] jar =
                TestBundle.of("toy")
                        .imports(
                                "io.mortise.spi.security,io.netty.handler.codec,io.netty.util.concurrent")
                        .provider("toy.Toy")
                        .source("toy.Toy", SOURCE)
                        .bytes();
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "auth-builtin")
                        .config("topics: {defaults: {partitions: 1}}\n" + QuickPasswords.CONFIG)
                        .start();
        broker.plugins().install(broker.plugins().receive(new ByteArrayInputStream(jar)));
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    /**
     * Runs first, because Netty's leak detector keeps the plugin's stack frames with the buffers of
     * published messages.
     */
    @Test
    @Order(1)
    void aStopWithAdmittedClientsUnloadsThePlugin() throws Exception {
        var tenant = LimitedTenant.create(broker, "stopped", "t");
        try (LineClient _ = open(tenant, "session");
                LineClient _ = open(tenant, "publisher")) {
            assertThat(broker.plugins().stop("toy").note()).isNull();
            assertThat(tenant.used(broker, "connections")).isZero();
        } finally {
            broker.plugins().start("toy");
        }
    }

    private static String login(Account account, long lifeMillis) {
        return "login " + account.name() + " " + account.secret() + " " + lifeMillis;
    }

    /** Logs in, and opens a publisher or a session. */
    private LineClient open(LimitedTenant tenant, String kind) throws IOException {
        var client = new LineClient(broker.port("toy"));
        assertThat(client.say(login(tenant.account(), Admission.UNLIMITED))).isEqualTo("OK");
        assertThat(client.say(kind)).isEqualTo("OK");
        return client;
    }

    @Test
    void aClientIsCountedAndListedUntilItCloses() throws Exception {
        var tenant = LimitedTenant.create(broker, "counted", "t");
        String login = login(tenant.account(), Admission.UNLIMITED);
        Account other = new Account("other@counted", "counted").create(broker, "none");
        tenant.limit(broker, "connections", 2);
        try (LineClient watcher = open(tenant, "session");
                var third = new LineClient(broker.port("toy"))) {
            assertThat(watcher.say("subscribe")).isEqualTo("OK");
            try (LineClient second = open(tenant, "session")) {
                assertThat(third.say(login)).isEqualTo("QUOTA_EXCEEDED");
                assertThat(second.say(login)).isEqualTo("OK");
                assertThat(second.say(login(other, Admission.UNLIMITED)))
                        .isEqualTo("NOT_AUTHORIZED");
                assertThat(tenant.used(broker, "connections")).isEqualTo(2);
                assertThat(
                                asOwner(broker, 200, "GET /clients?tenant=counted", "")
                                        .findValuesAsText("name"))
                        .containsExactly("gadget", "gadget");
            }

            assertThat(watcher.next()).as("the will").isEqualTo("message 7");
            assertThat(third.say(login)).isEqualTo("OK");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"publisher", "session"})
    void publishesKeepToTheRate(String kind) throws Exception {
        var tenant = LimitedTenant.create(broker, "fast-" + kind, "t");
        try (LineClient client = open(tenant, kind)) {
            tenant.limitMessages(broker, PUBLISH, 1);

            // One message begins the wait, and 1 MiB is accepted during it.
            assertThat(client.say("publish 40 65536")).isEqualTo("{BUSY=23, OK=17}");
            assertThat(client.say("publishable")).isEqualTo("false");
            try (LineClient later = open(tenant, kind)) {
                assertThat(later.say("publishable")).isEqualTo("false");
            }

            tenant.limit(broker, PUBLISH, null);
            assertThat(client.next()).isEqualTo("resumed");
            assertThat(client.say("publish 1 1")).isEqualTo("{OK=1}");
        }
    }

    @Test
    void anExactlyOncePublishFarBeyondTheRateIsNotAnswered() throws Exception {
        var tenant = LimitedTenant.create(broker, "once", "t");
        try (LineClient client = open(tenant, "session")) {
            tenant.limitMessages(broker, PUBLISH, 1);
            assertThat(client.say("publish 17 65536")).isEqualTo("{OK=17}");

            assertThat(client.say("once")).isEqualTo(LineClient.CLOSED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribe", "read"})
    void deliveriesKeepToTheRate(String way) throws Exception {
        var tenant = LimitedTenant.create(broker, "slow-" + way, "t");
        try (LineClient reader = open(tenant, "session");
                LineClient writer = open(tenant, "publisher")) {
            tenant.limitMessages(broker, CONSUME, 1);
            if (way.equals("subscribe")) {
                assertThat(reader.say("subscribe")).isEqualTo("OK");
            }
            assertThat(writer.say("publish 3 9999")).isEqualTo("{OK=3}");

            assertThat(way.equals("read") ? reader.say("read") : reader.next())
                    .isEqualTo("message 9999");
            assertThat(reader.say("anything")).isEqualTo("?");

            tenant.limit(broker, CONSUME, null);
            assertThat(reader.next()).isEqualTo("message 9999");
            assertThat(reader.next()).isEqualTo("message 9999");
        }
    }

    @Test
    void everyPublisherIsRefusedAtFullStorage() throws Exception {
        var tenant = LimitedTenant.create(broker, "full", "t");
        try (LineClient publisher = open(tenant, "publisher");
                LineClient session = open(tenant, "session");
                LineClient unadmitted = open(tenant, "unadmitted")) {
            assertThat(publisher.say("publish 1 100")).isEqualTo("{OK=1}");
            tenant.fill(broker);

            assertThat(publisher.say("publish 2 100")).isEqualTo("{QUOTA_EXCEEDED=2}");
            assertThat(session.say("publish 2 100")).isEqualTo("{QUOTA_EXCEEDED=2}");
            assertThat(session.say("once")).isEqualTo("QUOTA_EXCEEDED");
            assertThat(unadmitted.say("publish 2 100")).isEqualTo("{QUOTA_EXCEEDED=2}");
        }
    }

    @Test
    void expiryAndRevocationEndTheConnection() throws Exception {
        var tenant = LimitedTenant.create(broker, "ending", "t");
        var leaver =
                new LimitedTenant(
                        new Account("leaver@ending", "ending").create(broker, "administrator"));
        try (LineClient expired = open(tenant, "publisher");
                LineClient revoked = open(leaver, "session");
                LineClient staying = open(tenant, "publisher")) {
            assertThat(expired.say(login(tenant.account(), 1))).isEqualTo("OK");
            asOwner(broker, 200, "DELETE /users/leaver@ending?tenant=ending", "");

            assertThat(expired.next()).isEqualTo("the credential has expired");
            assertThat(revoked.next()).startsWith("user 'leaver@ending' was removed");
            for (LineClient ended : new LineClient[] {expired, revoked}) {
                assertThat(ended.next()).isEqualTo("{NOT_AUTHENTICATED=1}");
                assertThat(ended.next()).isEqualTo(LineClient.CLOSED);
            }
            Await.until("one connection", () -> tenant.used(broker, "connections") == 1);
            assertThat(staying.say("publish 1 1")).isEqualTo("{OK=1}");
        }
    }
}
