// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.transaction;

import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A set of records and acknowledgements that take effect atomically, even across a crash. They are
 * buffered in memory and have no effect before {@link #commit}. To roll back, discard the
 * transaction.
 *
 * <p>A transaction must be used by a single thread, which is the event loop of the consumers whose
 * messages it acknowledges. No method blocks. The caller must check that the client is authorized
 * to write to each topic.
 */
@ProviderType
public interface Transaction {
    /** The maximum total size of the records in one transaction, in bytes. */
    int MAX_BYTES = 32 << 20;

    /**
     * Adds a record. The records of one partition keep their order. The key, value and headers are
     * borrowed and copied. If the record is refused, the transaction is unchanged.
     *
     * @param key the key, or null if the record has none
     * @param value the value, or null if the record has none
     * @throws io.mortise.spi.RefusedException with {@code TOO_LARGE} if the transaction would
     *     exceed {@link #MAX_BYTES}, or with {@code INVALID_REQUEST} if the topic has no such
     *     partition
     * @throws IllegalStateException if {@link #commit} has been called
     */
    void append(
            Topic topic,
            int partition,
            byte @Nullable [] key,
            @Nullable ByteBuf value,
            List<Header> headers);

    /**
     * Adds the acknowledgement of a message that was delivered to a consumer. The consumer may be
     * closed once {@link #commit} has been called.
     *
     * @throws IllegalStateException if {@link #commit} has been called
     */
    void acknowledge(QueueConsumer consumer, long tag);

    /**
     * Commits the transaction. This method may be called only once.
     *
     * <p>If the stage fails with a {@link io.mortise.spi.RefusedException}, nothing takes effect,
     * and the messages that were to be acknowledged return to their queues. The reason is {@code
     * INVALID_TRANSACTION} if one of those messages no longer belonged to its consumer. If the
     * broker stops before the stage completes, either all or none of the transaction takes effect.
     *
     * @return a stage that completes when the whole transaction would survive a broker crash and is
     *     as durable as its topics require. Readers see the records shortly afterwards. The stage
     *     completes on a kernel thread, which must not be blocked
     * @throws IllegalStateException if this method has been called before
     */
    CompletionStage<Void> commit();

    /**
     * Adds a message as {@link Publisher#publish} would store it: with the publisher's rights, and
     * in the topic and partition of its address. A refusal is thrown, or fails the commit. A
     * delayed message is held until it is due and committed, and is then appended by itself.
     * Addresses below {@code $delayed} are refused with {@code UNSUPPORTED}.
     *
     * <p>Messages keep their order within a partition. Each counts towards {@link #MAX_BYTES} with
     * its address, payload and headers, plus 31 bytes and 2 for each header.
     *
     * @param publisher an open publisher of the calling thread, as the broker returned it
     * @param message its payload is taken, even if the message is refused
     */
    void publish(Publisher publisher, Message message);

    /**
     * Like {@link #publish}, for {@link Publisher#publishAuthorized}. The message may be delayed,
     * in which case only queues hold it back.
     */
    void publishAuthorized(Publisher publisher, Message message);
}
