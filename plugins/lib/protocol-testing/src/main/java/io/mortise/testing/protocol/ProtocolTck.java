// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.testing.protocol.LoopbackProxy.Link;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks a protocol plugin on a real broker. A subclass implements {@link #bundle}, {@link
 * #listener} and {@link #connect}, and lists in {@link #unsupported} what its protocol lacks.
 *
 * <p>No check requires the broker to be fast. The kit changes Netty's leak detection and measures
 * the memory of its JVM, so other tests must not run in parallel in that JVM.
 */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public abstract class ProtocolTck extends ProtocolFixture {
    private static final String TOPIC = "orders";
    private static final String SECRET = "salaries";

    private static final int RATE_BYTES_PER_SECOND = 50_000;
    private static final int RATE_MESSAGE_BYTES = 25_000;
    private static final int RATE_MESSAGES = 10;

    /** A rate lets a client transfer this many messages before it has to wait for them. */
    private static final int UNPAID_MESSAGES = 3;

    private static final int BACKLOG_MESSAGE_BYTES = 60_000;

    /** Enough messages to fill the sockets' buffers and the allocator's pools. */
    private static final int FILLING_MESSAGES = 150;

    private static final int BACKLOG_MESSAGES = 400;

    private final AtomicInteger sequence = new AtomicInteger();

    protected ProtocolTck() {}

    // Logins

    @Test
    final void refusesAWrongPasswordAndAnUnknownUser() throws Exception {
        begin(Check.WRONG_PASSWORD);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        var unknown = new Login(owner.tenant(), "unknown@" + owner.tenant(), owner.password());
        ProtocolClient publisher = client(owner);
        publisher.publish(TOPIC, "first");

        for (Login wrong : List.of(owner.withPassword("wrong"), unknown)) {
            assertThat(canPublish(wrong, TOPIC, "refused")).as("%s can publish", wrong).isFalse();
        }

        publisher.publish(TOPIC, "last");
        assertStored(tenant, TOPIC, "first", "last");
    }

    @Test
    final void refusesAnAnonymousClient() throws Exception {
        begin(Check.ANONYMOUS_LOGIN);
        Tenant tenant = broker().defaultTenant();
        tenant.allowAnonymousClients(); // Only the refusal of the login protects the topic.
        ProtocolClient publisher = client(createTopics(tenant, "lobby"));
        publisher.publish("lobby", "first");

        assertThat(canPublish(null, "lobby", "refused"))
                .as("an anonymous client can publish")
                .isFalse();

        publisher.publish("lobby", "last");
        assertStored(tenant, "lobby", "first", "last");
    }

    // Access rules

    @Test
    final void refusesADeniedWrite() throws Exception {
        begin(Check.DENIED_WRITE);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC, SECRET);
        tenant.deny("guest", "write", SECRET);
        ProtocolClient guest = client(tenant.createUser("guest"));
        guest.publish(TOPIC, "allowed");

        assertThat(succeeds(() -> guest.publish(SECRET, "denied")))
                .as("a denied publish is acknowledged")
                .isFalse();

        client(owner).publish(SECRET, "last");
        assertStored(tenant, SECRET, "last");
    }

    @Test
    final void deliversNothingToADeniedReader() throws Exception {
        begin(Check.DENIED_READ);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC, SECRET);
        tenant.deny("guest", "read", SECRET);
        Login guest = tenant.createUser("guest");
        ProtocolClient publisher = client(owner);
        Subscriber allowed = subscriber(guest, TOPIC);
        publisher.publish(TOPIC, "allowed");
        allowed.await("allowed");

        // A protocol may refuse the subscription, or accept it and withhold the messages.
        ProtocolClient denied = client(guest);
        boolean subscribed = succeeds(() -> denied.subscribe(SECRET));
        publisher.publish(SECRET, "secret");

        if (subscribed) {
            var listener = new Subscriber(denied);
            listener.listen(QUIET);
            assertThat(listener.received()).as("the messages of a denied reader").isEmpty();
        }
        Subscriber other = subscriber(owner, SECRET);
        publisher.publish(SECRET, "last");
        other.await("last");
    }

    // Revocation

    @Test
    final void aWithdrawnRightEndsAnOpenSubscription() throws Exception {
        begin(Check.WITHDRAWN_READ);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        Subscriber revoked = subscriber(tenant.createUser("guest"), TOPIC);
        ProtocolClient publisher = client(owner);
        publisher.publish(TOPIC, "allowed");
        revoked.await("allowed");
        Subscriber other = subscriber(owner, TOPIC);

        tenant.deny("guest", "read", TOPIC);

        eventually(
                "a subscriber receives nothing after its right is withdrawn",
                () -> onlyTheOtherReceives(publisher, revoked, other));
    }

    @Test
    final void aWithdrawnRightEndsThePublishingOfAnOpenClient() throws Exception {
        begin(Check.WITHDRAWN_WRITE);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        ProtocolClient guest = client(tenant.createUser("guest"));
        guest.publish(TOPIC, "allowed");

        tenant.deny("guest", "write", TOPIC);

        String refused = awaitRefusal("a client is refused after its right is withdrawn", guest);
        client(owner).publish(TOPIC, "last");
        assertThat(storedUpTo(tenant, TOPIC, "last")).doesNotContain(refused);
    }

    @Test
    final void deletingAUserClosesItsConnections() throws Exception {
        begin(Check.DELETED_USER);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        Login guest = tenant.createUser("guest");
        int mark = broker().proxy().mark();
        ProtocolClient guestPublisher = client(guest);
        Subscriber revoked = hasSubscribers() ? subscriber(guest, TOPIC) : null;
        guestPublisher.publish(TOPIC, "allowed");
        if (revoked != null) {
            revoked.await("allowed");
        }
        List<Link> links = broker().proxy().since(mark);

        tenant.deleteUser(guest);

        eventually("the connections of a deleted user are closed", () -> areClosed(links));
        assertThat(canPublish(guest, TOPIC, "refused")).as("a deleted user can publish").isFalse();
        if (revoked != null) {
            assertThat(onlyTheOtherReceives(client(owner), revoked, subscriber(owner, TOPIC)))
                    .as("only the remaining subscriber receives")
                    .isTrue();
        }
    }

    /**
     * Publishes several messages, of which a queue would give some to each subscriber. Fails if one
     * of them reaches neither subscriber.
     */
    private boolean onlyTheOtherReceives(
            ProtocolClient publisher, Subscriber revoked, Subscriber other) throws Exception {
        List<String> texts = Stream.generate(() -> text(0)).limit(4).toList();
        for (String text : texts) {
            publisher.publish(TOPIC, text);
        }
        for (String text : texts) {
            Await.until(
                    "a subscriber to receive the message " + text,
                    () -> other.pollUntil(text) || revoked.pollUntil(text));
        }
        revoked.listen(QUIET);
        return revoked.received().stream().noneMatch(texts::contains);
    }

    // Tenants

    @Test
    final void aClientPublishesAndIsListedInItsOwnTenant() throws Exception {
        begin(Check.TENANT_OF_PUBLISHER);
        Tenant first = broker().newTenant();
        Tenant second = broker().newTenant();
        Login firstOwner = createTopics(first, TOPIC);
        Login secondOwner = createTopics(second, TOPIC);

        client(firstOwner).publish(TOPIC, "of the first");
        client(secondOwner).publish(TOPIC, "of the second");

        eventually(
                "each client is listed in its tenant",
                () -> !first.connectedUsers().isEmpty() && !second.connectedUsers().isEmpty());
        assertThat(first.connectedUsers()).containsOnly(firstOwner.user());
        assertThat(second.connectedUsers()).containsOnly(secondOwner.user());
        assertStored(first, TOPIC, "of the first");
        assertStored(second, TOPIC, "of the second");
        closeClients();
        eventually("a closed client is not listed", () -> first.connectedUsers().isEmpty());
    }

    @Test
    final void aSubscriberReceivesOnlyFromItsOwnTenant() throws Exception {
        begin(Check.TENANT_OF_SUBSCRIBER);
        Login first = createTopics(broker().newTenant(), TOPIC);
        Login second = createTopics(broker().newTenant(), TOPIC);
        Subscriber ofFirst = subscriber(first, TOPIC);
        Subscriber ofSecond = subscriber(second, TOPIC);
        ProtocolClient toFirst = client(first);
        ProtocolClient toSecond = client(second);

        for (int i = 1; i <= 2; i++) {
            toFirst.publish(TOPIC, "first " + i);
            toSecond.publish(TOPIC, "second " + i);
        }

        ofFirst.await("first 2");
        ofSecond.await("second 2");
        assertThat(ofFirst.received()).as("one tenant").containsExactly("first 1", "first 2");
        assertThat(ofSecond.received()).as("one tenant").containsExactly("second 1", "second 2");
    }

    // Quotas

    @Test
    final void keepsTheQuotaOfConnections() throws Exception {
        begin(Check.CONNECTION_QUOTA);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        ProtocolClient first = client(owner);
        first.publish(TOPIC, "first");

        tenant.limit("connections", 1);

        eventually(
                "a client is refused at the quota of connections",
                () -> !canPublish(owner, TOPIC, "second"));
        first.publish(TOPIC, "still connected");
        tenant.limit("connections", null);
        eventually("a client connects without the quota", () -> canPublish(owner, TOPIC, "third"));
    }

    @Test
    final void keepsTheQuotaOfStoredBytes() throws Exception {
        begin(Check.STORAGE_QUOTA);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        ProtocolClient publisher = client(owner);
        publisher.publish(TOPIC, "first");

        tenant.limit("stored.bytes", 1);

        String refused = awaitRefusal("a publish is refused at the quota of storage", publisher);
        tenant.limit("stored.bytes", null);
        eventually("a client publishes without the quota", () -> canPublish(owner, TOPIC, "last"));
        assertThat(storedUpTo(tenant, TOPIC, "last")).doesNotContain(refused);
    }

    @Test
    final void keepsThePublishRate() throws Exception {
        begin(Check.PUBLISH_RATE);
        Tenant tenant = broker().newTenant();
        tenant.limit("publish.bytes.per.second", RATE_BYTES_PER_SECOND);
        ProtocolClient publisher = client(createTopics(tenant, TOPIC));
        publisher.publish(TOPIC, "first");

        eventually(
                "a publisher is kept to the publish rate",
                () -> isWithinRate(() -> publisher.publish(TOPIC, text(RATE_MESSAGE_BYTES))));
    }

    @Test
    final void keepsTheConsumeRate() throws Exception {
        begin(Check.CONSUME_RATE);
        Tenant tenant = broker().newTenant();
        tenant.limit("consume.bytes.per.second", RATE_BYTES_PER_SECOND);
        Login owner = createTopics(tenant, TOPIC);
        Subscriber subscriber = subscriber(owner, TOPIC);
        ProtocolClient publisher = client(owner);
        publisher.publish(TOPIC, "first");
        subscriber.await("first");

        Attempt.Action transfer =
                () -> {
                    String text = text(RATE_MESSAGE_BYTES);
                    publisher.publish(TOPIC, text);
                    subscriber.await(text);
                };
        eventually("a subscriber is kept to the consume rate", () -> isWithinRate(transfer));
    }

    /** Checks an upper bound, which a slow machine cannot break. A rate saves up one second. */
    private static boolean isWithinRate(Attempt.Action transferOneMessage) throws Exception {
        long startNanos = System.nanoTime();
        for (int i = 0; i < RATE_MESSAGES; i++) {
            transferOneMessage.run();
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        int paidBytes = (RATE_MESSAGES - UNPAID_MESSAGES) * RATE_MESSAGE_BYTES;
        return paidBytes <= RATE_BYTES_PER_SECOND * (seconds + 1);
    }

    // The network

    @Test
    final void understandsSplitFrames() throws Exception {
        begin(Check.SPLIT_FRAMES);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC);
        String[] texts = {"a", "21 °C, 温度", text(600)};
        broker().proxy().split(true);

        Attempt.Action exchange =
                () -> {
                    Subscriber subscriber = hasSubscribers() ? subscriber(owner, TOPIC) : null;
                    ProtocolClient publisher = client(owner);
                    for (String text : texts) {
                        publisher.publish(TOPIC, text);
                    }
                    if (subscriber != null) {
                        subscriber.await(texts[texts.length - 1]);
                        assertThat(subscriber.received()).containsExactly(texts);
                    }
                };
        try {
            exchange.run();
        } catch (Exception e) {
            throw new AssertionError("A client failed when its frames were split", e);
        }

        assertStored(tenant, TOPIC, texts);
    }

    @Test
    final void aSlowReaderTakesBoundedMemoryAndDelaysNobody() throws Exception {
        begin(Check.SLOW_READER);
        Login owner = createTopics(broker().newTenant(), TOPIC);
        int mark = broker().proxy().mark();
        Subscriber slow = subscriber(owner, TOPIC);
        List<Link> links = broker().proxy().since(mark);
        links.forEach(link -> link.stall(true));
        ProtocolClient publisher = client(owner);

        List<String> published = new ArrayList<>(publishLarge(publisher, FILLING_MESSAGES));
        long before = usedMemoryBytes();
        published.addAll(publishLarge(publisher, BACKLOG_MESSAGES));
        assertThat(usedMemoryBytes() - before)
                .as("the growth of memory while a subscriber does not read")
                .isLessThan((long) BACKLOG_MESSAGES * BACKLOG_MESSAGE_BYTES / 2);

        Subscriber other = subscriber(owner, TOPIC);
        publisher.publish(TOPIC, "last");
        other.await("last");

        // The protocol may disconnect the slow reader, but must not skip messages silently.
        links.forEach(link -> link.stall(false));
        published.removeAll(other.received());
        for (String text : published) {
            Await.until(
                    "the slow reader to catch up or to be disconnected",
                    () ->
                            slow.pollUntil(text)
                                    || other.pollUntil(text)
                                    || links.stream().anyMatch(Link::isClosedByBroker));
        }
    }

    /** Returns the beginnings of the published texts. */
    private List<String> publishLarge(ProtocolClient publisher, int count) throws Exception {
        List<String> heads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String text = text(BACKLOG_MESSAGE_BYTES);
            publisher.publish(TOPIC, text);
            heads.add(Subscriber.head(text));
        }
        return heads;
    }

    // Acknowledgements

    @Test
    final void acknowledgesOnlyAfterTheDiskHasTheMessage() throws Exception {
        begin(Check.HELD_WRITE);
        Tenant tenant = broker().newTenant();
        ProtocolClient publisher = client(createTopics(tenant, TOPIC));
        publisher.publish(TOPIC, "first");

        broker().disk().set(ControlledDisk.Mode.HOLDING);
        try (var attempt = new Attempt(() -> publisher.publish(TOPIC, "held"))) {
            assertUnacknowledged(attempt, "a message is acknowledged before it is on the disk");
            broker().disk().set(ControlledDisk.Mode.WORKING);
            attempt.assertSucceeds("The publish that waited for the disk", WAIT);
        }

        assertStored(tenant, TOPIC, "first", "held");
    }

    /** Runs last, because the broker takes the failed disk out of service. */
    @Test
    @Order(Order.DEFAULT + 2)
    final void doesNotAcknowledgeAFailedWrite() throws Exception {
        begin(Check.FAILED_WRITE);
        ProtocolClient publisher = client(createTopics(broker().newTenant(), TOPIC));
        publisher.publish(TOPIC, "first");

        broker().disk().set(ControlledDisk.Mode.FAILING);

        try (var attempt = new Attempt(() -> publisher.publish(TOPIC, "failed"))) {
            assertUnacknowledged(attempt, "a message is acknowledged although the disk failed");
        }
    }

    private void assertUnacknowledged(Attempt publish, String fault) throws InterruptedException {
        Await.until(
                "the broker to force the message",
                () -> broker().disk().hasIntercepted() || publish.isDone());
        assertThat(publish.succeedsWithin(QUIET)).as(fault).isFalse();
    }

    // Resources

    /** Runs after the other checks, so that it also finds the buffers that they have leaked. */
    @Test
    @Order(Order.DEFAULT + 1)
    final void leaksNoBuffers() throws Exception {
        begin(Check.BUFFER_LEAKS);
        Tenant tenant = broker().newTenant();
        Login owner = createTopics(tenant, TOPIC, SECRET);
        tenant.deny("guest", "write", SECRET);
        ProtocolClient guest = client(tenant.createUser("guest"));
        exchangeAMessage(owner);

        succeeds(() -> guest.publish(SECRET, text(10_000)));
        publishATruncatedMessage(owner);
        sendRandomBytes();
        closeClients();
        broker().uninstall(); // Whatever the plugin still holds becomes unreachable.

        assertThat(leakRecorder().leaks()).as("leaked buffers").isEmpty();
    }

    private void publishATruncatedMessage(Login login) throws Exception {
        int mark = broker().proxy().mark();
        ProtocolClient publisher = client(login);
        publisher.publish(TOPIC, "whole");
        List<Link> open =
                broker().proxy().since(mark).stream().filter(link -> !link.isClosed()).toList();
        open.forEach(Link::truncate);
        try (var _ = new Attempt(() -> publisher.publish(TOPIC, text(10_000)))) {
            Await.until("the truncated request", () -> open.stream().anyMatch(Link::isClosed));
        }
    }

    private void sendRandomBytes() throws Exception {
        byte[] bytes = new byte[256];
        new Random(1).nextBytes(bytes);
        InetSocketAddress address = broker().proxy().address();
        int mark = broker().proxy().mark();
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream().write(bytes);
        }
        Await.until(
                "the end of the invalid connection",
                () -> broker().proxy().since(mark).stream().anyMatch(Link::isClosed));
    }

    /** Runs first, before Netty tracks any buffer that the plugin has allocated. */
    @Test
    @Order(Order.DEFAULT - 1)
    final void uninstallingClosesTheClientsAndUnloadsTheClasses() throws Exception {
        begin(Check.UNLOADING);
        Login owner = createTopics(broker().newTenant(), TOPIC);
        exchangeAMessage(owner);
        List<Link> links = broker().proxy().since(0);

        broker().uninstall();

        eventually("the clients of an uninstalled plugin are closed", () -> areClosed(links));
        closeClients();
        try {
            eventually("its classes are unloaded", () -> broker().classLoaderLeaks().isEmpty());
        } catch (AssertionError held) {
            throw new AssertionError(String.join("\n", broker().classLoaderLeaks()), held);
        }
        broker().install();
        exchangeAMessage(owner);
    }

    // Steps that several checks share

    /** Publishes a message, receives it if the protocol can, and leaves the clients open. */
    private void exchangeAMessage(Login login) throws Exception {
        Subscriber subscriber = hasSubscribers() ? subscriber(login, TOPIC) : null;
        String text = text(10_000);
        client(login).publish(TOPIC, text);
        if (subscriber != null) {
            subscriber.await(text);
        }
    }

    /** Publishes until the broker refuses a message, and returns that message. */
    private String awaitRefusal(String expectation, ProtocolClient publisher) throws Exception {
        List<String> texts = new ArrayList<>();
        eventually(
                expectation,
                () -> {
                    texts.add(text(0));
                    return !succeeds(() -> publisher.publish(TOPIC, texts.getLast()));
                });
        return texts.getLast();
    }

    private static boolean areClosed(List<Link> links) {
        assertThat(links).as("the clients' connections to the given address").isNotEmpty();
        return links.stream().allMatch(Link::isClosed);
    }

    private void assertStored(Tenant tenant, String topic, String... texts) throws Exception {
        assertThat(storedUpTo(tenant, topic, texts[texts.length - 1]))
                .as("the messages of the topic '%s'", topic)
                .containsExactly(texts);
    }

    /** Returns the newest messages of a topic, once they include the given one. */
    private List<String> storedUpTo(Tenant tenant, String topic, String last) throws Exception {
        eventually(
                "the acknowledged message '" + last + "' is stored in its tenant",
                () -> tenant.stored(topic).contains(last));
        return tenant.stored(topic);
    }

    /** Returns a new text that has at least the given length. */
    private String text(int length) {
        String number = "message-" + sequence.incrementAndGet() + "-";
        return number + "x".repeat(Math.max(0, length - number.length()));
    }
}
