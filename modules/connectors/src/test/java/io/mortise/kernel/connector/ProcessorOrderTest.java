// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.ConnectorNode.done;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.Transaction;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The order and the times in which a processor without state receives records. */
class ProcessorOrderTest {
    private final SummingProcessor processor = new SummingProcessor();
    private ConnectorNode node;

    @BeforeEach
    void start() throws IOException {
        node = new ConnectorNode();
        node.install(processor);
        node.topic("in", 2);
        node.topic("out", 1);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private void expect(String... texts) {
        Await.until("the output", () -> node.texts("out").size() >= texts.length);
        assertThat(node.texts("out")).containsExactly(texts);
    }

    private Transaction openTransaction(String writer, int index, long millis) throws Exception {
        long epoch = done(node.positions.begin(TenantId.DEFAULT, writer));
        Transaction open =
                done(node.transactions.producer(TenantId.DEFAULT, writer, epoch).begin());
        done(open.enlist(List.of(PartitionKey.of(node.partition("in", index)))));
        try (var appends = new SourceAppends(node.appendsIn(open), millis)) {
            appends.add(node.partition("in", index), SummingProcessor.record("in", "" + millis));
            appends.finish(Map.of());
        }
        return open;
    }

    @Test
    void aBacklogIsMergedByTime() {
        for (int i = 1; i <= 4; i++) {
            node.appendAt(i, "in", i % 2, "" + i);
        }
        node.connector("p", List.of("in"), Map.of());
        expect("1", "2", "3", "4");
    }

    @Test
    void waitsForAnEarlierTransactionInAnotherPartition() throws Exception {
        var flushes = new AtomicInteger();
        processor.onFlush = _ -> flushes.incrementAndGet();
        Transaction earlier = openTransaction("a", 0, 1);
        node.appendAt(2, "in", 1, "2");
        node.connector("p", List.of("in"), Map.of());
        Await.until("the first read", () -> flushes.get() > 0);
        assertThat(processor.processed).hasValue(0);
        done(earlier.commit(Map.of()));
        expect("1", "2");
    }

    @Test
    void aReplayedDeadLetterHasItsOriginalTimestamp() {
        List<Long> times = new CopyOnWriteArrayList<>();
        processor.beforeRecord = (record, _) -> times.add(record.timestampMillis());
        node.appendAt(7, "in", 0, "x");
        node.connector(
                "p",
                List.of("in"),
                Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "dead"));
        Await.until("the rejection", () -> node.next("p", "in-0") == 1);
        node.runtime.replay("p");
        Await.until("the replay", () -> times.size() > 1);
        assertThat(times).containsOnly(7L);
    }
}
