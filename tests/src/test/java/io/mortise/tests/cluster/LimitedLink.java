// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on loopback. Its connections share one rate in each direction, like those of a
 * network link.
 */
final class LimitedLink implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final AtomicLong bytes = new AtomicLong();
    private final int target;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    LimitedLink(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Returns the bytes that have passed in both directions. */
    long bytes() {
        return bytes.get();
    }

    void limit(long rate) {
        bytesPerSecond = rate;
    }

    private void accept() {
        var sending = new AtomicLong(System.nanoTime());
        var receiving = new AtomicLong(System.nanoTime());
        try {
            while (true) {
                Socket client = server.accept();
                var upstream = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.startVirtualThread(() -> copy(client, upstream, sending));
                Thread.startVirtualThread(() -> copy(upstream, client, receiving));
            }
        } catch (IOException _) {
            // The link or its target has been closed.
        }
    }

    private void copy(Socket from, Socket to, AtomicLong freeNanos) {
        byte[] buffer = new byte[64 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                long now = System.nanoTime();
                long cost = TimeUnit.SECONDS.toNanos(read) / bytesPerSecond;
                LockSupport.parkNanos(freeNanos.getAndUpdate(it -> Math.max(it, now) + cost) - now);
                to.getOutputStream().write(buffer, 0, read);
                bytes.addAndGet(read);
            }
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
