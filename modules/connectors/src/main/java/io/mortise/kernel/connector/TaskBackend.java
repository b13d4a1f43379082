// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.position.Chunks;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.Journal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * All that one generation of a connector's tasks needs beyond reading. Only the active node changes
 * anything, so the tasks of another node send it requests. Thread-safe. Methods without a stage
 * block, and failures are {@link RefusedException}s.
 */
public interface TaskBackend {
    /** The kinds of topic creation, which differ in their limits and defaults. */
    enum Creation {
        EXPLICIT,
        AUTOMATIC,
        FOR_COPY
    }

    /** One write of batches. Closing it before {@link #finish} aborts a transaction. */
    interface Appends extends AutoCloseable {
        /**
         * Appends a batch, and waits under backpressure.
         *
         * @param batch borrowed and finished, without a producer id
         * @param retained all records of the batch as retained messages, or none
         */
        void add(Partition to, ByteBuf batch, List<Message> retained) throws InterruptedException;

        /**
         * Waits until all batches meet their topics' durability.
         *
         * @param positions the changes that a transaction commits; empty without a transaction
         */
        AppendedOffsets finish(Map<String, ? extends @Nullable String> positions)
                throws InterruptedException;

        @Override
        void close();
    }

    /** Writes one transaction after another. */
    interface Producer extends AutoCloseable {
        /** Begins a transaction, whose records count for the flow of their topics. */
        Appends begin(Collection<Partition> partitions) throws InterruptedException;

        @Override
        void close();
    }

    /**
     * Returns the epoch with which these tasks write the positions of a name. The first call fences
     * earlier tasks.
     */
    long epoch(String name) throws InterruptedException;

    /** See {@link BrokerIdentity#idFor}. */
    String brokerId() throws InterruptedException;

    /** Returns the positions of a name, without the state of a processor. */
    Map<String, String> read(String name);

    /**
     * Returns the positions and the state from which a source or processor resumes, once all writes
     * of the given epoch are committed or aborted.
     */
    Map<String, String> readSettled(long epoch) throws InterruptedException;

    /** See {@link Positions#write}. */
    CompletionStage<Void> write(
            String name, long epoch, Map<String, ? extends @Nullable String> changes);

    /** Opens the chunks of a processor's large state. */
    Chunks chunks(long epoch);

    /** Creates a topic, and returns it when its partitions are open. */
    Topic createTopic(TopicSpec spec, Creation creation) throws InterruptedException;

    /**
     * Begins a write without a transaction.
     *
     * @param counted whether the records count for the flow of their topics
     */
    Appends append(boolean counted);

    Producer producer(long epoch);

    /** Opens a journal of the tasks that use this backend. */
    Journal journal(TaskGroup group, String name);

    /** Holds a partition's records with {@link RetentionHold.Policy#DROP_OLDEST}. */
    RetentionHold hold(Partition partition, long offset, RetentionHold.Holder holder);

    /** Waits until this node's partitions show all that is committed now. */
    void sync();
}
