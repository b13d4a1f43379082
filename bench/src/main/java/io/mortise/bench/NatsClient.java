// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/** A NATS client for load generators, which allocates nothing for a message that it receives. */
final class NatsClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream input;
    private final byte[] buffer = new byte[256 * 1024];
    private int position;
    private int limit;
    private int lineStart;
    private int payloadStart;

    NatsClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        input = socket.getInputStream();
        call("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}");
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(String lines) throws IOException {
        send((lines + "\r\n").getBytes(US_ASCII));
    }

    /** Sends a command, and waits until it has taken effect. */
    void call(String command) throws IOException {
        send(command + "\r\nPING");
        next();
    }

    /** Reads up to the next MSG or PONG. */
    void next() throws IOException {
        while (true) {
            if (!frame()) {
                fill();
            } else if (buffer[lineStart] == 'M' || buffer[lineStart + 1] == 'O') {
                return;
            } else if (buffer[lineStart] == 'P') {
                send("PONG");
            } else if (buffer[lineStart] != 'I') {
                throw new IOException("unexpected response: " + line());
            }
        }
    }

    private boolean frame() {
        int size = 0;
        for (int at = position; at < limit - 1; at++) {
            if (buffer[at] == '\r') {
                int end = at + 2 + (buffer[position] == 'M' ? size + 2 : 0);
                if (end > limit) {
                    return false;
                }
                lineStart = position;
                payloadStart = at + 2;
                position = end;
                return true;
            }
            size = buffer[at] == ' ' ? 0 : size * 10 + buffer[at] - '0';
        }
        return false;
    }

    private void fill() throws IOException {
        limit -= position;
        System.arraycopy(buffer, position, buffer, 0, limit);
        position = 0;
        int read = input.read(buffer, limit, buffer.length - limit);
        if (read < 0) {
            throw new EOFException("the server has closed the connection");
        }
        limit += read;
    }

    String line() {
        return new String(buffer, lineStart, payloadStart - lineStart, US_ASCII);
    }

    String payload() {
        return new String(buffer, payloadStart, position - payloadStart, US_ASCII);
    }

    byte[] payloadBytes() {
        return Arrays.copyOfRange(buffer, payloadStart, position - 2);
    }

    byte payloadByte(int index) {
        return buffer[payloadStart + index];
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
