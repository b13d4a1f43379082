// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.session.IncomingMemory;
import io.mortise.protocol.amqp.v10.message.ReceivedMessage;
import io.mortise.spi.Registration;

import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A message that the client transfers in one or more frames, with its share of the memory budget.
 */
final class IncomingDelivery {

    /** The estimated heap of a parsed message, apart from its bytes. */
    private static final int PARSED_BYTES = 512;

    private final Amqp10Connection connection;
    private final int id;
    private final List<Registration> memory = new ArrayList<>(0);
    private long reservedBytes;
    private boolean settled;
    private @Nullable DeliveryState state;
    private byte[] bytes;
    private int start;
    private int end;

    /** Begins a delivery with the payload of its first frame, which is not copied. */
    IncomingDelivery(Amqp10Connection connection, Transfer first, byte[] frame, int payloadStart) {
        this.connection = connection;
        this.id = (int) first.getDeliveryId();
        this.settled = first.getSettled();
        this.state = first.getState();
        this.bytes = frame;
        this.start = payloadStart;
        this.end = frame.length;
    }

    int id() {
        return id;
    }

    /** Returns true if the client expects no outcome. */
    boolean isSettled() {
        return settled;
    }

    @Nullable DeliveryState state() {
        return state;
    }

    int size() {
        return end - start;
    }

    void append(Transfer transfer, byte[] frame, int payloadStart) {
        settled |= transfer.getSettled();
        state = transfer.hasState() ? transfer.getState() : state;
        int length = frame.length - payloadStart;
        if (end + length > bytes.length) {
            bytes = Arrays.copyOfRange(bytes, start, end + Math.max(length, size() / 2));
            end -= start;
            start = 0;
        }
        System.arraycopy(frame, payloadStart, bytes, end, length);
        end += length;
    }

    /**
     * Reserves memory for a message that outlives its frame. The size is not announced, so the
     * reservation grows with it. This may stop reading, and is called at most once per frame.
     *
     * @param otherBytes the size of further data that is kept with the message
     */
    void reserve(int otherBytes) {
        long missing = (long) bytes.length + PARSED_BYTES + otherBytes - reservedBytes;
        if (missing > 0) {
            var step = new IncomingMemory(connection.memory());
            step.begin(missing);
            memory.add(step.keep());
            reservedBytes += missing;
        }
    }

    ReceivedMessage parse() {
        return new ReceivedMessage(connection.services().codec(), bytes, start, end);
    }

    /** Reports that the memory will be released without further frames. */
    void published() {
        memory.forEach(IncomingMemory::published);
    }

    void releaseMemory() {
        memory.forEach(Registration::close);
        memory.clear();
    }
}
