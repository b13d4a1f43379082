// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Stores a complete {@link Block} on disk as a {@link SmallFile} with the magic {@code MPBK}. The
 * methods may block.
 */
final class BlockFile {
    private static final int MAGIC = 0x4D50424B;
    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES + 1;

    private final SmallFile file;

    BlockFile(FileLayer files, Cell cell) {
        this.file = new SmallFile(files, "", cell.toString(), MAGIC, VERSION);
    }

    /** Returns the stored block, or null if the file is missing or unreadable. */
    @Nullable Block read() throws IOException {
        ByteBuffer body = file.read();
        return body == null ? null : decode(body);
    }

    static Block decode(ByteBuffer body) {
        int epoch = body.getInt();
        long from = body.getLong();
        long end = body.getLong();
        boolean gaps = body.get() != 0;
        int count = body.getInt();
        String[] columns = new String[Fingerprint.HASHES];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new String(chars(body, count));
        }
        return new Block(epoch, from, end, columns, gaps ? chars(body, count) : null);
    }

    private static char[] chars(ByteBuffer body, int count) {
        char[] read = new char[count];
        body.asCharBuffer().get(read);
        body.position(body.position() + 2 * count);
        return read;
    }

    void write(Block block) throws IOException {
        file.write(encode(block));
    }

    static byte[] encode(Block block) {
        char[] places = block.places();
        int columns = Fingerprint.HASHES + (places == null ? 0 : 1);
        ByteBuffer body = ByteBuffer.allocate(HEADER_BYTES + 2 * columns * block.count());
        body.putInt(block.epoch()).putLong(block.from()).putLong(block.end());
        body.put((byte) (places == null ? 0 : 1)).putInt(block.count());
        for (String column : block.columns()) {
            put(body, column.toCharArray());
        }
        if (places != null) {
            put(body, places);
        }
        return body.array();
    }

    private static void put(ByteBuffer body, char[] column) {
        body.asCharBuffer().put(column);
        body.position(body.position() + 2 * column.length);
    }
}
