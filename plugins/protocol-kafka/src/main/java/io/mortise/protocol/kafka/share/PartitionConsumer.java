// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.TopicQueue;
import io.netty.buffer.ByteBuf;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Consumes the group's queue for one partition on behalf of one member. It accepts records only
 * while a {@link ShareFetch} has room for them; others return to the queue without increasing their
 * delivery count. Confined to the event loop.
 */
final class PartitionConsumer implements QueueListener {
    static final ApiError NOT_ACQUIRED =
            new ApiError(
                    Errors.INVALID_RECORD_STATE,
                    "the member does not hold all of these records: a lock has expired, or "
                            + "they are already acknowledged");

    private final Partition log;
    private final TopicQueue queue;
    private final QueueConsumer consumer;
    private final RecordLocks locks = new RecordLocks();
    private @Nullable Refusal closed;
    private int prefetch;

    /** The number of locks that expired while their acknowledgement was in flight. */
    private long lateAcknowledgements;

    /**
     * The number of locks that expired before an acknowledgement. A renewal in flight at that time
     * was too late.
     */
    private long expiredLocks;

    /** True if this consumer has declined a record since the last fetch began. */
    private boolean refused;

    private boolean crowdedOut;

    // State of the current fetch.
    private @Nullable ShareFetch fetch;
    private @Nullable AcquiredBatches acquired;
    private boolean expectsMore;

    /** True if the rights have been checked for the deliveries since the last flush. */
    private boolean authorized;

    PartitionConsumer(Partition log, TopicQueue queue, Executor loop) {
        this.log = log;
        this.queue = queue;
        this.consumer = queue.consume(new ConsumerSpec(loop, 0, 0, true), this);
    }

    Topic topic() {
        return log.topic();
    }

    /** Returns true if the queue has closed this consumer. */
    boolean ended() {
        return closed != null;
    }

    boolean holdsRecords() {
        return locks.size() > 0;
    }

    TopicQueue queue() {
        return queue;
    }

    // Fetching.

    /**
     * Starts accepting records for a fetch, with an initial prefetch of {@code records} more
     * records.
     */
    void begin(ShareFetch begun, int records) {
        fetch = begun;
        expectsMore = refused;
        refused = false;
        crowdedOut = false;
        prefetch(locks.size() + records);
        consumer.resume();
    }

    private void prefetch(int messages) {
        if (messages != prefetch) {
            prefetch = messages;
            consumer.prefetch(messages);
        }
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        ShareFetch current = fetch;
        boolean taken = current != null && take(current, delivery);
        refused |= !taken;
        return taken;
    }

    private boolean take(ShareFetch current, QueueDelivery delivery) {
        StoredMessage record = delivery.stored();
        ByteBuf fields = Objects.requireNonNull(delivery.recordFields());
        AcquiredBatches batches = acquired;
        crowdedOut = batches == null && current.tooLargeFor(delivery);
        if (batches == null || !authorized) {
            authorized = current.mayRead(topic());
        }
        // Offsets must ascend within a response; a record released in the meantime waits for the
        // next one.
        boolean fits = authorized && (batches == null || record.offset() > batches.lastOffset());
        if (!fits
                || !current.admit(
                        delivery, fields.readableBytes() + AcquiredBatches.MAX_RECORD_OVERHEAD)) {
            return false;
        }
        if (batches == null) {
            batches =
                    new AcquiredBatches(
                            "LogAppendTime".equals(topic().config("message.timestamp.type")));
            acquired = batches;
        }
        batches.add(
                record.offset(),
                record.timestampMillis(),
                fields,
                (short) (delivery.returns() + 1));
        locks.add(record.offset(), delivery.tag());
        return true;
    }

    @Override
    public void flush() {
        authorized = false;
        ShareFetch current = fetch;
        if (current == null) {
            return;
        }
        expectsMore = acquired != null && acquired.lastOffset() + 1 < log.highWatermark();
        if (locks.size() >= prefetch) {
            prefetch(locks.size() + current.room()); // other partitions may not use their share
        }
        current.progressed();
    }

    /**
     * Returns true if records of other partitions kept a record near its delivery limit out of the
     * last response. The next fetch then serves only this partition, so that it does not starve.
     */
    boolean crowdedOut() {
        return crowdedOut;
    }

    /** Returns true if more records are likely to arrive soon. */
    boolean expectsMore() {
        return expectsMore;
    }

    /**
     * Stops accepting records for the fetch. An idle partition keeps its prefetch, so that it adds
     * no cost to the next fetch.
     *
     * @return the acquired records, or null if there are none
     */
    @Nullable AcquiredBatches end() {
        AcquiredBatches batches = acquired;
        fetch = null;
        acquired = null;
        if (batches != null) {
            prefetch(0);
        }
        return batches;
    }

    // Acknowledging.

    /**
     * Applies all acknowledgements or none. The stage completes on the event loop when they are
     * durable.
     */
    CompletionStage<ApiError> acknowledge(List<Acknowledgement> all, ShareSettings settings) {
        for (Acknowledgement each : all) {
            if (locks.find(each.first(), each.last()) < 0) {
                return CompletableFuture.completedFuture(NOT_ACQUIRED);
            }
            if (!settings.renews() && each.types().contains(Acknowledgement.RENEW)) {
                return CompletableFuture.completedFuture(
                        new ApiError(
                                Errors.INVALID_RECORD_STATE,
                                "share.renew.acknowledge.enable is false for the group"));
            }
        }
        for (Acknowledgement each : all) {
            int at = locks.find(each.first(), each.last());
            for (long offset = each.first(); offset <= each.last(); offset++) {
                settle(at++, each.typeOf(offset), settings);
            }
        }
        boolean renewed = all.stream().anyMatch(it -> it.types().contains(Acknowledgement.RENEW));
        locks.sweep();
        long late = lateAcknowledgements;
        long expired = expiredLocks;
        return consumer.settled()
                .thenApply(
                        _ ->
                                outcome(
                                        lateAcknowledgements > late
                                                || renewed && expiredLocks > expired));
    }

    private void settle(int at, byte type, ShareSettings settings) {
        long tag = locks.tag(at);
        switch (type) {
            case Acknowledgement.RENEW -> consumer.renew(tag, settings.lockMillis());
            case Acknowledgement.RELEASE -> consumer.release(tag);
            case Acknowledgement.REJECT -> consumer.reject(tag);
            default -> consumer.acknowledge(tag);
        }
        if (type != Acknowledgement.RENEW) {
            locks.release(at);
        }
    }

    private ApiError outcome(boolean tooLate) {
        Refusal reason = closed;
        if (reason != null) {
            return new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, reason.message());
        }
        return tooLate ? NOT_ACQUIRED : ApiError.NONE;
    }

    @Override
    public void overdue(long tag) {
        if (locks.remove(tag)) {
            expiredLocks++;
        } else {
            lateAcknowledgements++;
        }
    }

    @Override
    public void closed(Refusal reason) {
        closed = reason;
    }

    /** Closes the consumer and releases its records to the queue. */
    void close() {
        consumer.close();
    }
}
