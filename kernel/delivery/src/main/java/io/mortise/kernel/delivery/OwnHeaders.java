// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.record.HeaderCursor;
import io.netty.buffer.ByteBuf;

/**
 * What the broker's own headers say of a record ({@link io.mortise.spi.record.HeaderNames}). Loaded
 * for one record after the other; not thread-safe.
 */
final class OwnHeaders {
    private static final long MILLIS_PER_SECOND = 1000;

    /** How many there are, those for other readers among them. */
    int count;

    int qos;
    boolean retained;
    boolean utf8;
    boolean refused;

    /** -1: for ever. */
    long lifetimeMillis;

    /** 0: at once. */
    long dueMillis;

    int priority;

    /** Where the publisher's client id is. */
    int originIndex;

    /** -1: there is none. */
    int originLength;

    /** Of a record that has none. */
    void clear() {
        count = 0;
        qos = 1;
        retained = false;
        utf8 = false;
        refused = false;
        lifetimeMillis = -1;
        dueMillis = 0;
        priority = 0;
        originLength = -1;
    }

    /** Whether the cursor is at one of them; true only of batches that the broker built. */
    static boolean is(HeaderCursor header) {
        int at = header.nameIndex();
        return header.nameLength() == 3
                && header.buffer().getByte(at) == 'm'
                && header.buffer().getByte(at + 1) == '.';
    }

    /** Reads those that are left of the cursor. */
    void load(HeaderCursor headers) {
        while (headers.next()) {
            if (is(headers)) {
                count++;
                load(headers, (char) headers.buffer().getByte(headers.nameIndex() + 2));
            }
        }
    }

    private void load(HeaderCursor header, char kind) {
        ByteBuf buffer = header.buffer();
        int at = header.valueIndex();
        int length = header.valueLength();
        switch (kind) {
            case 'q' -> qos = length == 1 ? buffer.getByte(at) & 3 : 1;
            case 'r' -> retained = true;
            case 'n' -> refused = true;
            case 'u' -> utf8 = true;
            case 'x' -> lifetimeMillis = lifetimeMillis(buffer, at, length);
            case 'd' -> dueMillis = length == Long.BYTES ? buffer.getLong(at) : 0;
            case 'p' -> priority = length == 1 ? buffer.getUnsignedByte(at) : 0;
            case 'o' -> {
                originIndex = at;
                originLength = length;
            }
            default -> {
                // meant for another reader
            }
        }
    }

    private static long lifetimeMillis(ByteBuf buffer, int at, int length) {
        return switch (length) {
            case Integer.BYTES -> MILLIS_PER_SECOND * buffer.getUnsignedInt(at);
            case Long.BYTES -> Math.max(-1, buffer.getLong(at));
            default -> -1;
        };
    }
}
