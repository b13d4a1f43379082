// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Refusal;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.testing.stubs.QueueConsumerStub;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A consumer of a {@link MemoryQueue}. Its methods run on the consumer's event loop, except for
 * those that the queue calls.
 */
final class MemoryConsumer implements QueueConsumerStub {
    private final MemoryQueue queue;
    private final ConsumerSpec spec;
    private final QueueListener listener;
    private final boolean forDead;
    private final TreeMap<Long, MemoryMessage> unsettled = new TreeMap<>();
    private int prefetch;
    private long tags;
    private int asked;
    private boolean waits;
    private boolean ended;

    MemoryConsumer(MemoryQueue queue, ConsumerSpec spec, QueueListener listener, boolean forDead) {
        this.queue = queue;
        this.spec = spec;
        this.listener = listener;
        this.forDead = forDead;
        this.prefetch = spec.prefetch();
    }

    boolean isForDead() {
        return forDead;
    }

    int unsettled() {
        return unsettled.size();
    }

    /** Schedules a delivery attempt on the event loop, because a message may be available. */
    void scheduleDelivery() {
        spec.loop().execute(this::deliver);
    }

    private void deliver() {
        if (!ended && !waits && (asked > 0 || unsettled.size() < prefetch)) {
            if (queue.deliver(this)) {
                listener.flush();
                scheduleDelivery();
            } else if (asked > 0 && !waits) {
                asked--;
                listener.empty();
            }
        }
    }

    /** Offers a message to the listener, and returns true if the listener accepts it. */
    boolean take(MemoryMessage message) {
        long tag = tags + 1;
        boolean taken = listener.deliver(message.to(tag));
        waits = !taken;
        if (taken) {
            tags = tag;
            asked = Math.max(0, asked - 1);
            if (spec.settles()) {
                unsettled.put(tag, message);
            }
        }
        return taken;
    }

    private void settle(long tag, boolean again, boolean dies) {
        MemoryMessage message = unsettled.remove(tag);
        if (message != null) {
            queue.settle(message, again, dies);
        }
    }

    @Override
    public void acknowledge(long tag) {
        settle(tag, false, false);
    }

    @Override
    public void acknowledgeUpTo(long tag) {
        List.copyOf(unsettled.headMap(tag, true).keySet()).forEach(this::acknowledge);
    }

    @Override
    public void release(long tag) {
        settle(tag, true, false);
    }

    @Override
    public void fail(long tag) {
        release(tag);
    }

    @Override
    public void reject(long tag) {
        settle(tag, false, true);
    }

    @Override
    public void renew(long tag, long millis) {
        // Deliveries never time out in this fake.
    }

    @Override
    public CompletionStage<Void> settled() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void prefetch(int messages) {
        prefetch = messages;
        scheduleDelivery();
    }

    @Override
    public void take() {
        asked++;
        scheduleDelivery();
    }

    @Override
    public void resume() {
        waits = false;
        scheduleDelivery();
    }

    @Override
    public void cancel() {
        ended = true;
    }

    @Override
    public void close() {
        ended = true;
        queue.left(this);
        List.copyOf(unsettled.keySet()).forEach(this::release);
    }

    /** Notifies the listener that the queue was deleted. */
    void closed(Refusal reason) {
        ended = true;
        unsettled.clear();
        spec.loop().execute(() -> listener.closed(reason));
    }
}
