// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.transaction;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Records and acknowledgements that count together or not at all, whatever dies when. They are
 * gathered in memory and nothing happens before {@link #commit}: to roll back is to let go of it.
 * Used by one thread, which is the loop of the consumers that it acknowledges for; nothing blocks.
 * Whether a client may write to a topic is the caller's to ask.
 */
@ProviderType
public interface Transaction {
    /** Of the records of one transaction. */
    int MOST_BYTES = 32 << 20;

    /**
     * Adds a record; those of one partition keep their order. Everything is borrowed and copied.
     *
     * @param key null for none
     * @param value null for none
     * @throws io.mortise.spi.RefusedException {@code TOO_LARGE} past {@link #MOST_BYTES}; {@code
     *     INVALID_REQUEST} for a partition that the topic has not. The transaction stays as it was
     * @throws IllegalStateException behind {@link #commit}
     */
    void append(
            Topic topic,
            int partition,
            byte @Nullable [] key,
            @Nullable ByteBuf value,
            List<Header> headers);

    /**
     * Adds the acknowledgement of a message that a consumer has. The consumer may close once {@link
     * #commit} was called.
     *
     * @throws IllegalStateException behind {@link #commit}
     */
    void acknowledge(QueueConsumer consumer, long tag);

    /**
     * Carries it out, once.
     *
     * @return completes on a thread of the kernel, which must not be blocked, when all of it
     *     outlives kill -9 and is as durable as its topics ask; readers see it soon. If it fails
     *     with a {@link io.mortise.spi.RefusedException}, none of it counts and the messages that
     *     it was to acknowledge go back to their queues: {@code INVALID_TRANSACTION} if one of them
     *     was not its consumer's any more. If the broker stops first, all or none counts
     * @throws IllegalStateException it was called before
     */
    CompletionStage<Void> commit();
}
