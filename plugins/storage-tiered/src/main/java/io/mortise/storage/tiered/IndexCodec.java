// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** The encoding of manifests and pages. docs/internals/tiered-storage.md has the layout. */
final class IndexCodec {
    /** "MRIX". */
    private static final int MAGIC = 0x4D524958;

    private static final int VERSION = 1;
    private static final int FRAME_BYTES = 3 * Integer.BYTES;
    private static final int ENTRY_BYTES = 1 + 5 * Long.BYTES + Integer.BYTES;
    private static final int BLOCK_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    private IndexCodec() {}

    /**
     * Returns true if an object begins like an index. No log reaches an offset that looks the same.
     */
    static boolean isIndex(ByteBuffer head) {
        return head.limit() >= Integer.BYTES && head.getInt(0) == MAGIC;
    }

    static ByteBuffer encode(String key, List<IndexEntry> entries) {
        int prefixLength = key.lastIndexOf('/') + 1;
        int bytes =
                entries.stream()
                        .mapToInt(
                                it ->
                                        ENTRY_BYTES
                                                + it.key().length()
                                                - prefixLength
                                                + it.blocks().size() * BLOCK_BYTES)
                        .sum();
        ByteBuffer target = ByteBuffer.allocate(FRAME_BYTES + bytes).putInt(MAGIC).putInt(VERSION);
        for (IndexEntry entry : entries) {
            byte[] name = entry.key().substring(prefixLength).getBytes(US_ASCII);
            target.put((byte) name.length).put(name);
            target.putLong(entry.baseOffset()).putLong(entry.endOffset()).putLong(entry.bytes());
            target.putLong(entry.maxTimestamp()).putLong(entry.ageMillis());
            target.putInt(entry.blocks().size());
            for (Block block : entry.blocks()) {
                target.putInt(block.length()).putLong(block.endOffset());
                target.putLong(block.maxTimestamp()).putInt(block.crc());
            }
        }
        return target.putInt(crc(key, target.array())).flip();
    }

    /** Covers the key too, so that one index cannot pass for another. */
    private static int crc(String key, byte[] encoded) {
        var crc = new CRC32C();
        crc.update(key.getBytes(US_ASCII));
        crc.update(encoded, 0, encoded.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    static List<IndexEntry> decode(String key, byte[] encoded) throws UnusableObjectException {
        ByteBuffer source = ByteBuffer.wrap(encoded);
        if (encoded.length < FRAME_BYTES
                || source.getInt() != MAGIC
                || source.getInt(encoded.length - Integer.BYTES) != crc(key, encoded)) {
            throw new UnusableObjectException(key, "fails its checksum");
        }
        if (source.getInt() != VERSION) {
            throw new UnusableObjectException(key, "was written by a newer release");
        }
        String prefix = key.substring(0, key.lastIndexOf('/') + 1);
        List<IndexEntry> entries = new ArrayList<>();
        while (source.remaining() > Integer.BYTES) {
            byte[] name = new byte[source.get()];
            source.get(name);
            String object = prefix + new String(name, US_ASCII);
            long base = source.getLong();
            entries.add(
                    new IndexEntry(
                            object,
                            base,
                            source.getLong(),
                            source.getLong(),
                            source.getLong(),
                            source.getLong(),
                            blocks(object, base, source)));
        }
        return entries;
    }

    private static List<Block> blocks(String key, long baseOffset, ByteBuffer source) {
        var blocks = new Block[source.getInt()];
        int position = 0;
        for (int i = 0; i < blocks.length; i++) {
            long base = i == 0 ? baseOffset : blocks[i - 1].endOffset();
            blocks[i] =
                    new Block(
                            key,
                            position,
                            source.getInt(),
                            base,
                            source.getLong(),
                            source.getLong(),
                            source.getInt());
            position += blocks[i].length();
        }
        return List.of(blocks);
    }
}
