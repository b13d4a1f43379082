// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.BooleanSupplier;

/** Forwards one connection to a loopback port, and can stop reading the server's bytes. */
final class OneWayLink implements AutoCloseable {
    private final ServerSocket acceptor = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Socket server = new Socket();
    private volatile boolean readsReplies = true;

    OneWayLink(int serverPort) throws IOException {
        server.setReceiveBufferSize(4_096);
        server.connect(new InetSocketAddress(acceptor.getInetAddress(), serverPort));
        Thread.startVirtualThread(this::forward);
    }

    int port() {
        return acceptor.getLocalPort();
    }

    void dropReplies() {
        readsReplies = false;
    }

    private void forward() {
        try (Socket client = acceptor.accept()) {
            Thread.startVirtualThread(() -> copy(server, client, () -> readsReplies));
            copy(client, server, () -> true);
        } catch (IOException _) {
            // The link has been closed.
        }
    }

    private static void copy(Socket from, Socket to, BooleanSupplier continues) {
        var buffer = new byte[65_536];
        try {
            for (int length;
                    continues.getAsBoolean()
                            && (length = from.getInputStream().read(buffer)) > 0; ) {
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException _) {
            // One side has closed its connection.
        }
    }

    @Override
    public void close() throws IOException {
        try (acceptor) {
            server.close();
        }
    }
}
