// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.spi.Registration;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the transfers of a session within the client's incoming window, which counts frames (AMQP
 * 1.0, 2.5.6).
 */
final class OutgoingWindow {
    private final Amqp10Connection connection;
    private final int channel;
    private long frames;
    private int nextTransferId;
    private @Nullable Remainder remainder;

    /** The part of a message for which the window had no room. */
    private record Remainder(Transfer transfer, ByteBuf bytes, Registration memory) {}

    OutgoingWindow(Amqp10Connection connection, int channel, long frames) {
        this.connection = connection;
        this.channel = channel;
        this.frames = frames;
    }

    /**
     * Returns the part of a grant that the transfers in flight have left.
     *
     * @param sent the sender's serial number, which wraps around
     * @param seen the receiver's serial number at the time of the grant
     */
    static long remaining(long granted, int sent, long seen) {
        return Math.max(0, granted - Math.max(0, sent - (int) seen));
    }

    long nextTransferId() {
        return Integer.toUnsignedLong(nextTransferId);
    }

    /** Returns true if a new message can be begun. */
    boolean isOpen() {
        return frames > 0;
    }

    boolean hasRemainder() {
        return remainder != null;
    }

    /**
     * Sends a message, or as much of it as the open window allows.
     *
     * @param message taken
     */
    void send(Transfer transfer, ByteBuf message) {
        write(transfer, message);
        if (message.isReadable()) {
            remainder =
                    new Remainder(
                            transfer,
                            message,
                            connection.memory().chargeDelivery(message.capacity()));
        } else {
            message.release();
        }
    }

    void onFlow(Flow flow) {
        frames =
                remaining(
                        flow.getIncomingWindow(),
                        nextTransferId,
                        flow.hasNextIncomingId() ? flow.getNextIncomingId() : 0);
        Remainder rest = remainder;
        if (rest != null) {
            write(rest.transfer(), rest.bytes());
            if (!rest.bytes().isReadable()) {
                remainder = null;
                rest.bytes().release();
                connection.outbox().whenSent(rest.memory()::close);
            }
        }
    }

    private void write(Transfer transfer, ByteBuf message) {
        while (frames > 0 && message.isReadable()) {
            frames--;
            nextTransferId++;
            connection.frames().transfer(channel, transfer, message);
        }
    }

    /** Discards the unfinished message of a link, and returns true if it had one. */
    boolean discard(int handle) {
        Remainder rest = remainder;
        if (rest == null || rest.transfer().getHandle() != handle) {
            return false;
        }
        remainder = null;
        rest.bytes().release();
        rest.memory().close();
        return true;
    }
}
