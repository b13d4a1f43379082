// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.Policies.Kind;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

class StoredDefinitionTest {
    private static final TenantId TENANT = new TenantId("eu");

    private static final String EXCHANGE =
            "AAAAUwR0eXBlUwAAAAV0b3BpYwthdXRvLWRlbGV0ZXQACGludGVybmFsdAAJYXJndW1lbnRzRgAA"
                    + "ABwSYWx0ZXJuYXRlLWV4Y2hhbmdlUwAAAARsb3N0";
    private static final String BINDING =
            "binding/default/AAAASQZzb3VyY2VTAAAABm9yZGVycwVxdWV1ZXQBC2Rlc3RpbmF0aW9uUwAA"
                    + "AAJldQNrZXlTAAAABGV1LiMJYXJndW1lbnRzRgAAAAA";
    private static final String POLICY =
            "AAAAWgdwYXR0ZXJuUwAAAANeZXUIYXBwbHktdG9TAAAABnF1ZXVlcwhwcmlvcml0eWwAAAAAAAAA"
                    + "AQpkZWZpbml0aW9uRgAAABQKbWF4LWxlbmd0aGwAAAAAAAAACQ";
    private static final String TOPIC_PERMISSION =
            "topic-permission/default/AAAAIQR1c2VyUwAAAANhbm4IZXhjaGFuZ2VTAAAABm9yZGVycw";

    private final List<@Nullable Object> read = new ArrayList<>();

    private final StoredDefinition.Reader reader =
            new StoredDefinition.Reader() {
                @Override
                public void exchange(TenantId tenant, String name, @Nullable Exchange it) {
                    read.addAll(Arrays.asList(tenant, name, it));
                }

                @Override
                public void binding(TenantId tenant, Binding binding, boolean present) {
                    read.addAll(List.of(tenant, binding, present));
                }

                @Override
                public void policy(TenantId tenant, Kind kind, String name, @Nullable Policy it) {
                    read.addAll(Arrays.asList(tenant, kind, name, it));
                }

                @Override
                public void topicPermission(
                        TenantId tenant,
                        String user,
                        String exchange,
                        @Nullable TopicPermission it) {
                    read.addAll(Arrays.asList(tenant, user, exchange, it));
                }
            };

    private List<@Nullable Object> read(String name, @Nullable String text) {
        read.clear();
        StoredDefinition.read(name, text, reader);
        return read;
    }

    private static FieldTable arguments() {
        Map<String, @Nullable Object> arguments = new LinkedHashMap<>();
        arguments.put("alternate-exchange", "other");
        arguments.put("n", 7);
        arguments.put("present", null);
        arguments.put("list", List.of("a", 1L, true, 0.5));
        return FieldTable.of(arguments);
    }

    @Test
    void exchangesComeBackWithEverythingTheyWereDeclaredWith() {
        for (String name : List.of("orders", "a/b/c", "ä €", "amq.topic")) {
            for (ExchangeType type : List.of(ExchangeType.TOPIC, ExchangeType.CONSISTENT_HASH)) {
                Exchange exchange = new Exchange(name, type, true, true, true, arguments());
                String stored = StoredDefinition.name(TENANT, exchange);
                assertThat(read(stored, StoredDefinition.text(exchange)))
                        .containsExactly(TENANT, name, exchange);
                assertThat(read(stored, null)).containsExactly(TENANT, name, null);
            }
        }
    }

    @Test
    void bindingsComeBackAndDifferByEachOfTheirParts() {
        List<Binding> bindings =
                List.of(
                        new Binding("x", true, "q", "a.#", FieldTable.EMPTY),
                        new Binding("x", false, "q", "a.#", FieldTable.EMPTY),
                        new Binding("x", true, "q", "", FieldTable.EMPTY),
                        new Binding("x/y", true, "q/ä", "a/b", arguments()));
        for (Binding binding : bindings) {
            String stored = StoredDefinition.name(TENANT, binding);
            assertThat(read(stored, "")).containsExactly(TENANT, binding, true);
            assertThat(read(stored, null)).containsExactly(TENANT, binding, false);
        }
        assertThat(bindings.stream().map(it -> StoredDefinition.name(TENANT, it)))
                .doesNotHaveDuplicates();
    }

    @Test
    void policiesOfUsersAndOperatorsAreTwoThings() {
        Map<String, Object> definition =
                Map.of("max-length", 5L, "overflow", "drop-head", "queue-mode", List.of("a", 1L));
        Policy policy = new Policy("a/b", "^q", Policy.Target.QUORUM_QUEUES, -3, definition);
        for (Kind kind : Kind.values()) {
            String stored = StoredDefinition.name(TENANT, kind, policy.name());
            assertThat(read(stored, StoredDefinition.text(policy)))
                    .containsExactly(TENANT, kind, "a/b", policy);
            assertThat(read(stored, null)).containsExactly(TENANT, kind, "a/b", null);
        }
    }

    @Test
    void topicPermissionsAreThoseOfAUserForAnExchange() {
        TopicPermission permission = new TopicPermission("u/ä", "x/y", "^{username}", "");
        String stored = StoredDefinition.name(TENANT, "u/ä", "x/y");
        assertThat(read(stored, StoredDefinition.text(permission)))
                .containsExactly(TENANT, "u/ä", "x/y", permission);
        assertThat(read(stored, null)).containsExactly(TENANT, "u/ä", "x/y", null);
    }

    @Test
    void whatOthersKeepInTheMetadataIsPassedOver() {
        assertThat(read("limit/default/USER/CHANNELS/a", "5")).isEmpty();
    }

    /** These lie in data directories of 0.3.0: they must be read for ever. */
    @Test
    void readsWhatOlderReleasesStored() {
        assertThat(read("exchange/default/orders", EXCHANGE))
                .containsExactly(
                        TenantId.DEFAULT,
                        "orders",
                        new Exchange(
                                "orders",
                                ExchangeType.TOPIC,
                                true,
                                false,
                                false,
                                FieldTable.of(Map.of("alternate-exchange", "lost"))));
        assertThat(read(BINDING, ""))
                .containsExactly(
                        TenantId.DEFAULT,
                        new Binding("orders", true, "eu", "eu.#", FieldTable.EMPTY),
                        true);
        assertThat(read("policy/default/short", POLICY))
                .containsExactly(
                        TenantId.DEFAULT,
                        Kind.POLICY,
                        "short",
                        new Policy(
                                "short", "^eu", Policy.Target.QUEUES, 1, Map.of("max-length", 9L)));
        assertThat(read(TOPIC_PERMISSION, "AAAAHwV3cml0ZVMAAAADXmV1BHJlYWRTAAAAB15ldXxedXM"))
                .containsExactly(
                        TenantId.DEFAULT,
                        "ann",
                        "orders",
                        new TopicPermission("ann", "orders", "^eu", "^eu|^us"));
    }
}
