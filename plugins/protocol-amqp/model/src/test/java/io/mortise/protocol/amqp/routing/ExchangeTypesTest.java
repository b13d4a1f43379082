// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/** The types of RabbitMQ's plugins. */
class ExchangeTypesTest {
    private static final int MESSAGES = 10_000;

    private final RoutingTable table = new RoutingTable();

    @BeforeEach
    void queues() {
        List.of("a", "b", "c", "d").forEach(table::addQueue);
    }

    @Test
    void consistentHashingSpreadsByWeight() {
        declare(ExchangeType.CONSISTENT_HASH, Map.of());
        bind("a", "1");
        bind("b", "1");
        bind("c", "2");
        Map<String, Integer> counts = new HashMap<>();
        assign().values().forEach(queue -> counts.merge(queue, 1, Integer::sum));
        assertThat(counts.get("a")).isBetween(2_200, 2_800);
        assertThat(counts.get("b")).isBetween(2_200, 2_800);
        assertThat(counts.get("c")).isBetween(4_700, 5_300);
    }

    @Test
    void anotherQueueTakesFromOthersButMovesNothingBetweenThem() {
        declare(ExchangeType.CONSISTENT_HASH, Map.of());
        List.of("c", "a", "b").forEach(queue -> bind(queue, "5"));
        Map<String, String> before = assign();
        bind("d", "5");
        Map<String, String> after = assign();
        assertThat(after.values()).contains("d");
        after.forEach((key, queue) -> assertThat(queue).isIn("d", before.get(key)));
        table.unbind(binding("d", "5"));
        assertThat(assign()).isEqualTo(before);
    }

    @Test
    void whatIsHashedIsChosen() {
        declare(ExchangeType.CONSISTENT_HASH, Map.of("hash-header", "customer"));
        List.of("a", "b", "c").forEach(queue -> bind(queue, "1"));
        assertThat(queuesOf(i -> headers(Map.of("customer", 7, "n", i)))).hasSize(1);
        assertThat(queuesOf(i -> headers(Map.of("customer", i)))).hasSize(3);
        assertThat(queuesOf(i -> headers(Map.of("customer", new byte[] {(byte) i})))).hasSize(3);
        assertThat(queuesOf(_ -> BasicProperties.NONE)).hasSize(1);
        assertThat(table.isDecidedByKey("x")).isFalse();
        table.removeExchange("x");
        for (String property : List.of("message_id", "correlation_id")) {
            declare(ExchangeType.CONSISTENT_HASH, Map.of("hash-property", property));
            List.of("a", "b", "c").forEach(queue -> bind(queue, "1"));
            Property hashed =
                    property.equals("message_id") ? Property.MESSAGE_ID : Property.CORRELATION_ID;
            assertThat(queuesOf(i -> properties(hashed, "m" + i))).hasSize(3);
            assertThat(queuesOf(_ -> properties(hashed, "m"))).hasSize(1);
            assertThat(table.isDecidedByKey("x")).isFalse();
            table.removeExchange("x");
        }
    }

    @Test
    void modulusHashingGoesByTheKeyAlone() {
        declare(ExchangeType.MODULUS_HASH, Map.of());
        List.of("a", "b", "c").forEach(queue -> bind(queue, "whatever"));
        assertThat(assign()).isEqualTo(assign()).containsValues("a", "b", "c");
        assertThat(table.isDecidedByKey("x")).isTrue();
    }

    @Test
    void chanceFindsAllOneByOne() {
        for (ExchangeType type : List.of(ExchangeType.RANDOM, ExchangeType.LOCAL_RANDOM)) {
            declare(type, Map.of());
            assertThat(to("k")).isEmpty();
            List.of("a", "b", "c").forEach(queue -> bind(queue, ""));
            assertThat(queuesOf(_ -> BasicProperties.NONE)).hasSize(3);
            assertThat(table.isDecidedByKey("x")).isFalse();
            Route route = table.route("x", "k", List.of("l", "m"), BasicProperties.NONE);
            assertThat(route.queues()).hasSize(1);
            assertThat(route.byFilter()).isEmpty();
            table.removeExchange("x");
        }
    }

    @Test
    void aDelayingExchangeDecidesAsItIsTold() {
        declare(ExchangeType.DELAYED_MESSAGE, Map.of("x-delayed-type", "topic"));
        bind("a", "eu.*");
        Route route = table.route("x", "eu.new", List.of(), BasicProperties.NONE);
        assertThat(route.queues()).containsExactly("a");
        assertThat(route.byFilter()).containsExactly("a");
        assertThat(route.delayed()).containsExactly("a");
        assertThat(to("us.new")).isEmpty();
    }

    @Test
    void queuesBehindADelayingExchangeWaitToo() {
        declare(ExchangeType.DELAYED_MESSAGE, Map.of("x-delayed-type", "fanout"));
        table.add(exchange("first", ExchangeType.FANOUT, Map.of()));
        table.bind(new Binding("first", false, "x", "", FieldTable.EMPTY), "/");
        table.bind(new Binding("first", true, "b", "", FieldTable.EMPTY), "/");
        bind("a", "");
        Route route = table.route("first", "k", List.of(), BasicProperties.NONE);
        assertThat(route.queues()).containsExactlyInAnyOrder("a", "b");
        assertThat(route.delayed()).containsExactly("a");
    }

    @Test
    void anExchangeThatRemembersIsNamed() {
        declare(ExchangeType.RECENT_HISTORY, Map.of("x-recent-history-length", 3));
        assertThat(table.route("x", "k", List.of(), BasicProperties.NONE).remembering())
                .containsExactly(new Route.History("x", false));
        bind("a", "1");
        bind("b", "2");
        assertThat(to("k")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void argumentsAreChecked() {
        refused(
                ExchangeType.CONSISTENT_HASH,
                Map.of("hash-header", "h", "hash-property", "message_id"),
                "hash-header and hash-property are mutually exclusive");
        refused(
                ExchangeType.CONSISTENT_HASH,
                Map.of("hash-property", "app_id"),
                "Unsupported property: app_id");
        refused(
                ExchangeType.RECENT_HISTORY,
                Map.of("x-recent-history-length", 0),
                "Invalid argument 0, 'x-recent-history-length' must be a positive integer");
        String delayed = "Invalid argument, 'x-delayed-type' must be an existing exchange type";
        refused(ExchangeType.DELAYED_MESSAGE, Map.of(), delayed);
        refused(
                ExchangeType.DELAYED_MESSAGE,
                Map.of("x-delayed-type", "x-delayed-message"),
                delayed);
        refused(
                ExchangeType.DELAYED_MESSAGE,
                Map.of("x-delayed-type", "x-none"),
                "unknown exchange type 'x-none'");
    }

    @Test
    void bindingsAreChecked() {
        declare(ExchangeType.CONSISTENT_HASH, Map.of());
        refused(binding("a", "0"), "The binding key must be greater than 0");
        refused(binding("a", "k"), "The binding key must be an integer: k");
        table.removeExchange("x");
        declare(ExchangeType.LOCAL_RANDOM, Map.of());
        refused(binding("a", "k"), "Non empty binding 'k' key not permitted");
    }

    private static void refused(ExchangeType type, Map<String, Object> arguments, String text) {
        assertThatThrownBy(() -> exchange("x", type, arguments))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        e -> assertThat(e.code()).isEqualTo(ReplyCode.PRECONDITION_FAILED))
                .hasMessage(text);
    }

    private void refused(Binding binding, String text) {
        assertThatThrownBy(() -> table.bind(binding, "/"))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        e -> assertThat(e.code()).isEqualTo(ReplyCode.PRECONDITION_FAILED))
                .hasMessage(text);
    }

    private void declare(ExchangeType type, Map<String, Object> arguments) {
        table.add(exchange("x", type, arguments));
    }

    private static Exchange exchange(
            String name, ExchangeType type, Map<String, Object> arguments) {
        return new Exchange(name, type, true, false, false, FieldTable.of(arguments));
    }

    private void bind(String queue, String key) {
        table.bind(binding(queue, key), "/");
    }

    private static Binding binding(String queue, String key) {
        return new Binding("x", true, queue, key, FieldTable.EMPTY);
    }

    private Set<String> to(String key) {
        return table.route("x", key, List.of(), BasicProperties.NONE).queues();
    }

    /** The queue of each of many routing keys. */
    private Map<String, String> assign() {
        Map<String, String> queues = new HashMap<>();
        for (int i = 0; i < MESSAGES; i++) {
            Set<String> found = to("key-" + i);
            assertThat(found).hasSize(1);
            queues.put("key-" + i, found.iterator().next());
        }
        return queues;
    }

    /** All queues that a hundred messages of one routing key go to. */
    private Set<String> queuesOf(IntFunction<BasicProperties> message) {
        Set<String> queues = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            queues.addAll(table.route("x", "k", List.of(), message.apply(i)).queues());
        }
        return queues;
    }

    private static BasicProperties headers(Map<String, Object> headers) {
        return BasicProperties.NONE.change().headers(FieldTable.of(headers)).build();
    }

    private static BasicProperties properties(Property property, String value) {
        return BasicProperties.NONE.change().text(property, value).build();
    }
}
