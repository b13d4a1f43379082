// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Notes what it gets. */
final class TestConsumer implements QueueListener {
    /** One delivery. */
    record Got(
            long tag,
            String address,
            String payload,
            boolean redelivered,
            int returns,
            @Nullable DeathReason death) {}

    final List<Got> got = new ArrayList<>();

    /** The notes of the delivered messages, by payload. */
    final Map<String, String> notes = new HashMap<>();

    final QueueConsumer consumer;
    final List<Long> overdue = new ArrayList<>();
    int most = Integer.MAX_VALUE;
    int flushes;
    int empty;
    @Nullable Refusal closed;

    TestConsumer(QueueWorld world, Queue queue, int prefetch) {
        this(queue, new ConsumerSpec(world.loop, prefetch, 0, true));
    }

    TestConsumer(Queue queue, ConsumerSpec spec) {
        consumer = queue.consume(spec, this);
    }

    /** One that may not read everything. */
    TestConsumer(QueueWorld world, NamedQueue queue, int prefetch, Predicate<Address> readable) {
        consumer = queue.consume(new ConsumerSpec(world.loop, prefetch, 0, true), this, readable);
    }

    TestConsumer(QueueWorld world, Queue queue, int prefetch, String selector) {
        this(queue, new ConsumerSpec(world.loop, prefetch, 0, true), _ -> true, selector);
    }

    TestConsumer(
            Queue queue,
            ConsumerSpec spec,
            Predicate<StoredMessage> readable,
            @Nullable String selector) {
        consumer =
                selector == null
                        ? queue.consumeReadable(spec, this, readable)
                        : queue.consumeSelected(spec, this, readable, new Selector(selector));
    }

    private TestConsumer(QueueWorld world, Queue queue) {
        consumer = queue.consumeDead(new ConsumerSpec(world.loop, 100, 0, true), this);
    }

    /** Sees to dead messages. */
    static TestConsumer ofDead(QueueWorld world, Queue queue) {
        return new TestConsumer(world, queue);
    }

    /** Payloads and why they are dead. */
    List<String> deaths() {
        return got.stream().map(it -> it.payload + " " + it.death).toList();
    }

    List<String> payloads() {
        return got.stream().map(Got::payload).toList();
    }

    long tag(String payload) {
        return got.stream().filter(it -> it.payload.equals(payload)).toList().getLast().tag;
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (got.size() >= most) {
            return false;
        }
        got.add(
                new Got(
                        delivery.tag(),
                        delivery.message().address().toString(),
                        delivery.message().payload().toString(UTF_8),
                        delivery.redelivered(),
                        delivery.returns(),
                        delivery.death()));
        byte[] note = delivery.note();
        if (note != null) {
            notes.put(got.getLast().payload, new String(note, UTF_8));
        }
        return true;
    }

    @Override
    public void overdue(long tag) {
        overdue.add(tag);
    }

    @Override
    public void flush() {
        flushes++;
    }

    @Override
    public void empty() {
        empty++;
    }

    @Override
    public void closed(Refusal reason) {
        closed = reason;
    }
}
