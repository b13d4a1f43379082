// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;

/** A client of a protocol that consists of lines, like {@code nc}. */
final class LineClient implements AutoCloseable {
    static final String CLOSED = "(closed)";

    private final Socket socket;
    private final BufferedReader input;

    LineClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        input = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    /** Sends one or more lines, and returns the next line from the broker. */
    String say(String lines) {
        try {
            socket.getOutputStream().write((lines + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return next();
    }

    /** Returns the next line from the broker, or {@link #CLOSED}. */
    String next() {
        try {
            String line = input.readLine();
            return line == null ? CLOSED : line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
