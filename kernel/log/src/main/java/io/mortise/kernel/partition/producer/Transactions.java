// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.spi.broker.Partition.AbortedTransaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Tracks the open and aborted transactions of one partition. Guarded by the partition's lock. */
public final class Transactions {
    private static final int ENCODED_BYTES = 3 * Long.BYTES;

    /** Maps the first offset of each open transaction to its producer id. */
    private final TreeMap<Long, Long> open = new TreeMap<>();

    /**
     * Maps the first offset of each ended transaction to its marker's offset, until the marker is
     * committed.
     */
    private final TreeMap<Long, Long> unsettled = new TreeMap<>();

    /** The aborted transactions, ordered by marker offset. */
    private List<Aborted> aborted = new ArrayList<>();

    private final MarkerCounts markers = new MarkerCounts();

    private record Aborted(long producerId, long firstOffset, long markerOffset) {}

    /** Opens a transaction at the producer's first record since its last marker. */
    void begin(long producerId, long firstOffset) {
        open.put(firstOffset, producerId);
    }

    /** Ends the transaction that began at {@code firstOffset} with a commit or abort marker. */
    void end(long producerId, long firstOffset, long markerOffset, boolean commit) {
        open.remove(firstOffset);
        unsettled.put(firstOffset, markerOffset);
        if (!commit) {
            aborted.add(new Aborted(producerId, firstOffset, markerOffset));
        }
    }

    /** Counts a marker, whether or not it ends a transaction in this partition. */
    void addMarker(long offset) {
        markers.add(offset);
    }

    /** See {@link MarkerCounts#between}. */
    public long markersBetween(long from, long to) {
        return markers.between(from, to);
    }

    void forgetOpen() {
        open.clear();
    }

    /**
     * Returns the last stable offset. No transaction below it is open or has an uncommitted marker.
     */
    public long lastStable(long highWatermark, long logStart) {
        if (open.isEmpty() && unsettled.isEmpty()) {
            return highWatermark;
        }
        unsettled.values().removeIf(marker -> marker < highWatermark);
        long first = highWatermark;
        if (!open.isEmpty()) {
            first = Math.min(first, open.firstKey());
        }
        if (!unsettled.isEmpty()) {
            first = Math.min(first, unsettled.firstKey());
        }
        return Math.min(highWatermark, Math.max(first, logStart));
    }

    /**
     * Returns the aborted transactions that overlap the offsets from {@code from} (inclusive) to
     * {@code to} (exclusive).
     */
    public List<AbortedTransaction> aborted(long from, long to) {
        // Search backwards, because readers near the end of the log need only the last entries.
        int first = aborted.size();
        while (first > 0 && aborted.get(first - 1).markerOffset() >= from) {
            first--;
        }
        if (first == aborted.size()) {
            return List.of();
        }
        List<AbortedTransaction> found = new ArrayList<>();
        for (Aborted one : aborted.subList(first, aborted.size())) {
            if (one.firstOffset() < to) {
                found.add(new AbortedTransaction(one.producerId(), one.firstOffset()));
            }
        }
        return found;
    }

    /**
     * Removes the aborted transactions with the given markers, which have no batches left.
     *
     * @return true if any transaction was removed
     */
    public boolean forget(Set<Long> markerOffsets) {
        return !markerOffsets.isEmpty()
                && aborted.removeIf(one -> markerOffsets.contains(one.markerOffset()));
    }

    /** Forgets the markers below {@code offset}, and the transactions that they aborted. */
    public void advanceStart(long offset) {
        markers.advanceStart(offset);
        forgetAbortedBelow(offset);
    }

    /**
     * Forgets the transactions that were aborted below an offset, whose records no reader can get.
     */
    public void forgetAbortedBelow(long offset) {
        if (!aborted.isEmpty()) {
            aborted.removeIf(one -> one.markerOffset() < offset);
        }
    }

    int encodedBytes(boolean last) {
        return Integer.BYTES + aborted.size() * ENCODED_BYTES + markers.encodedBytes(last);
    }

    /**
     * Encodes the aborted transactions and the marker counts. Open transactions are stored with the
     * producer state.
     */
    void encode(ByteBuffer target, boolean last) {
        target.putInt(aborted.size());
        for (Aborted one : aborted) {
            target.putLong(one.producerId()).putLong(one.firstOffset()).putLong(one.markerOffset());
        }
        markers.encode(target, last);
    }

    static Transactions decode(ByteBuffer source) {
        var transactions = new Transactions();
        int count = source.getInt();
        transactions.aborted = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            transactions.aborted.add(
                    new Aborted(source.getLong(), source.getLong(), source.getLong()));
        }
        transactions.markers.decode(source);
        return transactions;
    }
}
