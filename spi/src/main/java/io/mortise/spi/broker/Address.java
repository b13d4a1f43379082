// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The destination by which a message is routed. An address is UTF-8 text whose segments are
 * separated by {@code /}, and it contains neither wildcards nor NUL. The kernel maps an address to
 * a topic and a record key.
 *
 * <p>Instances are immutable, and equal if their bytes are equal.
 */
public final class Address {
    /** The maximum length in bytes, which is that of a UTF-8 string in MQTT 5.0, section 1.5.4. */
    public static final int MAX_BYTES = 65_535;

    private final byte[] bytes;
    private final int hash;

    private Address(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    /**
     * Creates an address from text.
     *
     * @throws IllegalArgumentException if {@link #fault} reports a problem
     */
    public static Address of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Creates an address that takes ownership of {@code utf8} without copying it. The caller must
     * have checked that the bytes are valid UTF-8.
     *
     * @throws IllegalArgumentException if {@link #fault} reports a problem
     */
    public static Address of(byte[] utf8) {
        String fault = fault(utf8);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        return new Address(utf8);
    }

    /**
     * Creates an address from a copy of {@code length} bytes at {@code index}. The caller must have
     * checked that the bytes are valid UTF-8.
     *
     * @throws IllegalArgumentException if {@link #fault} reports a problem
     */
    public static Address copy(ByteBuf source, int index, int length) {
        return of(ByteBufUtil.getBytes(source, index, length, true));
    }

    /**
     * Returns the reason why the bytes are not a valid address, or null if they are valid. The
     * UTF-8 encoding is not checked.
     */
    public static @org.jspecify.annotations.Nullable String fault(byte[] utf8) {
        if (utf8.length == 0 || utf8.length > MAX_BYTES) {
            return "an address must have 1 to " + MAX_BYTES + " bytes, not " + utf8.length;
        }
        for (byte b : utf8) {
            if (b == '+' || b == '#' || b == 0) {
                return "an address must not contain a wildcard or NUL";
            }
        }
        return null;
    }

    /** Returns the internal array of UTF-8 bytes, which the caller must not modify. */
    @SuppressWarnings("EI_EXPOSE_REP")
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Address that
                && hash == that.hash
                && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
