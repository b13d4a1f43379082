// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.client;

import io.mortise.spi.protocol.WarmUpClient;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;

/** The blocking connection of a {@link WarmUpClient}. Not thread-safe. */
public final class ClientConnection implements Closeable {
    private final ByteChannel channel;
    private final DataInputStream in;

    /** Connects to a listener. */
    public ClientConnection(WarmUpClient.Dialer broker, String listener) throws IOException {
        channel = broker.connect(listener);
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
    }

    public void send(Packet packet) throws IOException {
        Channels.newOutputStream(channel).write(packet.toArray());
    }

    public int readByte() throws IOException {
        return in.readUnsignedByte();
    }

    public ByteBuffer read(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /** Throws if a value in the broker's response is not the expected one. */
    public static void expect(String what, long expected, long found) throws IOException {
        if (found != expected) {
            throw new IOException(what + " is " + found + ", expected " + expected);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
