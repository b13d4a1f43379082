// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.append.StampedAppend;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;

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
    private List<Entry> batch = new ArrayList<>();

    private long batchBytes;

    /** Null until the first MQTT or AMQP message is due. */
    private @Nullable DueRounds rounds;

    /** The batch while it waits for the other members of its round. */
    private @Nullable Loaded loaded;

    /** The batch's place in the append order, or null if it has none. */
    private @Nullable StampedAppend place;

    private record Loaded(Topic topic, Map<Long, Stored> messages) {}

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
        batchBytes = entries.stream().mapToLong(Entry::bytes).sum();
        announced = true;
        producerId = append.producerId();
        sequence = append.sequence();
        wake();
    }

    /** Requests memory to begin a batch or to retry the current one. */
    void wake() {
        idle = false;
        outlets.awaitRoom(this::proceed);
    }

    /** Called when memory is available for a batch. */
    private void proceed() {
        Topic topic = holding.topic(partition);
        if (topic == null) {
            if (!batch.isEmpty()) {
                done(0);
            }
            return;
        }
        Entry first = batch.isEmpty() ? holding.index().firstDue(partition) : batch.getFirst();
        if (first != null && holding.isOrdered(first)) {
            rounds = outlets.rounds(topic.tenant());
            rounds.join(this);
            return;
        }
        if (batch.isEmpty() && isAvailable()) {
            takeDue();
        }
        if (batch.isEmpty() || !isAvailable()) {
            pause();
        } else {
            beginBatch();
        }
    }

    boolean isAvailable() {
        Topic topic = holding.topic(partition);
        return topic != null && topic.partition(partition.index()) != null;
    }

    /** Waits until the partition is open and has a due message. */
    void pause() {
        if (isAvailable()) {
            idle = true;
            outlets.schedule(partition);
        } else {
            holding.later(this::wake, MIN_PAUSE_MILLIS);
        }
    }

    List<Entry> batch() {
        return batch;
    }

    void beginBatch() {
        setActiveBytes(Math.max(MIN_ACTIVE_BYTES, batchBytes));
        if (announced) {
            read();
        } else {
            announce();
        }
    }

    private void takeDue() {
        long now = holding.nowMillis();
        Entry next = holding.index().firstDue(partition);
        while (next != null && next.dueMillis() <= now && !holding.isOrdered(next) && take(next)) {
            next = holding.index().firstDue(partition);
        }
    }

    /** Adds a message to the batch, or returns false if that is full or of another kind. */
    boolean take(Entry entry) {
        if (!batch.isEmpty()
                && (batchBytes + entry.bytes() > FULL_BYTES
                        || entry.brokerBuilt() != batch.getFirst().brokerBuilt())) {
            return false;
        }
        holding.index().markLeaving(entry);
        batch.add(entry);
        batchBytes += entry.bytes();
        return true;
    }

    void abandonPlace() {
        if (place != null) {
            place.abandon();
            place = null;
        }
    }

    private void leaveRound() {
        abandonPlace();
        if (rounds != null) {
            rounds.leave(this);
        }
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
        leaveRound();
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
        holding.then(holding.read(ids()), this::onRead, this::retryLater);
    }

    private void onRead(Map<Long, Stored> found) {
        Topic topic = holding.topic(partition);
        if (found.size() < batch.size() && topic != null) {
            LOG.error(
                    "{} held messages for topic '{}' partition {} are damaged and will not be"
                            + " delivered",
                    batch.size() - found.size(),
                    topic.name(),
                    partition.index());
        }
        if (found.isEmpty() || topic == null) {
            done(0);
        } else if (holding.isOrdered(batch.getFirst())) {
            loaded = new Loaded(topic, found);
            Objects.requireNonNull(rounds).ready(this);
        } else {
            build(found, OrderStamp.NONE, Map.of());
        }
    }

    /** Returns the place in the append order of the batch that was read. */
    StampedAppend place(int firstRank) {
        place =
                new StampedAppend(
                        holding.order(),
                        Objects.requireNonNull(loaded).topic,
                        partition.index(),
                        firstRank,
                        holding.serialExecutor());
        return place;
    }

    /**
     * Appends the batch that was read, with the stamp of its round and the rank of each message id.
     */
    void appendStamped(long stamp, Map<Long, Integer> ranks) {
        Map<Long, Stored> found = Objects.requireNonNull(loaded).messages;
        loaded = null;
        Objects.requireNonNull(place).onTurn(() -> guarded(() -> build(found, stamp, ranks)));
    }

    /**
     * Runs a step whose failure must not leave the partition's publishers waiting for this batch.
     */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("Cannot append due messages to {}; retrying", partition, e);
            retryLater();
        }
    }

    private void build(Map<Long, Stored> found, long stamp, Map<Long, Integer> ranks) {
        ByteBuf bytes = Unpooled.buffer(BatchFormat.HEADER_BYTES + (int) batchBytes);
        ByteBuf headers = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(bytes, batch.getFirst().brokerBuilt() ? BatchFormat.BROKER_BUILT : 0);
        long now = holding.nowMillis();
        boolean stamped = false;
        if (stamp != OrderStamp.NONE) {
            now = Math.min(now, OrderStamp.millisOf(stamp));
            stamped = builder.stampWithProducer(stamp, now);
        }
        List<HeldMessage> messages = new ArrayList<>();
        for (Entry entry : batch) {
            Stored stored = found.get(entry.id());
            if (stored == null) {
                continue;
            }
            HeldMessage message = stored.message();
            messages.add(message);
            headers.clear();
            if (stamped) {
                builder.rank(ranks.getOrDefault(entry.id(), 0));
            }
            message.headers().forEach(it -> HeaderEncoder.write(headers, it.name(), it.value()));
            builder.append(
                    now,
                    wrap(message.key()),
                    wrap(message.value()),
                    headers,
                    message.headers().size());
        }
        builder.finish(producerId, (short) 0, sequence);
        append(bytes, messages);
    }

    private static @Nullable ByteBuf wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : Unpooled.wrappedBuffer(bytes);
    }

    private void append(ByteBuf bytes, List<HeldMessage> messages) {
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
        var placement = new Placement();
        var writes = new Writes(messages.size());
        BooleanSupplier append =
                () ->
                        log.append(
                                bytes,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                holding.serialExecutor(),
                                writes::completed,
                                placement);
        if (place != null && messages.stream().anyMatch(DueRetained::isRetained)) {
            appendRetained(append, log, placement, messages).forEach(writes::keep);
        } else {
            var _ = append.getAsBoolean();
        }
        Refusal refusal = placement.refusal();
        if (refusal != null) {
            refused(log, refusal, messages.size(), () -> guarded(() -> append(bytes, messages)));
        } else if (place != null && !placement.duplicate()) {
            place.appended(placement.endOffset());
        } else {
            abandonPlace();
        }
    }

    private List<RetainedSink.Copy> appendRetained(
            BooleanSupplier append,
            Partition log,
            Placement placement,
            List<HeldMessage> messages) {
        RetainedSink sink = Objects.requireNonNull(holding.retained());
        Lock placing = sink.placing();
        placing.lock();
        try {
            return append.getAsBoolean()
                    ? DueRetained.place(sink, log, placement, messages, holding.nowMillis())
                    : List.of();
        } finally {
            placing.unlock();
        }
    }

    /** Waits until a batch and the copies of its retained messages are durable. */
    private final class Writes {
        private final int messages;
        private int pending = 1;
        private boolean failed;

        Writes(int messages) {
            this.messages = messages;
        }

        void keep(RetainedSink.Copy copy) {
            pending++;
            copy.keep(
                    holding.turn(),
                    refusal -> holding.serialExecutor().execute(() -> completed(refusal)));
        }

        void completed(@Nullable Refusal refusal) {
            failed |= refusal != null;
            pending--;
            if (pending == 0 && failed) {
                retryLater();
            } else if (pending == 0) {
                done(messages);
            }
        }
    }

    private void refused(Partition log, Refusal refusal, int count, Runnable again) {
        switch (refusal.reason()) {
            case DUPLICATE_SEQUENCE -> done(count);
            case BUSY -> log.onCapacity(holding.serialExecutor(), again);
            case OUT_OF_ORDER_SEQUENCE, UNKNOWN_PRODUCER, FENCED_PRODUCER -> {
                producerId = -1; // the log was truncated and does not contain this batch
                announced = false;
                leaveRound();
                setActiveBytes(0);
                wake();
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
        batch = new ArrayList<>();
        batchBytes = 0;
        announced = false;
        idle = true;
        pauseMillis = MIN_PAUSE_MILLIS;
        leaveRound();
        setActiveBytes(0);
        if (holding.topic(partition) != null) {
            outlets.scheduleAfterBatch(partition);
        }
    }
}
