// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class DelayTest {
    private static BasicProperties delayed(Object delay) {
        return BasicProperties.NONE
                .change()
                .headers(FieldTable.of(Map.of("x-delay", delay, "own", 1)))
                .build();
    }

    @Test
    void isANumberInAHeader() {
        assertThat(Delay.millis(BasicProperties.NONE)).isZero();
        assertThat(Delay.millis(delayed(5_000))).isEqualTo(5_000);
        assertThat(Delay.millis(delayed("5000"))).isEqualTo(5_000);
        assertThat(Delay.millis(delayed(1.9))).isEqualTo(1);
        assertThat(Delay.millis(delayed(0xFFFFFFFFL))).isEqualTo(0xFFFFFFFFL);
    }

    @Test
    void whatIsNoneDelaysNothing() {
        for (Object none : List.of(-1, 0x100000000L, "soon", true, List.of(1))) {
            assertThat(Delay.millis(delayed(none))).as("%s", none).isZero();
        }
    }

    @Test
    void aMessageIsNotDelayedTwice() {
        BasicProperties over = Delay.over(delayed(5_000), 5_000);
        assertThat(Delay.millis(over)).isZero();
        assertThat(over.headers().values().get("x-delay").value()).isEqualTo(-5_000L);
        assertThat(over.headers().values().get("own").value()).isEqualTo(1L);
    }
}
