// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.runtime.DiskFileLayer;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * Resolves the relative paths of the configuration.
 *
 * @param home the base of relative paths
 * @param installation a directory that takes precedence for the paths that exist in it, or null
 */
record RelativePaths(Path home, @Nullable Path installation) {
    /** Returns the absolute form of a configured path. May block. */
    Path resolve(String path) {
        Path base =
                installation != null && DiskFileLayer.isPresent(installation.resolve(path))
                        ? installation
                        : home;
        return base.resolve(path).toAbsolutePath().normalize();
    }
}
