// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.plugin.Metrics;

import java.util.function.Supplier;
import java.util.stream.Stream;

/** The transaction metrics of all tenants. Thread-safe. */
final class TransactionMetrics {
    private static final String ENDED = "mortise_kafka_transactions_total";
    private static final String ENDED_HELP = "Transactions that were completed";

    /**
     * The statistics of one partition of {@code __transaction_state} at the last sweep.
     *
     * @param oldestMillis age of the oldest unfinished transaction; 0 if there is none
     */
    record Statistics(int ids, int unfinished, long oldestMillis) {
        static final Statistics NOTHING = new Statistics(0, 0, 0);
    }

    final Metrics.Counter committed;
    final Metrics.Counter aborted;
    final Metrics.Counter timedOut;

    TransactionMetrics(Metrics metrics, Supplier<Stream<Statistics>> census) {
        committed = metrics.counter(ENDED, ENDED_HELP, "outcome", "committed");
        aborted = metrics.counter(ENDED, ENDED_HELP, "outcome", "aborted");
        timedOut =
                metrics.counter(
                        "mortise_kafka_transaction_timeouts_total",
                        "Transactions that were aborted for their age");
        metrics.gauge(
                "mortise_kafka_transactional_ids",
                "Transactional ids that are remembered",
                () -> census.get().mapToInt(Statistics::ids).sum());
        metrics.gauge(
                "mortise_kafka_open_transactions",
                "Transactions that are not complete",
                () -> census.get().mapToInt(Statistics::unfinished).sum());
        metrics.gauge(
                "mortise_kafka_oldest_transaction_seconds",
                "Age of the oldest transaction that is not complete",
                () -> census.get().mapToLong(Statistics::oldestMillis).max().orElse(0) / 1000.0);
    }
}
