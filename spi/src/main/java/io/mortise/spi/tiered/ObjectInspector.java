// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import java.io.IOException;

/** Reads objects that no known index describes. Thread-safe; the methods may block. */
public interface ObjectInspector {
    /** Returns the end offset of an index, or -1 if the key is not that of an intact index. */
    long indexEnd(String key) throws IOException;

    /** Returns the first offset of a data object, or -1 if the key is not that of one. */
    long dataStart(String key) throws IOException;

    /** Downloads a data object, and returns the end of its last intact batch, or -1. */
    long dataEnd(String key) throws IOException;

    /** Begins to rebuild the index of the log whose keys begin with a prefix. Does no I/O. */
    IndexRebuild rebuild(String prefix);
}
