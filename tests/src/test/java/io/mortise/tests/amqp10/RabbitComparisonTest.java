// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static io.mortise.tests.amqp10.Conversation.ADDRESS;
import static io.mortise.tests.amqp10.Conversation.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;

import io.mortise.connector.testing.RabbitServer;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Holds the same conversations with Mortise and RabbitMQ 4. The answers are equal, or the
 * conformance page states both.
 */
@Tag("system")
class RabbitComparisonTest extends Amqp10Fixture {
    private static final Path PAGE =
            Path.of(System.getProperty("mortise.root"), "docs/conformance/amqp10.md");
    private static final byte[] A = WireClient.encode(data("a"));
    private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum");
    private static final Map<String, Object> STREAM = Map.of("x-queue-type", "stream");

    private RabbitServer rabbit;

    @BeforeAll
    void startRabbit() throws Exception {
        rabbit = RabbitServer.version4();
    }

    @AfterAll
    void stopRabbit() throws Exception {
        rabbit.close();
    }

    @TestFactory
    List<DynamicTest> addresses() {
        return List.of(
                same(
                        "a queue",
                        it ->
                                it.to(ADDRESS)
                                        .send(A)
                                        .consume()
                                        .take()
                                        .annotation("x-exchange")
                                        .annotation("x-routing-key"),
                        "accepted, a, , work"),
                same(
                        "an encoded name",
                        it ->
                                it.declare("a/b é", Map.of())
                                        .to("/queues/a%2Fb%20%C3%A9")
                                        .send(A)
                                        .from("/queues/a%2Fb%20%C3%A9")
                                        .take(),
                        "accepted, a"),
                same(
                        "a topic exchange",
                        it ->
                                it.bind("amq.topic", "k.*", Map.of())
                                        .to("/exchanges/amq.topic/k.1")
                                        .send(A)
                                        .consume()
                                        .take()
                                        .annotation("x-exchange")
                                        .annotation("x-routing-key"),
                        "accepted, a, amq.topic, k.1"),
                same(
                        "a headers exchange",
                        it ->
                                it.bind("amq.headers", "", Map.of("n", 1))
                                        .to("/exchanges/amq.headers")
                                        .send(A)
                                        .send(new ApplicationProperties(Map.of("n", 1)), A),
                        "released, accepted"),
                same(
                        "further keys in x-cc",
                        it ->
                                it.bind("amq.direct", "copy", Map.of())
                                        .to("/exchanges/amq.direct/k")
                                        .send(
                                                new MessageAnnotations(
                                                        Map.of(
                                                                Symbol.valueOf("x-cc"),
                                                                List.of("copy"))),
                                                A)
                                        .consume()
                                        .take(),
                        "accepted, a"),
                same(
                        "an unroutable message",
                        it -> it.to("/exchanges/amq.direct/none").send(A),
                        "released"),
                documented(
                        "an unroutable message to amq.topic",
                        it -> it.to("/exchanges/amq.topic/none").send(A)),
                same("a missing target queue", it -> it.to("/queues/none"), "amqp:not-found"),
                same("a missing exchange", it -> it.to("/exchanges/none/k"), "amqp:not-found"),
                same("a missing source queue", it -> it.from("/queues/none"), "amqp:not-found"),
                same(
                        "the address in a message",
                        it -> it.to(null).send(new Properties().setTo(ADDRESS), A).consume().take(),
                        "accepted, a"),
                same("no address in a message", it -> it.to(null).send(A), "rejected"),
                same(
                        "a missing exchange in a message",
                        it -> it.to(null).send(new Properties().setTo("/exchanges/none"), A),
                        "rejected"),
                same(
                        "a missing queue in a message",
                        it -> it.to(null).send(new Properties().setTo("/queues/none"), A),
                        "released"),
                same(
                        "a queue of version 1",
                        it -> it.to("/amq/queue/work").send(A).from("/queue/work").take(),
                        "accepted, a"),
                same(
                        "a missing queue of version 1",
                        it -> it.to("/amq/queue/none"),
                        "amqp:not-found"),
                same(
                        "a plain address",
                        it -> it.from("prices").to("prices").send(A).take(),
                        "accepted, a"),
                same(
                        "a topic of version 1",
                        it -> it.from("/topic/plant.*").to("/topic/plant.temp").send(A).take(),
                        "accepted, a"),
                same(
                        "a key in the subject",
                        it ->
                                it.from("/exchange/amq.direct/red")
                                        .to("/exchange/amq.direct")
                                        .send(new Properties().setSubject("red"), A)
                                        .take(),
                        "accepted, a"),
                same(
                        "a queue in the subject",
                        it ->
                                it.to("/queue")
                                        .send(new Properties().setSubject("work"), A)
                                        .consume()
                                        .take(),
                        "accepted, a"));
    }

    @TestFactory
    List<DynamicTest> messages() {
        return List.of(
                same(
                        "a map as the body",
                        it -> it.roundTrip(new AmqpValue<>(Map.of("a", 1.5f))),
                        "unchanged"),
                same(
                        "sequences",
                        it ->
                                it.roundTrip(
                                        new AmqpSequence<>(List.of(1)),
                                        new AmqpSequence<>(List.of("b"))),
                        "unchanged"),
                same(
                        "two data sections and a footer",
                        it -> it.roundTrip(A, A, new Footer(Map.of(Symbol.valueOf("x-sum"), 1))),
                        "unchanged"),
                same(
                        "properties",
                        it ->
                                it.roundTrip(
                                        new Properties()
                                                .setMessageId(UnsignedLong.valueOf(7))
                                                .setGroupId("g")
                                                .setCreationTime(1234),
                                        new ApplicationProperties(Map.of("c", 'c')),
                                        A),
                        "unchanged"),
                documented(
                        "the id of another user",
                        it -> it.to(ADDRESS).send(new Properties().setUserId(new byte[] {'x'}), A)),
                same(
                        "properties for 0-9-1",
                        it ->
                                it.put(
                                                new Header().setDurable(true),
                                                new Properties()
                                                        .setMessageId("id")
                                                        .setCreationTime(5_999),
                                                new ApplicationProperties(Map.of("n", 1)),
                                                A)
                                        .basicGet(
                                                got ->
                                                        List.of(
                                                                got.getProps().getMessageId(),
                                                                got.getProps().getDeliveryMode(),
                                                                got.getProps()
                                                                        .getTimestamp()
                                                                        .toInstant()
                                                                        .getEpochSecond(),
                                                                got.getProps()
                                                                        .getHeaders()
                                                                        .get("n"))),
                        "[id, 2, 5, 1]"),
                same(
                        "properties from 0-9-1",
                        it ->
                                it.basicPublish(
                                                new AMQP.BasicProperties.Builder()
                                                        .correlationId("id")
                                                        .replyTo("back")
                                                        .type("kind"))
                                        .consume()
                                        .take()
                                        .show(Properties.class, Properties::getCorrelationId)
                                        .show(Properties.class, Properties::getReplyTo)
                                        .annotation("x-basic-type"),
                        "old, id, /queues/back, kind"),
                documented(
                        "a string for 0-9-1",
                        it ->
                                it.put(new AmqpValue<>("text"))
                                        .basicGet(got -> got.getBody().length + " bytes")));
    }

    @TestFactory
    List<DynamicTest> transfers() {
        return List.of(
                same(
                        "a settled message",
                        it -> it.to(ADDRESS).sendSettled("a").consume().take(),
                        "a"),
                same(
                        "a message in many frames",
                        it -> it.to(ADDRESS).sendInFrames("abc", false).consume().take(),
                        "accepted, abc"),
                documented(
                        "an aborted message",
                        it ->
                                it.to(ADDRESS)
                                        .sendInFrames("aborted", true)
                                        .send(data("next"))
                                        .consume()
                                        .take()),
                same(
                        "credit after a drain",
                        it -> it.consume().drain().fill("a", "b").take().take(),
                        "drained 5, a, b"),
                same(
                        "a settled delivery",
                        it ->
                                it.fill("a")
                                        .consume(
                                                link ->
                                                        link.setSenderSettleMode(
                                                                SenderSettleMode.SETTLED))
                                        .take()
                                        .detach()
                                        .consume()
                                        .drain(),
                        "a, drained 5"),
                same(
                        "a delivery over the link's limit",
                        it ->
                                it.fill("a".repeat(999))
                                        .consume(link -> link.setMaxMessageSize(500))
                                        .take(),
                        "amqp:link:message-size-exceeded"),
                documented(
                        "the settle mode second",
                        it ->
                                it.fill("a")
                                        .consume(
                                                link ->
                                                        link.setReceiverSettleMode(
                                                                ReceiverSettleMode.SECOND))
                                        .take()),
                documented(
                        "a transaction",
                        it ->
                                it.attachSender(new Coordinator())
                                        .send(new AmqpValue<>(new Declare()))));
    }

    @TestFactory
    List<DynamicTest> outcomes() {
        return List.of(
                same(
                        "accepted",
                        it ->
                                it.fill("a")
                                        .consume()
                                        .receive()
                                        .attempts()
                                        .settle(Accepted.getInstance())
                                        .detach()
                                        .consume()
                                        .drain(),
                        "first after 0 failures, drained 5"),
                same(
                        "released",
                        it ->
                                it.declare(QUORUM)
                                        .fill("a")
                                        .consume()
                                        .receive()
                                        .settle(Released.getInstance())
                                        .receive()
                                        .attempts(),
                        "again after 0 failures"),
                same(
                        "failed in a quorum queue",
                        it ->
                                it.declare(QUORUM)
                                        .fill("a")
                                        .consume()
                                        .receive()
                                        .settle(new Modified(true, false))
                                        .receive()
                                        .attempts(),
                        "again after 1 failures"),
                documented(
                        "failed in a classic queue",
                        it ->
                                it.fill("a")
                                        .consume()
                                        .receive()
                                        .settle(new Modified(true, false))
                                        .receive()
                                        .attempts()),
                same(
                        "modified with annotations",
                        it ->
                                it.declare(QUORUM)
                                        .fill("a")
                                        .consume()
                                        .receive()
                                        .settle(
                                                new Modified(
                                                        false,
                                                        false,
                                                        Map.of(
                                                                Symbol.valueOf("x-opt-note"),
                                                                "noted")))
                                        .receive()
                                        .annotation("x-opt-note"),
                        "noted"),
                same(
                        "rejected",
                        it ->
                                withDeadLetters(it)
                                        .fill("a")
                                        .consume()
                                        .receive()
                                        .settle(new Rejected())
                                        .from("/queues/dead")
                                        .take()
                                        .annotation("x-first-death-reason"),
                        "a, rejected"),
                same(
                        "undeliverable here",
                        it ->
                                withDeadLetters(it)
                                        .fill("a")
                                        .consume()
                                        .receive()
                                        .settle(new Modified(true, true))
                                        .from("/queues/dead")
                                        .take(),
                        "a"),
                same(
                        "a detach without an outcome",
                        it -> it.fill("a").consume().take().detach().consume().take(),
                        "a, a"));
    }

    @TestFactory
    List<DynamicTest> queues() {
        return List.of(
                same(
                        "expiry",
                        it ->
                                withDeadLetters(it)
                                        .put(new Header().setTimeToLive(1), A)
                                        .from("/queues/dead")
                                        .take()
                                        .annotation("x-first-death-reason"),
                        "a, expired"),
                same(
                        "priorities",
                        it ->
                                it.declare(Map.of("x-max-priority", 9))
                                        .put(new Header().setPriority((byte) 1), A)
                                        .put(new Header().setPriority((byte) 8), data("high"))
                                        .consume()
                                        .take()
                                        .take(),
                        "high, a"),
                same(
                        "a full queue",
                        it ->
                                it.declare(
                                                Map.of(
                                                        "x-max-length",
                                                        1,
                                                        "x-overflow",
                                                        "reject-publish"))
                                        .to(ADDRESS)
                                        .send(A)
                                        .send(A),
                        "accepted, rejected"),
                same(
                        "a deleted source",
                        it -> it.consume().deleteQueue().awaitError(),
                        "amqp:resource-deleted"),
                same(
                        "a stream from an offset",
                        it ->
                                it.declare(STREAM)
                                        .fill("a", "b")
                                        .filter("rabbitmq:stream-offset-spec", 1L)
                                        .take()
                                        .annotation("x-stream-offset"),
                        "b, 1"),
                documented(
                        "a selector on a queue",
                        it ->
                                it.fill("other")
                                        .put(
                                                new ApplicationProperties(Map.of("n", 1)),
                                                data("matching"))
                                        .filter("apache.org:selector-filter:string", "n = 1")
                                        .take()),
                documented(
                        "an unknown filter",
                        it -> it.fill("a").filter("example:unknown", "x").take()));
    }

    @TestFactory
    List<DynamicTest> management() {
        return List.of(
                same(
                        "managing a queue",
                        it ->
                                it.deleteQueue()
                                        .manage()
                                        .request("GET", ADDRESS, null)
                                        .request("PUT", ADDRESS, Map.of("durable", true))
                                        .request("PUT", ADDRESS, Map.of("durable", true))
                                        .request("PUT", ADDRESS, Map.of("auto_delete", true))
                                        .request("DELETE", ADDRESS, null),
                        "404, 201, 200, 409, 200"),
                same(
                        "purging",
                        it ->
                                it.fill("a", "b")
                                        .manage()
                                        .request("DELETE", ADDRESS + "/messages", null)
                                        .show(AmqpValue.class, body -> body.getValue())
                                        .request("DELETE", "/queues/none/messages", null),
                        "200, {message_count=2}, 404"),
                same(
                        "managing an exchange",
                        it ->
                                it.manage()
                                        .request("PUT", "/exchanges/e", Map.of("type", "topic"))
                                        .request("PUT", "/exchanges/e", Map.of("type", "direct"))
                                        .request("DELETE", "/exchanges/e", null)
                                        .request("DELETE", "/exchanges/e", null),
                        "204, 409, 204, 204"),
                same(
                        "an unknown exchange type",
                        it -> it.manage().request("PUT", "/exchanges/e", Map.of("type", "none")),
                        "400"),
                same(
                        "a reserved name",
                        it ->
                                it.manage()
                                        .request(
                                                "PUT",
                                                "/exchanges/amq.own",
                                                Map.of("type", "topic")),
                        "403"),
                same(
                        "binding a missing queue",
                        it ->
                                it.manage()
                                        .request(
                                                "POST",
                                                "/bindings",
                                                Map.of(
                                                        "source",
                                                        "amq.direct",
                                                        "destination_queue",
                                                        "none",
                                                        "binding_key",
                                                        "k",
                                                        "arguments",
                                                        Map.of())),
                        "400"));
    }

    private static Conversation withDeadLetters(Conversation conversation) throws IOException {
        return conversation
                .declare("dead", Map.of())
                .declare(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
    }

    private DynamicTest same(String name, Conversation.Script script, String expected) {
        return DynamicTest.dynamicTest(
                name,
                () ->
                        assertThat(transcripts(script))
                                .as("%s, on RabbitMQ and Mortise", name)
                                .containsOnly(expected));
    }

    private DynamicTest documented(String name, Conversation.Script script) {
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    List<String> both = transcripts(script);
                    String row =
                            "| %s | `%s` | `%s` |".formatted(name, both.getFirst(), both.getLast());
                    assertThat(both).as(name).doesNotHaveDuplicates();
                    assertThat(Files.readString(PAGE))
                            .withFailMessage("%s lacks the row %s", PAGE, row)
                            .contains(row);
                });
    }

    private List<String> transcripts(Conversation.Script script) throws Exception {
        return List.of(
                Conversation.run(rabbit.port(), script),
                Conversation.run(broker.port("amqp"), script));
    }
}
