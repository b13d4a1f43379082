// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.mortise.spi.testing.TcpProxy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards the connections of clients to a loopback port. It can split or truncate their requests,
 * and stop reading the broker's output. Thread-safe.
 */
final class LoopbackProxy implements AutoCloseable {
    private static final int RECEIVE_BUFFER_BYTES = 64 * 1024;

    /** Long enough for the broker to read most split bytes one at a time. */
    private static final long PAUSE_NANOS = 200_000;

    private final List<Link> links = new CopyOnWriteArrayList<>();
    private final TcpProxy proxy;
    private volatile boolean splitting;

    LoopbackProxy(int targetPort) throws IOException {
        var target = new InetSocketAddress("127.0.0.1", targetPort);
        proxy =
                new TcpProxy(
                        connection -> {
                            var link = new Link(connection);
                            links.add(link);
                            connection
                                    .connect(target, RECEIVE_BUFFER_BYTES)
                                    .forward(link::writeRequest, link::writeOutput);
                        });
    }

    InetSocketAddress address() {
        return proxy.address();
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

    /** Closes all connections, and stops splitting. */
    void reset() {
        splitting = false;
        proxy.disconnect();
        links.clear();
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }

    /** The connection of a client, and the corresponding one to the broker. */
    final class Link {
        private final TcpProxy.Link connection;
        private volatile boolean stalled;
        private volatile boolean truncating;

        private Link(TcpProxy.Link connection) {
            this.connection = connection;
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
            return connection.isClosed();
        }

        boolean isClosedByBroker() {
            return connection.isClosedByServer();
        }

        private void writeRequest(byte[] bytes, int count, OutputStream broker) throws IOException {
            if (truncating) {
                broker.write(bytes, 0, count / 2);
                connection.close();
                return;
            }
            int sent = 0;
            while (splitting && sent < count) {
                broker.write(bytes[sent++]);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            broker.write(bytes, sent, count - sent);
        }

        private void writeOutput(byte[] bytes, int count, OutputStream client) throws IOException {
            while (stalled && !isClosed()) {
                LockSupport.parkNanos(50 * PAUSE_NANOS);
            }
            client.write(bytes, 0, count);
        }
    }
}
