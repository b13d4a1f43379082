// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.QueueConsumer;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Sends the messages of a stream to one consumer. Reading does not remove messages, and settling
 * only frees prefetch capacity. It also registers with the queue as a consumer that never receives
 * a message, so that it is counted and is notified when the queue is deleted. Confined to the
 * connection's event loop.
 */
final class StreamDeliveries extends Deliveries implements QueueConsumer, Messages.Listener {
    private static final long MEMORY_RETRY_MILLIS = 200;
    private static final String OFFSET = "x-stream-offset";

    private final OutboundMapping mapping;
    private final StreamFilter filter;
    private final Predicate<StoredMessage> readable;
    private final int prefetch;
    private @Nullable QueueConsumer member;
    private @Nullable MessageReader reader;
    private boolean ended;

    StreamDeliveries(
            ClientChannel channel,
            ChannelConsumer consumer,
            DeclaredQueue queue,
            int prefetch,
            StreamFilter filter,
            ConsumerRights rights,
            OutboundMapping mapping,
            ReplyAddresses replies,
            Tracing tracing) {
        super(channel, consumer, queue, -1, rights, mapping, replies, tracing);
        this.prefetch = prefetch;
        this.filter = filter;
        this.readable = rights.readable(channel.connection(), queue.name());
        this.mapping = mapping;
    }

    /**
     * Starts reading the stream. Deliveries begin after this call returns.
     *
     * @param counted the consumer that is registered with the queue
     */
    void begin(QueueConsumer counted, Messages messages, Partition log, StreamStart start) {
        member = counted;
        Executor loop = channel().connection().loop().executor();
        start.find(
                log,
                loop,
                offset -> {
                    if (!ended && channel().isOpen()) {
                        reader = messages.read(log, offset, loop, this);
                    }
                });
    }

    @Override
    boolean canDeliver() {
        return super.canDeliver() && consumer().unsettled() < prefetch;
    }

    @Override
    public boolean deliver(StoredMessage message) {
        if (!channel().isOpen() || !canDeliver()) {
            channel().refused(consumer());
            return false;
        }
        if (channel().connection().memory().isShortOf(message.payload().readableBytes())) {
            channel().refused(consumer());
            channel()
                    .connection()
                    .loop()
                    .executor()
                    .schedule(channel()::resumeConsumers, MEMORY_RETRY_MILLIS, MILLISECONDS);
            return false;
        }
        if (!readable.test(message)) {
            return true;
        }
        mapping.load(message);
        if (filter.matches(BasicProperties.read(mapping.properties().duplicate()))) {
            mapping.addHeader(OFFSET, message.offset());
            send(channel().deliver(consumer(), message.offset()), false, message);
        }
        return true;
    }

    @Override
    public void resume() {
        if (reader != null) {
            reader.resume();
        }
    }

    @Override
    public boolean active() {
        return member == null || member.active();
    }

    @Override
    public void cancel() {
        end();
        if (member != null) {
            member.cancel();
        }
    }

    @Override
    public void close() {
        end();
        if (member != null) {
            member.close();
        }
    }

    @Override
    public void closed(Refusal reason) {
        end();
        super.closed(reason);
    }

    private void end() {
        ended = true;
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }

    // Settling does not remove a message from a stream.

    @Override
    public void acknowledge(long tag) {
        // nothing to do: the channel resumes consumers that have capacity again
    }

    @Override
    public void acknowledgeUpTo(long tag) {
        // no effect on a stream
    }

    @Override
    public void release(long tag) {
        // no effect on a stream
    }

    @Override
    public void fail(long tag) {
        // no effect on a stream
    }

    @Override
    public void reject(long tag) {
        // no effect on a stream
    }

    @Override
    public void renew(long tag, long millis) {
        // stream deliveries have no acknowledgement timeout
    }

    @Override
    public CompletionStage<Void> settled() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void prefetch(int messages) {
        // the consumer keeps its own prefetch, and the channel's is checked for each message
    }

    @Override
    public void take() {
        throw new UnsupportedOperationException("basic.get is refused for streams");
    }

    @Override
    public void lease(long tag, long token, long millis) {
        renew(tag, millis);
    }

    @Override
    public void giveBack(long tag) {
        release(tag);
    }

    @Override
    public boolean exclude(long tag, boolean failed) {
        return false;
    }

    @Override
    public boolean setNote(long tag, byte[] note) {
        return false;
    }

    @Override
    public void retryAfter(long tag, long millis, boolean failed) {
        throw new RefusedException(Reason.UNSUPPORTED, "this queue cannot delay a message");
    }

    @Override
    public void extendDeadlinesOnProgress() {}

    @Override
    public CompletionStage<Void> caughtUp() {
        return CompletableFuture.completedStage(null);
    }
}
