// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.codec.EncodingCodes;

/**
 * Finds the ends of encoded values from their format codes alone (AMQP 1.0, 1.2), and limits their
 * nesting. ProtonJ2's own limit does not cover descriptors, a chain of which overflows its stack.
 */
final class EncodingScanner {
    static final int MAX_DEPTH = 32;

    private static final int FIRST_FIXED = 0x4;
    private static final int FIRST_VARIABLE = 0xA;
    private static final int FIRST_COMPOUND = 0xC;
    private static final int FIRST_ARRAY = 0xE;

    private final ProtonBuffer in;
    private final boolean deep;
    private int offset;

    private EncodingScanner(ProtonBuffer in, int offset, boolean deep) {
        this.in = in;
        this.offset = offset;
        this.deep = deep;
    }

    /** Checks the value at an offset with all its elements. */
    static void check(ProtonBuffer in, int offset) {
        new EncodingScanner(in, offset, true).value(0);
    }

    /** Returns the offset after a value, without examining its elements. */
    static int end(ProtonBuffer in, int offset) {
        var scanner = new EncodingScanner(in, offset, false);
        scanner.value(0);
        return scanner.offset;
    }

    private void value(int depth) {
        content(constructor(depth), depth);
    }

    /** Skips a constructor, and returns the subcategory of its format code. */
    private int constructor(int depth) {
        if (depth > MAX_DEPTH) {
            throw new DecodeException("values are nested deeper than " + MAX_DEPTH);
        }
        int code = (int) number(1);
        if (code != EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            return code >> 4;
        }
        value(depth + 1);
        return constructor(depth + 1);
    }

    private void content(int category, int depth) {
        if (category < FIRST_FIXED) {
            throw new DecodeException("unknown format code");
        }
        if (category < FIRST_VARIABLE) {
            offset = after((1 << (category - FIRST_FIXED)) / 2);
            return;
        }
        int width = category % 2 == 0 ? 1 : Integer.BYTES;
        int end = after(number(width));
        if (deep && category >= FIRST_COMPOUND) {
            elements(category >= FIRST_ARRAY, number(width), end, depth + 1);
        }
        offset = end;
    }

    private void elements(boolean array, long count, int end, int depth) {
        if (count > end - offset) {
            throw new DecodeException("a compound value has more elements than bytes");
        }
        int category = array ? constructor(depth) : 0;
        for (long i = 0; i < count; i++) {
            content(array ? category : constructor(depth), depth);
        }
        if (offset != end) {
            throw new DecodeException("the size of a compound value does not match its elements");
        }
    }

    private long number(int width) {
        int start = offset;
        offset = after(width);
        return width == 1
                ? Byte.toUnsignedLong(in.getByte(start))
                : Integer.toUnsignedLong(in.getInt(start));
    }

    private int after(long bytes) {
        if (bytes > in.getWriteOffset() - offset) {
            throw new DecodeException("a value is truncated");
        }
        return offset + (int) bytes;
    }
}
