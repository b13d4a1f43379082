// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

/** The format of logs in an object store, with its caches. Thread-safe. */
public interface Tier extends AutoCloseable {
    /** Returns one version of the log whose keys begin with {@code prefix}. Does no I/O. */
    RemoteLog log(String prefix, Manifest manifest);

    /** Returns the size from which batches are worth an object of their own. */
    int objectBytes();

    @Override
    void close();
}
