// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.secrets.FileExposure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads small files below a set of allowed directories, by names from untrusted sources. Names that
 * lead outside these directories, through {@code ..} or symbolic links, are rejected, and so are
 * files that every user of the machine can read. Thread-safe and blocking.
 */
public final class ConfinedFiles {
    private static final int MAX_BYTES = 1 << 20;

    private final List<Path> directories;

    /**
     * Creates a reader that is confined to the given directories.
     *
     * @param directories absolute paths, which need not exist
     */
    public ConfinedFiles(List<Path> directories) {
        this.directories = List.copyOf(directories);
    }

    /**
     * Returns the contents of a file.
     *
     * @param name a path relative to one of the directories, or an absolute path below one
     * @throws IOException with a user-readable message that names the file
     */
    public byte[] read(String name) throws IOException {
        Path asked = path(name);
        boolean inside = false;
        for (Path directory : directories) {
            Path file = directory.resolve(asked);
            if (file.startsWith(directory)) {
                inside = true;
                byte[] bytes = readIfPresent(directory, file);
                if (bytes != null) {
                    return bytes;
                }
            }
        }
        throw new IOException(inside ? "there is no file " + name : outside(name));
    }

    /**
     * Parses a name. Rejects every {@code ..}, even if the path would stay inside the directory.
     */
    private static Path path(String name) throws IOException {
        try {
            Path path = Path.of(name);
            for (Path step : path) {
                if (step.toString().equals("..")) {
                    throw new IOException(outside(name));
                }
            }
            return path;
        } catch (InvalidPathException impossible) {
            throw new IOException("'" + name + "' is not a valid file name", impossible);
        }
    }

    private static String outside(String name) {
        return name + " lies outside of the allowed directories";
    }

    private static byte @Nullable [] readIfPresent(Path directory, Path file) throws IOException {
        try {
            Path real = file.toRealPath();
            if (!real.startsWith(directory.toRealPath())) {
                throw new IOException(outside(file + ", a link,"));
            }
            if (!Files.isRegularFile(real, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(file + " is not a regular file");
            }
            FileExposure.requirePrivate(real);
            try (InputStream in = Files.newInputStream(real, LinkOption.NOFOLLOW_LINKS)) {
                byte[] bytes = in.readNBytes(MAX_BYTES + 1);
                if (bytes.length > MAX_BYTES) {
                    throw new IOException(file + " is larger than " + MAX_BYTES + " bytes");
                }
                return bytes;
            }
        } catch (NoSuchFileException absent) {
            return null;
        } catch (IOException failed) {
            throw new IOException(PlainFailure.text(failed), failed);
        }
    }
}
