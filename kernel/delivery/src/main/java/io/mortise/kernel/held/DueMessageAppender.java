// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Appends due messages to one partition as an idempotent producer, one batch at a time. The
 * producer id and sequence number of a batch are durable before it is appended, so the partition
 * detects a duplicate after a crash. Confined to the serial executor of its {@link
 * HeldMessageStore}.
 */
final class DueMessageAppender {
    private static final Logger LOG = LoggerFactory.getLogger(DueMessageAppender.class);
    private static final int FULL_BYTES = 256 * 1024;

    /**
     * The minimum size charged for a batch, because whole batches of the log are read to build it.
     */
    private static final int MIN_ACTIVE_BYTES = 32 * 1024;

    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 2_000;

    private final HeldMessageStore holding;
    private final DueMessageScheduler outlets;
    private final PartitionKey partition;

    /** The messages that are being appended, or an empty list. */
    private List<Entry> batch = List.of();

    private boolean idle = true;
    private boolean announced;
    private long activeBytes;
    private long pauseMillis = MIN_PAUSE_MILLIS;
    private long producerId = -1;
    private int sequence;
    private boolean warned;

    DueMessageAppender(
            HeldMessageStore holding, DueMessageScheduler outlets, PartitionKey partition) {
        this.holding = holding;
        this.outlets = outlets;
        this.partition = partition;
    }

    PartitionKey partition() {
        return partition;
    }

    /** Returns true if the outlet neither has a batch nor waits for memory to begin one. */
    boolean idle() {
        return idle;
    }

    /** Resumes an append that a crash interrupted. */
    void resume(Append append, List<Entry> entries) {
        entries.forEach(holding.index()::markLeaving);
        batch = entries;
        announced = true;
        producerId = append.producerId();
        sequence = append.sequence();
        wake();
    }

    /** Requests memory to begin a batch or to retry the current one. */
    void wake() {
        idle = false;
        outlets.awaitRoom(this);
    }

    /** Called when memory is available for a batch. */
    void proceed() {
        Topic topic = holding.topic(partition);
        if (topic == null) {
            if (!batch.isEmpty()) {
                done(0);
            }
            return;
        }
        if (topic.partition(partition.index()) == null) {
            holding.later(this::wake, MIN_PAUSE_MILLIS);
            return;
        }
        if (batch.isEmpty()) {
            batch = takeDue();
        }
        if (batch.isEmpty()) {
            idle = true;
            outlets.schedule(partition);
            return;
        }
        setActiveBytes(Math.max(MIN_ACTIVE_BYTES, batchBytes()));
        if (announced) {
            read();
        } else {
            announce();
        }
    }

    private List<Entry> takeDue() {
        HeldIndex index = holding.index();
        long now = holding.nowMillis();
        List<Entry> taken = new ArrayList<>();
        long bytes = 0;
        for (Entry next = index.firstDue(partition);
                next != null && next.dueMillis() <= now;
                next = index.firstDue(partition)) {
            bytes += next.bytes();
            if (!taken.isEmpty()
                    && (bytes > FULL_BYTES
                            || next.brokerBuilt() != taken.getFirst().brokerBuilt())) {
                break;
            }
            index.markLeaving(next);
            taken.add(next);
        }
        return taken;
    }

    private long batchBytes() {
        return batch.stream().mapToLong(Entry::bytes).sum();
    }

    private void setActiveBytes(long bytes) {
        long change = bytes - activeBytes;
        activeBytes = bytes;
        outlets.addActiveBytes(change);
    }

    /** Releases the batch's memory to other outlets, and reads the batch again after a backoff. */
    private void retryLater() {
        holding.later(this::wake, pauseMillis);
        pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
        setActiveBytes(0);
    }

    private void announce() {
        announced = producerId >= 0;
        if (announced) {
            holding.announce(new Append(partition, producerId, sequence, ids()), this::read);
        } else {
            holding.then(holding.producerId(), this::identified, this::retryLater);
        }
    }

    private void identified(long id) {
        producerId = id;
        sequence = 0;
        announce();
    }

    private List<Long> ids() {
        return batch.stream().map(Entry::id).toList();
    }

    private void read() {
        holding.then(holding.read(ids()), this::build, this::retryLater);
    }

    private void build(Map<Long, Stored> found) {
        Topic topic = holding.topic(partition);
        if (found.size() < batch.size() && topic != null) {
            LOG.error(
                    "{} held messages for topic '{}' partition {} are damaged and will not be"
                            + " delivered",
                    batch.size() - found.size(),
                    topic.name(),
                    partition.index());
        }
        if (found.isEmpty()) {
            done(0);
            return;
        }
        ByteBuf bytes = Unpooled.buffer(BatchFormat.HEADER_BYTES + (int) batchBytes());
        ByteBuf headers = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(bytes, batch.getFirst().brokerBuilt() ? BatchFormat.BROKER_BUILT : 0);
        long now = holding.nowMillis();
        for (Entry entry : batch) {
            Stored stored = found.get(entry.id());
            if (stored == null) {
                continue;
            }
            HeldMessage message = stored.message();
            headers.clear();
            message.headers().forEach(it -> HeaderEncoder.write(headers, it.name(), it.value()));
            builder.append(
                    now,
                    wrap(message.key()),
                    wrap(message.value()),
                    headers,
                    message.headers().size());
        }
        builder.finish(producerId, (short) 0, sequence);
        append(bytes, found.size());
    }

    private static @Nullable ByteBuf wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : Unpooled.wrappedBuffer(bytes);
    }

    private void append(ByteBuf bytes, int count) {
        Topic topic = holding.topic(partition);
        Partition log = topic == null ? null : topic.partition(partition.index());
        if (topic == null) {
            done(0);
            return;
        }
        if (log == null) {
            retryLater();
            return;
        }
        Refusal refusal =
                log.append(
                                bytes,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                holding.serialExecutor(),
                                failed -> {
                                    if (failed == null) {
                                        done(count);
                                    } else {
                                        retryLater();
                                    }
                                })
                        .refusal();
        if (refusal != null) {
            refused(log, refusal, count, () -> append(bytes, count));
        }
    }

    private void refused(Partition log, Refusal refusal, int count, Runnable again) {
        switch (refusal.reason()) {
            case DUPLICATE_SEQUENCE -> done(count);
            case BUSY -> log.onCapacity(holding.serialExecutor(), again);
            case OUT_OF_ORDER_SEQUENCE, UNKNOWN_PRODUCER, FENCED_PRODUCER -> {
                producerId = -1; // the log was truncated and does not contain this batch
                announce();
            }
            default -> {
                if (!warned) {
                    warned = true;
                    LOG.warn(
                            "Cannot append due messages to {}; retrying: {}",
                            log,
                            refusal.message());
                }
                retryLater();
            }
        }
    }

    private void done(int appended) {
        sequence += appended;
        if (sequence < 0) {
            producerId = -1;
        }
        warned = false;
        holding.appended(partition, batch);
        batch = List.of();
        announced = false;
        idle = true;
        pauseMillis = MIN_PAUSE_MILLIS;
        setActiveBytes(0);
        if (holding.topic(partition) != null) {
            outlets.scheduleAfterBatch(partition);
        }
    }
}
