// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.protocol.WarmUpClient;
import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/** Connects clients of this process to listeners, which need not have a port. Thread-safe. */
public final class InProcessDialer implements WarmUpClient.Dialer, AutoCloseable {
    private final Listeners listeners;
    private final List<ByteChannel> connections = new ArrayList<>();
    private boolean closed;

    public InProcessDialer(Listeners listeners) {
        this.listeners = listeners;
    }

    @Override
    public synchronized ByteChannel connect(String listener) throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        Claim claim = listeners.newestClaim(listener);
        if (claim == null) {
            throw new ConnectException("no plugin serves the listener '" + listener + "'");
        }
        var channel = new InProcessChannel();
        claim.take(channel, new Entrance(null, null));
        if (!channel.isOpen()) {
            throw new ConnectException("listener '" + listener + "' refused the connection");
        }
        ByteChannel client = channel.clientEnd();
        connections.add(client);
        return client;
    }

    @Override
    public Clock clock() {
        return listeners.clock();
    }

    /** Closes all connections without waiting for them, and refuses new ones. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (ByteChannel connection : connections) {
            connection.close();
        }
        connections.clear();
    }
}
