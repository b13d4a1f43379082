// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards the connections of clients to a loopback port. It can split or truncate their requests,
 * and stop reading the broker's output. Thread-safe.
 */
final class LoopbackProxy implements AutoCloseable {
    private static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final int BUFFER_BYTES = 64 * 1024;

    /** Long enough for the broker to read most split bytes one at a time. */
    private static final long PAUSE_NANOS = 200_000;

    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 50, HOST);
    private final InetSocketAddress target;
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private volatile boolean splitting;

    LoopbackProxy(int targetPort) throws IOException {
        target = new InetSocketAddress(HOST, targetPort);
        Thread.ofPlatform().daemon().name("protocol-tck-proxy").start(this::accept);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(HOST, listener.getLocalPort());
    }

    /** Sets whether the clients' bytes are forwarded one at a time. */
    void split(boolean value) {
        splitting = value;
    }

    /** Returns the number of connections so far, which is a mark for {@link #since}. */
    int mark() {
        return links.size();
    }

    /** Returns the connections that were accepted after the mark, including the closed ones. */
    List<Link> since(int mark) {
        return links.stream().skip(mark).toList();
    }

    private void accept() {
        try {
            while (true) {
                var link = new Link(listener.accept());
                links.add(link);
                Thread.ofPlatform().daemon().name("protocol-tck-requests").start(link::run);
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Closes all connections, and stops splitting. */
    void reset() {
        splitting = false;
        links.forEach(Link::close);
        links.clear();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        reset();
    }

    /** The connection of a client, and the corresponding one to the broker. */
    final class Link {
        private final Socket client;
        private final Socket broker = new Socket();
        private volatile boolean stalled;
        private volatile boolean truncating;
        private volatile boolean closed;
        private volatile boolean closedByBroker;

        private Link(Socket client) {
            this.client = client;
        }

        /** Sets whether the broker's output is left unread. */
        void stall(boolean value) {
            stalled = value;
        }

        /** Forwards only the first half of the client's next write, and then closes. */
        void truncate() {
            truncating = true;
        }

        boolean isClosed() {
            return closed;
        }

        boolean isClosedByBroker() {
            return closedByBroker;
        }

        private void run() {
            try {
                client.setTcpNoDelay(true);
                broker.setTcpNoDelay(true);
                broker.setReceiveBufferSize(BUFFER_BYTES);
                broker.connect(target);
            } catch (IOException refused) {
                closedByBroker = true;
                close();
                return;
            }
            Thread.ofPlatform().daemon().name("protocol-tck-output").start(this::forwardOutput);
            forwardRequests();
        }

        private void forwardRequests() {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                InputStream input = client.getInputStream();
                for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                    if (truncating) {
                        send(buffer, count / 2);
                        break;
                    }
                    if (!send(buffer, count)) {
                        return; // The other thread forwards the broker's last bytes, and closes.
                    }
                }
            } catch (IOException _) {
                // A reset by the client ends the link like an orderly close.
            }
            close();
        }

        /** Returns false if the connection to the broker is closed. */
        private boolean send(byte[] bytes, int count) {
            try {
                OutputStream output = broker.getOutputStream();
                int sent = 0;
                while (splitting && sent < count) {
                    output.write(bytes[sent++]);
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
                output.write(bytes, sent, count - sent);
                return true;
            } catch (IOException _) {
                return false;
            }
        }

        private void forwardOutput() {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                for (int count = read(buffer); count >= 0; count = read(buffer)) {
                    while (stalled && !closed) {
                        LockSupport.parkNanos(50 * PAUSE_NANOS);
                    }
                    client.getOutputStream().write(buffer, 0, count);
                }
                closedByBroker = !closed;
            } catch (IOException _) {
                // The client has disconnected.
            }
            close();
        }

        /** Reads from the broker, and returns -1 if the connection was closed or reset. */
        private int read(byte[] buffer) {
            try {
                return broker.getInputStream().read(buffer);
            } catch (IOException _) {
                return -1;
            }
        }

        private void close() {
            closed = true;
            try (client;
                    broker) {
                stalled = false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
