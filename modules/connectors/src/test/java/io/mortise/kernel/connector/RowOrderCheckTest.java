// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.connector.SinkRecord;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class RowOrderCheckTest {
    private static OrderedRecord record(int partition, long millis, boolean stamped, String row) {
        byte[] key = {1};
        var record =
                new SinkRecord("t", "t", partition, 0, millis, key, row.getBytes(UTF_8), List.of());
        return new OrderedRecord(record, stamped ? OrderStamp.ofMillis(millis) : OrderStamp.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, false, a, true",
        "1, 999, false, a, true",
        "1, -5000, false, a, true",
        "1, 1000, false, a, false",
        "0, -5000, false, a, false",
        "1, 0, false, b, false",
        "1, 0, true, a, false",
        "1, -1, true, a, true"
    })
    void reportsOneRowFromTwoPartitionsWithoutACertainOrder(
            int partition, long laterMillis, boolean stamped, String row, boolean reported) {
        for (boolean rowsFromValues : List.of(true, false)) {
            var check = new RowOrderCheck(it -> new String(it.value(), UTF_8), rowsFromValues);
            assertThat(check.check(List.of(record(0, 10_000, stamped, "a")))).isEmpty();
            String warning =
                    check.check(List.of(record(partition, 10_000 + laterMillis, stamped, row)));
            assertThat(warning.startsWith("t-0 offset 0 and t-1 offset 0")).isEqualTo(reported);
            assertThat(warning.isEmpty()).isEqualTo(!reported);
        }
    }
}
