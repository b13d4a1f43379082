// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.nats;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Speaks the NATS protocol on a socket. In its texts, {@code |} and {@code ~} are line breaks. */
public final class WireClient implements AutoCloseable {
    static final String CLOSED = "closed";

    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream input;

    WireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.input = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects, and reads the greeting. */
    public static WireClient greeted(int port) throws IOException {
        var client = new WireClient(new Socket(InetAddress.getLoopbackAddress(), port));
        String greeting = client.next();
        if (!greeting.startsWith("INFO {")) {
            client.close();
            throw new IOException("no greeting: " + greeting);
        }
        return client;
    }

    void send(String lines) throws IOException {
        socket.getOutputStream()
                .write((lines + "|").replace('~', '|').replace("|", "\r\n").getBytes(UTF_8));
    }

    /** Sends lines and a PING, and returns all that arrives before its PONG or up to the close. */
    public List<String> flush(String lines) throws IOException {
        send(lines + "|PING");
        List<String> answers = new ArrayList<>();
        for (String next = next(); !next.equals("PONG"); next = next()) {
            answers.add(next);
            if (next.equals(CLOSED)) {
                break;
            }
        }
        return answers;
    }

    /** Returns true if input arrives within a time, or the connection closes. */
    boolean awaitInput(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        try {
            input.mark(1);
            var _ = input.read();
            input.reset();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } finally {
            socket.setSoTimeout(TIMEOUT_MILLIS);
        }
    }

    /**
     * Returns the next line other than PING, with its message if it has one, or {@link #CLOSED}.
     */
    String next() throws IOException {
        String line = line();
        while (line.equals("PING")) {
            line = line();
        }
        if (line.startsWith("MSG ") || line.startsWith("HMSG ")) {
            byte[] body =
                    input.readNBytes(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
            return line().isEmpty()
                    ? line + "~" + new String(body, UTF_8).replace("\r\n", "~")
                    : CLOSED;
        }
        return line;
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        try {
            for (int next = input.read(); next >= 0; next = input.read()) {
                if (next == '\n') {
                    return line.toString(UTF_8).stripTrailing();
                }
                line.write(next);
            }
            return CLOSED;
        } catch (SocketException _) {
            return CLOSED;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
