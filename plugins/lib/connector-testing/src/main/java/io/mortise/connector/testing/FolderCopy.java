// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A copy of a data folder, with which a test makes a server lose its later writes. */
public final class FolderCopy {
    private final Path folder;
    private final Path copy;

    /** Copies a folder to a sibling. Nothing may write to it meanwhile. */
    public FolderCopy(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        this.copy = folder.resolveSibling(folder.getFileName() + ".saved");
        // Unlike Files.copy, cp keeps sparse files sparse.
        if (new ProcessBuilder("cp", "-R", folder.toString(), copy.toString())
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot copy " + folder);
        }
    }

    /** Replaces the folder with the copy. May be called once. */
    public void restore() throws IOException {
        ServerProcess.delete(folder);
        Files.move(copy, folder);
    }
}
