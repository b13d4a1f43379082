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
 * The records of partitions as messages, for a protocol whose clients choose partitions and read by
 * offset. Any thread.
 */
@ProviderType
public interface Records {
    /** A new builder of batches for {@link Topic#append}, with {@link Partition.Origin#BROKER}. */
    Builder builder();

    /**
     * A new reader of one partition. Whether the client may read is the caller's to ask.
     *
     * @param loop single-threaded; every method of the reader is called there
     */
    Reader reader(Partition partition, Executor loop);

    /**
     * Compiles a condition on headers, in the language of queues' selectors.
     *
     * @return for any thread
     * @throws IllegalArgumentException saying what is wrong, and where
     */
    Predicate<List<Header>> selector(String text);

    /**
     * Decompresses a body, so that readers of every protocol can use it.
     *
     * @return null if it is malformed, or would be longer than {@code maxBytes}
     */
    byte @Nullable [] decompress(Compression format, byte[] compressed, int maxBytes);

    /** Formats of compressed bodies. */
    enum Compression {
        LZ4_FRAME,
        ZSTD
    }

    /** Builds one uncompressed batch after the other. Not thread-safe; copies what it is given. */
    @ProviderType
    interface Builder {
        /** Starts a batch at the writer index of {@code target}, which stays the caller's. */
        void begin(ByteBuf target);

        /**
         * Adds a record.
         *
         * @param timestampMillis since 1970
         * @param headers reserved ones ({@code m.*}) are believed by readers: never a client's
         */
        void add(
                long timestampMillis,
                byte @Nullable [] key,
                byte @Nullable [] value,
                List<Header> headers);

        /** Ends the batch, which has a record at least. */
        void finish();
    }

    /**
     * Reads ranges of one partition, up to its {@linkplain Partition#lastStableOffset stable end}.
     */
    @ProviderType
    interface Reader extends AutoCloseable {
        /**
         * Shows the messages from {@code offset} on that one read brings. Markers, aborted
         * transactions and what compaction has taken are passed over. The visitor is told on the
         * loop, before this returns if they are in memory.
         *
         * @param maxBytes of batches to read; one is read however large it is. What came from a
         *     disk and was not taken is kept for the next call
         */
        void read(long offset, int maxBytes, Visitor visitor);

        /** Gives back what is kept. Reads under way end as they would have. */
        @Override
        void close();
    }

    /** Sees the messages of one read. Must not block. */
    @ConsumerType
    interface Visitor {
        /**
         * @param message borrowed: valid during this call
         * @return false if it is not taken: the read ends before it
         */
        boolean visit(StoredMessage message);

        /**
         * Told once, last.
         *
         * @param nextOffset where to read on; the offset asked for if there was nothing
         * @param refusal null unless the log could not be read
         */
        void ended(long nextOffset, @Nullable Refusal refusal);
    }
}
