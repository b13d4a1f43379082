// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.FileLayer;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The services that the kernel provides to a storage engine. An engine must not use any other
 * resources.
 */
@ProviderType
public interface StorageContext extends PluginContext {
    /** Returns the files in the engine's own directory, which is empty on first use. */
    FileLayer files();

    /**
     * Returns the location of {@link #files} in the machine's file system, or an empty value if the
     * files are simulated. This is for an engine that is built on a library which writes its own
     * files and cannot use a {@link FileLayer}. Simulations cannot corrupt or lose such files, so
     * their durability after a power loss depends on the library's own guarantees.
     */
    Optional<Path> directory();
}
