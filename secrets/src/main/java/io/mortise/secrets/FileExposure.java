// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tells whether a file is suitable for secrets. */
public final class FileExposure {
    /** Container engines put secrets here with the mode 0444, and not all mount them read-only. */
    private static final Path CONTAINER_SECRETS = Path.of("/run/secrets");

    private FileExposure() {}

    /** Throws an exception with the {@link #remedy} if a file {@link #isWorldReadable}. */
    public static void requirePrivate(Path file) throws IOException {
        if (isWorldReadable(file)) {
            throw new IOException(remedy(file));
        }
    }

    /** Returns the error message for a file with secrets that {@link #isWorldReadable}. */
    public static String remedy(Path file) {
        return "every user of this machine can read the secrets in %1$s. Run 'chmod o-rwx %1$s', or mount it read-only in a container"
                .formatted(file);
    }

    /**
     * Returns true if every user of the machine can read a file, and its mode could prevent that. A
     * read-only mount, such as a Secret of Kubernetes, does not count, and neither does a secret of
     * Docker: they are protected by who can see the mount.
     */
    public static boolean isWorldReadable(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false; // A pipe has no real path.
        }
        Path real = file.toRealPath();
        if (real.startsWith(CONTAINER_SECRETS)
                || !real.getFileSystem().supportedFileAttributeViews().contains("posix")
                || !Files.getPosixFilePermissions(real).contains(PosixFilePermission.OTHERS_READ)) {
            return false;
        }
        for (Path folder = real.getParent(); folder != null; folder = folder.getParent()) {
            if (!Files.getPosixFilePermissions(folder)
                    .contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return !isOnReadOnlyMount(real);
    }

    /** Returns each file below a directory that {@link #isWorldReadable}, in sorted order. */
    public static List<Path> worldReadableFiles(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Path> exposed = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory.toRealPath())) {
            for (Path file : files.sorted().toList()) {
                if (isWorldReadable(file)) {
                    exposed.add(file);
                }
            }
            return exposed;
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static boolean isOnReadOnlyMount(Path file) {
        try {
            return Files.getFileStore(file).isReadOnly();
        } catch (IOException unknownMount) {
            return false; // In a chroot, the mount table may not have the file's mount.
        }
    }
}
