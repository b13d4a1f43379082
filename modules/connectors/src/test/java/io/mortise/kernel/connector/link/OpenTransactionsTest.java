// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

class OpenTransactionsTest {
    private final OpenTransactions transactions = new OpenTransactions();

    @Test
    void onlyATransactionThatStaysOpenForAMinuteIsReported() {
        assertThat(refresh(0, 10, 11)).isEmpty();
        assertThat(refresh(50, 20, 30)).isEmpty();
        assertThat(refresh(100, 20, 40)).isEmpty();
        assertThat(refresh(111, 20, 50))
                .singleElement()
                .asString()
                .contains("partition t-0", "from offset 20", "holds up 30 offsets");
        assertThat(refresh(120, 50, 50)).isEmpty();
    }

    private List<String> refresh(long seconds, long stableEnd, long highWatermark) {
        var ranges = List.of(new Range(0, stableEnd, highWatermark));
        return transactions.refresh(
                List.of(new RemoteTopic("t", new UUID(1, 1), Map.of(), ranges)),
                TimeUnit.SECONDS.toNanos(seconds));
    }
}
