// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Posts bodies one after the other, each until it is taken, as senders of webhooks do. */
final class Sender implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;

    private final HttpClient client = HttpClient.newHttpClient();
    private final LinkedBlockingQueue<String> bodies = new LinkedBlockingQueue<>();
    private final int port;
    private final Thread thread;
    private volatile boolean paused;
    private @Nullable ServerSocket other;

    Sender() throws IOException {
        port = FreePorts.next();
        thread = Thread.ofVirtual().start(this::run);
    }

    int port() {
        return port;
    }

    /** Returns at once. */
    void send(String body) {
        bodies.add(body);
    }

    /** Sends nothing, and has somebody else listen on the port if nobody does. */
    void away() {
        paused = true;
        try {
            other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        } catch (IOException taken) {
            other = null;
        }
    }

    void back() throws IOException {
        if (other != null) {
            other.close();
        }
        paused = false;
    }

    private void run() {
        try {
            while (true) {
                String body = bodies.take();
                while (paused || !taken(body)) {
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean taken(String body) throws InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                        .header("Content-Type", "application/x-ndjson")
                        .POST(BodyPublishers.ofString(body))
                        .build();
        try {
            return client.send(request, BodyHandlers.discarding()).statusCode() == 204;
        } catch (IOException away) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
        client.shutdownNow();
    }
}
