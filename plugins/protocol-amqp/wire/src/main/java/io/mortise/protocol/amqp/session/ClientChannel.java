// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One channel of a connection. On its loop. */
public final class ClientChannel {
    /** Deliveries that a channel may have unacknowledged, whatever its prefetch counts are. */
    static final int MAX_UNSETTLED = 1_000_000;

    /** Includes cancelled consumers that still have unacknowledged deliveries. */
    static final int MAX_CONSUMERS = 10_000;

    /** The queues for which a channel keeps the consumer behind basic.get. */
    private static final int MAX_TAKERS = 1_000;

    /**
     * This many channels of a connection, and consumers of a channel, are admitted even when memory
     * is short: clients need them to empty and delete queues.
     */
    static final int ALWAYS_ADMITTED = 8;

    private final ClientConnection connection;
    private final int number;
    private final Content content = new Content();
    private final IncomingMemory incoming;
    private final Confirms confirms;
    private final ChannelFlow flow;
    private final Unsettled unsettled = new Unsettled();
    private final Map<String, ChannelConsumer> consumers = new LinkedHashMap<>(4);
    private final Map<String, ChannelConsumer> takers = new LinkedHashMap<>(2);
    private final List<ChannelConsumer> cancelled = new ArrayList<>(0);

    /** Consumers that had no room for a message. */
    private final List<ChannelConsumer> waiting = new ArrayList<>(0);

    private @Nullable Transaction transaction;
    private @Nullable Registration seat;
    private String replyQueue = "";
    private State state = State.NEW;
    private String lastQueue = "";
    private int consumerPrefetch;
    private int channelPrefetch;
    private long nextDeliveryTag = 1;

    /** How far a channel is. */
    public enum State {
        /** No channel.open yet. */
        NEW,
        OPEN,
        /** Said goodbye: waits for the other side's. */
        CLOSING,
        CLOSED
    }

    ClientChannel(ClientConnection connection, int number) {
        this.connection = connection;
        this.number = number;
        this.incoming = new IncomingMemory(connection.memory());
        this.confirms = new Confirms(number, () -> connection.confirmLater(this));
        this.flow = new ChannelFlow(connection.loop());
    }

    public ClientConnection connection() {
        return connection;
    }

    public int number() {
        return number;
    }

    public State state() {
        return state;
    }

    public boolean isOpen() {
        return state == State.OPEN && connection.isOpen();
    }

    /**
     * channel.open came.
     *
     * @throws AmqpException NOT_ALLOWED: the user has as many channels as it may; RESOURCE_ERROR:
     *     the broker is short of memory
     */
    public void open() {
        if (connection.channelCount() > ALWAYS_ADMITTED) {
            connection.loop().usage().admit("a new channel", ReplyCode.RESOURCE_ERROR);
        }
        seat = connection.loop().usage().openChannel(connection.userName());
        connection.loop().traffic().count(Event.CHANNEL_OPENED);
        state = State.OPEN;
    }

    /** What went through it. */
    public ChannelFlow flow() {
        return flow;
    }

    /** The message that is on its way in. */
    public Content content() {
        return content;
    }

    /** The memory of that message. */
    public IncomingMemory incoming() {
        return incoming;
    }

    public Confirms confirms() {
        return confirms;
    }

    /** What waits for tx.commit; null if the channel has no transactions. */
    public @Nullable Transaction transaction() {
        return transaction;
    }

    /** tx.select: from now on everything waits for tx.commit. */
    public void selectTransactions() {
        if (transaction == null) {
            transaction = new Transaction(unsettled);
        }
    }

    /** What a reply goes to that is sent to {@code amq.rabbitmq.reply-to}; empty if nothing. */
    public String replyQueue() {
        return replyQueue;
    }

    /** A consumer waits for replies. */
    public void repliesTo(String queue) {
        replyQueue = queue;
    }

    /** What the client has and did not settle. */
    public Unsettled unsettled() {
        return unsettled;
    }

    /** Writes a method. */
    public void send(Method method) {
        connection.frames().method(number, method);
    }

    /** The queue that an empty name means: the last one declared here; empty if there is none. */
    public String lastQueue() {
        return lastQueue;
    }

    /** A queue was declared here. */
    public void declared(String queue) {
        lastQueue = queue;
    }

    // Consumers

    /** How many deliveries a new consumer may have unsettled; 0 for any number. */
    public int consumerPrefetch() {
        return consumerPrefetch;
    }

    /** basic.qos for consumers that follow. */
    public void consumerPrefetch(int messages) {
        consumerPrefetch = messages;
    }

    /** Of the whole channel; 0 for any number. */
    public int channelPrefetch() {
        return channelPrefetch;
    }

    /** basic.qos for the whole channel; 0 for any number. */
    public void channelPrefetch(int messages) {
        channelPrefetch = messages;
        consumers.values().forEach(it -> it.consumer().prefetch(it.prefetch(messages)));
        resumeConsumers();
    }

    /** The consumer of that tag, or null. */
    public @Nullable ChannelConsumer consumer(String tag) {
        return consumers.get(tag);
    }

    /** All consumers that were not cancelled. */
    public Collection<ChannelConsumer> consumers() {
        return List.copyOf(consumers.values());
    }

    /**
     * Checks that the channel may have one more consumer.
     *
     * @throws AmqpException NOT_ALLOWED at the limit, as in RabbitMQ; PRECONDITION_FAILED if the
     *     broker is short of memory
     */
    public void admitConsumer() {
        int count = consumers.size() + cancelled.size();
        if (count >= MAX_CONSUMERS) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    ("reached maximum (%s) of consumers per channel on channel %s; cancel"
                                    + " consumers or use another channel")
                            .formatted(MAX_CONSUMERS, number));
        } else if (count >= ALWAYS_ADMITTED) {
            connection.loop().usage().admit("a new consumer", ReplyCode.PRECONDITION_FAILED);
        }
    }

    /**
     * Checks that basic.get may add an unacknowledged delivery.
     *
     * @throws AmqpException PRECONDITION_FAILED
     */
    public void admitGet() {
        if (unsettled.count() >= MAX_UNSETTLED) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    ("channel %s has reached the limit of %s unacknowledged deliveries; acknowledge"
                                    + " messages before getting more")
                            .formatted(number, MAX_UNSETTLED));
        }
    }

    public void add(ChannelConsumer consumer) {
        consumers.put(consumer.tag(), consumer);
    }

    /** The consumer gets nothing more; what it has can still be settled. */
    public void cancelled(ChannelConsumer consumer) {
        if (consumers.remove(consumer.tag()) != null) {
            cancelled.add(consumer);
            consumer.consumer().cancel();
            if (consumer.queue().equals(replyQueue)) {
                replyQueue = "";
            }
            consumer.end();
            settled();
        }
    }

    /** The consumer's queue is gone, and with it whatever it had. */
    public void gone(ChannelConsumer consumer) {
        consumers.remove(consumer.tag(), consumer);
        takers.remove(consumer.queue(), consumer);
        cancelled.remove(consumer);
        waiting.remove(consumer);
        unsettled.forget(consumer);
        consumer.end();
    }

    /** What basic.get takes messages with, or null before the first from that queue. */
    public @Nullable ChannelConsumer taker(String queue) {
        return takers.get(queue);
    }

    /** Keeps what basic.get takes messages with; one that settled otherwise is let go. */
    public void addTaker(ChannelConsumer taker) {
        ChannelConsumer before = takers.put(taker.queue(), taker);
        if (takers.size() > MAX_TAKERS) {
            before = takers.remove(takers.keySet().iterator().next());
        }
        if (before != null) {
            cancelled.add(before);
            settled();
        }
    }

    // Deliveries

    /**
     * Whether consumers may be sent another message. Those that need not settle fill no window, but
     * wait behind a full one like the others.
     */
    public boolean hasRoom() {
        int pushed = unsettled.pushed() + (transaction == null ? 0 : transaction.pushed());
        return pushed < (channelPrefetch == 0 ? MAX_UNSETTLED : channelPrefetch);
    }

    /** A consumer has no room for a message that its queue offers. */
    public void refused(ChannelConsumer consumer) {
        if (consumer.refused()) {
            waiting.add(consumer);
        }
    }

    /** Numbers a delivery, and remembers it until it is settled. */
    public long deliver(ChannelConsumer consumer, long queueTag) {
        long tag = nextDeliveryTag++;
        consumer.delivered(tag);
        if (consumer.settles()) {
            unsettled.add(tag, consumer, queueTag);
        }
        return tag;
    }

    /**
     * Acknowledges every delivery up to that tag, with one call for each consumer.
     *
     * @param tag 0 for all
     * @return false if there is none of that tag
     */
    public boolean acknowledgeUpTo(long tag) {
        List<ChannelConsumer> touched = new ArrayList<>(2);
        Unsettled.Settlement gather =
                (consumer, queueTag, _) -> {
                    if (consumer.gather(queueTag)) {
                        touched.add(consumer);
                    }
                };
        if (tag == 0) {
            unsettled.settleAll(gather);
        } else if (!unsettled.settleUpTo(tag, gather)) {
            return false;
        }
        touched.forEach(ChannelConsumer::acknowledgeGathered);
        return true;
    }

    /**
     * Something is about to be settled, and there will be room behind this call. Whoever waits for
     * it hears first, or the consumer that settles would get every message.
     */
    public void settling() {
        resumeWaiting();
    }

    /** Something was settled: there may be room, and consumers that have nothing left end. */
    public void settled() {
        if (!cancelled.isEmpty()) {
            for (ChannelConsumer consumer : List.copyOf(cancelled)) {
                if (consumer.isSettled()) {
                    cancelled.remove(consumer);
                    consumer.consumer().close();
                }
            }
        }
        resumeConsumers();
    }

    /** There may be room again, in the window or on the connection. */
    public void resumeConsumers() {
        if (hasRoom()) {
            resumeWaiting();
        }
    }

    /** In turn: first who got nothing for longest. */
    private void resumeWaiting() {
        if (waiting.isEmpty()) {
            return;
        }
        List<ChannelConsumer> all = new ArrayList<>(waiting);
        waiting.clear(); // some may be refused again before this returns
        all.sort(Comparator.comparingLong(ChannelConsumer::lastDelivery));
        all.forEach(ChannelConsumer::resume);
    }

    /** Answers what is published for good. */
    void confirm() {
        if (isOpen()) {
            int confirmed = confirms.flush(connection.frames());
            if (confirmed > 0) {
                flow.count(Step.CONFIRMED, confirmed);
            }
        }
    }

    // The end

    /** Sends channel.close and waits for its answer. */
    public void close(AmqpException why, @Nullable Method cause) {
        int code = cause == null ? 0 : cause.code();
        send(new ChannelClose(why.code().code(), why.replyText(), code >>> 16, code & 0xFFFF));
        release();
        state = State.CLOSING;
    }

    /** Both sides have said goodbye. */
    public void closed() {
        release();
        if (seat != null) {
            seat.close();
            seat = null;
            connection.loop().traffic().count(Event.CHANNEL_CLOSED);
        }
        state = State.CLOSED;
        connection.forget(this);
    }

    /** Lets go of everything: what was not settled goes back to its queues. */
    public void release() {
        content.release();
        incoming.release();
        if (transaction != null) {
            transaction.release();
        }
        unsettled.settleAll((_, _, _) -> {});
        List<ChannelConsumer> all = new ArrayList<>(consumers.values());
        all.addAll(takers.values());
        all.addAll(cancelled);
        consumers.clear();
        takers.clear();
        cancelled.clear();
        waiting.clear();
        for (ChannelConsumer consumer : all) {
            consumer.consumer().close();
            consumer.end();
        }
    }
}
