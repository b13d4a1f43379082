// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.file.FrameFile;

/**
 * The ranges of an extent that are read from shared files: from the commit log until a copy is
 * forced, or from packs. Ordered by position. Guarded by the log's lock.
 */
final class Overlay {
    /**
     * The batches of one frame, or of a part of one.
     *
     * @param position the position in the extent
     * @param filePosition the position of the first batch in the shared file
     */
    record Piece(
            int position, int length, long base, long end, FrameFile file, long filePosition) {}

    private Piece[] pieces = new Piece[4];
    private int head;
    private int tail;

    int count() {
        return tail - head;
    }

    boolean isEmpty() {
        return head == tail;
    }

    Piece get(int index) {
        return pieces[head + index];
    }

    void add(Piece piece) {
        if (tail == pieces.length) {
            var grown = count() > pieces.length / 2 ? new Piece[pieces.length * 2] : pieces;
            System.arraycopy(pieces, head, grown, 0, count());
            java.util.Arrays.fill(grown, count(), grown.length, null);
            tail = count();
            head = 0;
            pieces = grown;
        }
        pieces[tail++] = piece;
        piece.file.hold(piece.length);
    }

    void removeFirst() {
        pieces[head].file.release(pieces[head].length);
        pieces[head++] = null;
        shrink();
    }

    void removeLast() {
        pieces[--tail].file.release(pieces[tail].length);
        pieces[tail] = null;
        shrink();
    }

    void clear() {
        while (!isEmpty()) {
            removeLast();
        }
    }

    /** Replaces {@code count} pieces with one piece that holds the same batches. */
    void replace(int index, int count, Piece piece) {
        piece.file.hold(piece.length);
        int at = head + index;
        for (int i = at; i < at + count; i++) {
            pieces[i].file.release(pieces[i].length);
        }
        pieces[at] = piece;
        System.arraycopy(pieces, at + count, pieces, at + 1, tail - at - count);
        java.util.Arrays.fill(pieces, tail - count + 1, tail, null);
        tail -= count - 1;
    }

    /**
     * Returns the index of the first piece that ends after {@code offset}, or {@link #count} if
     * there is none.
     */
    int firstEndingAfter(long offset) {
        int low = 0;
        int high = count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).end <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the total size of all pieces in bytes. */
    int bytes() {
        int bytes = 0;
        for (int i = head; i < tail; i++) {
            bytes += pieces[i].length;
        }
        return bytes;
    }

    private void shrink() {
        if (head == tail) {
            head = 0;
            tail = 0;
            if (pieces.length > 64) {
                pieces = new Piece[4];
            }
        }
    }
}
