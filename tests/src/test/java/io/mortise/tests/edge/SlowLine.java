// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.edge;

import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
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
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 50, HOST);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Direction up = new Direction();
    private final Direction down = new Direction();
    private final List<Integer> serverPorts;
    private final int bytesPerSecond;
    private final Duration delay;
    private volatile State state = State.UP;

    /** Bytes on their way. An empty packet ends the connection. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Packet(byte[] bytes, long arrivalNanos) {}

    private final class Direction {
        private long freeNanos = System.nanoTime();
        private long bytes;

        /** Returns the time at which a packet has left. */
        synchronized long reserve(int count) {
            bytes += count;
            freeNanos =
                    Math.max(freeNanos, System.nanoTime())
                            + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
            return freeNanos;
        }

        synchronized long bytes() {
            return bytes;
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    SlowLine(List<Integer> serverPorts, int bytesPerSecond, Duration roundTrip) throws IOException {
        this.serverPorts = serverPorts;
        this.bytesPerSecond = bytesPerSecond;
        this.delay = roundTrip.dividedBy(2);
        spawn(
                () -> {
                    while (!listener.isClosed()) {
                        serve(listener.accept());
                    }
                });
    }

    int port() {
        return listener.getLocalPort();
    }

    long bytesUp() {
        return up.bytes();
    }

    void set(State next) throws IOException {
        state = next;
        if (next == State.CUT) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void serve(Socket client) throws IOException {
        for (int i = 0; i < serverPorts.size() && state != State.CUT; i++) {
            try {
                var server = new Socket(HOST, serverPorts.get(i));
                forward(client, server, up);
                forward(server, client, down);
                return;
            } catch (IOException refused) {
                // Try the next server.
            }
        }
        client.close();
    }

    private void forward(Socket from, Socket to, Direction direction) {
        sockets.add(from);
        BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
        spawn(() -> send(from, direction, packets));
        spawn(() -> deliver(packets, to));
    }

    private void send(Socket from, Direction direction, BlockingQueue<Packet> packets)
            throws IOException, InterruptedException {
        byte[] buffer = new byte[PACKET_BYTES];
        boolean silent = false;
        try {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                silent |= state == State.STALLED;
                if (!silent) {
                    long left = direction.reserve(count);
                    packets.add(new Packet(Arrays.copyOf(buffer, count), left + delay.toNanos()));
                    // Reading a little ahead keeps a late wake-up from idling the line.
                    TimeUnit.NANOSECONDS.sleep(left - delay.toNanos() - System.nanoTime());
                }
            }
        } finally {
            packets.add(new Packet(new byte[0], 0));
        }
    }

    private static void deliver(BlockingQueue<Packet> packets, Socket to)
            throws IOException, InterruptedException {
        try (to) {
            to.setTcpNoDelay(true);
            for (Packet packet; (packet = packets.take()).bytes().length > 0; ) {
                TimeUnit.NANOSECONDS.sleep(packet.arrivalNanos() - System.nanoTime());
                to.getOutputStream().write(packet.bytes());
            }
        }
    }

    private static void spawn(Work work) {
        Thread.startVirtualThread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException closed) {
                        // The other side learns it from its own socket.
                    }
                });
    }

    @Override
    public void close() throws IOException {
        listener.close();
        set(State.CUT);
    }
}
