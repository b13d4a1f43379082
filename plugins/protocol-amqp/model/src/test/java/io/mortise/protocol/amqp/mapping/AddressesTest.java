// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.mapping.SharedLevels;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.mapping.Addresses.Origin;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.spi.broker.Address;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

class AddressesTest {
    private static final String[] WORDS = {
        "a", "b", "", "+", "#", "*", "%", "%2E", "a/b", "$x", "ä", "\u0000", "🐇", "a%25", "a%",
        "%2B", "a%2Fb", "%24x", "%252E"
    };

    @Test
    void amqTopicSharesItsAddressesWithMqtt() {
        assertThat(of("amq.topic", "factory.line1.temp")).hasToString("factory/line1/temp");
        assertThat(of("amq.topic", "v1%2E2.100%")).hasToString("v1.2/100%");
        assertThat(of("amq.topic", "+.%2B.%252E.🐇")).hasToString("%2B/%252B/%2E/🐇");
        assertThat(of("amq.topic", "$SYS.x")).hasToString("%24SYS/x");
        assertThat(of("amq.topic", "")).isNull();
        assertThat(Addresses.origin("v1.2/100%")).isEqualTo(new Origin("amq.topic", "v1%2E2.100%"));
    }

    @Test
    void everyOtherExchangeHasItsOwn() {
        assertThat(of("", "my queue")).hasToString("amq.default/my queue");
        assertThat(of("", "a.b")).isEqualTo(Addresses.ofQueue("a.b"));
        assertThat(of("orders", "eu.new")).hasToString("amq.exchange.orders/eu/new");
        assertThat(of("or_ders/ä", "")).hasToString("amq.exchange.or_5Fders_2F_C3_A4");
        assertThat(of("amq.direct", "k")).hasToString("amq.direct/k");
        Exchange brief =
                new Exchange("t/1", ExchangeType.TOPIC, false, true, false, FieldTable.EMPTY);
        assertThat(Addresses.of(brief, "k+")).hasToString("amq.transient/t%2F1/k%2B");
    }

    @Test
    void aMessageOfAnotherProtocolSaysWhereItCameFrom() {
        for (String exchange : List.of("", "orders", "or_ders/ä", "x.y")) {
            for (String key : List.of("a.b", "a/b", "%", "ä")) {
                String address = String.valueOf(of(exchange, key));
                assertThat(Addresses.origin(address)).isEqualTo(new Origin(exchange, key));
            }
        }
    }

    /** What a filter finds must be what the binding finds: nobody gets two, nobody goes without. */
    @Test
    void aFilterSaysWhatItsBindingSays() {
        Random random = new Random(3);
        int filters = 0;
        for (int i = 0; i < 60_000; i++) {
            ExchangeType type = ExchangeType.values()[random.nextInt(3)];
            String name = type == ExchangeType.TOPIC && random.nextBoolean() ? "amq.topic" : "x";
            Exchange exchange =
                    new Exchange(name, type, random.nextBoolean(), false, false, FieldTable.EMPTY);
            Binding binding = new Binding(name, true, "q", words(random), FieldTable.EMPTY);
            String key = words(random);
            Address address = Addresses.of(exchange, key);
            if (!binding.isFilter(type) || address == null) {
                continue;
            }
            filters++;
            RoutingTable table = new RoutingTable();
            table.add(exchange);
            table.addQueue("q");
            table.bind(binding, "/");
            boolean routed =
                    !table.route(name, key, List.of(), BasicProperties.NONE).queues().isEmpty();
            String filter = Addresses.filter(exchange, binding.routingKey()).text();
            assertThat(matches(filter, address.toString()))
                    .as(
                            "%s %s: key '%s' at %s, binding '%s' is %s",
                            name, type, key, address, binding.routingKey(), filter)
                    .isEqualTo(routed);
        }
        assertThat(filters).isGreaterThan(10_000);
    }

    /** Unbinding relies on this to decide that no other binding needs a filter. */
    @Test
    void bindingsWithDifferentKeysHaveDifferentFilters() {
        Random random = new Random(7);
        for (Exchange exchange :
                List.of(
                        new Exchange(
                                "amq.topic",
                                ExchangeType.TOPIC,
                                true,
                                false,
                                false,
                                FieldTable.EMPTY),
                        new Exchange("x", ExchangeType.TOPIC, true, false, false, FieldTable.EMPTY),
                        new Exchange(
                                "x", ExchangeType.DIRECT, false, false, false, FieldTable.EMPTY))) {
            Map<String, String> keys = new HashMap<>();
            for (int i = 0; i < 20_000; i++) {
                String key = words(random);
                if (new Binding(exchange.name(), true, "q", key, FieldTable.EMPTY)
                        .isFilter(exchange.type())) {
                    String filter = Addresses.filter(exchange, key).text();
                    assertThat(keys.computeIfAbsent(filter, _ -> key)).isEqualTo(key);
                }
            }
        }
    }

    @Test
    void keysThatDifferHaveAddressesThatDiffer() {
        Random random = new Random(5);
        Map<String, String> seen = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            String key = words(random);
            String before = seen.put(String.valueOf(of("x", key)), key);
            assertThat(before == null || before.equals(key)).as("%s and %s", before, key).isTrue();
        }
    }

    @Test
    void wordsAndSharedLevelsCorrespondOneToOne() {
        String[] pieces = {
            "%",
            "25",
            "2",
            "5",
            "E",
            "2E",
            "2B",
            "2b",
            "24",
            "$",
            "C2",
            "85",
            "0A",
            "EF%B7%90",
            "a",
            "🐇"
        };
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            var text = new StringBuilder();
            random.ints(random.nextInt(7), 0, pieces.length).forEach(it -> text.append(pieces[it]));
            int at = text.indexOf("🐇") < 0 ? random.nextInt(text.length() + 1) : 0;
            String word =
                    new StringBuilder(text)
                            .insert(at, List.of("", "+", "/", "\n", "\u0085", "\uFDD0").get(i % 6))
                            .toString();
            String level = new StringBuilder(text).insert(at, i % 2 == 0 ? "." : "").toString();
            boolean first = random.nextBoolean();
            assertThat(SharedLevels.word(SharedLevels.level(word, first), first)).isEqualTo(word);
            if (!first || !level.startsWith("$")) {
                assertThat(SharedLevels.level(SharedLevels.word(level, first), first))
                        .isEqualTo(level);
            }
        }
    }

    private static Address of(String exchange, String key) {
        return Addresses.of(
                new Exchange(exchange, ExchangeType.TOPIC, true, false, false, FieldTable.EMPTY),
                key);
    }

    private static String words(Random random) {
        String[] words = new String[random.nextInt(4)];
        for (int i = 0; i < words.length; i++) {
            words[i] = WORDS[random.nextInt(WORDS.length)];
        }
        return String.join(".", words);
    }

    /** MQTT 5.0, section 4.7. */
    private static boolean matches(String filter, String address) {
        String[] wanted = filter.split("/", -1);
        String[] levels = address.split("/", -1);
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i].equals("#")) {
                return true;
            }
            if (i >= levels.length || !wanted[i].equals("+") && !wanted[i].equals(levels[i])) {
                return false;
            }
        }
        return wanted.length == levels.length;
    }
}
