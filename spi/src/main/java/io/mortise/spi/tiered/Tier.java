// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

/** The format of logs in an object store, with its caches. Thread-safe. */
public interface Tier extends AutoCloseable {
    /** Returns one whole version of the log whose keys begin with {@code prefix}. Does no I/O. */
    default RemoteLog log(String prefix, Manifest manifest) {
        return log(prefix, manifest, 0, 0);
    }

    /**
     * Like {@link #log(String, Manifest)}, with the state of the metadata.
     *
     * @param start the log start offset. Data objects that end at or below it are neither visited
     *     nor checked, so they can be deleted before a new manifest is written
     * @param version the {@link ObjectName#version} of new objects
     */
    RemoteLog log(String prefix, Manifest manifest, long start, long version);

    ObjectInspector inspector();

    /** Returns the size from which batches are worth an object of their own. */
    int objectBytes();

    @Override
    void close();
}
