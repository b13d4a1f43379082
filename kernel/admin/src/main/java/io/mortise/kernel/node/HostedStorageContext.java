// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.StorageContext;

import java.nio.file.Path;
import java.util.Optional;

/** The context of a storage plugin for one log directory. */
public final class HostedStorageContext extends HostedContext implements StorageContext {
    private final FileLayer files;
    private final Path root;

    /**
     * Creates the context.
     *
     * @param directory the log directory's name in metric labels
     * @param root the path of {@code files}
     */
    public HostedStorageContext(
            PluginScope scope,
            PluginEnvironment environment,
            String directory,
            FileLayer files,
            Path root) {
        super(scope, environment, "directory", directory);
        this.files = files;
        this.root = root;
    }

    /** Creates the context of a plugin that has only one directory. */
    public HostedStorageContext(
            PluginScope scope, PluginEnvironment environment, FileLayer files, Path root) {
        super(scope, environment);
        this.files = files;
        this.root = root;
    }

    @Override
    public FileLayer files() {
        return files;
    }

    @Override
    public Optional<Path> directory() {
        return Optional.of(root);
    }
}
