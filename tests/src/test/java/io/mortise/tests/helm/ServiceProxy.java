// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;

/**
 * Stands in for kube-proxy: forwards the connections to a port of 127.0.0.1 to the endpoints in
 * turn.
 */
final class ServiceProxy implements AutoCloseable {
    private final ServerSocket server;

    ServiceProxy(int port, Supplier<List<InetSocketAddress>> endpoints) throws IOException {
        server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(() -> accept(endpoints));
    }

    private void accept(Supplier<List<InetSocketAddress>> endpoints) {
        try {
            for (int turn = 0; ; turn++) {
                Socket client = server.accept();
                List<InetSocketAddress> ready = endpoints.get();
                if (ready.isEmpty()) {
                    client.close();
                } else {
                    InetSocketAddress target = ready.get(turn % ready.size());
                    Thread.startVirtualThread(() -> forward(client, target));
                }
            }
        } catch (IOException _) {
            // The proxy was closed.
        }
    }

    private static void forward(Socket client, InetSocketAddress target) {
        try (client;
                var pod = new Socket(target.getAddress(), target.getPort())) {
            Thread.startVirtualThread(() -> copy(client, pod));
            copy(pod, client);
        } catch (IOException _) {
            // The pod does not listen, which the client sees as a closed connection.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
