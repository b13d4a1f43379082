// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.netty.buffer.ByteBuf;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the transactions in progress during a sequential pass over a log. Records of aborted
 * transactions can be discarded, and so can a marker if the pass saw no batch of its transaction.
 */
public final class TransactionTracker {
    private final Deque<AbortedTransaction> ahead;

    /**
     * The aborted transactions in progress, by producer id. The value is true once a batch of the
     * transaction has been seen.
     */
    private final Map<Long, Boolean> aborted = new HashMap<>();

    private final Set<Long> committed = new HashSet<>();

    /**
     * Creates a tracker for one pass.
     *
     * @param abortedTransactions the aborted transactions that may have records in the range of the
     *     pass
     */
    public TransactionTracker(List<AbortedTransaction> abortedTransactions) {
        List<AbortedTransaction> sorted =
                abortedTransactions.stream()
                        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                        .toList();
        this.ahead = new ArrayDeque<>(sorted);
    }

    /**
     * Advances over the batch at {@code index}.
     *
     * @return true if its records can be discarded: it belongs to an aborted transaction, or it is
     *     the marker of a transaction with no remaining batches
     */
    public boolean advanceAndCheckDiscardable(ByteBuf batch, int index) {
        enter(BatchFormat.nextOffset(batch, index) - 1);
        if (BatchFormat.control(batch, index)) {
            return marker(batch, index);
        }
        if (!BatchFormat.transactional(batch, index)) {
            return false;
        }
        long producer = BatchFormat.producerId(batch, index);
        if (aborted.replace(producer, true) != null) {
            return true;
        }
        committed.add(producer);
        return false;
    }

    private void enter(long offset) {
        while (!ahead.isEmpty() && ahead.getFirst().firstOffset() <= offset) {
            aborted.putIfAbsent(ahead.removeFirst().producerId(), false);
        }
    }

    private boolean marker(ByteBuf batch, int index) {
        if (BatchFormat.recordCount(batch, index) == 0) {
            return true;
        }
        TransactionMarker marker = TransactionMarker.read(batch, index);
        if (marker == null) {
            // Keep control batches of unknown types.
            return false;
        }
        if (marker.commit()) {
            return !committed.remove(marker.producerId());
        }
        return !Boolean.TRUE.equals(aborted.remove(marker.producerId()));
    }
}
