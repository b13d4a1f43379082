// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/** The connector plugin that the browser installs. */
final class ExamplePlugin {
    static final Path JAR = Browser.ROOT.resolve("tests/src/test/plugins/0.9.0/my-files.jar");

    private ExamplePlugin() {}

    /** Writes a copy with the version 1.1.0 into the directory. */
    static Path nextVersion(Path directory) throws IOException {
        Path next = Files.copy(JAR, directory.resolve("next.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(next)) {
            Path descriptor = jar.getPath("META-INF/mortise/plugin.json");
            Files.writeString(descriptor, Files.readString(descriptor).replace("1.0.0", "1.1.0"));
        }
        return next;
    }
}
