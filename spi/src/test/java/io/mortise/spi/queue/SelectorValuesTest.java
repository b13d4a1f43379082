// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.List;

class SelectorValuesTest {
    private final SelectorValues values = new SelectorValues();

    private ByteBuf encoded() {
        return Unpooled.wrappedBuffer(values.toHeader().value());
    }

    @Test
    void findsTheFirstValueOfANameWithItsType() {
        String text = "é".repeat(200);
        values.put("größe", text);
        values.put("n", Long.MIN_VALUE);
        values.put("n", 1);
        values.put("JMSPriority", 4);
        values.put("d", 0.5);
        values.put("yes", true);
        values.put("no", false);
        values.put("none", null);
        ByteBuf header = encoded();
        assertThat(List.of("größe", "n", "JMSPriority", "d", "yes", "no", "none", "JMSType"))
                .map(name -> SelectorValues.find(header, name))
                .containsExactly(text, Long.MIN_VALUE, 4L, 0.5, true, false, null, null);
        assertThat(header.readerIndex()).isZero();
    }

    @Test
    void keepsItsStoredFormat() {
        values.put("JMSType", "a");
        values.put("n", 300);
        assertThat(ByteBufUtil.hexDump(encoded())).isEqualTo("0753016100016e4cac02");
    }

    @Test
    void aTruncatedEntryIsOutOfBounds() {
        values.put("name", "value");
        for (int length = 1; length < encoded().readableBytes(); length++) {
            ByteBuf truncated = encoded().slice(0, length);
            assertThatThrownBy(() -> SelectorValues.find(truncated, "name"))
                    .isInstanceOf(IndexOutOfBoundsException.class);
        }
    }
}
