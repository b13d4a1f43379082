// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class DeadLetterTest {
    private static final RoutingKeys PLAIN = RoutingKeys.of("k", FieldTable.EMPTY);

    private static DeadLetter die(
            BasicProperties properties, RoutingKeys keys, String queue, DeathReason reason) {
        return DeadLetter.of(properties, "x", keys, queue, reason, null, 5_000);
    }

    private static List<FieldTable> deaths(DeadLetter letter) {
        List<FieldTable> deaths = new ArrayList<>();
        FieldValue all = Objects.requireNonNull(letter.properties().headers().get("x-death"));
        for (Object death : (List<?>) Objects.requireNonNull(all.value())) {
            deaths.add((FieldTable) ((FieldValue) death).value());
        }
        return deaths;
    }

    private static @Nullable Object value(FieldTable table, String name) {
        FieldValue value = table.get(name);
        return value == null ? null : value.value();
    }

    @Test
    void tellsHowItDiedAndLivesForEver() {
        BasicProperties sent =
                BasicProperties.NONE
                        .change()
                        .text(Property.EXPIRATION, "10")
                        .headers(FieldTable.of(Map.of("own", 1)))
                        .build();
        DeadLetter letter = die(sent, PLAIN, "q", DeathReason.EXPIRED);
        assertThat(letter.properties().has(Property.EXPIRATION)).isFalse();
        FieldTable headers = letter.properties().headers();
        assertThat(value(headers, "own")).isEqualTo(1L);
        assertThat(value(headers, "x-first-death-reason")).isEqualTo("expired");
        assertThat(value(headers, "x-last-death-exchange")).isEqualTo("x");
        FieldTable death = deaths(letter).getFirst();
        assertThat(value(death, "count")).isEqualTo(1L);
        assertThat(value(death, "queue")).isEqualTo("q");
        assertThat(value(death, "original-expiration")).isEqualTo("10");
        assertThat(value(death, "routing-keys")).hasToString("[FieldValue[type=S, value=k]]");
        assertThat(Objects.requireNonNull(death.get("time")).type()).isEqualTo('T');
    }

    @Test
    void countsForEachQueueAndReasonWithTheLatestFirst() {
        DeadLetter letter = die(BasicProperties.NONE, PLAIN, "a", DeathReason.REJECTED);
        letter = die(letter.properties(), letter.keys(), "b", DeathReason.OVERFLOW);
        letter = die(letter.properties(), letter.keys(), "a", DeathReason.REJECTED);
        letter = die(letter.properties(), letter.keys(), "a", DeathReason.DELIVERY_LIMIT);
        assertThat(deaths(letter))
                .extracting(it -> value(it, "queue") + " " + value(it, "reason"))
                .containsExactly("a delivery_limit", "a rejected", "b maxlen");
        assertThat(deaths(letter)).extracting(it -> value(it, "count")).containsExactly(1L, 2L, 1L);
        FieldTable headers = letter.properties().headers();
        assertThat(value(headers, "x-first-death-reason")).isEqualTo("rejected");
        assertThat(value(headers, "x-last-death-reason")).isEqualTo("delivery_limit");
    }

    @Test
    void whatAPublisherClaimsIsForgotten() {
        DeadLetter before = die(BasicProperties.NONE, PLAIN, "a", DeathReason.EXPIRED);
        DeadLetter letter = die(before.properties(), PLAIN, "b", DeathReason.REJECTED);
        assertThat(deaths(letter)).hasSize(1);
        assertThat(value(letter.properties().headers(), "x-first-death-queue")).isEqualTo("b");
    }

    @Test
    void aCircleIsOneUnlessSomebodyRejectedOnTheWay() {
        DeadLetter letter = die(BasicProperties.NONE, PLAIN, "a", DeathReason.EXPIRED);
        assertThat(Deaths.isCycle(letter.properties().headers(), "a")).isTrue();
        assertThat(Deaths.isCycle(letter.properties().headers(), "b")).isFalse();
        letter = die(letter.properties(), letter.keys(), "b", DeathReason.REJECTED);
        letter = die(letter.properties(), letter.keys(), "c", DeathReason.OVERFLOW);
        assertThat(Deaths.isCycle(letter.properties().headers(), "a")).isFalse();
        assertThat(Deaths.isCycle(letter.properties().headers(), "c")).isTrue();
    }

    @Test
    void hiddenKeysRouteAndAreNotTold() {
        FieldTable headers =
                FieldTable.of(Map.of("CC", List.of("copy"), "BCC", List.of("secret", "k")));
        RoutingKeys keys = RoutingKeys.of("k", headers);
        assertThat(keys.more()).containsExactly("copy", "secret", "k");
        BasicProperties sent = BasicProperties.NONE.change().headers(headers).build();
        DeadLetter letter = die(RoutingKeys.hide(sent), keys, "q", DeathReason.REJECTED);
        assertThat(letter.keys().all()).containsExactly("k", "copy", "secret", "k");
        assertThat(letter.properties().headers().get("BCC")).isNull();
        assertThat(value(deaths(letter).getFirst(), "routing-keys"))
                .hasToString("[FieldValue[type=S, value=copy], FieldValue[type=S, value=k]]");
    }

    @Test
    void aKeyOfTheQueueReplacesAllOthers() {
        FieldTable headers = FieldTable.of(Map.of("CC", List.of("copy"), "own", 1));
        BasicProperties sent = BasicProperties.NONE.change().headers(headers).build();
        RoutingKeys keys = RoutingKeys.of("k", headers);
        DeadLetter letter =
                DeadLetter.of(sent, "x", keys, "q", DeathReason.REJECTED, "dead", 5_000);
        assertThat(letter.keys().all()).containsExactly("dead");
        assertThat(letter.properties().headers().get("CC")).isNull();
        assertThat(value(letter.properties().headers(), "own")).isEqualTo(1L);
    }

    @Test
    void theKeysOfARecordAreThoseItWasWrittenWith() {
        FieldTable headers = FieldTable.of(Map.of("CC", List.of("copy"), "BCC", List.of("secret")));
        RoutingKeys keys = RoutingKeys.of("k", headers);
        RoutingKeys dead = new RoutingKeys(List.of("dlx-key"), List.of("secret"), true);
        FieldTable visible = headers.without("BCC");
        assertThat(RoutingKeys.read("k", visible, own(keys))).isEqualTo(keys);
        assertThat(RoutingKeys.read("dlx-key", visible, own(dead))).isEqualTo(dead);
        assertThat(RoutingKeys.read("k", FieldTable.EMPTY, null)).isEqualTo(PLAIN);
        assertThat(PLAIN.addTo(List.of())).isEmpty();
    }

    private static io.netty.buffer.ByteBuf own(RoutingKeys keys) {
        return io.netty.buffer.Unpooled.wrappedBuffer(keys.addTo(List.of()).getFirst().value());
    }
}
