// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.traffic.Rates;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class LoadBoardTest {
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final LoadBoard board = new LoadBoard(LoadKind.TOPIC, metrics);

    /** Topic {@code tN} gets {@code 5 * N} messages in five seconds. */
    private void sample(int from, int to, long size) {
        Map<LoadBoard.Key, LoadBoard.Use> uses = new HashMap<>();
        for (int i = from; i <= to; i++) {
            uses.put(
                    new LoadBoard.Key("default", "t" + i),
                    new LoadBoard.Use("t" + i, new Volume(5L * i, 0, 0, 0)));
        }
        board.update(0, 5, uses, _ -> size);
    }

    private List<String> series() {
        return metrics.text()
                .lines()
                .filter(it -> it.startsWith("mortise_topic_in_messages_total"))
                .toList();
    }

    @Test
    void allHaveRatesAndOnlyTheBusiestHaveSeries() {
        sample(1, 1_000, 0);
        sample(1, 1_010, 0);

        assertThat(board.rates(TenantId.DEFAULT, "t3").messagesIn()).isEqualTo(3);
        assertThat(board.rates(new TenantId("other"), "t3")).isEqualTo(Rates.ZERO);
        assertThat(series())
                .hasSize(LoadBoard.MAX_BUSIEST)
                .anyMatch(it -> it.contains("\"t901\"} 9010"))
                .noneMatch(it -> it.contains("t1010"));

        sample(5_000, 5_000, 0);
        assertThat(series())
                .hasSize(LoadBoard.MAX_BUSIEST)
                .anyMatch(it -> it.contains("t5000"))
                .noneMatch(it -> it.contains("t901"));
    }

    @Test
    void aViewedResourceGetsABoundedHistory() {
        assertThat(board.history(TenantId.DEFAULT, "idle")).isEmpty();
        for (int i = 0; i <= LoadBoard.MAX_POINTS; i++) {
            sample(1, 0, i);
        }
        assertThat(board.history(TenantId.DEFAULT, "idle"))
                .hasSize(LoadBoard.MAX_POINTS)
                .first()
                .extracting(LoadBoard.Point::size)
                .isEqualTo(1L);

        IntStream.range(0, LoadBoard.MAX_VIEWED)
                .forEach(it -> board.history(TenantId.DEFAULT, "t" + it));
        assertThat(board.history(TenantId.DEFAULT, "idle")).isEmpty();
    }

    @Test
    void aDeletedResourceLosesItsSeriesAndHistory() {
        sample(1, 1, 0);
        sample(1, 0, LoadBoard.GONE);

        assertThat(series()).isEmpty();
        assertThat(board.history(TenantId.DEFAULT, "t1")).isEmpty();
    }
}
