// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Iterates over a record's headers without allocating. Indexes are absolute positions in {@link
 * #buffer()}, which is borrowed. Never throws on malformed input. Reusable, but not thread-safe.
 */
public final class HeaderCursor {
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private int position;
    private int end;
    private int remaining;
    private boolean malformed;
    private int nameIndex;
    private int nameLength;
    private int valueIndex;
    private int valueLength;

    /** Positions the cursor before the {@code count} headers from {@code from} to {@code to}. */
    public void reset(ByteBuf headers, int from, int to, int count) {
        this.buffer = headers;
        this.position = from;
        this.end = to;
        this.remaining = count;
        this.malformed = false;
    }

    /** Moves to the next header. Returns false at the end or on malformed input. */
    public boolean next() {
        if (malformed || remaining == 0) {
            return false;
        }
        remaining--;
        nameLength = readLength(0);
        nameIndex = position;
        position += Math.max(0, nameLength);
        valueLength = readLength(-1);
        valueIndex = position;
        position += Math.max(0, valueLength);
        return !malformed;
    }

    /** Returns true if the iteration stopped at a malformed header. */
    public boolean malformed() {
        return malformed;
    }

    /** Returns the borrowed buffer that the indexes refer to. */
    public ByteBuf buffer() {
        return buffer;
    }

    /** The index of the current header's name. */
    public int nameIndex() {
        return nameIndex;
    }

    /** The length of the current header's name in bytes. */
    public int nameLength() {
        return nameLength;
    }

    /** The index of the current header's value. */
    public int valueIndex() {
        return valueIndex;
    }

    /** The length of the current header's value in bytes, or -1 for a null value. */
    public int valueLength() {
        return valueLength;
    }

    /** Whether the current header has this name. */
    public boolean named(byte[] name) {
        if (nameLength != name.length) {
            return false;
        }
        for (int i = 0; i < name.length; i++) {
            if (buffer.getByte(nameIndex + i) != name[i]) {
                return false;
            }
        }
        return true;
    }

    private int readLength(int least) {
        int length = readInt();
        if (length < least || length > end - position) {
            malformed = true;
            return -1;
        }
        return length;
    }

    private int readInt() {
        int raw = 0;
        for (int shift = 0; shift < 35 && position < end; shift += 7) {
            byte next = buffer.getByte(position++);
            raw |= (next & 0x7F) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        malformed = true;
        return -1;
    }
}
