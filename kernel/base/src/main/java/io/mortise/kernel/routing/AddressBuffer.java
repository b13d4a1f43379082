// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * A reusable buffer that holds an address in the first {@link #length} bytes of {@link #bytes}. Not
 * thread-safe.
 */
public final class AddressBuffer {
    private static final byte[] CLIENT_EVENTS = TopicNames.CLIENT_EVENTS.getBytes(UTF_8);

    private byte[] bytes = new byte[256];
    private int length;

    /** The source of a record's key. */
    @FunctionalInterface
    public interface Key {
        /** Copies the whole key into an array. */
        void copyTo(byte[] target, int index);
    }

    /** Returns the backing array. A call to {@code set} may replace it, so do not retain it. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the length of the address in bytes. */
    public int length() {
        return length;
    }

    /**
     * Returns true if the first level of the address is {@linkplain AddressMapping#isReserved
     * reserved}.
     */
    public boolean isReserved() {
        return length > 0
                && bytes[0] == '$'
                && AddressMapping.isReserved(
                        new String(bytes, 0, AddressMapping.levelEnd(bytes, 0, length), UTF_8));
    }

    /** Returns true if the first level of the address is {@link TopicNames#CLIENT_EVENTS}. */
    public boolean isClientEvents() {
        int end = CLIENT_EVENTS.length;
        return length >= end
                && (length == end || bytes[end] == '/')
                && Arrays.equals(bytes, 0, end, CLIENT_EVENTS, 0, end);
    }

    /** Copies a whole array. */
    public void set(byte[] address) {
        set(address, 0, address.length);
    }

    /** Copies a part of an array. */
    public void set(byte[] address, int from, int size) {
        ensure(size);
        System.arraycopy(address, from, bytes, 0, size);
        length = size;
    }

    /**
     * Sets this buffer to the address of a record.
     *
     * @param topic the encoded topic name
     * @param catchAll whether the topic is the tenant's catch-all topic
     * @param keyLength the length of the key, or -1 for a null key
     * @return false if the key is not valid in an address; the address is then only the topic name,
     *     and the key becomes a property of the message
     */
    public boolean set(byte[] topic, boolean catchAll, Key key, int keyLength) {
        int prefix = catchAll ? 0 : topic.length + 1;
        if (keyLength < 0) {
            set(topic);
            return true;
        }
        int total = prefix + keyLength;
        if (total == 0 || total > AddressText.MAX_BYTES) {
            set(topic);
            return false;
        }
        ensure(total);
        key.copyTo(bytes, prefix);
        if (!AddressText.legalPart(bytes, prefix, keyLength)) {
            set(topic);
            return false;
        }
        if (!catchAll) {
            System.arraycopy(topic, 0, bytes, 0, topic.length);
            bytes[topic.length] = '/';
        }
        length = total;
        return true;
    }

    private void ensure(int size) {
        if (bytes.length < size) {
            bytes = Arrays.copyOf(bytes, Math.max(size, 2 * bytes.length));
        }
    }
}
