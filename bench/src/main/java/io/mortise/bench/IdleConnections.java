// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;

import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Opens MQTT connections that each subscribe to a topic of their own, and then send nothing. Prints
 * {@code CONNECTED} and holds them until the process is killed, or fails if the broker closes one.
 */
public final class IdleConnections {
    private static final int CONNECTING_AT_ONCE = 50;

    /** Fewer than the ephemeral ports of one source address. */
    private static final int CONNECTIONS_PER_ADDRESS = 5_000;

    private IdleConnections() {}

    /** Opens the connections numbered from {@code --from} up to {@code --to}. */
    public static void main(String[] arguments) throws InterruptedException {
        var options = new Options(arguments);
        var broker = new InetSocketAddress("127.0.0.1", options.number("port"));
        var bootstrap =
                new Bootstrap()
                        .group(new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()))
                        .channel(EpollSocketChannel.class);
        var slots = new Semaphore(CONNECTING_AT_ONCE);
        for (int i = options.number("from"); i < options.number("to"); i++) {
            acquire(slots, 1);
            var source = new InetSocketAddress("127.0.1." + (1 + i / CONNECTIONS_PER_ADDRESS), 0);
            var _ = bootstrap.clone().handler(device(i, slots)).connect(broker, source);
        }
        acquire(slots, CONNECTING_AT_ONCE);
        System.out.println("CONNECTED");
    }

    private static MqttClient device(int number, Semaphore slots) {
        return new MqttClient("device-" + number) {
            @Override
            void connected() {
                subscribe("devices/" + number + "/commands", 1);
            }

            @Override
            void subscribed() {
                slots.release();
            }
        };
    }

    private static void acquire(Semaphore slots, int count) throws InterruptedException {
        if (!slots.tryAcquire(count, 30, TimeUnit.SECONDS)) {
            Run.fail("the broker accepts no further connection");
        }
    }
}
