// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An MQTT client for use outside its event loop. It fails the run if the broker closes it. */
final class BlockingMqttClient extends MqttClient implements AutoCloseable {
    private static final EventLoop LOOP =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).next();

    private final Semaphore responses = new Semaphore(0);
    private final Consumer<byte[]> receiver;
    private volatile boolean closing;

    BlockingMqttClient(int port, String clientId, boolean persistent, Consumer<byte[]> receiver)
            throws InterruptedException {
        super(clientId, persistent, null);
        this.receiver = receiver;
        new Bootstrap()
                .group(LOOP)
                .channel(EpollSocketChannel.class)
                .option(ChannelOption.SO_LINGER, 0)
                .handler(this)
                .connect("127.0.0.1", port)
                .sync();
        awaitResponses(1);
    }

    void subscribeAndWait(String filter) throws InterruptedException {
        subscribe(filter, 1);
        awaitResponses(1);
    }

    /** Publishes a payload to each topic at QoS 1, and returns at once. */
    void publish(List<String> topics, byte[] payload, boolean retain) {
        LOOP.execute(
                () -> {
                    topics.forEach(it -> writePublish(it, payload, retain));
                    context().flush();
                });
    }

    void awaitResponses(int count) throws InterruptedException {
        if (!responses.tryAcquire(count, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the broker does not respond");
        }
    }

    @Override
    void connected() {
        responses.release();
    }

    @Override
    void subscribed() {
        responses.release();
    }

    @Override
    void acknowledged() {
        responses.release();
    }

    @Override
    void message(ByteBuf buffer, int index, int length) {
        receiver.accept(ByteBufUtil.getBytes(buffer, index, length));
    }

    @Override
    void closed() {
        if (!closing) {
            super.closed();
        }
    }

    @Override
    public void close() {
        closing = true;
        context().close().syncUninterruptibly();
    }
}
