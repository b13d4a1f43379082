// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.coordinator.TransactionMetrics.Census;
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
 * What happens without a request: transactions that are too old are aborted, prepared ones taken up
 * again, and transactional ids that nobody uses forgotten.
 */
final class TransactionSweep implements Runnable {
    /** Between two runs; a transaction outlives its time-out by so much at most. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(TransactionSweep.class);

    /** Looking for unused ids means looking at all of them. */
    private static final long LONGEST_EXPIRY_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final TransactionRuntime runtime;
    private final TransactionRules rules;
    private final TransactionProgress progress;
    private final TransactionMetrics metrics;
    private final Clock clock;
    private final long expirationMillis;
    private final AtomicReferenceArray<Census> census;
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

    /** Of each partition, as the last run found it. Any thread. */
    Stream<Census> census() {
        return IntStream.range(0, census.length()).mapToObj(census::get).filter(Objects::nonNull);
    }

    /** One run at a time. */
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
                            .exceptionally(_ -> Census.NOTHING) // loading, or not led here
                            .thenAccept(found -> census.set(partition, found));
        }
    }

    private CoordinatorResult<Census, CoordinatorRecord> sweep(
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
                        "the transaction of producer {} is aborted: it is open for more than its"
                                + " transaction.timeout.ms of {}",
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
        var found = new Census(shard.states().size(), shard.unfinished().size(), oldestMillis);
        return new CoordinatorResult<>(records, found, null, true, false); // in several batches
    }
}
