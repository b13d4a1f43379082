// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.host.DeclaredQueue.Request;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What may be declared, and what clients are told of the rest, in RabbitMQ's words. */
class DeclarationsTest {
    private static void refused(ReplyCode code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AmqpException.class, it -> assertThat(it.code()).isEqualTo(code))
                .hasMessageContaining(text);
    }

    private static Request queue(Map<String, ? extends @Nullable Object> arguments) {
        return new Request("q", true, false, null, FieldTable.of(arguments));
    }

    private static Map<String, Object> with(String type, String name, Object value) {
        Map<String, Object> arguments = new HashMap<>(Map.of(name, value));
        arguments.put("x-queue-type", type);
        return arguments;
    }

    private static void taken(Map<String, Object> arguments) {
        assertThatCode(() -> Declarations.checkNew(queue(arguments), "/"))
                .doesNotThrowAnyException();
    }

    private static void refused(String argument, @Nullable Object value, String why) {
        Map<String, @Nullable Object> arguments = new HashMap<>();
        arguments.put(argument, value);
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "invalid arg '" + argument + "' for queue 'q' in vhost '/': " + why,
                () -> Declarations.checkNew(queue(arguments), "/"));
    }

    @Test
    void valuesOfArgumentsHaveTypesAndBounds() {
        refused("x-message-ttl", "60", "\"expected integer, got longstr\"");
        refused("x-message-ttl", -1, "{value_negative,-1}");
        refused("x-message-ttl", 315_360_000_001L, "{value_too_large,315360000001}");
        refused("x-expires", 0, "{value_zero,0}");
        refused("x-max-length", -1, "{value_negative,-1}");
        refused("x-max-priority", 256, "{max_value_exceeded,256}");
        refused("x-overflow", "drop-tail", "invalid_overflow");
        refused("x-overflow", 1, "{unacceptable_type,signedint}");
        refused("x-single-active-consumer", "true", "{unacceptable_type,longstr}");
        refused("x-dead-letter-routing-key", "k", "routing_key_but_no_dlx_defined");
        refused("x-queue-type", 5, "{unacceptable_type,signedint}");
        refused("x-queue-type", "quick", "\"unsupported queue type 'quick'\"");
        refused("x-consumer-timeout", null, "\"expected integer, got void\"");
        taken(Map.of("x-message-ttl", 0, "x-expires", 1, "x-max-length", 0, "x-max-priority", 255));
        taken(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "k"));
        taken(Map.of("x-queue-type", "", "x-of-mine", List.of(1), "note", "any"));
    }

    @Test
    void eachTypeOfQueueHasItsOwnArguments() {
        for (Map<String, Object> arguments :
                List.of(
                        with("classic", "x-delivery-limit", 5),
                        with("classic", "x-max-age", "1D"),
                        with("quorum", "x-max-priority", 5),
                        with("quorum", "x-queue-mode", "lazy"))) {
            refused(
                    ReplyCode.PRECONDITION_FAILED,
                    "of queue type rabbit_" + arguments.get("x-queue-type") + "_queue",
                    () -> Declarations.checkNew(queue(arguments), "/"));
        }
        taken(with("quorum", "x-delivery-limit", -1));
        taken(with("classic", "x-queue-mode", "lazy"));
        taken(with("stream", "x-max-age", "1D"));
    }

    @Test
    void aQuorumQueueLastsAndIsEverybodys() {
        FieldTable quorum = FieldTable.of(Map.of("x-queue-type", "quorum"));
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "invalid property 'non-durable' for queue 'q' in vhost '/'",
                () -> Declarations.checkNew(new Request("q", false, false, null, quorum), "/"));
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "invalid property 'exclusive-owner'",
                () -> Declarations.checkNew(new Request("q", true, false, this, quorum), "/"));
    }

    private static Exchange exchange(String name, String type, Map<String, Object> arguments) {
        return Declarations.exchange(
                new ExchangeDeclare(
                        0, name, type, false, true, false, false, false, FieldTable.of(arguments)));
    }

    @Test
    void namesOfTheBrokerAreNotForClients() {
        Request queue = new Request("amq.mine", true, false, null, FieldTable.EMPTY);
        refused(
                ReplyCode.ACCESS_REFUSED,
                "queue name 'amq.mine' contains reserved prefix 'amq.*'",
                () -> Declarations.checkNew(queue, "/"));
        Exchange exchange = exchange("amq.mine", "direct", Map.of());
        refused(
                ReplyCode.ACCESS_REFUSED,
                "exchange name 'amq.mine' contains reserved prefix 'amq.*'",
                () -> Declarations.checkNew(exchange, "/"));
        refused(
                ReplyCode.ACCESS_REFUSED,
                "default exchange",
                () -> exchange("", "direct", Map.of()));
    }

    @Test
    void anExchangeHasATypeAndPerhapsAnAlternate() {
        Exchange exchange = exchange("or\nders", "topic", Map.of("alternate-exchange", "lost"));
        assertThat(exchange.name()).isEqualTo("orders");
        assertThat(exchange.type()).isEqualTo(ExchangeType.TOPIC);
        assertThat(exchange.durable()).isTrue();
        assertThat(Declarations.alternate(exchange, "/")).isEqualTo("lost");
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "unknown exchange type 'quick'",
                () -> exchange("x", "quick", Map.of()));
        Exchange wrong = exchange("x", "topic", Map.of("alternate-exchange", 5));
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "invalid type 'signedint' for arg 'alternate-exchange' in exchange 'x'",
                () -> Declarations.checkNew(wrong, "/"));
    }

    @Test
    void aSecondDeclarationSaysTheSameInAnyWidth() {
        Equivalence same = new Equivalence("queue 'q' in vhost '/'");
        FieldTable there = FieldTable.of(Map.of("x-max-length", 5));
        assertThatCode(
                        () -> {
                            same.check("durable", true, true);
                            same.check(
                                    "x-max-length",
                                    there,
                                    FieldTable.of(Map.of("x-max-length", 5L)));
                            same.check("x-expires", there, there);
                        })
                .doesNotThrowAnyException();
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "inequivalent arg 'x-max-length' for queue 'q' in vhost '/': received none but"
                        + " current is the value '5' of type 'signedint'",
                () -> same.check("x-max-length", there, FieldTable.EMPTY));
        refused(
                ReplyCode.PRECONDITION_FAILED,
                "received the value '5' of type 'longstr' but current is",
                () ->
                        same.check(
                                "x-max-length", there, FieldTable.of(Map.of("x-max-length", "5"))));
    }
}
