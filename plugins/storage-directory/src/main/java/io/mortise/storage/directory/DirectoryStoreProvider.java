// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.directory;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.objects.ObjectStoreProvider;
import io.mortise.spi.plugin.PluginContext;

import java.nio.file.Path;

/** Provides a store in a directory. */
public final class DirectoryStoreProvider implements ObjectStoreProvider {
    @Override
    public String name() {
        return "directory";
    }

    @Override
    public ObjectStore open(PluginContext context) {
        Path root = Path.of(context.config().text("path"));
        if (!root.isAbsolute()) {
            throw new IllegalArgumentException("path must be absolute, and '" + root + "' is not");
        }
        return new PlatformThreadStore(
                new DirectoryStore(root.normalize(), context.clock(), context.random()));
    }
}
