// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.method.ConnectionBlocked;
import io.mortise.protocol.amqp.codec.method.ConnectionUnblocked;

/**
 * Whether a client may publish: if not, its connection is not read, and if that lasts it is told
 * why (RabbitMQ's connection.blocked). Who only consumes is left alone. On the connection's loop.
 */
public final class PublishGate {
    private static final String CAPABILITY = "connection.blocked";
    private static final String LOW_ON_MEMORY = "low on memory";
    private static final String LOW_ON_DISK = "low on disk";

    /** A burst fills the broker's memory for a moment now and then: that is not worth a word. */
    private static final int PATIENCE_SECONDS = 2;

    private final ClientConnection connection;
    private boolean published;
    private boolean full;
    private boolean reserving;
    private boolean lowOnDisk;
    private boolean told;
    private int secondsFull;

    PublishGate(ClientConnection connection) {
        this.connection = connection;
    }

    /** A message came. */
    public void published() {
        published = true;
    }

    /** What came in one go has been looked at. */
    public void readEnded() {
        if (!connection.isOpen()) {
            return;
        }
        if (!full && !connection.publisher().publishable()) {
            full = true;
            secondsFull = 0;
            connection.pause(ClientConnection.PUBLISHING);
        }
        if (published && connection.loop().isLowOnDisk()) {
            waitForDisk();
        }
        published = false;
    }

    void waitForDisk() {
        lowOnDisk = true;
        connection.pause(ClientConnection.PUBLISHING);
        tell(LOW_ON_DISK);
    }

    /** The broker's memory has room again. */
    public void publishable() {
        full = false;
        open();
    }

    /** No frame is read until there is memory for the message that has begun. */
    void waitForMemory() {
        secondsFull = full ? secondsFull : 0;
        reserving = true;
        connection.pause(ClientConnection.RESERVING);
    }

    void memoryGranted() {
        reserving = false;
        open();
        connection.unpause(ClientConnection.RESERVING);
    }

    /** The disk has room again. */
    void enoughDisk() {
        lowOnDisk = false;
        connection.memory().enoughDisk();
        open();
    }

    /** A second went by. */
    void tick() {
        if ((full || reserving) && ++secondsFull == PATIENCE_SECONDS) {
            tell(LOW_ON_MEMORY);
        }
    }

    private void open() {
        if (full || reserving || lowOnDisk) {
            return;
        }
        if (told && connection.isOpen()) {
            connection.frames().method(0, new ConnectionUnblocked());
        }
        told = false;
        connection.unpause(ClientConnection.PUBLISHING);
    }

    private void tell(String why) {
        if (!told && connection.isOpen() && connection.isCapableOf(CAPABILITY)) {
            told = true;
            connection.frames().method(0, new ConnectionBlocked(why));
        }
    }
}
