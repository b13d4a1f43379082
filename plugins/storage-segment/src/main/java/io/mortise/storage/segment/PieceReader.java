// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.StorageProblem;
import io.mortise.storage.segment.Overlay.Piece;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads a log's pieces from shared files so that they can be copied. Not thread-safe. */
final class PieceReader {
    private final DamageLog damage;
    private final CRC32C crc = new CRC32C();

    PieceReader(DamageLog damage) {
        this.damage = damage;
    }

    /**
     * Appends the piece's bytes to the buffer. Damaged bytes are reported and copied unchanged, so
     * that reads of the same offsets still fail in the copy.
     */
    void read(SegmentLog log, Piece piece, ByteBuffer buffer) throws IOException {
        StorageFile shared = piece.file().shared().file();
        int from = buffer.position();
        buffer.limit(from + piece.length());
        var ignored = shared.read(buffer, piece.filePosition());
        boolean whole = !buffer.hasRemaining();
        while (buffer.hasRemaining()) {
            buffer.put((byte) 0);
        }
        if (!whole || !BatchChecks.good(buffer, from, piece.base(), piece.end(), crc)) {
            String problem =
                    "log "
                            + log.name()
                            + ": a batch between offsets "
                            + piece.base()
                            + " and "
                            + piece.end()
                            + " fails its integrity check in file '"
                            + shared.path()
                            + "' near position "
                            + piece.filePosition();
            damage.found(
                    new StorageProblem(
                            log.id,
                            shared.path(),
                            piece.base(),
                            piece.end(),
                            problem,
                            DamageLog.REMEDY));
        }
        buffer.limit(buffer.capacity());
    }
}
