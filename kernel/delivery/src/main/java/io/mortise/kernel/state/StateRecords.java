// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * The record format of a {@link StateLog}. A snapshot has the state's key, and a value of one
 * format byte followed by the state. A change has a key made of the state's key, U+0000 and the
 * slot in decimal digits, and a value of one format byte, an 8-byte change number and the change. A
 * null value deletes either kind of record.
 */
public final class StateRecords {
    /** The number of shards, which are the partitions of a log's topic. It must never change. */
    public static final int SHARDS = 16;

    /**
     * The format byte. It is greater than every event type, with which records of format 1 begin.
     */
    static final byte FORMAT = 0x42;

    /** The format version that {@link #FORMAT} denotes. */
    static final int VERSION = 2;

    private static final int CHANGE_HEADER = 1 + Long.BYTES;

    private final BatchBuilder builder = new BatchBuilder();
    private final ByteBuf out;
    private final long nowMillis;

    /** Begins a batch in {@code out}. */
    StateRecords(ByteBuf out, long nowMillis) {
        this.out = out;
        this.nowMillis = nowMillis;
        builder.begin(out);
    }

    /** Returns the key of the state that a snapshot or change record belongs to. */
    static String name(String key) {
        int zero = key.indexOf('\0');
        return zero < 0 ? key : key.substring(0, zero);
    }

    /** Returns the slot of a change record, or -1 for a snapshot. */
    static int slot(String key) {
        int zero = key.indexOf('\0');
        return zero < 0 ? -1 : Integer.parseInt(key, zero + 1, key.length(), 10);
    }

    static boolean readable(ByteBuf value) {
        return value.isReadable() && value.getByte(value.readerIndex()) == FORMAT;
    }

    static ByteBuf whole(ByteBuf value) {
        return value.slice(value.readerIndex() + 1, value.readableBytes() - 1);
    }

    static long number(ByteBuf value) {
        return value.getLong(value.readerIndex() + 1);
    }

    static ByteBuf change(ByteBuf value) {
        int from = value.readerIndex() + CHANGE_HEADER;
        return value.slice(from, value.readableBytes() - CHANGE_HEADER);
    }

    int count() {
        return builder.count();
    }

    int sizeBytes() {
        return builder.sizeBytes();
    }

    /** Appends a snapshot. */
    void whole(String name, ByteBuf state) {
        append(name, Unpooled.wrappedBuffer(new byte[] {FORMAT}), state);
    }

    /** Appends a change. */
    void change(String name, int slot, long number, ByteBuf change) {
        ByteBuf header = Unpooled.buffer(CHANGE_HEADER).writeByte(FORMAT).writeLong(number);
        append(name + '\0' + slot, header, change);
    }

    private void append(String key, ByteBuf header, ByteBuf body) {
        append(key, Unpooled.wrappedBuffer(header, body.slice()));
    }

    /** Appends tombstones for a state's snapshot and its changes. */
    void delete(String name, int slots) {
        append(name, null);
        deleteChanges(name, slots);
    }

    /** Appends tombstones for the first {@code slots} change slots of a state. */
    void deleteChanges(String name, int slots) {
        for (int i = 0; i < slots; i++) {
            append(name + '\0' + i, null);
        }
    }

    private void append(String key, @Nullable ByteBuf value) {
        byte[] bytes = key.getBytes(UTF_8);
        builder.append(nowMillis, bytes, 0, bytes.length, value, Unpooled.EMPTY_BUFFER, 0);
    }

    /** Finishes the batch and returns its buffer. */
    ByteBuf finish() {
        builder.finish();
        return out;
    }
}
