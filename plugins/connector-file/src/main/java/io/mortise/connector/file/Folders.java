// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * The folders that connectors may read and write. A user who may create a connector is not
 * necessarily allowed to see every file that the broker can read.
 */
final class Folders {
    private final List<Path> allowed;

    /**
     * Creates the list of allowed folders.
     *
     * @param allowed the folders; relative paths are resolved against the first
     */
    Folders(List<Path> allowed) {
        this.allowed = allowed.stream().map(it -> it.toAbsolutePath().normalize()).toList();
    }

    /**
     * Returns the absolute, normalized form of a configured path.
     *
     * @throws IllegalArgumentException if the path is invalid or outside the allowed folders
     */
    Path resolve(String path) {
        Path found;
        try {
            found = allowed.getFirst().resolve(path).normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("is not a valid path: " + e.getReason(), e);
        }
        if (allowed.stream().noneMatch(found::startsWith)) {
            throw new IllegalArgumentException(
                    found
                            + " is outside of "
                            + String.join(", ", allowed.stream().map(Path::toString).toList())
                            + "; to allow more folders, add them to the plugin's"
                            + " setting 'folders' in mortise.yaml");
        }
        return found;
    }
}
