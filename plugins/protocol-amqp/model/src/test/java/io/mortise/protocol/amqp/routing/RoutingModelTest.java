// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Random declarations, bindings and their ends, and after each a message, whose queues are those
 * that a list of all bindings gives by the rules of AMQP 0-9-1, 3.1.3.
 */
@Tag("no-rerun")
class RoutingModelTest {
    private static final List<ExchangeType> TYPES =
            List.of(
                    ExchangeType.DIRECT,
                    ExchangeType.FANOUT,
                    ExchangeType.TOPIC,
                    ExchangeType.HEADERS);

    private static final List<Object> VALUES =
            List.of("a", "b", 1, 1.0, 1L << 60, (1L << 60) + 1, true);

    private final RoutingTable table = new RoutingTable();
    private final Map<String, Exchange> exchanges = new HashMap<>();
    private final Set<String> queues = new HashSet<>();
    private final Set<Binding> bindings = new HashSet<>();
    private Random random = new Random();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aMessageGoesWhereTheBindingsSay(long seed) {
        random = new Random(seed);
        for (int step = 0; step < 3_000; step++) {
            change();
            String exchange = random.nextInt(20) == 0 ? "" : "x" + random.nextInt(5);
            if (!exchange.isEmpty() && !exchanges.containsKey(exchange)) {
                continue;
            }
            List<String> keys = new ArrayList<>(List.of(key("a", "b", "q1")));
            if (random.nextInt(4) == 0) {
                keys.add(key("a", "b", "q2"));
            }
            FieldTable headers = headers("h1", "h2", "x-h");
            BasicProperties properties = BasicProperties.NONE.change().headers(headers).build();
            Set<String> found =
                    table.route(exchange, keys.get(0), keys.subList(1, keys.size()), properties)
                            .queues();
            assertThat(found)
                    .as("step %d: %s by %s with %s", step, exchange, keys, headers)
                    .containsExactlyInAnyOrderElementsOf(expected(exchange, keys, headers));
        }
        assertThat(table.bindings()).containsExactlyInAnyOrderElementsOf(bindings);
    }

    private void change() {
        String exchange = "x" + random.nextInt(5);
        String queue = "q" + random.nextInt(6);
        switch (random.nextInt(24)) {
            case 0 -> {
                table.removeExchange(exchange);
                exchanges.remove(exchange);
                bindings.removeIf(
                        it ->
                                it.source().equals(exchange)
                                        || !it.toQueue() && it.destination().equals(exchange));
            }
            case 1 -> {
                table.removeQueue(queue);
                queues.remove(queue);
                bindings.removeIf(it -> it.toQueue() && it.destination().equals(queue));
            }
            case 2, 3 -> declare(exchange);
            case 4, 5 -> {
                table.addQueue(queue);
                queues.add(queue);
            }
            case 6, 7, 8, 9 -> {
                if (!bindings.isEmpty()) {
                    Binding binding = List.copyOf(bindings).get(random.nextInt(bindings.size()));
                    table.unbind(binding);
                    bindings.remove(binding);
                }
            }
            default -> bind(exchange, queue);
        }
    }

    private void declare(String name) {
        if (!exchanges.containsKey(name)) {
            ExchangeType type = TYPES.get(random.nextInt(TYPES.size()));
            FieldTable arguments =
                    random.nextInt(3) == 0
                            ? FieldTable.of(Map.of("alternate-exchange", "x" + random.nextInt(5)))
                            : FieldTable.EMPTY;
            Exchange exchange = new Exchange(name, type, true, false, false, arguments);
            table.add(exchange);
            exchanges.put(name, exchange);
        }
    }

    private void bind(String exchange, String queue) {
        boolean toQueue = random.nextInt(4) > 0;
        String destination = toQueue ? queue : "x" + random.nextInt(5);
        boolean there =
                exchanges.containsKey(exchange)
                        && (toQueue ? queues : exchanges.keySet()).contains(destination);
        if (there) {
            FieldTable arguments = headers("h1", "h2", "x-h", "x-match");
            Binding binding =
                    new Binding(exchange, toQueue, destination, key("a", "b", "*", "#"), arguments);
            assertThat(table.bind(binding, "/")).isEqualTo(bindings.add(binding));
        }
    }

    private String key(String... words) {
        List<String> key = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            key.add(words[random.nextInt(words.length)]);
        }
        return String.join(".", key);
    }

    private FieldTable headers(String... names) {
        Map<String, Object> headers = new LinkedHashMap<>();
        for (String name : names) {
            if (name.equals("x-match")) {
                List<String> kinds = List.of("all", "any", "all-with-x", "any-with-x");
                headers.put(name, kinds.get(random.nextInt(4)));
            } else if (random.nextInt(3) > 0) {
                headers.put(name, VALUES.get(random.nextInt(VALUES.size())));
            }
        }
        return FieldTable.of(headers);
    }

    // The model

    private Set<String> expected(String first, List<String> keys, FieldTable headers) {
        Set<String> reached = new HashSet<>();
        Set<String> seen = new HashSet<>(Set.of(first));
        Deque<String> next = new ArrayDeque<>(seen);
        while (!next.isEmpty()) {
            String name = next.remove();
            if (name.isEmpty()) {
                keys.stream().filter(queues::contains).forEach(reached::add);
            }
            Exchange exchange = exchanges.get(name);
            if (exchange == null) {
                continue;
            }
            boolean matched = false;
            for (Binding binding : bindings) {
                if (binding.source().equals(name)
                        && keys.stream()
                                .anyMatch(key -> matches(exchange, binding, key, headers))) {
                    matched = true;
                    if (binding.toQueue()) {
                        reached.add(binding.destination());
                    } else if (seen.add(binding.destination())) {
                        next.add(binding.destination());
                    }
                }
            }
            String alternate = exchange.alternate();
            if (!matched && alternate != null && seen.add(alternate)) {
                next.add(alternate);
            }
        }
        return reached;
    }

    private static boolean matches(
            Exchange exchange, Binding binding, String key, FieldTable headers) {
        return switch (exchange.type()) {
            case DIRECT -> binding.routingKey().equals(key);
            case TOPIC -> RoutingTableTest.matches(Words.of(binding.routingKey()), Words.of(key));
            case HEADERS -> matches(binding.arguments().values(), headers.values());
            default -> true;
        };
    }

    private static boolean matches(Map<String, FieldValue> wanted, Map<String, FieldValue> given) {
        String match = text(wanted.get("x-match"));
        int compared = 0;
        int same = 0;
        for (Map.Entry<String, FieldValue> each : wanted.entrySet()) {
            boolean skipped = each.getKey().startsWith("x-") && !match.endsWith("-with-x");
            if (!skipped && !each.getKey().equals("x-match")) {
                compared++;
                same += text(each.getValue()).equals(text(given.get(each.getKey()))) ? 1 : 0;
            }
        }
        return match.startsWith("any") ? same > 0 : same == compared;
    }

    /** The same for equal numbers: all doubles here are whole. */
    private static String text(@Nullable FieldValue value) {
        return value == null ? "" : String.valueOf(value.value()).replace(".0", "");
    }
}
