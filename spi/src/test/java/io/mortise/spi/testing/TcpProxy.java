// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.net.ServerSocketFactory;

/**
 * A TCP proxy on loopback. A {@link Handler} chooses the server of each connection, and the {@link
 * Filter}s that delay, change or drop its bytes. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {
    private static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int BACKLOG = 200;

    /** Serves one connection on a thread of its own. */
    public interface Handler {
        /** The link is closed when this method ends, and closing it interrupts the method. */
        void serve(Link link) throws IOException, InterruptedException;
    }

    /** Passes on the bytes of one direction of a connection. It may block. */
    public interface Filter {
        Filter UNCHANGED = (bytes, count, to) -> to.write(bytes, 0, count);

        /** Takes the result of one read. The array is reused afterwards. */
        void write(byte[] bytes, int count, OutputStream to)
                throws IOException, InterruptedException;

        /** Called when the sender has closed its connection, before the link is closed. */
        default void end() throws InterruptedException {}
    }

    private final ServerSocketFactory factory;
    private final int port;
    private final Handler handler;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();

    /** Guarded by this. */
    private ServerSocket listener;

    /** Listens on a free port. */
    public TcpProxy(Handler handler) throws IOException {
        this(ServerSocketFactory.getDefault(), FreePorts.next(), handler);
    }

    /** Listens on the given port. A factory of TLS sockets makes the proxy terminate TLS. */
    public TcpProxy(ServerSocketFactory factory, int port, Handler handler) throws IOException {
        this.factory = factory;
        this.port = port;
        this.handler = handler;
        this.listener = listen();
    }

    /** Returns a handler that forwards all bytes unchanged to a port of loopback. */
    public static Handler to(int serverPort) {
        return link -> link.connect(serverPort).forward(Filter.UNCHANGED, Filter.UNCHANGED);
    }

    public int port() {
        return port;
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(HOST, port);
    }

    /** Returns the open connections. */
    public List<Link> links() {
        return List.copyOf(links);
    }

    /** Closes the open connections, and keeps accepting new ones. */
    public void disconnect() {
        links.forEach(Link::close);
    }

    /** Accepts connections again after {@link #close}, on the same port. */
    public synchronized void reopen() throws IOException {
        listener = listen();
    }

    /** Closes the open connections, and refuses new ones. */
    @Override
    public synchronized void close() throws IOException {
        listener.close();
        disconnect();
    }

    private ServerSocket listen() throws IOException {
        ServerSocket opened = factory.createServerSocket();
        opened.setReuseAddress(true);
        opened.bind(address(), BACKLOG);
        Thread.ofPlatform().daemon().name("tcp-proxy-" + port).start(() -> accept(opened));
        return opened;
    }

    private void accept(ServerSocket from) {
        while (!from.isClosed()) {
            try {
                var link = new Link(from.accept());
                links.add(link);
                link.start(handler);
                if (from.isClosed()) {
                    link.close();
                }
            } catch (IOException _) {
                // The proxy has been closed, or the client has given up.
            }
        }
    }

    /** The connection of a client, and the corresponding one to a server. */
    public final class Link {
        private final Socket client;
        private final List<Thread> threads = new CopyOnWriteArrayList<>();
        private volatile Socket server = new Socket();
        private volatile boolean closed;
        private volatile boolean closedByServer;

        private Link(Socket client) {
            this.client = client;
        }

        /** Connects to a port of loopback. After a failure, another server can be tried. */
        public Link connect(int serverPort) throws IOException {
            return connect(new InetSocketAddress(HOST, serverPort), 0);
        }

        /**
         * Connects to a server.
         *
         * @param receiveBufferBytes limits what the server can send while its replies are held
         *     back; 0 keeps the system's default
         */
        public Link connect(InetSocketAddress address, int receiveBufferBytes) throws IOException {
            server = new Socket();
            if (receiveBufferBytes > 0) {
                server.setReceiveBufferSize(receiveBufferBytes);
            }
            closedByServer = false;
            try {
                server.connect(address);
            } catch (IOException e) {
                closedByServer = true;
                throw e;
            }
            return this;
        }

        /** Forwards both directions until one side closes its connection. */
        public void forward(Filter requests, Filter replies)
                throws IOException, InterruptedException {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            spawn(() -> forwardRequests(requests));
            copy(server, client, replies);
            closedByServer = !closed;
        }

        private void forwardRequests(Filter requests) {
            try {
                copy(client, server, requests);
                close();
            } catch (IOException | InterruptedException _) {
                // The other thread forwards the server's last bytes, and closes the link.
            }
        }

        private static void copy(Socket from, Socket to, Filter filter)
                throws IOException, InterruptedException {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count; (count = read(from, buffer)) >= 0; ) {
                filter.write(buffer, count, to.getOutputStream());
            }
            filter.end();
        }

        /** Returns -1 if the connection was closed or reset. */
        private static int read(Socket from, byte[] buffer) {
            try {
                return from.getInputStream().read(buffer);
            } catch (IOException _) {
                return -1;
            }
        }

        /** Returns the stream to the client, for bytes that no server has sent. */
        public OutputStream toClient() throws IOException {
            return client.getOutputStream();
        }

        /** Runs a further handler on this link. */
        public void start(Handler work) {
            spawn(
                    () -> {
                        try {
                            work.serve(this);
                        } catch (IOException | InterruptedException _) {
                            // Both sides learn of the failure from their closed connections.
                        } finally {
                            close();
                        }
                    });
        }

        private void spawn(Runnable work) {
            Thread thread = Thread.ofPlatform().daemon().name("tcp-proxy-link-" + port).start(work);
            threads.add(thread);
            if (closed) {
                thread.interrupt();
            }
        }

        public boolean isClosed() {
            return closed;
        }

        /** Returns true if the server has refused the connection, or has closed it first. */
        public boolean isClosedByServer() {
            return closedByServer;
        }

        public void close() {
            closed = true;
            links.remove(this);
            try (client;
                    Socket _ = server) {
                threads.forEach(Thread::interrupt);
            } catch (IOException _) {
                // A TLS socket fails if its peer is gone, and is closed nevertheless.
            }
        }
    }
}
