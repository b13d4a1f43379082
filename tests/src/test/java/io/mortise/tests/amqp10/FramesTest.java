// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static io.mortise.tests.amqp10.WireClient.encode;
import static io.mortise.tests.amqp10.WireClient.receiver;
import static io.mortise.tests.amqp10.WireClient.sender;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal32;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transactions.TxnCapability;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Flow control, outcomes and refusals, frame by frame. */
class FramesTest extends Amqp10Fixture {
    private static final int OUT = 0;
    private static final int IN = 1;
    private static final int OTHER = 2;
    private static final AmqpValue<String> TEXT = new AmqpValue<>("text");

    private WireClient connect(Open open) throws IOException {
        return closeLater(new WireClient(broker.port("amqp"))).open(open);
    }

    /** Returns a client with a sender and a receiver on a new queue. */
    private WireClient linked(String queue, Open open, Map<String, Object> arguments)
            throws IOException {
        declare(queue, arguments);
        WireClient client = connect(open);
        client.attach(sender(OUT, new Target().setAddress("/queues/" + queue)));
        client.attach(receiver(IN, new Source().setAddress(queue)));
        return client;
    }

    private WireClient linked(String queue) throws IOException {
        return linked(queue, new Open(), Map.of());
    }

    private static String rejection(DeliveryState state) {
        return ((Rejected) state).getError().getCondition().toString();
    }

    @Test
    void theBareMessageAndFooterArriveByteForByte() throws Exception {
        WireClient client = linked("bare");
        client.send(client.credit(IN, 0, 0xFFFFFFFFL));
        byte[] properties =
                encode(
                        new Properties()
                                .setMessageId(new UUID(1, 2))
                                .setCorrelationId(new Binary(new byte[] {-1}))
                                .setSubject("s".repeat(300)),
                        new ApplicationProperties(
                                Map.of(
                                        "time",
                                        Date.from(Instant.ofEpochMilli(1234)),
                                        "huge",
                                        UnsignedLong.valueOf(-1),
                                        "CC",
                                        "ann",
                                        "char",
                                        'x',
                                        "decimal",
                                        new Decimal32(7))));
        for (byte[] body :
                List.of(
                        encode(TEXT),
                        encode(new Data(new byte[300])),
                        encode(new Data(new byte[1]), new Data(new byte[2])),
                        encode(new AmqpSequence<>(List.of(1, "a"))),
                        encode(new AmqpValue<>(Map.of("a", 1.5f))),
                        encode(new AmqpValue<>(null)),
                        new byte[0])) {
            byte[] bare = encode(properties, body, new Footer(Map.of(Symbol.valueOf("x-hash"), 1)));
            client.send(
                    client.transfer(OUT).setSettled(true),
                    new MessageAnnotations(
                            Map.of(
                                    Symbol.valueOf("x-own"),
                                    1,
                                    Symbol.valueOf("x-routing-key"),
                                    "forged")),
                    bare);
            client.expect(Transfer.class);
            assertThat(client.payload()).endsWith(bare);
            assertThat(client.section(MessageAnnotations.class).getValue())
                    .containsEntry(Symbol.valueOf("x-own"), 1)
                    .containsEntry(Symbol.valueOf("x-routing-key"), "bare");
        }
    }

    @Test
    void settlingRenewsNoCreditAndADrainUsesItUp() throws Exception {
        WireClient client = linked("credit");
        client.publish(OUT, TEXT);
        client.publish(OUT, TEXT);
        client.send(client.credit(IN, 0, 1));
        client.settle(client.expect(Transfer.class).getDeliveryId(), Accepted.getInstance());
        client.send(client.credit(IN, 0, 1).setEcho(true));
        assertThat(client.expect(Flow.class).getLinkCredit()).isZero();
        client.send(client.credit(IN, 1, 0xFFFFFFFFL).setDrain(true));
        client.expect(Transfer.class);
        assertThat(client.expect(Flow.class))
                .extracting(Flow::getDeliveryCount, Flow::getLinkCredit, Flow::getDrain)
                .containsExactly(0L, 0L, true);
        assertThat(client.publish(OUT, TEXT)).isInstanceOf(Accepted.class);
        client.send(client.credit(IN, 0, 1));
        assertThat(client.expect(Transfer.class).getDeliveryId()).isEqualTo(2);
    }

    @Test
    void theSessionWindowCountsFrames() throws Exception {
        WireClient client = linked("window", new Open().setMaxFrameSize(512), Map.of());
        var body = new AmqpValue<>("x".repeat(600));
        client.publish(OUT, body);
        client.window(1);
        client.send(client.credit(IN, 0, 5).setDrain(true));
        assertThat(client.expect(Transfer.class).getMore()).isTrue();
        byte[] first = client.payload();
        client.send(client.window(0).setEcho(true));
        assertThat(client.expect(Flow.class).hasHandle()).isFalse();
        client.send(client.window(1));
        assertThat(client.expect(Transfer.class).getMore()).isFalse();
        assertThat(encode(first, client.payload())).endsWith(encode(body));
        assertThat(client.expect(Flow.class).getDeliveryCount()).isEqualTo(5);
    }

    @Test
    void theIncomingWindowIsRenewedWithinALongDelivery() throws Exception {
        WireClient client = linked("frames");
        Transfer transfer = client.transfer(OUT).setMore(true);
        byte[] message = encode(new Data(new byte[70_000]));
        for (byte each : message) {
            client.send(transfer, new byte[] {each});
        }
        assertThat(client.expect(Flow.class).getNextIncomingId())
                .isEqualTo(WireClient.FIRST_ID + 32_768);
        client.send(transfer.setMore(false));
        assertThat(client.expect(Disposition.class).getState()).isInstanceOf(Accepted.class);
        client.send(client.credit(IN, 0, 1));
        client.expect(Transfer.class);
        assertThat(client.payload()).endsWith(message);
    }

    @Test
    void onlyAFailedDeliveryCountsAndARejectedOneIsDeadLettered() throws Exception {
        WireClient dead = linked("letters");
        WireClient client =
                linked(
                        "outcomes",
                        new Open(),
                        Map.of(
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                "letters"));
        client.publish(OUT, TEXT);
        client.send(client.credit(IN, 0, 10));
        List<String> seen = new ArrayList<>();
        for (DeliveryState outcome :
                List.of(Released.getInstance(), new Modified(true, false), new Rejected())) {
            long id = client.expect(Transfer.class).getDeliveryId();
            Header header = client.section(Header.class);
            seen.add(header.isFirstAcquirer() + " " + header.getDeliveryCount());
            client.settle(id, outcome);
        }
        assertThat(seen).containsExactly("true 0", "false 0", "false 1");
        dead.send(dead.credit(IN, 0, 1));
        dead.expect(Transfer.class);
        assertThat(dead.payload()).endsWith(encode(TEXT));
        assertThat(
                        (Object[])
                                dead.section(MessageAnnotations.class)
                                        .getValue()
                                        .get(Symbol.valueOf("x-opt-deaths")))
                .singleElement()
                .asString()
                .contains("reason=rejected", "queue=outcomes");
    }

    @Test
    void aBadMessageIsRejectedAndTheLinkContinues() throws Exception {
        WireClient client = connect(new Open());
        client.attach(sender(OUT, new Target()));
        Properties to = new Properties().setTo("/exchanges/amq.direct/unbound");
        assertThat(rejection(client.publish(OUT, TEXT))).isEqualTo("amqp:precondition-failed");
        assertThat(rejection(client.publish(OUT, TEXT, to))).isEqualTo("amqp:decode-error");
        assertThat(rejection(client.publish(OUT, to, new byte[100_000])))
                .isEqualTo("amqp:decode-error");
        assertThat(
                        rejection(
                                client.publish(
                                        OUT, to.copy().setUserId("other".getBytes(UTF_8)), TEXT)))
                .isEqualTo("amqp:precondition-failed");
        assertThat(
                        rejection(
                                client.publish(
                                        OUT, new Properties().setTo("/exchanges/missing"), TEXT)))
                .isEqualTo("amqp:not-found");
        assertThat(client.publish(OUT, to, TEXT)).isInstanceOf(Released.class);
        client.send(client.transfer(OUT).setSettled(true), TEXT);
        assertThat(client.expect(Detach.class).getError().getDescription())
                .contains("needs the property 'to'");
    }

    @Test
    void unsupportedLinksAreRefusedWithAReason() throws Exception {
        WireClient client = linked("refusals");
        Source source = new Source().setAddress("refusals");
        for (Attach attach :
                List.of(
                        sender(OTHER, new Target().setAddress("/unknown/format")),
                        sender(OTHER, new Target().setAddress("$cbs")),
                        sender(
                                OTHER,
                                new Coordinator().setCapabilities(TxnCapability.DISTRIBUTED_TXN)),
                        receiver(OTHER, source)
                                .setUnsettled(
                                        Map.of(new Binary(new byte[1]), Accepted.getInstance())),
                        receiver(OTHER, filtered(source, "amqp:sql-filter", "a = 1")),
                        receiver(OTHER, filtered(source, "rabbitmq:stream-filter", "a")))) {
            Attach answer = client.attach(attach);
            assertThat(
                            attach.getRole() == Role.SENDER
                                    ? answer.hasTargetOrCoordinator()
                                    : answer.hasSource())
                    .isFalse();
            assertThat(client.expect(Detach.class).getError().getCondition())
                    .isEqualTo(AmqpError.NOT_IMPLEMENTED);
            client.send(new Detach().setHandle(OTHER).setClosed(true));
        }
        assertThat(client.publish(OUT, TEXT)).isInstanceOf(Accepted.class);
    }

    private static Source filtered(Source source, String filter, Object value) {
        return source.copy()
                .setFilter(
                        Map.of(
                                Symbol.valueOf(filter),
                                new UnknownDescribedType(Symbol.valueOf(filter), value)));
    }

    @Test
    void aStreamStartsAtAnOffsetOrATimestamp() throws Exception {
        WireClient client = linked("log", new Open(), Map.of("x-queue-type", "stream"));
        client.publish(OUT, TEXT);
        client.publish(OUT, TEXT);
        List<Object> offsets = new ArrayList<>();
        int handle = OTHER;
        for (Object start : List.of("first", 1L, Date.from(Instant.ofEpochMilli(1)))) {
            client.attach(
                    receiver(
                            ++handle,
                            filtered(
                                    new Source().setAddress("log"),
                                    "rabbitmq:stream-offset-spec",
                                    start)));
            client.send(client.credit(handle, 0, 1));
            client.expect(Transfer.class);
            offsets.add(
                    client.section(MessageAnnotations.class)
                            .getValue()
                            .get(Symbol.valueOf("x-stream-offset")));
        }
        assertThat(offsets).containsExactly(0L, 1L, 0L);
    }

    @Test
    void aTransactionCannotAcknowledgeAMessageThatHasReturnedToItsQueue() throws Exception {
        WireClient client = linked("stale");
        client.attach(sender(OTHER, new Coordinator()));
        client.publish(OUT, TEXT);
        Binary id = ((Declared) client.publish(OTHER, new AmqpValue<>(new Declare()))).getTxnId();
        client.send(client.credit(IN, 0, 1));
        client.expect(Transfer.class);
        client.settle(0, new Modified(false, false, Map.of(Symbol.valueOf("note"), 1)));
        assertThat(client.expect(Detach.class).getError().getCondition())
                .isEqualTo(AmqpError.INVALID_FIELD);
        client.settle(0, new TransactionalState().setTxnId(id).setOutcome(Accepted.getInstance()));
        assertThat(rejection(client.publish(OTHER, new AmqpValue<>(new Discharge().setTxnId(id)))))
                .isEqualTo("amqp:transaction:rollback");
        assertThat(channel.messageCount("stale")).isOne();
    }

    @Test
    void anIdleConnectionGetsEmptyFrames() throws Exception {
        assertThat(connect(new Open().setIdleTimeout(200)).readFrame()).isEmpty();
    }

    @Test
    void aConnectionWithoutSaslIsAnonymous() throws Exception {
        declare("no-sasl", Map.of());
        WireClient client =
                closeLater(new WireClient(broker.port("amqp"))).openWithoutSasl(new Open());
        client.attach(sender(OUT, new Target().setAddress("no-sasl")));
        client.expect(Flow.class);
        assertThat(client.publish(OUT, TEXT)).isInstanceOf(Accepted.class);
    }

    @Test
    void aReceiverInTheSettleModeSecondIsToldWhenItsOutcomeIsDurable() throws Exception {
        WireClient client = linked("second");
        client.publish(OUT, TEXT);
        Attach answer =
                client.attach(
                        receiver(OTHER, new Source().setAddress("second"))
                                .setReceiverSettleMode(ReceiverSettleMode.SECOND));
        assertThat(answer.getReceiverSettleMode()).isEqualTo(ReceiverSettleMode.SECOND);
        client.send(client.credit(OTHER, 0, 1));
        long id = client.expect(Transfer.class).getDeliveryId();

        client.send(
                new Disposition()
                        .setRole(Role.RECEIVER)
                        .setFirst(id)
                        .setState(Accepted.getInstance()));

        assertThat(client.expect(Disposition.class).getSettled()).isTrue();
        assertThat(channel.messageCount("second")).isZero();
    }

    @Test
    void framesAndHandlesOverTheirLimitsCloseTheConnection() throws Exception {
        WireClient large = connect(new Open());
        large.bytes(new byte[] {0, 2, 0, 1});
        WireClient many = connect(new Open());
        many.send(sender(10_000, new Target()));
        assertThat(large.expect(Close.class).getError().getDescription()).contains("131072");
        assertThat(many.expect(Close.class).getError().getDescription()).contains("handle-max");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outcomesPrecedeTheAnswerToADetachOrEnd(boolean wholeSession) throws Exception {
        declare("leaving", Map.of());
        Object last = wholeSession ? new End() : new Detach().setHandle(0).setClosed(true);
        WireClient leaving = closeLater(new WireClient(broker.port("amqp"))).open(new Open());
        leaving.send(WireClient.sender(0, new Target().setAddress("leaving")));
        leaving.send(leaving.transfer(0), new AmqpValue<>("last"));
        leaving.send(last);
        leaving.expect(Attach.class);
        assertThat(leaving.expect(Disposition.class).getState()).isInstanceOf(Accepted.class);
        leaving.expect(last.getClass());
    }
}
