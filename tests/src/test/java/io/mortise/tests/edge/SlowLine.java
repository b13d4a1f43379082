// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.edge;

import io.mortise.spi.testing.RateLimit;
import io.mortise.spi.testing.TcpProxy;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A loopback proxy with a latency, whose connections share one rate in each direction. Like a load
 * balancer, it connects to the first server that accepts.
 */
final class SlowLine implements AutoCloseable {
    enum State {
        UP,
        /** Connections are closed. */
        CUT,
        /**
         * Nothing passes. A connection that loses bytes stays silent, as if a NAT had forgotten it.
         */
        STALLED
    }

    private static final int PACKET_BYTES = 1_400;

    private final List<Integer> serverPorts;
    private final long delayNanos;
    private final RateLimit up;
    private final RateLimit down;
    private final TcpProxy proxy;
    private volatile State state = State.UP;

    SlowLine(List<Integer> serverPorts, int bytesPerSecond, Duration roundTrip) throws IOException {
        this.serverPorts = serverPorts;
        this.delayNanos = roundTrip.toNanos() / 2;
        this.up = new RateLimit(bytesPerSecond);
        this.down = new RateLimit(bytesPerSecond);
        this.proxy = new TcpProxy(this::serve);
    }

    int port() {
        return proxy.port();
    }

    long bytesUp() {
        return up.bytes();
    }

    void set(State next) {
        state = next;
        if (next == State.CUT) {
            proxy.disconnect();
        }
    }

    private void serve(TcpProxy.Link link) throws IOException, InterruptedException {
        for (int i = 0; i < serverPorts.size() && state != State.CUT; i++) {
            try {
                link.connect(serverPorts.get(i));
            } catch (IOException refused) {
                continue;
            }
            link.forward(new Direction(link, up), new Direction(link, down));
            return;
        }
    }

    /** One direction of one connection, with the packets that are on their way. */
    private final class Direction implements TcpProxy.Filter {
        private final ExecutorService receiver =
                Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
        private final TcpProxy.Link link;
        private final RateLimit rate;
        private boolean silent;

        Direction(TcpProxy.Link link, RateLimit rate) {
            this.link = link;
            this.rate = rate;
        }

        @Override
        public void write(byte[] bytes, int count, OutputStream to) throws InterruptedException {
            for (int from = 0; from < count; from += PACKET_BYTES) {
                silent |= state == State.STALLED;
                if (!silent) {
                    byte[] packet =
                            Arrays.copyOfRange(bytes, from, Math.min(count, from + PACKET_BYTES));
                    long leftNanos = rate.reserve(packet.length);
                    receiver.execute(() -> deliver(packet, leftNanos + delayNanos, to));
                    // Reading a little ahead keeps a late wake-up from idling the line.
                    TimeUnit.NANOSECONDS.sleep(leftNanos - delayNanos - System.nanoTime());
                }
            }
        }

        private void deliver(byte[] packet, long arrivalNanos, OutputStream to) {
            try {
                TimeUnit.NANOSECONDS.sleep(arrivalNanos - System.nanoTime());
                to.write(packet);
            } catch (IOException | InterruptedException _) {
                link.close();
            }
        }

        @Override
        public void end() throws InterruptedException {
            receiver.shutdown();
            receiver.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
