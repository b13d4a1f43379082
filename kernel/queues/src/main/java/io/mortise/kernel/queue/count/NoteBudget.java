// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.count;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the notes of one queue's messages. Thread-safe. */
public final class NoteBudget {
    private static final int MAX_NOTE_BYTES = 8 << 10;
    private static final long MAX_BYTES = 4 << 20;

    /** The heap of a note besides its content. */
    private static final int OVERHEAD_BYTES = 80;

    private final AtomicLong bytes = new AtomicLong();

    public static int sizeBytes(byte[] note) {
        return OVERHEAD_BYTES + note.length;
    }

    /** Counts a new note, or returns false if it exceeds a limit. */
    public boolean tryAdd(byte[] note) {
        if (note.length > MAX_NOTE_BYTES || bytes.get() + sizeBytes(note) > MAX_BYTES) {
            return false;
        }
        add(note);
        return true;
    }

    public void add(byte[] note) {
        bytes.addAndGet(sizeBytes(note));
    }

    public void remove(byte[] note) {
        bytes.addAndGet(-sizeBytes(note));
    }
}
