// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.spi.Refusal;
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

/**
 * Sends the messages of a stream to one consumer, which takes nothing from others: settling makes
 * room for more, and is nothing else. To the queue it is a consumer that never gets a message, so
 * that it is counted and hears of the queue's end. On the connection's loop.
 */
final class StreamDeliveries extends Deliveries implements QueueConsumer, Messages.Listener {
    private static final long MEMORY_RETRY_MILLIS = 200;
    private static final String OFFSET = "x-stream-offset";

    private final OutboundMapping mapping;
    private final StreamFilter filter;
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
            OutboundMapping mapping,
            Tracing tracing) {
        super(channel, consumer, queue, -1, mapping, tracing);
        this.prefetch = prefetch;
        this.filter = filter;
        this.mapping = mapping;
    }

    /**
     * Begins, behind this call.
     *
     * @param counted its end at the queue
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
    boolean hasRoom() {
        return super.hasRoom() && consumer().unsettled() < prefetch;
    }

    @Override
    public boolean deliver(StoredMessage message) {
        if (!channel().isOpen() || !hasRoom()) {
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

    // What is settled stays where it is.

    @Override
    public void acknowledge(long tag) {
        // there is room now: the channel says so
    }

    @Override
    public void acknowledgeUpTo(long tag) {
        // likewise
    }

    @Override
    public void release(long tag) {
        // likewise
    }

    @Override
    public void fail(long tag) {
        // likewise
    }

    @Override
    public void reject(long tag) {
        // likewise
    }

    @Override
    public void renew(long tag, long millis) {
        // nobody waits for it
    }

    @Override
    public CompletionStage<Void> settled() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void prefetch(int messages) {
        // its own holds, and the channel's window is looked at with each message
    }

    @Override
    public void take() {
        throw new UnsupportedOperationException("basic.get is refused for streams");
    }
}
