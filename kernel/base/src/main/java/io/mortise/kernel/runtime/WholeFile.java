// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads small user-edited files in one call. Never creates a file or directory. */
public final class WholeFile {
    private WholeFile() {}

    /**
     * Returns the contents of a file, or null if it does not exist.
     *
     * @throws IOException with a user-readable message that names the file
     */
    public static byte @Nullable [] readIfPresent(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException absent) {
            return null;
        } catch (IOException unreadable) {
            String said = PlainFailure.text(unreadable);
            String name = file.toString();
            throw new IOException(said.contains(name) ? said : name + ": " + said, unreadable);
        }
    }

    /**
     * Returns the contents of a file that must exist.
     *
     * @throws IOException with a user-readable message that names the file
     */
    public static byte[] read(Path file) throws IOException {
        byte[] bytes = readIfPresent(file);
        if (bytes == null) {
            throw new IOException("there is no file " + file);
        }
        return bytes;
    }
}
