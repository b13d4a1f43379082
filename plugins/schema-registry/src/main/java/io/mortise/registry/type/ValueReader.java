// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Reads the bytes after a schema id, and throws an {@link IllegalArgumentException} if they are not
 * a value of its schema. Thread-safe.
 */
public interface ValueReader {
    /** The steps that a check may take for each byte, beyond a fixed number. */
    int STEPS_PER_BYTE = 16;

    byte[] toJson(ByteBuffer value);

    /**
     * Checks a value.
     *
     * @param steps receives the number of keywords or values that were visited, also on a mismatch
     */
    void check(ByteBuffer value, LongConsumer steps);
}
