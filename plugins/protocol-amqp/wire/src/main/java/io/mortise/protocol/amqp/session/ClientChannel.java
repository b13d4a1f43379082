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
import java.util.stream.Stream;

/** The state of one AMQP channel. Confined to the connection's event loop. */
public final class ClientChannel {
    /** The maximum number of unacknowledged deliveries per channel, regardless of prefetch. */
    static final int MAX_UNSETTLED = 1_000_000;

    /** Includes cancelled consumers that still have unacknowledged deliveries. */
    static final int MAX_CONSUMERS = 10_000;

    /**
     * The maximum number of queues for which a channel caches the internal consumer of basic.get.
     */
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
    private boolean revoked;
    private State state = State.NEW;
    private String lastQueue = "";
    private int consumerPrefetch;
    private int channelPrefetch;
    private long nextDeliveryTag = 1;

    /** The lifecycle states of a channel. */
    public enum State {
        /** No channel.open yet. */
        NEW,
        OPEN,
        /** Has sent channel.close and waits for close-ok. */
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
     * Handles channel.open.
     *
     * @throws AmqpException NOT_ALLOWED if the user has reached its channel limit; RESOURCE_ERROR
     *     if the broker is short of memory
     */
    public void open() {
        if (connection.channelCount() > ALWAYS_ADMITTED) {
            connection.loop().usage().admit("a new channel", ReplyCode.RESOURCE_ERROR);
        }
        seat = connection.loop().usage().openChannel(connection.userName());
        connection.loop().traffic().count(Event.CHANNEL_OPENED);
        state = State.OPEN;
    }

    /** Returns the channel's message counters. */
    public ChannelFlow flow() {
        return flow;
    }

    /** Returns the message that is being received. */
    public Content content() {
        return content;
    }

    /** Returns the memory of the message that is being received. */
    public IncomingMemory incoming() {
        return incoming;
    }

    public Confirms confirms() {
        return confirms;
    }

    /** Returns the work that awaits tx.commit, or null if the channel is not transactional. */
    public @Nullable Transaction transaction() {
        return transaction;
    }

    /** Handles tx.select. Later publishes and settlements wait for tx.commit. */
    public void selectTransactions() {
        if (transaction == null) {
            transaction = new Transaction(unsettled);
        }
    }

    /** Returns the queue that {@code amq.rabbitmq.reply-to} stands for, or an empty string. */
    public String replyQueue() {
        return replyQueue;
    }

    /** Sets the queue of the channel's direct reply-to consumer. */
    public void repliesTo(String queue) {
        replyQueue = queue;
    }

    /** Returns the deliveries that the client has not settled. */
    public Unsettled unsettled() {
        return unsettled;
    }

    /** Writes a method. */
    public void send(Method method) {
        connection.frames().method(number, method);
    }

    /**
     * Returns the last queue declared on this channel, to which an empty name refers; empty if
     * none.
     */
    public String lastQueue() {
        return lastQueue;
    }

    /** Records the last queue declared on this channel. */
    public void declared(String queue) {
        lastQueue = queue;
    }

    // Consumers

    /** Returns the prefetch limit for new consumers, or 0 for unlimited. */
    public int consumerPrefetch() {
        return consumerPrefetch;
    }

    /** Sets the prefetch limit for new consumers (basic.qos). */
    public void consumerPrefetch(int messages) {
        consumerPrefetch = messages;
    }

    /** Returns the prefetch limit of the whole channel, or 0 for unlimited. */
    public int channelPrefetch() {
        return channelPrefetch;
    }

    /** Sets the prefetch limit of the whole channel (global basic.qos); 0 means unlimited. */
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

    Stream<ConsumerState> describeConsumers() {
        return Stream.concat(
                        consumers.values().stream(),
                        takers.values().stream().filter(it -> !it.isSettled()))
                .map(it -> it.describe(number, channelPrefetch));
    }

    public void add(ChannelConsumer consumer) {
        consumers.put(consumer.tag(), consumer);
    }

    /** Stops deliveries to a consumer. Its outstanding deliveries can still be settled. */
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

    /** Removes a consumer whose queue was deleted, and discards its unsettled deliveries. */
    public void gone(ChannelConsumer consumer) {
        consumers.remove(consumer.tag(), consumer);
        takers.remove(consumer.queue(), consumer);
        cancelled.remove(consumer);
        waiting.remove(consumer);
        unsettled.forget(consumer);
        consumer.end();
    }

    /** Returns the internal consumer of basic.get for a queue, or null if there is none. */
    public @Nullable ChannelConsumer taker(String queue) {
        return takers.get(queue);
    }

    /**
     * Caches an internal consumer of basic.get, and retires one with another acknowledgement mode.
     */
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
     * Returns true if the prefetch window has room for another delivery. Consumers with automatic
     * acknowledgement do not fill the window, but also wait when it is full.
     */
    public boolean hasRoom() {
        int pushed = unsettled.pushed() + (transaction == null ? 0 : transaction.pushed());
        return pushed < (channelPrefetch == 0 ? MAX_UNSETTLED : channelPrefetch);
    }

    /** Records that a consumer had no capacity for a message that its queue offered. */
    public void refused(ChannelConsumer consumer) {
        if (consumer.refused()) {
            waiting.add(consumer);
        }
    }

    /** Assigns a delivery tag, and tracks the delivery until it is settled. */
    public long deliver(ChannelConsumer consumer, long queueTag) {
        long tag = nextDeliveryTag++;
        consumer.delivered(tag);
        if (consumer.settles()) {
            unsettled.add(tag, consumer, queueTag);
        }
        return tag;
    }

    /**
     * Acknowledges every delivery up to a tag, with one call for each consumer.
     *
     * @param tag 0 for all
     * @return false if the tag is unknown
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
     * Called before a settlement frees capacity. Waiting consumers are resumed first; otherwise the
     * settling consumer would get every message.
     */
    public void settling() {
        resumeWaiting();
    }

    /**
     * Called after a settlement. Closes fully settled cancelled consumers and resumes waiting ones.
     */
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

    /** Resumes waiting consumers if the prefetch window has room. */
    public void resumeConsumers() {
        if (hasRoom()) {
            resumeWaiting();
        }
    }

    /** Resumes waiting consumers, starting with the one whose last delivery is oldest. */
    private void resumeWaiting() {
        if (waiting.isEmpty()) {
            return;
        }
        List<ChannelConsumer> all = new ArrayList<>(waiting);
        waiting.clear(); // some may be refused again before this returns
        all.sort(Comparator.comparingLong(ChannelConsumer::lastDelivery));
        all.forEach(ChannelConsumer::resume);
    }

    /** Sends the confirms for completed publishes. */
    void confirm() {
        if (isOpen()) {
            int confirmed = confirms.flush(connection.frames());
            if (confirmed > 0) {
                flow.count(Step.CONFIRMED, confirmed);
            }
        }
    }

    // Closing

    /**
     * Records that the channel is about to be closed because a consumer has lost its right or its
     * login.
     */
    public void markRevoked() {
        revoked = true;
    }

    public boolean isRevoked() {
        return revoked || connection.isRevoked();
    }

    /** Sends channel.close and waits for its answer. */
    public void close(AmqpException why, @Nullable Method cause) {
        int code = cause == null ? 0 : cause.code();
        send(new ChannelClose(why.code().code(), why.replyText(), code >>> 16, code & 0xFFFF));
        release();
        state = State.CLOSING;
    }

    /** Finishes closing the channel and frees its number. */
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

    /** Releases all resources. Unsettled deliveries are requeued. */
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
