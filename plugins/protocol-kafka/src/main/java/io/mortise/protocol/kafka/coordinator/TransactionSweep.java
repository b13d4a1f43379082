// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.coordinator.TransactionMetrics.Statistics;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A periodic task that aborts timed-out transactions, resumes the completion of prepared ones and
 * expires unused transactional ids.
 */
final class TransactionSweep implements Runnable {
    /**
     * The interval between runs, and therefore the maximum delay in detecting a transaction
     * timeout.
     */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(TransactionSweep.class);

    /** The maximum interval between checks for unused ids. Each check scans all ids. */
    private static final long LONGEST_EXPIRY_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final TransactionRuntime runtime;
    private final TransactionRules rules;
    private final TransactionProgress progress;
    private final TransactionMetrics metrics;
    private final Clock clock;
    private final long expirationMillis;
    private final AtomicReferenceArray<Statistics> census;
    private long lastExpiryMillis;

    TransactionSweep(
            TransactionRuntime runtime,
            TransactionRules rules,
            TransactionProgress progress,
            TransactionMetrics metrics,
            Clock clock,
            long expirationMillis) {
        this.runtime = runtime;
        this.rules = rules;
        this.progress = progress;
        this.metrics = metrics;
        this.clock = clock;
        this.expirationMillis = expirationMillis;
        this.census = new AtomicReferenceArray<>(runtime.partitions());
    }

    /** Returns the statistics of each partition from the last run. Thread-safe. */
    Stream<Statistics> census() {
        return IntStream.range(0, census.length()).mapToObj(census::get).filter(Objects::nonNull);
    }

    /** Sweeps all partitions. Must not be called concurrently. */
    @Override
    public void run() {
        long now = clock.wallMillis();
        boolean expire =
                now - lastExpiryMillis
                        >= Math.min(expirationMillis, LONGEST_EXPIRY_INTERVAL_MILLIS);
        if (expire) {
            lastExpiryMillis = now;
        }
        for (int i = 0; i < runtime.partitions(); i++) {
            int partition = i;
            var _ =
                    runtime.write(partition, shard -> sweep(shard, now, expire))
                            .exceptionally(_ -> Statistics.NOTHING) // loading, or not the leader
                            .thenAccept(found -> census.set(partition, found));
        }
    }

    private CoordinatorResult<Statistics, CoordinatorRecord> sweep(
            TransactionShard shard, long now, boolean expire) {
        List<CoordinatorRecord> records = new ArrayList<>();
        long oldestMillis = 0;
        for (String id : shard.unfinished()) {
            TxnTransitMetadata state = Objects.requireNonNull(shard.state(id));
            long ageMillis = now - state.txnStartTimestamp();
            oldestMillis = Math.max(oldestMillis, ageMillis);
            TxnTransitMetadata aborted =
                    ageMillis > state.txnTimeoutMs() ? rules.abort(state).next() : null;
            if (aborted != null) {
                metrics.timedOut.add(1);
                LOG.info(
                        "Aborting the transaction of producer {} because it exceeded its "
                                + "transaction.timeout.ms of {}",
                        state.producerId(),
                        state.txnTimeoutMs());
            }
            records.addAll(progress.step(id, state, aborted));
        }
        if (expire) {
            shard.states()
                    .forEach(
                            (id, state) -> {
                                if (!TransactionRules.unfinished(state)
                                        && now - state.txnLastUpdateTimestamp()
                                                > expirationMillis) {
                                    records.add(TransactionRecords.tombstone(id));
                                }
                            });
        }
        var found = new Statistics(shard.states().size(), shard.unfinished().size(), oldestMillis);
        return new CoordinatorResult<>(records, found, null, true, false); // not atomic
    }
}
