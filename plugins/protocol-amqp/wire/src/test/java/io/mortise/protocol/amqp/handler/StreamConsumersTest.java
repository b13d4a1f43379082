// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What a consumer of a stream asks for in its arguments. */
class StreamConsumersTest {
    private static final long NOW = 1_800_000_000_000L;

    private static StreamStart start(Object offset) {
        return StreamStart.of(FieldTable.of(Map.of("x-stream-offset", offset)), NOW, "queue 's'");
    }

    @Test
    void whereItBegins() {
        assertThat(StreamStart.of(FieldTable.EMPTY, NOW, "s")).isEqualTo(new StreamStart.Next());
        assertThat(start("next")).isEqualTo(new StreamStart.Next());
        assertThat(start("first")).isEqualTo(new StreamStart.First());
        assertThat(start("last")).isEqualTo(new StreamStart.Last());
        assertThat(start(7)).isEqualTo(new StreamStart.Offset(7));
        assertThat(start("1h")).isEqualTo(new StreamStart.Since(NOW - 3_600_000));
        assertThat(start(Instant.ofEpochSecond(5))).isEqualTo(new StreamStart.Since(5_000));
        for (Object wrong : List.of("soon", -1, true, 1.5)) {
            assertThatThrownBy(() -> start(wrong))
                    .isInstanceOf(AmqpException.class)
                    .hasMessageContaining("invalid arg 'x-stream-offset' for queue 's': " + wrong);
        }
    }

    /** A client that gives nanoseconds where seconds belong means no time that comes. */
    @Test
    void aTimeBeyondAllClocksIsOneThatHasNotCome() {
        assertThat(start(Instant.MAX))
                .isInstanceOfSatisfying(
                        StreamStart.Since.class,
                        it -> assertThat(it.wallMillis()).isGreaterThan(NOW * 1_000));
        assertThat(start(Instant.MIN))
                .isInstanceOfSatisfying(
                        StreamStart.Since.class,
                        it -> assertThat(it.wallMillis()).isLessThanOrEqualTo(0));
    }

    private static boolean matches(Map<String, Object> arguments, Map<String, Object> headers) {
        BasicProperties properties =
                BasicProperties.NONE.change().headers(FieldTable.of(headers)).build();
        return StreamFilter.of(FieldTable.of(arguments)).matches(properties);
    }

    @Test
    void whichMessagesItWants() {
        Map<String, Object> eu = Map.of("x-stream-filter-value", "eu");
        Map<String, Object> us = Map.of("x-stream-filter-value", "us");
        assertThat(matches(Map.of(), eu)).isTrue();
        Map<String, Object> one = Map.of("x-stream-filter", "eu");
        assertThat(matches(one, eu)).isTrue();
        assertThat(matches(one, us)).isFalse();
        assertThat(matches(one, Map.of())).isFalse();
        Map<String, Object> many =
                Map.of("x-stream-filter", List.of("eu", "us"), "x-stream-match-unfiltered", true);
        assertThat(matches(many, us)).isTrue();
        assertThat(matches(many, Map.of())).isTrue();
        assertThat(matches(many, Map.of("x-stream-filter-value", "asia"))).isFalse();
    }
}
