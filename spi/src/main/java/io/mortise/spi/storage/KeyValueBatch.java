// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Changes to a {@link KeyValueSpace} that are applied atomically, in the order in which they were
 * added. Keys and values are copied when they are added. Not thread-safe.
 */
public final class KeyValueBatch {
    /** One change in a batch. Its arrays must not be modified. */
    public sealed interface Change {}

    /** Sets the value of a key. */
    public record Put(byte[] key, byte[] value) implements Change {}

    /** Deletes a key if it exists. */
    public record Delete(byte[] key) implements Change {}

    /**
     * Deletes all keys in a range.
     *
     * @param from the lower bound, inclusive; may be empty
     * @param to the upper bound, exclusive, or null for no bound
     */
    public record DeleteRange(byte[] from, byte @Nullable [] to) implements Change {}

    private final List<Change> changes = new ArrayList<>();

    /** Adds a change that sets the value of a key, replacing any existing value. */
    public KeyValueBatch put(byte[] key, byte[] value) {
        changes.add(new Put(checked(key), value.clone()));
        return this;
    }

    /** Adds a change that deletes a key. */
    public KeyValueBatch delete(byte[] key) {
        changes.add(new Delete(checked(key)));
        return this;
    }

    /**
     * Adds a change that deletes all keys in a range.
     *
     * @param from the lower bound, inclusive, or an empty array to start at the first key
     * @param to the upper bound, exclusive, or null for no bound
     * @throws IllegalArgumentException if {@code to} sorts before {@code from}
     */
    public KeyValueBatch deleteRange(byte[] from, byte @Nullable [] to) {
        if (to != null && Arrays.compareUnsigned(from, to) > 0) {
            throw new IllegalArgumentException("a range of keys must not end before it begins");
        }
        changes.add(new DeleteRange(from.clone(), to == null ? null : to.clone()));
        return this;
    }

    private static byte[] checked(byte[] key) {
        if (key.length == 0) {
            throw new IllegalArgumentException("a key must not be empty");
        }
        return key.clone();
    }

    /** Returns the changes in the order in which they were added. */
    public List<Change> changes() {
        return List.copyOf(changes);
    }
}
