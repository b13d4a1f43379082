// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpirationTest {
    private static long millis(String text) {
        return Expiration.millis(
                BasicProperties.NONE.change().text(Property.EXPIRATION, text).build());
    }

    @Test
    void isANumberOfMilliseconds() {
        assertThat(Expiration.millis(BasicProperties.NONE)).isEqualTo(-1);
        assertThat(millis("0")).isZero();
        assertThat(millis("60000")).isEqualTo(60_000);
        assertThat(millis("315360000000")).isEqualTo(315_360_000_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1s", "1.5", " 1", "315360000001", "99999999999999999999"})
    void whatIsNoneClosesTheChannel(String text) {
        assertThatThrownBy(() -> millis(text))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        it -> assertThat(it.code()).isEqualTo(ReplyCode.PRECONDITION_FAILED))
                .hasMessageContaining("invalid expiration '" + text + "'");
    }
}
