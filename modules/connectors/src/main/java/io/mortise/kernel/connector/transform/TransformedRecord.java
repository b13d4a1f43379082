// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A mutable record that passes through the transforms. Its key and value are parsed on first use.
 */
public final class TransformedRecord {
    private String topic;
    private final int partition;
    private final long offset;
    private final long timestampMillis;
    private final Part key;
    private final Part value;
    private final List<Header> headers;

    /**
     * Creates a record before any transform.
     *
     * @param partition the partition, or -1 if it is not known yet
     * @param offset the offset, or -1 if the record has none yet
     * @param timestampMillis the timestamp, or -1 if the record has none yet
     */
    public TransformedRecord(
            String topic,
            int partition,
            long offset,
            long timestampMillis,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Header> headers) {
        this.topic = topic;
        this.partition = partition;
        this.offset = offset;
        this.timestampMillis = timestampMillis;
        this.key = new Part(key, true);
        this.value = new Part(value, false);
        this.headers = new ArrayList<>(headers);
    }

    public String topic() {
        return topic;
    }

    void topic(String name) {
        topic = name;
    }

    int partition() {
        return partition;
    }

    long offset() {
        return offset;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    public byte @Nullable [] key() {
        return key.bytes();
    }

    public byte @Nullable [] value() {
        return value.bytes();
    }

    /** Returns the mutable list of headers. */
    public List<Header> headers() {
        return headers;
    }

    boolean isTombstone() {
        return value.isAbsent();
    }

    private Part part(Side side) {
        return side == Side.KEY ? key : value;
    }

    /** Returns the parsed key or value, or null if the record has none. */
    @Nullable JsonNode get(Side side) {
        return part(side).node();
    }

    /**
     * Returns the key or value as a mutable object. Call {@link #set} after changing it.
     *
     * @return the object, or null if the record has no key or value
     * @throws IllegalArgumentException if the key or value is not a JSON object
     */
    @Nullable ObjectNode object(Side side) {
        JsonNode node = get(side);
        if (node == null || node.isNull()) {
            return null;
        }
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalArgumentException(
                "the " + side.text() + " is not a JSON object, so it has no fields");
    }

    void set(Side side, @Nullable JsonNode node) {
        part(side).set(node);
    }

    /** A key or value that is parsed lazily and serialized again only if it changed. */
    private static final class Part {
        private final byte @Nullable [] bytes;

        /** True for keys, which are often plain text such as the levels of an MQTT topic. */
        private final boolean maybeText;

        private @Nullable JsonNode node;
        private boolean read;
        private boolean changed;

        Part(byte @Nullable [] bytes, boolean maybeText) {
            this.bytes = bytes;
            this.maybeText = maybeText;
        }

        boolean isAbsent() {
            return changed ? node == null : bytes == null;
        }

        @Nullable JsonNode node() {
            if (!read) {
                if (bytes != null) {
                    node = maybeText ? ExactJson.readOrText(bytes) : ExactJson.read(bytes);
                }
                read = true;
            }
            return node;
        }

        void set(@Nullable JsonNode next) {
            node = next;
            read = true;
            changed = true;
        }

        byte @Nullable [] bytes() {
            if (!changed) {
                return bytes;
            }
            JsonNode written = node;
            if (written == null) {
                return null;
            }
            return maybeText ? ExactJson.writeOrText(written) : ExactJson.write(written);
        }
    }
}
