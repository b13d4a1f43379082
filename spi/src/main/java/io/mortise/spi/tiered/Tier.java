// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import org.jspecify.annotations.Nullable;

/** The format of logs in an object store, with its caches. Thread-safe. */
public interface Tier extends AutoCloseable {
    /** Returns one version of the log whose keys begin with {@code prefix}. Does no I/O. */
    RemoteLog log(String prefix, Manifest manifest);

    /**
     * Like {@link #log(String, Manifest)}, with the state of the metadata.
     *
     * @param start the log start offset. Data objects that end at or below it are neither visited
     *     nor checked, so they can be deleted before a new manifest is written
     * @param version the {@link ObjectName#version} of new objects
     */
    default RemoteLog log(String prefix, Manifest manifest, long start, long version) {
        return log(prefix, manifest);
    }

    /** Returns the inspector, or null if this is the plugin of release 0.7.0. */
    default @Nullable ObjectInspector inspector() {
        return null;
    }

    /** Returns the size from which batches are worth an object of their own. */
    int objectBytes();

    @Override
    void close();
}
