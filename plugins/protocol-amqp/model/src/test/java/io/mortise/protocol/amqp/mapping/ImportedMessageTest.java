// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.ImportedMessage.Destination;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;

class ImportedMessageTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final Destination RETRY = new Destination("retry", 60_000, false);

    private static ImportedMessage convert(BasicProperties.Builder properties, Destination to) {
        return ImportedMessage.of("work", "job", properties.build(), to, NOW);
    }

    private static BasicProperties.Builder with(Map<String, Object> headers) {
        return BasicProperties.NONE.change().headers(FieldTable.of(headers));
    }

    private static BasicProperties.Builder dead(String queue, long count, Object keys) {
        FieldTable death =
                FieldTable.of(
                        Map.of(
                                "queue",
                                queue,
                                "reason",
                                "expired",
                                "count",
                                count,
                                "exchange",
                                "work",
                                "routing-keys",
                                keys,
                                "time",
                                Instant.ofEpochMilli(NOW - 20_000)));
        return with(Map.of("x-death", List.of(death), "timestamp_in_ms", NOW - 50_000));
    }

    private static List<Long> lifetime(ImportedMessage message) {
        return message.headers().stream()
                .filter(it -> it.name().equals(HeaderNames.EXPIRY))
                .map(it -> ByteBuffer.wrap(it.value()).getLong())
                .toList();
    }

    private static boolean isDeadLetter(ImportedMessage message) {
        return message.headers().stream().map(Header::name).anyMatch(HeaderNames.AMQP_KEYS::equals);
    }

    @Test
    void theShorterLifetimeIsReducedByTheAge() {
        var arrived = with(Map.of("timestamp_in_ms", NOW - 10_000));
        assertThat(lifetime(convert(arrived, RETRY))).containsExactly(50_000L);
        arrived.text(Property.EXPIRATION, "30000");
        assertThat(lifetime(convert(arrived, RETRY))).containsExactly(20_000L);
    }

    @Test
    void aMessageWithoutALifetimeGetsNone() {
        ImportedMessage message =
                convert(with(Map.of("timestamp_in_ms", NOW)), new Destination("q", -1, true));
        assertThat(lifetime(message)).isEmpty();
        assertThat(message.lifetimeRestarts()).isFalse();
    }

    @Test
    void theTimestampPropertyCountsOnlyOnRequest() {
        var trusting = new Destination("retry", 60_000, true);
        var seconds = with(Map.of()).number(Property.TIMESTAMP, NOW / 1000 - 10);
        var millis = with(Map.of()).number(Property.TIMESTAMP, NOW - 10_000);
        assertThat(convert(seconds, RETRY).lifetimeRestarts()).isTrue();
        assertThat(lifetime(convert(seconds, trusting))).containsExactly(50_999L);
        assertThat(lifetime(convert(millis, trusting))).containsExactly(50_000L);
    }

    @Test
    void anImpossibleAgeDoesNotExpireOrProlongAMessage() {
        ImportedMessage old = convert(with(Map.of("timestamp_in_ms", NOW - 3_600_000)), RETRY);
        assertThat(old.lifetimeRestarts()).isTrue();
        assertThat(lifetime(old)).isEmpty();
        assertThat(lifetime(convert(with(Map.of("timestamp_in_ms", NOW + 9_000)), RETRY)))
                .containsExactly(60_000L);
    }

    @Test
    void aDeadLetterAgesFromItsOnlyDeath() {
        ImportedMessage first = convert(dead("jobs", 1, List.of("job")), RETRY);
        assertThat(lifetime(first)).containsExactly(40_999L);
        assertThat(isDeadLetter(first)).isTrue();
        ImportedMessage second = convert(dead("jobs", 2, List.of("job")), RETRY);
        assertThat(second.lifetimeRestarts()).isTrue();
        assertThat(isDeadLetter(second)).isTrue();
    }

    @Test
    void aHistoryThatAClientHasWrittenIsAnOrdinaryHeader() {
        for (var properties :
                List.of(
                        dead("retry", 1, List.of("job")),
                        dead("jobs", 1, "no list"),
                        dead("jobs", 1, List.of("job")).text(Property.EXPIRATION, "60000"))) {
            ImportedMessage message = convert(properties, RETRY);
            assertThat(isDeadLetter(message)).isFalse();
            assertThat(message.lifetimeRestarts()).isTrue();
        }
    }
}
