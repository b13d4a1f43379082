// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/**
 * A loopback server that fails every client. It answers HTTP with 401 and repeats the request's
 * target and headers in the body, as careless servers do. It disconnects other protocols.
 */
final class RefusingServer implements AutoCloseable {
    private static final Pattern HTTP = Pattern.compile("[A-Z]+ \\S+ HTTP/1");
    private static final int SILENCE_MILLIS = 300;
    private static final int MAX_REQUEST_BYTES = 1 << 20;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<String> bodies = new ConcurrentLinkedQueue<>();
    private volatile boolean reached;

    RefusingServer() throws IOException {
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    boolean wasReached() {
        return reached;
    }

    /** Returns the bodies of all HTTP requests so far. */
    String bodies() {
        return String.join("", bodies);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> refuse(client));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void refuse(Socket client) {
        try (client) {
            String request = readUntilSilence(client);
            if (HTTP.matcher(request).lookingAt()) {
                String[] parts = request.split("\r\n\r\n", 2);
                bodies.add(parts.length == 2 ? parts[1] : "");
                String text = shortened(parts[0]);
                String response =
                        "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(text.length(), text);
                client.getOutputStream().write(response.getBytes(ISO_8859_1));
            }
        } catch (IOException disconnected) {
            // The client has failed already.
        }
        reached = true;
    }

    /** Omits the usual headers, because clients quote only the start of a response. */
    private static String shortened(String head) {
        return head.replaceAll(
                "(?i)\r\n(host|connection|upgrade|http2|user-agent|accept|content)[^\r]*", "");
    }

    private static String readUntilSilence(Socket client) throws IOException {
        var request = new StringBuilder();
        byte[] buffer = new byte[8192];
        client.setSoTimeout(10 * SILENCE_MILLIS);
        try {
            for (int count;
                    request.length() < MAX_REQUEST_BYTES
                            && (count = client.getInputStream().read(buffer)) > 0; ) {
                request.append(new String(buffer, 0, count, ISO_8859_1));
                client.setSoTimeout(SILENCE_MILLIS);
            }
        } catch (SocketTimeoutException silence) {
            // The client waits for a response.
        }
        return request.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
