// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The MQTT devices of one broker node. Each has a persistent session, a will and one subscription.
 * The program runs one command for each line of its input, and answers with one line when the
 * command has completed. A lost connection or session fails the run.
 *
 * <ul>
 *   <li>{@code connect N}: connects devices until there are N.
 *   <li>{@code receive N}: waits until each device has the broadcast with the payload N.
 *   <li>{@code report}: lets random devices publish, 20 times a second in all.
 *   <li>{@code pause}: ends that, and prints the longest wait for an acknowledgement.
 *   <li>{@code reset}: resets all connections at once. Later ones resume their sessions.
 * </ul>
 *
 * <p>All state is confined to one event loop.
 */
public final class FleetDevices {
    private static final int CONNECTING_AT_ONCE = 500;
    private static final int REPORT_INTERVAL_MILLIS = 50;
    private static final byte[] REPORT = new byte[64];

    private final EventLoop loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()).next();
    private final List<Device> devices = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Bootstrap bootstrap;
    private final int node;
    private int wanted;
    private int ready;
    private boolean resuming;
    private int deliveries;
    private int receivedBeforeReset;
    private boolean reporting;
    private int unacknowledged;
    private long longestWaitNanos;

    private FleetDevices(Options options) {
        node = options.number("node");
        bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channel(EpollSocketChannel.class)
                        .option(ChannelOption.SO_LINGER, 0)
                        .option(EpollChannelOption.IP_BIND_ADDRESS_NO_PORT, true)
                        .remoteAddress(new InetSocketAddress("127.0.0.1", options.number("port")));
        var _ =
                loop.scheduleAtFixedRate(
                        this::report, 0, REPORT_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    public static void main(String[] arguments) {
        var fleet = new FleetDevices(new Options(arguments));
        Run.orFail(
                () -> {
                    for (String line; (line = IO.readln()) != null; ) {
                        System.out.println(fleet.run(line.split(" ", -1)));
                    }
                });
        Runtime.getRuntime().halt(0);
    }

    private String run(String[] command) throws Exception {
        int argument = command.length > 1 ? Integer.parseInt(command[1]) : 0;
        switch (command[0]) {
            case "connect" -> runUntil(() -> grow(argument), () -> ready == wanted);
            case "reset" -> loop.submit(this::resetAll).sync();
            case "receive" -> runUntil(() -> {}, () -> deliveries == argument * wanted);
            case "report" -> runUntil(this::startReporting, () -> longestWaitNanos > 0);
            case "pause" -> {
                runUntil(() -> reporting = false, () -> unacknowledged == 0);
                return Long.toString(TimeUnit.NANOSECONDS.toMillis(longestWaitNanos));
            }
            default -> throw new IllegalArgumentException("unknown command " + command[0]);
        }
        return "done";
    }

    private void runUntil(Runnable action, Callable<Boolean> done) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(15);
        loop.submit(action).sync();
        while (!loop.submit(done).get()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException(
                        "%d devices are ready, and have %d deliveries"
                                .formatted(ready, deliveries));
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private void grow(int count) {
        wanted = count;
        connectMore();
    }

    private void resetAll() {
        devices.forEach(Device::reset);
        devices.clear();
        ready = 0;
        resuming = true;
        receivedBeforeReset = deliveries / wanted;
    }

    private void connectMore() {
        while (devices.size() < wanted && devices.size() - ready < CONNECTING_AT_ONCE) {
            var source =
                    new InetSocketAddress(
                            "127.%d.%d.%d"
                                    .formatted(
                                            node, devices.size() / 250, 1 + devices.size() % 250),
                            0);
            devices.add(new Device("device-" + node + "-" + devices.size()));
            var _ =
                    bootstrap
                            .clone()
                            .handler(devices.getLast())
                            .localAddress(source)
                            .connect()
                            .addListener(
                                    it -> {
                                        if (!it.isSuccess()) {
                                            Run.fail(it.cause());
                                        }
                                    });
        }
    }

    private void startReporting() {
        reporting = true;
        longestWaitNanos = 0;
    }

    private void report() {
        if (reporting) {
            devices.get(random.nextInt(devices.size())).sendReport();
        }
    }

    private final class Device extends MqttClient {
        private final String name;
        private final ArrayDeque<Long> sentNanos = new ArrayDeque<>(0);
        private int lastBroadcast = receivedBeforeReset;
        private boolean reset;

        Device(String name) {
            super(name, true, "status/" + name);
            this.name = name;
        }

        @Override
        void connected() {
            if (sessionPresent() != resuming) {
                Run.fail(name + " got Session Present " + sessionPresent());
            } else if (resuming) {
                subscribed();
            } else {
                subscribe("commands/#", 1);
            }
        }

        @Override
        void subscribed() {
            ready++;
            connectMore();
        }

        /** QoS 1 may repeat a broadcast, but must skip none. */
        @Override
        void message(ByteBuf buffer, int index, int length) {
            int broadcast =
                    Integer.parseInt(buffer.toString(index, length, StandardCharsets.US_ASCII));
            if (broadcast == lastBroadcast + 1) {
                lastBroadcast++;
                deliveries++;
            }
        }

        void sendReport() {
            unacknowledged++;
            sentNanos.add(System.nanoTime());
            writePublish("telemetry/" + name, REPORT, false);
            context().flush();
        }

        @Override
        void acknowledged() {
            unacknowledged--;
            longestWaitNanos = Math.max(longestWaitNanos, System.nanoTime() - sentNanos.remove());
        }

        void reset() {
            reset = true;
            var _ = context().close();
        }

        @Override
        void closed() {
            if (!reset) {
                super.closed();
            }
        }
    }
}
