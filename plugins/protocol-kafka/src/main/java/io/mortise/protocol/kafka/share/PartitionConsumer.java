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
 * One member as a consumer of its group's queue in one partition. It takes records only while a
 * {@link ShareFetch} has room for them; what comes at another time goes back uncounted. Event loop.
 */
final class PartitionConsumer implements QueueListener {
    static final ApiError NOT_ACQUIRED =
            new ApiError(
                    Errors.INVALID_RECORD_STATE,
                    "the member does not have all of these records: a lock has expired, or they are"
                            + " settled");

    private final Partition log;
    private final TopicQueue queue;
    private final QueueConsumer consumer;
    private final RecordLocks locks = new RecordLocks();
    private @Nullable Refusal closed;
    private int prefetch;

    /** How many locks expired while their acknowledgement was on its way. */
    private long lateAcknowledgements;

    /** How many expired otherwise: a renewal that was on its way then came too late. */
    private long expiredLocks;

    /** Whether it has turned down a record since the last fetch began. */
    private boolean refused;

    private boolean crowdedOut;

    // Of the fetch under way.
    private @Nullable ShareFetch fetch;
    private @Nullable AcquiredBatches acquired;
    private boolean expectsMore;

    PartitionConsumer(Partition log, TopicQueue queue, Executor loop) {
        this.log = log;
        this.queue = queue;
        this.consumer = queue.consume(new ConsumerSpec(loop, 0, 0, true), this);
    }

    Topic topic() {
        return log.topic();
    }

    /** Whether its queue is gone. */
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

    /** Takes records for a fetch, so many to begin with. */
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
        // Offsets rise within a response: what somebody gave back meanwhile is for the next one.
        boolean fits =
                batches == null ? current.mayRead(topic()) : record.offset() > batches.lastOffset();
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
        ShareFetch current = fetch;
        if (current == null) {
            return;
        }
        expectsMore = acquired != null && acquired.lastOffset() + 1 < log.highWatermark();
        if (locks.size() >= prefetch) {
            prefetch(locks.size() + current.room()); // other partitions may not use their part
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

    /** Whether records are likely to be on their way. */
    boolean expectsMore() {
        return expectsMore;
    }

    /**
     * Ends its part in a fetch. An idle partition keeps its prefetch, so that it costs the next
     * fetch nothing.
     *
     * @return what it took, or null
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

    /** Settles all of these records or none; completes on the loop once that is durable. */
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

    /** Gives back what it has. */
    void close() {
        consumer.close();
    }
}
