// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;
import io.mortise.spi.Refusal;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.testing.stubs.QueueConsumerStub;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A queue's end of a consumer, which notes what it is told. */
public final class TestConsumer implements QueueConsumerStub, QueueListener {
    private final List<String> told = new ArrayList<>();
    private int ended;

    /** A consumer of a channel that is attached to a new one of these. */
    public static ChannelConsumer of(ClientChannel channel, String tag, boolean settles) {
        TestConsumer queue = new TestConsumer();
        ConsumerTerms terms = new ConsumerTerms(settles, 0, false, -1, FieldTable.EMPTY);
        ConsumerFlow flow =
                new ConsumerFlow(channel.flow(), QueueType.CLASSIC, Flow::new, Step.DELIVERED);
        ChannelConsumer consumer =
                new ChannelConsumer(tag, "queue of " + tag, terms, flow, () -> queue.ended++);
        consumer.attach(queue, queue);
        return consumer;
    }

    /** What the queue was told of a consumer since the last call. */
    public static List<String> told(ChannelConsumer consumer) {
        TestConsumer queue = (TestConsumer) consumer.consumer();
        List<String> told = List.copyOf(queue.told);
        queue.told.clear();
        return told;
    }

    /** How often the consumer heard of its end. */
    static int ended(ChannelConsumer consumer) {
        return ((TestConsumer) consumer.consumer()).ended;
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        return false;
    }

    @Override
    public void closed(Refusal reason) {}

    @Override
    public void acknowledge(long tag) {
        told.add("acknowledge " + tag);
    }

    @Override
    public void acknowledgeUpTo(long tag) {
        told.add("acknowledge up to " + tag);
    }

    @Override
    public void release(long tag) {
        told.add("release " + tag);
    }

    @Override
    public void fail(long tag) {
        told.add("fail " + tag);
    }

    @Override
    public void reject(long tag) {
        told.add("reject " + tag);
    }

    @Override
    public void renew(long tag, long millis) {
        told.add("renew " + tag);
    }

    @Override
    public CompletionStage<Void> settled() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void prefetch(int messages) {
        told.add("prefetch " + messages);
    }

    @Override
    public void take() {
        told.add("take");
    }

    @Override
    public void resume() {
        told.add("resume");
    }

    @Override
    public void cancel() {
        told.add("cancel");
    }

    @Override
    public void close() {
        told.add("close");
    }
}
