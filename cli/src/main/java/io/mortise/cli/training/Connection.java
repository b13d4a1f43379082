// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A blocking connection to a listener on loopback. */
final class Connection implements Closeable {
    /** The timeout is long because a background training run has the lowest CPU priority. */
    static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final DataInputStream in;

    Connection(int port) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    }

    void send(Bytes packet) throws IOException {
        socket.getOutputStream().write(packet.toArray());
    }

    int readByte() throws IOException {
        return in.readUnsignedByte();
    }

    ByteBuffer read(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /** Fails the training run if a value in the broker's response is not the expected one. */
    static void expect(String what, long expected, long found) throws IOException {
        if (found != expected) {
            throw new IOException(what + " is " + found + ", expected " + expected);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
