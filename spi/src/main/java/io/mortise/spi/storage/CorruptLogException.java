// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import java.io.IOException;

/**
 * Signals that data in a log failed its integrity check. The message names the log, the file and
 * the offset. Reads of a corrupt range are always refused, while the records before and after it
 * remain readable.
 */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;
    private final long nextOffset;

    /** Creates an exception for corruption whose offset range is unknown. */
    public CorruptLogException(String message) {
        this(message, "", -1, -1);
    }

    /**
     * Creates an exception for a corrupt range of offsets.
     *
     * @param file the path of the file within the engine's directory
     * @param offset the first offset of the range, which is at or below the requested offset
     * @param nextOffset the first offset after the range, at which a reader can resume
     */
    public CorruptLogException(String message, String file, long offset, long nextOffset) {
        super(message);
        this.file = file;
        this.offset = offset;
        this.nextOffset = nextOffset;
    }

    /**
     * Returns the path of the file within the engine's directory, or an empty string if it is
     * unknown.
     */
    public String file() {
        return file;
    }

    /** Returns the first offset of the corrupt range, or -1 if it is unknown. */
    public long offset() {
        return offset;
    }

    /**
     * Returns the offset at which a reader can resume, or -1 if it is unknown. In that case, the
     * log cannot be read at all.
     */
    public long nextOffset() {
        return nextOffset;
    }
}
