// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/** A base for a fake {@link Partition} without transactions, retention or remote storage. */
public interface PartitionStub extends Partition {
    /** A hold that has no effect, for a partition without retention. */
    RetentionHold NO_HOLD =
            new RetentionHold() {
                @Override
                public void moveTo(long offset) {
                    // Without retention, no records are deleted.
                }

                @Override
                public void close() {
                    // There is nothing to release.
                }
            };

    @Override
    default long localStartOffset() {
        return logStartOffset();
    }

    @Override
    default boolean mayReadRemotely(long offset) {
        return offset < localStartOffset();
    }

    @Override
    default long remoteEndOffset() {
        return -1;
    }

    @Override
    default long lastStableOffset() {
        return highWatermark();
    }

    @Override
    default List<AbortedTransaction> abortedTransactions(long from, long to) {
        return List.of();
    }

    @Override
    default long sizeInBytes() {
        return 0;
    }

    @Override
    default long maxTimestampMillis() {
        return -1;
    }

    @Override
    default List<Generation> generations() {
        return List.of();
    }

    @Override
    default AppendResult endTransaction(
            TransactionEnd end,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        return AppendResult.refused(
                new Refusal(Reason.UNSUPPORTED, logId() + " does not support transactions"));
    }

    @Override
    default List<Producer> producers() {
        return List.of();
    }

    @Override
    default long readableAfter(long offset) {
        return -1;
    }

    @Override
    default RetentionHold hold(
            long offset, RetentionHold.Policy policy, RetentionHold.Holder holder) {
        return NO_HOLD;
    }
}
