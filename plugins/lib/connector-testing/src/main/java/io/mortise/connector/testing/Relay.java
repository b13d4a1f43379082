// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a server on loopback, either slowly or after terminating TLS. */
public final class Relay implements AutoCloseable {
    private final ServerSocket listener;
    private final int target;
    private final long nanosPerByte;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    Relay(ServerSocket listener, int target, long nanosPerByte) throws IOException {
        this.listener = listener;
        this.target = target;
        this.nanosPerByte = nanosPerByte;
        listener.bind(new InetSocketAddress("127.0.0.1", 0));
        Thread.ofVirtual().start(this::accept);
    }

    /** Starts a relay that limits the rate of each connection. */
    public static Relay slow(int target, int bytesPerSecond) throws IOException {
        return new Relay(new ServerSocket(), target, TimeUnit.SECONDS.toNanos(1) / bytesPerSecond);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                var server = new Socket("127.0.0.1", target);
                sockets.add(server);
                Thread.ofVirtual().start(() -> copy(client, server));
                Thread.ofVirtual().start(() -> copy(server, client));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            byte[] buffer = new byte[8_192];
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                TimeUnit.NANOSECONDS.sleep(count * nanosPerByte);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException | InterruptedException e) {
            // Both sockets are closed, which is how the peers learn of the failure.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
