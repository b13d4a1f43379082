// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.handler.Names;
import io.mortise.protocol.amqp.handler.StreamFilter;
import io.mortise.protocol.amqp.handler.StreamStart;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.v10.message.DeliveryEncoder;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Reads the log of a stream. It is also a consumer of the stream's empty queue, so that it is
 * counted and learns of the deletion.
 */
final class StreamSource extends QueueReader implements Messages.Listener {
    private static final long POLL_MILLIS = 20;

    /**
     * A drain ends after this many polls without progress, because the last offsets may not be
     * messages.
     */
    private static final int MAX_IDLE_POLLS = 100;

    private final Partition log;
    private final StreamFilter filter;
    private final QueueConsumer member;
    private final Predicate<StoredMessage> readable = readable();
    private @Nullable MessageReader reader;
    private long nextOffset = -1;

    /** The highest offset that a transaction has rolled back, or -1. */
    private long rolledBackOffset = -1;

    private boolean stopped;

    /**
     * Starts reading.
     *
     * @param arguments the start and the filter, as the arguments of basic.consume
     */
    StreamSource(SendingLink link, DeclaredQueue queue, FieldTable arguments) {
        super(link, queue, null);
        VirtualHost host = link.connection().enteredHost();
        ProtocolContext context = link.services().context();
        EventLoop loop = link.connection().executor();
        Partition found = host.streams().log(queue);
        if (found == null) {
            throw host.notLedHere(queue.name());
        }
        StreamStart start =
                StreamStart.of(
                        arguments,
                        context.clock().wallMillis(),
                        Names.of("queue", queue.name(), host.name()));
        join(false);
        this.log = found;
        this.filter = StreamFilter.of(arguments);
        this.member = queue.queue().consume(new ConsumerSpec(loop, 1, 0, true), this);
        start.find(found, loop, this::readFrom);
    }

    private void readFrom(long offset) {
        if (stopped) {
            return;
        }
        if (reader != null) {
            reader.close();
        }
        nextOffset = offset;
        reader =
                link().services()
                        .context()
                        .broker()
                        .messages()
                        .read(log, offset, link().connection().executor(), this);
    }

    /** Reads again from that message on, because JMS clients also discard the prefetched ones. */
    @Override
    public void rolledBack(long offset) {
        rolledBackOffset = Math.max(rolledBackOffset, offset);
        if (offset < nextOffset) {
            readFrom(offset);
        }
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        return false;
    }

    @Override
    public boolean deliver(StoredMessage message) {
        if (readable.test(message)
                && (filter.values() == null
                        || filter.matches(link().services().encoder().basicProperties(message)))) {
            if (link().connection().memory().isShortOf(message.payload().readableBytes())) {
                link().block();
                later(link()::refreshLater);
                return decline();
            }
            int failures = message.offset() <= rolledBackOffset ? 1 : 0;
            if (!offer(
                    message,
                    new DeliveryEncoder.Attempt(false, failures, message.offset()),
                    message.offset())) {
                return false;
            }
            countDelivery(failures > 0);
        }
        nextOffset = message.offset() + 1;
        return true;
    }

    @Override
    void resume() {
        if (reader != null) {
            reader.resume();
        }
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        var done = new CompletableFuture<Void>();
        poll(log.lastStableOffset(), 0, done);
        return done;
    }

    private void poll(long endOffset, int idlePolls, CompletableFuture<Void> done) {
        long before = nextOffset;
        if (stopped || before >= endOffset || link().credit() == 0 || idlePolls == MAX_IDLE_POLLS) {
            done.complete(null);
        } else {
            later(() -> poll(endOffset, nextOffset == before ? idlePolls + 1 : 0, done));
        }
    }

    private void later(Runnable task) {
        link().connection().executor().schedule(task, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public ConsumerState describe() {
        return describe(true, false);
    }

    @Override
    public void stop() {
        stopped = true;
        if (reader != null) {
            reader.close();
        }
        member.close();
        queue().detach();
    }
}
