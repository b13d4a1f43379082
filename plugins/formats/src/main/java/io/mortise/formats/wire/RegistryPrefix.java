// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats.wire;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.nio.ByteBuffer;

/**
 * The prefix that clients of Confluent's schema registry write before a value: a zero byte and a
 * four-byte schema ID. No registry is contacted. The setting {@code schema.id} declares that all
 * records have the configured schema under that ID.
 */
public final class RegistryPrefix {
    private static final int SIZE = 5;
    private static final String SETTING = "schema.id";

    private final long id;

    private RegistryPrefix(long id) {
        this.id = id;
    }

    /** Returns the declaration of the {@code schema.id} setting. */
    public static Setting setting() {
        return Setting.integer(
                        SETTING,
                        "ID of the schema in a Confluent schema registry; records are"
                                + " prefixed with it")
                .between(0, Integer.MAX_VALUE);
    }

    public static RegistryPrefix of(Settings settings) {
        return new RegistryPrefix(settings.has(SETTING) ? settings.integer(SETTING) : -1);
    }

    /** Returns true if records have the prefix. */
    public boolean expected() {
        return id >= 0;
    }

    /**
     * Returns the bytes after the prefix, or all bytes if no prefix is expected.
     *
     * @throws IllegalArgumentException if the prefix is missing or has another schema ID
     */
    public ByteBuffer stripPrefix(byte[] bytes) {
        if (!expected()) {
            return ByteBuffer.wrap(bytes);
        }
        if (bytes.length < SIZE || bytes[0] != 0) {
            throw new IllegalArgumentException(
                    "the value does not begin with a schema ID, although schema.id is set");
        }
        int found = ByteBuffer.wrap(bytes).getInt(1);
        if (found != id) {
            throw new IllegalArgumentException(
                    "the value has schema ID " + found + ", but schema.id is " + id);
        }
        return ByteBuffer.wrap(bytes, SIZE, bytes.length - SIZE);
    }

    /** Returns the prefix, or an empty array if none is configured. */
    public byte[] bytes() {
        return expected() ? ByteBuffer.allocate(SIZE).putInt(1, (int) id).array() : new byte[0];
    }

    /** Returns a hint for an error message if undecodable bytes seem to have a prefix, or "". */
    public String hint(byte[] bytes) {
        return !expected() && bytes.length > SIZE && bytes[0] == 0
                ? "; the value seems to begin with the Confluent schema registry ID "
                        + ByteBuffer.wrap(bytes).getInt(1)
                        + ": if so, set schema.id to it, or use registry.url"
                : "";
    }
}
