// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

/**
 * Applies backpressure to a publishing client. If it lasts, the client is sent the reason
 * (RabbitMQ's connection.blocked). Clients that only consume are not affected. Confined to the
 * connection's event loop.
 */
public final class PublishGate {
    private static final String LOW_ON_MEMORY = "low on memory";
    private static final String LOW_ON_DISK = "low on disk";
    private static final String OVER_QUOTA = "over the publish quota of the virtual host";

    /** The delay before connection.blocked is sent, so that short bursts are not reported. */
    private static final int PATIENCE_SECONDS = 2;

    private final AmqpConnection connection;
    private boolean published;
    private boolean full;
    private boolean reserving;
    private boolean lowOnDisk;
    private boolean overQuota;
    private int secondsOverQuota;
    private int secondsFull;

    PublishGate(AmqpConnection connection) {
        this.connection = connection;
    }

    /** Records that the client published a message in the current read. */
    public void published() {
        published = true;
    }

    /** Applies backpressure, if needed, after a read has been processed. */
    public void readEnded() {
        if (!connection.isOpen()) {
            return;
        }
        if (!full && !connection.publisher().publishable()) {
            full = true;
            secondsFull = 0;
            connection.holdPublishers();
        }
        if (published && connection.loop().isLowOnDisk()) {
            waitForDisk();
        }
        published = false;
    }

    void waitForDisk() {
        lowOnDisk = true;
        connection.holdPublishers();
        connection.reportBlocked(LOW_ON_DISK);
    }

    /** Pauses reading until the tenant's publish rate has covered the client's messages. */
    void waitForQuota() {
        overQuota = true;
        secondsOverQuota = 0;
        connection.holdPublishers();
    }

    void quotaAvailable() {
        overQuota = false;
        open();
    }

    /** Called when the publisher accepts messages again. */
    public void publishable() {
        full = false;
        open();
    }

    /** Pauses reading until there is memory for the message that is being received. */
    void waitForMemory() {
        secondsFull = full ? secondsFull : 0;
        reserving = true;
        connection.pause(AmqpConnection.RESERVING);
    }

    void memoryGranted() {
        reserving = false;
        open();
        connection.unpause(AmqpConnection.RESERVING);
    }

    /** Called when there is enough free disk space again. */
    void enoughDisk() {
        lowOnDisk = false;
        connection.memory().enoughDisk();
        open();
    }

    /** Called once a second, to report a lasting pause to the client. */
    void tick() {
        if ((full || reserving) && ++secondsFull == PATIENCE_SECONDS) {
            connection.reportBlocked(LOW_ON_MEMORY);
        }
        if (overQuota && ++secondsOverQuota == PATIENCE_SECONDS) {
            connection.reportBlocked(OVER_QUOTA);
        }
    }

    private void open() {
        if (full || reserving || lowOnDisk || overQuota) {
            return;
        }
        connection.releasePublishers();
    }
}
