// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.PartitionKey;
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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Appends what is due to one partition, a batch at a time, as an idempotent producer. The producer
 * id and sequence number of a batch are durable before it is appended, so the partition knows it if
 * it comes again after a crash. Used on the lane of its {@link Holding}.
 */
final class Outlet {
    private static final Logger LOG = LoggerFactory.getLogger(Outlet.class);
    private static final int FULL_BYTES = 256 * 1024;

    private final Holding holding;
    private final PartitionKey partition;
    private final ArrayDeque<Entry> due = new ArrayDeque<>();

    /** What is under way; empty if nothing is. */
    private List<Entry> batch = List.of();

    private long producerId = -1;
    private int sequence;
    private boolean warned;

    Outlet(Holding holding, PartitionKey partition) {
        this.holding = holding;
        this.partition = partition;
    }

    /** To be appended behind what was added before; see {@link #next}. */
    void add(Entry entry) {
        entry.leaving = true;
        due.add(entry);
    }

    /** Goes on with what a crash left under way. */
    void resume(Append append, List<Entry> entries) {
        entries.forEach(entry -> entry.leaving = true);
        batch = entries;
        producerId = append.producerId();
        sequence = append.sequence();
        read();
    }

    /** Begins with the next batch, unless one is under way. */
    void next() {
        if (!batch.isEmpty() || due.isEmpty()) {
            return;
        }
        batch = new ArrayList<>();
        boolean brokerBuilt = due.element().brokerBuilt;
        long bytes = 0;
        do {
            bytes += due.element().bytes;
            batch.add(due.remove());
        } while (!due.isEmpty()
                && due.element().brokerBuilt == brokerBuilt
                && bytes + due.element().bytes <= FULL_BYTES);
        announce();
    }

    private void announce() {
        if (producerId < 0) {
            holding.then(holding.producerId(), this::identified, this::announce);
        } else {
            holding.announce(new Append(partition, producerId, sequence, ids()), this::read);
        }
    }

    private void identified(long id) {
        producerId = id;
        sequence = 0;
        announce();
    }

    private List<Long> ids() {
        return batch.stream().map(entry -> entry.id).toList();
    }

    private void read() {
        holding.then(holding.read(ids()), this::build, this::read);
    }

    private void build(Map<Long, Stored> found) {
        if (found.size() < batch.size()) {
            LOG.error(
                    "{} held messages for {} are damaged and lost",
                    batch.size() - found.size(),
                    partition);
        }
        if (found.isEmpty()) {
            done(0);
            return;
        }
        ByteBuf bytes =
                Unpooled.buffer(
                        BatchFormat.HEADER_BYTES
                                + batch.stream().mapToInt(entry -> entry.bytes).sum());
        ByteBuf headers = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(bytes, batch.getFirst().brokerBuilt ? BatchFormat.BROKER_BUILT : 0);
        long now = holding.nowMillis();
        for (Entry entry : batch) {
            Stored stored = found.get(entry.id);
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
        Runnable again = () -> append(bytes, count);
        if (topic == null) {
            done(0);
            return;
        }
        if (log == null) {
            holding.later(again);
            return;
        }
        Refusal refusal =
                log.append(
                                bytes,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                holding.lane(),
                                failed -> {
                                    if (failed == null) {
                                        done(count);
                                    } else {
                                        holding.later(again);
                                    }
                                })
                        .refusal();
        if (refusal != null) {
            refused(log, refusal, count, again);
        }
    }

    private void refused(Partition log, Refusal refusal, int count, Runnable again) {
        switch (refusal.reason()) {
            case DUPLICATE_SEQUENCE -> done(count);
            case BUSY -> log.onCapacity(holding.lane(), again);
            case OUT_OF_ORDER_SEQUENCE, UNKNOWN_PRODUCER, FENCED_PRODUCER -> {
                producerId = -1; // the log has lost its end, and this batch is not in it
                announce();
            }
            default -> {
                if (!warned) {
                    warned = true;
                    LOG.warn("{}: messages that are due wait: {}", log.logId(), refusal);
                }
                holding.later(again);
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
        next();
    }
}
