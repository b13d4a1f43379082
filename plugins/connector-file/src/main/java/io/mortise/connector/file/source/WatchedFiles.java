// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files that match a path pattern.
 *
 * @param path the pattern; its file name may contain {@code *} and {@code ?}
 */
public record WatchedFiles(Path path) {
    /**
     * Returns the existing files that match, sorted by name.
     *
     * @throws IOException if the folder does not exist
     */
    public List<Path> find() throws IOException {
        Path folder = path.getParent();
        Path name = path.getFileName();
        if (folder == null || name == null || !Files.isDirectory(folder)) {
            throw new NoSuchFileException(path + ": its folder does not exist");
        }
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, name.toString())) {
            for (Path file : files) {
                if (Files.isRegularFile(file)) {
                    found.add(file);
                }
            }
        }
        found.sort(null);
        return found;
    }

    /** Returns true if the name of a file matches the pattern. */
    boolean matches(Path file) {
        return path.getFileSystem()
                .getPathMatcher("glob:" + path.getFileName())
                .matches(file.getFileName());
    }
}
