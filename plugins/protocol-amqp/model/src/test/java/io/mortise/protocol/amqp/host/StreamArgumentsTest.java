// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

class StreamArgumentsTest {
    private static DeclaredQueue.Request stream(
            boolean durable, boolean autoDelete, @Nullable Object owner, Map<String, Object> more) {
        Map<String, Object> arguments = new HashMap<>(more);
        arguments.put("x-queue-type", "stream");
        return new DeclaredQueue.Request("s", durable, autoDelete, owner, FieldTable.of(arguments));
    }

    private static void refused(DeclaredQueue.Request wanted, String text) {
        assertThatThrownBy(() -> StreamArguments.check(wanted, "queue 's' in vhost '/'"))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        it -> assertThat(it.code()).isEqualTo(ReplyCode.PRECONDITION_FAILED))
                .hasMessageContaining(text);
    }

    private static void refused(String argument, Object value, String text) {
        refused(stream(true, false, null, Map.of(argument, value)), text);
    }

    @Test
    void aStreamLastsAndIsEverybodys() {
        refused(stream(false, false, null, Map.of()), "invalid property 'non-durable'");
        refused(stream(true, true, null, Map.of()), "invalid property 'auto-delete'");
        refused(stream(true, false, this, Map.of()), "invalid property 'exclusive-owner'");
    }

    @Test
    void argumentsOfQueuesAndBadValuesAreRefused() {
        refused("x-message-ttl", 1, "invalid arg 'x-message-ttl' for queue 's' in vhost '/'");
        refused("x-dead-letter-exchange", "x", "of queue type rabbit_stream_queue");
        refused("x-max-age", "7 days", "invalid_max_age");
        refused("x-max-age", 7, "invalid_max_age");
        refused("x-max-length-bytes", -1, "expected a positive integer");
        refused("x-max-length-bytes", "1", "expected a positive integer");
        refused("x-stream-max-segment-size-bytes", 3_000_000_001L, "Exceeded max value");
        Map<String, Object> good =
                Map.of("x-max-age", "7D", "x-max-length-bytes", 1L, "x-initial-cluster-size", 3);
        assertThatCode(() -> StreamArguments.check(stream(true, false, null, good), "s"))
                .doesNotThrowAnyException();
        Map<String, Object> own = Map.of("my-note", "kept");
        assertThatCode(() -> StreamArguments.check(stream(true, false, null, own), "s"))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "1s, 1000",
        "2m, 120000",
        "12h, 43200000",
        "7D, 604800000",
        "1M, 2592000000",
        "1Y, 31536000000",
        "0s, 0",
        "'', -1",
        "1, -1",
        "1d, -1",
        "-1s, -1"
    })
    void agesAreANumberAndAUnit(String text, long millis) {
        assertThat(StreamArguments.ageMillis(new FieldValue('S', text))).isEqualTo(millis);
    }

    @Test
    void anAgeBeyondAllTimeIsLongNotShort() {
        long century = 100L * 365 * 24 * 3_600_000;
        for (String years : new String[] {"999999999Y", "584942418Y", "300000000Y"}) {
            assertThat(StreamArguments.ageMillis(new FieldValue('S', years)))
                    .as(years)
                    .isGreaterThan(century);
        }
    }

    @Test
    void nothingGoesUnlessSomebodySaysSoAndOfTwoTheSmallerHolds() {
        assertThat(StreamArguments.configs(FieldTable.EMPTY, Map.of()))
                .containsEntry("retention.ms", "-1")
                .containsEntry("retention.bytes", "-1")
                .containsEntry("cleanup.policy", "delete")
                .doesNotContainKey("segment.bytes");
        FieldTable arguments =
                FieldTable.of(
                        Map.of(
                                "x-max-age",
                                "1h",
                                "x-max-length-bytes",
                                500L,
                                "x-stream-max-segment-size-bytes",
                                10));
        assertThat(StreamArguments.configs(arguments, Map.of("max-age", "1m")))
                .containsEntry("retention.ms", "60000")
                .containsEntry("retention.bytes", "500")
                .containsEntry("segment.bytes", "1048576");
        assertThat(
                        StreamArguments.configs(
                                arguments, Map.of("max-age", "1D", "max-length-bytes", 9L)))
                .containsEntry("retention.ms", "3600000")
                .containsEntry("retention.bytes", "9");
    }
}
