// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/** Tells whether a file is suitable for secrets. */
public final class FileExposure {
    private FileExposure() {}

    /**
     * Returns true if every user of the machine can read a file, and its mode could prevent that. A
     * read-only mount, such as a Secret of Kubernetes, does not count: it is protected by who can
     * see the mount.
     */
    public static boolean isWorldReadable(Path file) throws IOException {
        Path real = file.toRealPath();
        if (!real.getFileSystem().supportedFileAttributeViews().contains("posix")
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

    private static boolean isOnReadOnlyMount(Path file) {
        try {
            return Files.getFileStore(file).isReadOnly();
        } catch (IOException unknownMount) {
            return false; // In a chroot, the mount table may not have the file's mount.
        }
    }
}
