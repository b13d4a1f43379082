// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** RabbitMQ's rules of routing. */
class RoutingTableTest {
    private final RoutingTable table = new RoutingTable();

    @BeforeEach
    void queues() {
        List.of("a", "b", "c").forEach(table::addQueue);
    }

    @Test
    void theDefaultExchangeKnowsEveryQueueByName() {
        assertThat(to("", "a")).containsExactly("a");
        assertThat(to("", "x")).isEmpty();
        table.removeQueue("a");
        assertThat(to("", "a")).isEmpty();
    }

    @Test
    void directComparesTheKey() {
        exchange("x", ExchangeType.DIRECT);
        bind("x", "a", "k");
        bind("x", "b", "k");
        bind("x", "b", "#");
        assertThat(to("x", "k")).containsExactlyInAnyOrder("a", "b");
        assertThat(to("x", "#")).containsExactly("b");
        assertThat(to("x", "kk")).isEmpty();
    }

    @Test
    void fanoutTakesAllOnce() {
        exchange("x", ExchangeType.FANOUT);
        bind("x", "a", "1");
        bind("x", "a", "2");
        bind("x", "b", "");
        assertThat(to("x", "any")).containsExactlyInAnyOrder("a", "b");
    }

    @ParameterizedTest
    @CsvSource({
        "a.*.b, a.x.b, true",
        "a.*.b, a.b, false",
        "a.*.b, a.x.y.b, false",
        "a.#.b, a.b, true",
        "a.#.b, a.x.y.b, true",
        "a.#, a, true",
        "a.#, a.b.c, true",
        "#, '', true",
        "#, a.b, true",
        "*, '', false",
        "*, a, true",
        "#.#.#, a, true",
        "*.#, a, true",
        "#.*, a.b, true",
        "a*, ab, false",
        "a., a., true",
        "a.*, a., true",
        "a.b, a.b, true",
    })
    void topicMatchesWordByWord(String pattern, String key, boolean matches) {
        exchange("x", ExchangeType.TOPIC);
        bind("x", "a", pattern);
        assertThat(to("x", key)).hasSize(matches ? 1 : 0);
        table.unbind(binding("x", "a", pattern));
        assertThat(to("x", key)).isEmpty();
    }

    @Test
    void topicFindsWhatASimpleMatcherFinds() {
        exchange("x", ExchangeType.TOPIC);
        Random random = new Random(7);
        Map<String, String> patterns = new LinkedHashMap<>();
        for (int i = 0; i < 300; i++) {
            table.addQueue("q" + i);
            patterns.put("q" + i, words(random, "a", "b", "*", "#"));
            bind("x", "q" + i, patterns.get("q" + i));
        }
        for (int i = 0; i < 2_000; i++) {
            String key = words(random, "a", "b", "c");
            Set<String> found = to("x", key);
            patterns.forEach(
                    (queue, pattern) ->
                            assertThat(found.contains(queue))
                                    .as("%s against %s", key, pattern)
                                    .isEqualTo(matches(Words.of(pattern), Words.of(key))));
        }
    }

    @Test
    void headersCompareAllOrAny() {
        exchange("x", ExchangeType.HEADERS);
        bindHeaders("a", Map.of("n", 1, "s", "t"));
        bindHeaders("b", Map.of("n", 1, "s", "t", "x-match", "any"));
        Map<String, @Nullable Object> present = new LinkedHashMap<>();
        present.put("p", null);
        bindHeaders("c", present);
        assertThat(withHeaders(Map.of("n", 1L, "s", "t"))).containsExactlyInAnyOrder("a", "b");
        assertThat(withHeaders(Map.of("n", 1.0))).containsExactly("b");
        assertThat(withHeaders(Map.of("n", 2, "s", "u"))).isEmpty();
        assertThat(withHeaders(Map.of("p", "whatever"))).containsExactly("c");
    }

    @Test
    void headersPassOverXUnlessAsked() {
        exchange("x", ExchangeType.HEADERS);
        bindHeaders("a", Map.of("x-a", 1));
        bindHeaders("b", Map.of("x-a", 1, "x-match", "all-with-x"));
        bindHeaders("c", Map.of("x-a", 1, "x-match", "any"));
        assertThat(withHeaders(Map.of())).containsExactly("a");
        assertThat(withHeaders(Map.of("x-a", 1))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void exchangesPassOnAndCirclesEnd() {
        exchange("x", ExchangeType.DIRECT);
        exchange("y", ExchangeType.TOPIC);
        bindExchange("x", "y", "k");
        bindExchange("y", "x", "#");
        bind("y", "a", "k");
        bind("x", "a", "k");
        bind("y", "b", "*");
        Route route = table.route("x", "k", List.of(), BasicProperties.NONE);
        assertThat(route.queues()).containsExactlyInAnyOrder("a", "b");
        assertThat(route.byFilter()).containsExactly("a");
    }

    @Test
    void whatHasNoDestinationGoesToTheAlternate() {
        FieldTable arguments = FieldTable.of(Map.of("alternate-exchange", "other"));
        table.add(new Exchange("x", ExchangeType.DIRECT, true, false, false, arguments));
        bind("x", "a", "k");
        assertThat(to("x", "z")).isEmpty();
        exchange("other", ExchangeType.FANOUT);
        bind("other", "b", "");
        Route route = table.route("x", "z", List.of(), BasicProperties.NONE);
        assertThat(route.queues()).containsExactly("b");
        assertThat(route.byFilter()).isEmpty();
        assertThat(to("x", "k")).containsExactly("a");
    }

    @Test
    void furtherKeysAreRoutedTooAndNoQueueGetsTwo() {
        exchange("x", ExchangeType.DIRECT);
        bind("x", "a", "1");
        bind("x", "b", "2");
        bind("x", "a", "2");
        Route route = table.route("x", "1", List.of("2"), BasicProperties.NONE);
        assertThat(route.queues()).containsExactlyInAnyOrder("a", "b");
        assertThat(route.byFilter()).containsExactly("a");
    }

    @Test
    void anAutoDeletedExchangeGoesWithItsLastBinding() {
        table.add(new Exchange("x", ExchangeType.DIRECT, true, true, false, FieldTable.EMPTY));
        exchange("y", ExchangeType.FANOUT);
        bindExchange("x", "y", "");
        bind("x", "a", "k");
        table.removeQueue("a");
        assertThat(table.exchange("x")).isNotNull();
        RoutingTable.Removed removed = table.removeExchange("y");
        assertThat(removed.exchanges()).extracting(Exchange::name).containsExactly("y", "x");
        assertThat(table.exchange("x")).isNull();
    }

    @Test
    void bothEndsOfABindingMustBeThere() {
        refused(binding("x", "a", ""), ReplyCode.NOT_FOUND, "no exchange 'x' in vhost '/'");
        exchange("x", ExchangeType.HEADERS);
        refused(binding("x", "q", ""), ReplyCode.NOT_FOUND, "no queue 'q' in vhost '/'");
        FieldTable wrong = FieldTable.of(Map.of("x-match", "some"));
        refused(
                new Binding("x", true, "a", "", wrong),
                ReplyCode.PRECONDITION_FAILED,
                "Invalid x-match field value some; expected all, any, all-with-x, or any-with-x");
    }

    private void refused(Binding binding, ReplyCode code, String text) {
        assertThatThrownBy(() -> table.bind(binding, "/"))
                .isInstanceOfSatisfying(
                        AmqpException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessage(text);
    }

    private void exchange(String name, ExchangeType type) {
        table.add(new Exchange(name, type, true, false, false, FieldTable.EMPTY));
    }

    private void bind(String exchange, String queue, String key) {
        assertThat(table.bind(binding(exchange, queue, key), "/")).isTrue();
    }

    private void bindExchange(String source, String destination, String key) {
        table.bind(new Binding(source, false, destination, key, FieldTable.EMPTY), "/");
    }

    private void bindHeaders(String queue, Map<String, ? extends @Nullable Object> arguments) {
        table.bind(new Binding("x", true, queue, "", FieldTable.of(arguments)), "/");
    }

    private static Binding binding(String exchange, String queue, String key) {
        return new Binding(exchange, true, queue, key, FieldTable.EMPTY);
    }

    private Set<String> to(String exchange, String key) {
        return table.route(exchange, key, List.of(), BasicProperties.NONE).queues();
    }

    private Set<String> withHeaders(Map<String, Object> headers) {
        BasicProperties properties =
                BasicProperties.NONE.change().headers(FieldTable.of(headers)).build();
        return table.route("x", "", List.of(), properties).queues();
    }

    private static String words(Random random, String... alphabet) {
        String[] words = new String[random.nextInt(5)];
        Arrays.setAll(words, _ -> alphabet[random.nextInt(alphabet.length)]);
        return String.join(".", words);
    }

    /** The definition, as slow as it reads. */
    static boolean matches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        List<String> rest = pattern.subList(1, pattern.size());
        if (pattern.get(0).equals("#")) {
            for (int i = 0; i <= key.size(); i++) {
                if (matches(rest, key.subList(i, key.size()))) {
                    return true;
                }
            }
            return false;
        }
        boolean first =
                !key.isEmpty() && (pattern.get(0).equals("*") || pattern.get(0).equals(key.get(0)));
        return first && matches(rest, key.subList(1, key.size()));
    }
}
