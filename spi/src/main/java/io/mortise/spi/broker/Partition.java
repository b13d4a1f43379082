// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.LogId;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.Executor;

/**
 * The log of one partition on the node that leads it, or its read-only mirror on a broker node.
 * Methods may be called from any thread, and none of them blocks.
 */
@ProviderType
public interface Partition {
    Topic topic();

    int index();

    LogId logId();

    /** Returns the epoch in which this node leads the partition. */
    int leaderEpoch();

    /** Returns the first offset that can be read. */
    long logStartOffset();

    /**
     * Returns the first offset on the broker's disks. Reads of earlier records go to an object
     * store, so they are slow and may be refused with {@code REMOTE_UNAVAILABLE}.
     */
    long localStartOffset();

    /**
     * Returns true if a read from an offset may need an object store. That holds below the local
     * start offset, and for records that broker nodes have written to the store.
     */
    boolean mayReadRemotely(long offset);

    /** Returns the offset after the last record in an object store, or -1 if none is there. */
    long remoteEndOffset();

    /**
     * Returns the high watermark. All records below it are as durable as the topic requires.
     * Readers that keep a position see no records at or above it.
     */
    long highWatermark();

    /**
     * Returns the last stable offset. It is at most the {@link #highWatermark}, and no transaction
     * is open below it. Readers of committed transactions see no records at or above it.
     */
    long lastStableOffset();

    /**
     * Returns the aborted transactions that may have records from {@code from} (inclusive) to
     * {@code to} (exclusive), in the order of their markers. Readers of committed transactions must
     * skip those records.
     */
    List<AbortedTransaction> abortedTransactions(long from, long to);

    /** Returns the offset after the last one that was assigned. */
    long logEndOffset();

    /**
     * Returns the size of the log's batches in bytes as the storage engine reports it, or 0 while
     * the log is not open. The most recent appends may not be included. This queries every range
     * that the engine keeps, so use it for administration and monitoring, not for each message.
     */
    long sizeInBytes();

    /**
     * Returns the highest record timestamp in the log, in milliseconds since the Unix epoch, or -1
     * if there is none. Like {@link #sizeInBytes}, this queries the storage engine but reads no
     * records.
     */
    long maxTimestampMillis();

    /**
     * Returns the generations of the log, oldest first, or an empty list while the log is not open.
     * The last generation receives the appends. When a topic changes its storage engine, older
     * records stay in the previous engine until retention deletes them. Like {@link #sizeInBytes},
     * this queries the storage engines.
     */
    List<Generation> generations();

    /**
     * Appends batches to the log. Checks the leader epoch, the producer state and the limits,
     * assigns offsets, and then stamps and copies the batches. The order of the calls is the order
     * in the log.
     *
     * <p>This method is for callers that keep state alongside the log. Other callers should use
     * {@link Topic#append}, which also covers partitions that are led by other nodes.
     *
     * @param batches borrowed: one or more complete v2 record batches between the reader and writer
     *     index, which the caller has already validated (see {@link Origin})
     * @param expectedLeaderEpoch the required leader epoch, or -1 to accept any
     * @param level the point at which {@code callback} is called
     * @param executor runs the callback. Callbacks with the same partition and executor run in the
     *     order of the appends
     * @param callback called once, never before this method returns, and not at all if the append
     *     is refused. May be null
     * @param placement receives the assigned offsets or the refusal. A refused append consumes no
     *     offsets. {@code BUSY} means that the in-memory append buffer is full; see {@link
     *     #onCapacity}
     * @return true if the batches have offsets, false if the append was refused
     */
    boolean append(
            ByteBuf batches,
            int expectedLeaderEpoch,
            Origin origin,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback,
            Placement placement);

    /**
     * Appends batches like the overload with a {@link Placement}, but returns the result as a new
     * object. This suits callers that append infrequently.
     */
    default AppendResult append(
            ByteBuf batches,
            int expectedLeaderEpoch,
            Origin origin,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback) {
        var placement = new Placement();
        append(batches, expectedLeaderEpoch, origin, level, executor, callback, placement);
        return placement.result();
    }

    /**
     * Ends a producer's transaction in this partition by appending its marker. In all other
     * respects this behaves like {@link #append}. The same marker may be appended more than once.
     * The marker is refused with {@code FENCED_PRODUCER} if the producer epoch is too old, and with
     * {@code FENCED_COORDINATOR} if the coordinator epoch is too old.
     */
    AppendResult endTransaction(
            TransactionEnd end,
            int expectedLeaderEpoch,
            AckLevel level,
            Executor executor,
            @Nullable AppendCallback callback);

    /**
     * Returns the state of the idempotent and transactional producers that the partition tracks, in
     * no particular order. The result is a copy, so use it for administration and recovery, not for
     * each message.
     */
    List<Producer> producers();

    /**
     * Runs {@code task} once on {@code executor} when an append that was refused with {@code BUSY}
     * can be retried.
     */
    void onCapacity(Executor executor, Runnable task);

    /**
     * Reads complete batches from memory, starting with the batch that contains {@code offset}.
     *
     * @return the batches, which the caller must close, or null if the offset is not in memory. In
     *     that case, use {@link #read}
     */
    @Nullable FetchedBatches readCached(long offset, int maxBytes, Visibility visibility);

    /**
     * Reads complete batches from memory or from storage. At least one batch is returned, even if
     * it is larger than {@code maxBytes}. An empty result means that {@code offset} is the end of
     * the visible log.
     *
     * @param executor runs {@code callback}. If it is the current event loop, the callback may run
     *     before this method returns
     */
    void read(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback);

    /**
     * Returns the offset after the damaged range, at which a reader can resume if its read of
     * {@code offset} was refused with {@code CORRUPT}. Returns -1 if no later offset is known to be
     * readable.
     */
    long readableAfter(long offset);

    /**
     * Finds the first record whose timestamp is at least {@code timestampMillis}. The callback
     * receives the offset -1 if there is no such record. The search follows the rules of Kafka's
     * ListOffsets and is exact within batches.
     */
    void offsetForTimestamp(long timestampMillis, Executor executor, TimestampCallback callback);

    /** Finds the record with the highest timestamp (KIP-734). */
    void offsetOfMaxTimestamp(Executor executor, TimestampCallback callback);

    /**
     * Returns the highest known leader epoch that is not above {@code leaderEpoch}, with the offset
     * at which it ended (KIP-101). Both values are -1 if no such epoch is known.
     */
    EpochEnd endOffsetOf(int leaderEpoch);

    /**
     * Deletes the records below {@code offset}, like Kafka's DeleteRecords. The callback is called
     * once, when the deletion is durable or has been refused.
     */
    void advanceStart(long offset, Executor executor, AppendCallback callback);

    /**
     * Registers that the caller needs the records at and above {@code offset}. Retention by time,
     * size and record count treats the hold according to {@code policy}. {@link #advanceStart}
     * ignores holds.
     */
    RetentionHold hold(long offset, RetentionHold.Policy policy, RetentionHold.Holder holder);

    /**
     * Registers a listener for changes of the log's start and end offsets. The listener is called
     * at least once after each change, and one call may cover several changes.
     *
     * @param visibility the end that the listener follows. Unless this is {@code SEQUENCED}, the
     *     listener is not called for an append that is not yet visible
     */
    Registration onAdvance(Visibility visibility, Executor executor, AdvanceListener listener);

    /** The offset up to which a reader sees records. */
    enum Visibility {
        /** Records below the {@link #highWatermark}, for readers that keep a position. */
        COMMITTED,
        /** Records below the {@link #lastStableOffset}, for readers of committed transactions. */
        STABLE,
        /** Records below the {@link #logEndOffset}, for QoS 0 delivery and for coordinators. */
        SEQUENCED
    }

    /** The source of appended batches, which determines how they are validated. */
    enum Origin {
        /**
         * A client built the batches. The caller has validated their structure and records. The
         * partition checks idempotence, and that attribute bit 14 is clear.
         */
        CLIENT,
        /** The broker's own code built the batches. */
        BROKER
    }

    /**
     * The result of an append.
     *
     * @param baseOffset the offset of the first record, or -1 if the append was refused
     * @param endOffset the offset after the last record, or -1 if the append was refused
     * @param logAppendTimeMillis the log append time in milliseconds since the Unix epoch, or -1 if
     *     the records keep their own timestamps
     * @param duplicate true if the producer had sent the batch before. The offsets are then those
     *     of the earlier append
     * @param refusal the reason why the append was refused, or null if the records have offsets
     */
    record AppendResult(
            long baseOffset,
            long endOffset,
            long logAppendTimeMillis,
            boolean duplicate,
            @Nullable Refusal refusal) {
        /** Returns the result of a refused append. */
        public static AppendResult refused(Refusal refusal) {
            return new AppendResult(-1, -1, -1, false, refusal);
        }
    }

    /** A callback for the completion of an append. */
    @FunctionalInterface
    interface AppendCallback {
        /**
         * Called when the append has reached the requested acknowledgement level or has failed.
         *
         * @param refusal null on success. After a failure, it is unknown whether later readers will
         *     see the records
         */
        void completed(@Nullable Refusal refusal);
    }

    /** A callback for the result of a read. */
    @FunctionalInterface
    interface ReadCallback {
        /**
         * Called with the result of the read. Exactly one of the arguments is non-null. The
         * callback takes ownership of {@code batches} and must close them.
         */
        void completed(@Nullable FetchedBatches batches, @Nullable Refusal refusal);
    }

    /** A callback for the result of a search by timestamp. */
    @FunctionalInterface
    interface TimestampCallback {
        /**
         * Called with the result of the search.
         *
         * @param offset the offset of the record that was found, or -1 if there is none
         */
        void completed(
                long offset, long timestampMillis, int leaderEpoch, @Nullable Refusal refusal);
    }

    /** A listener for changes of a partition's offsets. */
    @FunctionalInterface
    interface AdvanceListener {
        /**
         * Called when the high watermark, the log end offset or the log start offset has changed,
         * or when this node has gained or lost leadership.
         */
        void advanced(Partition partition);
    }

    /**
     * An aborted transaction.
     *
     * @param firstOffset the offset of the transaction's first record in this partition
     */
    record AbortedTransaction(long producerId, long firstOffset) {}

    /**
     * The content of the marker that ends a transaction (KIP-98).
     *
     * @param commit true to commit the producer's records, false to abort them
     * @param coordinatorEpoch the epoch of the coordinator that decided the outcome
     * @param transactionVersion the version of the transaction protocol that the marker follows.
     *     From version 2 on, {@code producerEpoch} is higher than the epoch of the transaction's
     *     records (KIP-890). In earlier versions the two may be equal
     */
    record TransactionEnd(
            long producerId,
            short producerEpoch,
            boolean commit,
            int coordinatorEpoch,
            int transactionVersion) {}

    /**
     * The state that a partition keeps for a producer.
     *
     * @param lastSequence the sequence number of the producer's last record in this epoch, or -1 if
     *     there is none
     * @param lastUseMillis the time of the producer's last append, in milliseconds since the Unix
     *     epoch. After a crash, this is the time at which the log was opened
     * @param coordinatorEpoch the coordinator epoch of the producer's last marker, or -1 if there
     *     is none
     * @param transactionStartOffset the first offset of the producer's open transaction, or -1 if
     *     it has none
     */
    record Producer(
            long id,
            short epoch,
            int lastSequence,
            long lastUseMillis,
            int coordinatorEpoch,
            long transactionStartOffset) {}

    /**
     * A part of the log that is kept by one storage engine.
     *
     * @param number the number of engine changes before this generation, starting at 0
     * @param engine the name of the engine, as in the topic config {@code storage.engine}
     * @param startOffset the first offset that can be read
     * @param endOffset the offset after the last record
     * @param sizeInBytes the total size of the batches
     */
    record Generation(
            int number, String engine, long startOffset, long endOffset, long sizeInBytes) {}

    /** A leader epoch and the offset at which it ended. */
    record EpochEnd(int leaderEpoch, long endOffset) {}
}
