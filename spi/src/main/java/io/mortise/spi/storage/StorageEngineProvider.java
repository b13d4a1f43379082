// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/** The entry point of a storage plugin, discovered through {@link java.util.ServiceLoader}. */
@ConsumerType
public interface StorageEngineProvider {
    /**
     * Returns the value of the topic config {@code storage.engine} that selects this engine, such
     * as {@code segment}.
     */
    String name();

    /**
     * Opens the engine on its existing files, and recovers them after a crash. This method may
     * block.
     *
     * @throws IOException if the files are unreadable or have a newer format. The message names the
     *     file, the version found and the version supported
     */
    StorageEngine open(StorageContext context) throws IOException;

    /**
     * Returns true if an engine keeps its data only in memory and in the files of its context. The
     * broker then tests an upgrade of the plugin on an empty folder, while the installed version is
     * running. An engine that uses a database server or another shared place must return false,
     * which is the default.
     */
    default boolean isSelfContained() {
        return false;
    }
}
