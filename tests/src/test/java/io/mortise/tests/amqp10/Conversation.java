// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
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
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The steps of a script on one connection, and a transcript of the broker's answers. It has one
 * sender and one receiver at a time.
 */
final class Conversation {
    /** The name of the queue that exists, and is empty, when a script begins. */
    static final String QUEUE = "work";

    static final String ADDRESS = "/queues/" + QUEUE;

    private final WireClient client;
    private final Channel channel;
    private final List<String> transcript = new ArrayList<>();
    private int nextHandle;
    private int sender;
    private int receiver;
    private int deliveryCount;
    private long deliveryId;

    /** A sequence of steps. */
    interface Script {
        void run(Conversation conversation) throws IOException;
    }

    /** Ends a script when the broker reports an error. */
    private static final class BrokerException extends IOException {
        BrokerException(String answer) {
            super(answer);
        }
    }

    private Conversation(WireClient client, Channel channel) {
        this.client = client;
        this.channel = channel;
    }

    /** Runs a script against the broker on a loopback port, and returns the transcript. */
    static String run(int port, Script script) throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setHandshakeTimeout((int) Amqp10Fixture.WAIT_MILLIS);
        try (var connection = factory.newConnection();
                var client = new WireClient(port)) {
            var conversation =
                    new Conversation(client.open(new Open()), connection.createChannel());
            try {
                script.run(conversation.declare(Map.of()));
            } catch (BrokerException e) {
                conversation.record(e.getMessage());
            }
            return String.join(", ", conversation.transcript);
        }
    }

    private Conversation record(@Nullable Object answer) {
        transcript.add(String.valueOf(answer));
        return this;
    }

    /**
     * Reads the next frame other than a flow. The transcript does not distinguish the errors of
     * links and sessions.
     */
    private <T> T next(Class<T> type) throws IOException {
        return switch (client.expect(Object.class)) {
            case Detach it when it.getError() != null ->
                    throw new BrokerException(it.getError().getCondition().toString());
            case End it -> throw new BrokerException(it.getError().getCondition().toString());
            case Close it -> throw new BrokerException("close " + it.getError().getCondition());
            case Object it -> type.cast(it);
        };
    }

    // AMQP 0-9-1

    Conversation declare(Map<String, Object> arguments) throws IOException {
        return declare(QUEUE, arguments);
    }

    /** Replaces a queue with an empty one. */
    Conversation declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDelete(queue);
        channel.queueDeclare(queue, true, false, false, arguments);
        return this;
    }

    Conversation bind(String exchange, String key, Map<String, Object> arguments)
            throws IOException {
        channel.queueBind(QUEUE, exchange, key, arguments);
        return this;
    }

    Conversation deleteQueue() throws IOException {
        channel.queueDelete(QUEUE);
        return this;
    }

    Conversation basicPublish(AMQP.BasicProperties.Builder properties) throws IOException {
        channel.basicPublish("", QUEUE, properties.build(), "old".getBytes(UTF_8));
        return this;
    }

    Conversation basicGet(Function<GetResponse, Object> view) throws IOException {
        return record(view.apply(channel.basicGet(QUEUE, true)));
    }

    // Sending

    Conversation to(@Nullable String address) throws IOException {
        return attachSender(new Target().setAddress(address));
    }

    Conversation attachSender(Terminus target) throws IOException {
        sender = nextHandle++;
        return attach(WireClient.sender(sender, target));
    }

    private Conversation attach(Attach request) throws IOException {
        client.send(request);
        Attach answer = next(Attach.class);
        if (request.getRole() == Role.SENDER) {
            return answer.hasTargetOrCoordinator() ? this : awaitError();
        }
        deliveryCount = (int) answer.getInitialDeliveryCount();
        return answer.hasSource() ? this : awaitError();
    }

    Conversation awaitError() throws IOException {
        return record(next(Object.class));
    }

    static Data data(String text) {
        return new Data(text.getBytes(UTF_8));
    }

    /** Sends a message, and records its outcome. */
    Conversation send(Object... sections) throws IOException {
        client.send(client.transfer(sender), WireClient.encode(sections));
        return outcome();
    }

    private Conversation outcome() throws IOException {
        return record(next(Disposition.class).getState().getType().name().toLowerCase(Locale.ROOT));
    }

    /** Sends a message that must be accepted to the queue. */
    Conversation put(Object... sections) throws IOException {
        to(ADDRESS).send(sections);
        assertThat(transcript.removeLast()).isEqualTo("accepted");
        return this;
    }

    Conversation fill(String... texts) throws IOException {
        for (String text : texts) {
            put(data(text));
        }
        return this;
    }

    Conversation sendSettled(String text) throws IOException {
        client.send(client.transfer(sender).setSettled(true), data(text));
        return this;
    }

    /** Sends a message with one byte in each frame, and then completes or aborts it. */
    Conversation sendInFrames(String text, boolean abort) throws IOException {
        Transfer transfer = client.transfer(sender).setMore(true).setSettled(abort);
        for (byte each : WireClient.encode(data(text))) {
            client.send(transfer, new byte[] {each});
        }
        client.send(transfer.setMore(false).setAborted(abort));
        return abort ? this : outcome();
    }

    // Receiving

    Conversation consume() throws IOException {
        return from(ADDRESS);
    }

    Conversation consume(UnaryOperator<Attach> change) throws IOException {
        receiver = nextHandle++;
        return attach(
                change.apply(
                        WireClient.receiver(receiver, new Source().setAddress(ADDRESS))
                                .setSenderSettleMode(SenderSettleMode.UNSETTLED)));
    }

    Conversation from(String address) throws IOException {
        return consume(it -> it.setSource(new Source().setAddress(address)));
    }

    Conversation filter(String name, Object value) throws IOException {
        Symbol key = Symbol.valueOf(name);
        return consume(
                it ->
                        it.setSource(
                                it.getSource()
                                        .setFilter(
                                                Map.of(
                                                        key,
                                                        new UnknownDescribedType(key, value)))));
    }

    /** Grants one credit, and waits for the message. */
    Conversation receive() throws IOException {
        client.send(client.credit(receiver, Integer.toUnsignedLong(deliveryCount++), 1));
        deliveryId = next(Transfer.class).getDeliveryId();
        return this;
    }

    /** Receives a message, and records the text of its data section. */
    Conversation take() throws IOException {
        return receive().show(Data.class, it -> new String(it.getValue(), UTF_8));
    }

    /** Records a part of the last message. */
    <T> Conversation show(Class<T> section, Function<T, Object> view) {
        return record(view.apply(client.section(section)));
    }

    Conversation annotation(String name) {
        return show(
                MessageAnnotations.class,
                it -> String.valueOf(it.getValue().get(Symbol.valueOf(name))));
    }

    Conversation attempts() {
        return show(
                Header.class,
                it ->
                        (it.isFirstAcquirer() ? "first" : "again")
                                + " after "
                                + it.getDeliveryCount()
                                + " failures");
    }

    /** Passes a message through the queue, and records whether its bytes have changed. */
    Conversation roundTrip(Object... sections) throws IOException {
        put(sections).consume().receive();
        HexFormat hex = HexFormat.of();
        return record(
                hex.formatHex(client.payload()).endsWith(hex.formatHex(WireClient.encode(sections)))
                        ? "unchanged"
                        : "changed");
    }

    Conversation settle(DeliveryState outcome) throws IOException {
        client.settle(deliveryId, outcome);
        return this;
    }

    /** Drains five credits, for which no message may arrive. */
    Conversation drain() throws IOException {
        client.send(
                client.credit(receiver, Integer.toUnsignedLong(deliveryCount), 5).setDrain(true));
        Flow flow;
        do {
            flow = client.expect(Flow.class);
        } while (!flow.hasHandle() || flow.getHandle() != receiver || flow.getLinkCredit() > 0);
        int used = (int) flow.getDeliveryCount() - deliveryCount;
        deliveryCount += used;
        return record("drained " + used);
    }

    Conversation detach() throws IOException {
        client.send(new Detach().setHandle(receiver).setClosed(true));
        next(Detach.class);
        return this;
    }

    // The node /management

    Conversation manage() throws IOException {
        sender = nextHandle++;
        return attach(paired(WireClient.sender(sender, new Target())))
                .consume(Conversation::paired);
    }

    private static Attach paired(Attach attach) {
        return attach.setName("pair")
                .setSource(new Source().setAddress("/management"))
                .setTarget(new Target().setAddress("/management"))
                .setSenderSettleMode(SenderSettleMode.SETTLED)
                .setReceiverSettleMode(ReceiverSettleMode.FIRST)
                .setProperties(Map.of(Symbol.valueOf("paired"), true));
    }

    /** Sends a request, and records the status of the response. */
    Conversation request(String method, String path, @Nullable Map<String, Object> body)
            throws IOException {
        client.send(client.credit(receiver, Integer.toUnsignedLong(deliveryCount++), 1));
        client.send(
                client.transfer(sender).setSettled(true),
                new Properties()
                        .setMessageId("id")
                        .setSubject(method)
                        .setTo(path)
                        .setReplyTo("$me"),
                new AmqpValue<>(body));
        next(Transfer.class);
        return show(Properties.class, Properties::getSubject);
    }
}
