// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The leading stored batches that fit into a limit once their stubs are joined with their bodies.
 * The first batch always fits.
 */
public final class StoredPrefix {
    /** Each pack may cost a reader one request. */
    private static final int MAX_PACKS_OF_READ = 32;

    private final int maxWholeBytes;
    private final int maxPacks;
    private @Nullable PackId lastPack;
    private int packs;
    private boolean needsStore;
    private int storedBytes;
    private int wholeBytes;
    private long nextOffset;

    public StoredPrefix(int maxWholeBytes, int maxPacks) {
        this.maxWholeBytes = maxWholeBytes;
        this.maxPacks = maxPacks;
    }

    /** Returns the part of some batches that one read takes. */
    public static StoredPrefix ofRead(ByteBuf batches, int maxBytes) {
        var prefix = new StoredPrefix(maxBytes, MAX_PACKS_OF_READ);
        prefix.extend(batches);
        return prefix;
    }

    /** Returns the size of batches once their stubs are joined. */
    public static int wholeBytesOf(ByteBuf batches) {
        var all = new StoredPrefix(Integer.MAX_VALUE, Integer.MAX_VALUE);
        all.extend(batches);
        return all.wholeBytes;
    }

    /**
     * Continues through a buffer whose batches begin at index 0. Returns true if all of them fit.
     */
    public boolean extend(ByteBuf batches) {
        while (storedBytes < batches.writerIndex()) {
            int size = BatchStub.wholeBytes(batches, storedBytes);
            PackId pack =
                    BatchStub.isStub(batches, storedBytes)
                            ? BatchStub.read(batches, storedBytes).pack()
                            : lastPack;
            int packsThen = Objects.equals(pack, lastPack) ? packs : packs + 1;
            if (storedBytes > 0 && (size > maxWholeBytes - wholeBytes || packsThen > maxPacks)) {
                return false;
            }
            lastPack = pack;
            packs = packsThen;
            needsStore |= pack != null && pack.isInStore();
            wholeBytes += size;
            nextOffset = BatchFormat.nextOffset(batches, storedBytes);
            storedBytes += BatchFormat.sizeBytes(batches, storedBytes);
        }
        return true;
    }

    public boolean hasStubs() {
        return packs > 0;
    }

    /** Returns true if one of the packs is in the object store. */
    public boolean needsStore() {
        return needsStore;
    }

    public int storedBytes() {
        return storedBytes;
    }

    public int wholeBytes() {
        return wholeBytes;
    }

    /** Returns the offset after the last batch, if there is one. */
    public long nextOffset() {
        return nextOffset;
    }
}
