// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Converts between the records of partitions and messages, for protocols whose clients choose
 * partitions and read by offset. Methods may be called from any thread.
 */
@ProviderType
public interface Records {
    /**
     * Creates a builder of batches to be passed to {@link Topic#append} with {@link
     * Partition.Origin#BROKER}.
     */
    Builder builder();

    /**
     * Creates a reader for one partition. The caller must check that the client is authorized to
     * read.
     *
     * @param loop a single-threaded executor on which all methods of the reader must be called
     */
    Reader reader(Partition partition, Executor loop);

    /**
     * Compiles a condition on headers that is written in the selector language of queues.
     *
     * @return a thread-safe predicate
     * @throws IllegalArgumentException if the text is invalid. The message gives the problem and
     *     its position
     */
    Predicate<List<Header>> selector(String text);

    /**
     * Decompresses a message body, so that readers of every protocol can use it.
     *
     * @return the decompressed body, or null if the input is malformed or the result would exceed
     *     {@code maxBytes}
     */
    byte @Nullable [] decompress(Compression format, byte[] compressed, int maxBytes);

    /** The formats of compressed message bodies. */
    enum Compression {
        LZ4_FRAME,
        ZSTD
    }

    /**
     * Builds uncompressed record batches, one at a time. It copies the data that it is given. Not
     * thread-safe.
     */
    @ProviderType
    interface Builder {
        /**
         * Starts a batch at the writer index of {@code target}. The caller keeps ownership of the
         * buffer.
         */
        void begin(ByteBuf target);

        /**
         * Adds a record to the current batch.
         *
         * @param timestampMillis the timestamp in milliseconds since the Unix epoch
         * @param headers the headers. Readers trust reserved headers ({@code m.*}), so never
         *     include any that came from a client
         */
        void add(
                long timestampMillis,
                byte @Nullable [] key,
                byte @Nullable [] value,
                List<Header> headers);

        /** Finishes the current batch, which must contain at least one record. */
        void finish();
    }

    /**
     * Reads ranges of one partition, up to its {@linkplain Partition#lastStableOffset last stable
     * offset}.
     */
    @ProviderType
    interface Reader extends AutoCloseable {
        /**
         * Performs one read that starts at {@code offset} and passes its messages to the visitor.
         * Transaction markers, aborted transactions and compacted records are skipped. The visitor
         * is called on the reader's event loop, and before this method returns if the messages are
         * in memory.
         *
         * @param maxBytes the maximum size of the batches to read. At least one batch is read,
         *     regardless of its size. Data that was read from disk but not accepted by the visitor
         *     is cached for the next call
         */
        void read(long offset, int maxBytes, Visitor visitor);

        /** Releases the cached data. Reads in progress complete normally. */
        @Override
        void close();
    }

    /** Receives the messages of one read. Its methods must not block. */
    @ConsumerType
    interface Visitor {
        /**
         * Offers the next message.
         *
         * @param message borrowed: valid only during this call
         * @return false to decline the message, which ends the read before it
         */
        boolean visit(StoredMessage message);

        /**
         * Called once, as the last call of the read.
         *
         * @param nextOffset the offset at which the next read should start, or the requested offset
         *     if there was nothing to read
         * @param refusal the reason why the log could not be read, or null on success
         */
        void ended(long nextOffset, @Nullable Refusal refusal);
    }
}
