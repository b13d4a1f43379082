// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

class MySqlMessageLimitTest {
    private static final int FULL = 0xff_ffff;

    /** Reads packets of these lengths, and returns the number of bytes with their headers. */
    private static long read(int... lengths) throws IOException {
        var packets =
                ByteBuffer.allocate(IntStream.of(lengths).map(it -> it + Integer.BYTES).sum())
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (int length : lengths) {
            packets.putInt(length | (1 << 24)).position(packets.position() + length);
        }
        try (var in = new MySqlMessageLimit(new ByteArrayInputStream(packets.array()), FULL + 10)) {
            return in.transferTo(OutputStream.nullOutputStream());
        }
    }

    @Test
    void theLimitAppliesToEachMessage() throws Exception {
        assertThat(read(5, FULL, 10, FULL, 0, 11)).isEqualTo(2L * FULL + 26 + 6 * Integer.BYTES);
    }

    @Test
    void continuedPacketsCountTogether() {
        assertThatThrownBy(() -> read(FULL, 11)).hasMessageContaining("more than 16777225 bytes");
    }
}
