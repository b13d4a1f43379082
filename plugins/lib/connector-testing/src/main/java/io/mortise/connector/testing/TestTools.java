// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the programs and servers that {@code ./mortise test} installs. A missing one fails the test
 * with an {@link IllegalStateException}; it never skips the test.
 */
public final class TestTools {
    private TestTools() {}

    /** Returns the folder of the servers that are not Debian packages. */
    public static Path servers() {
        String configured = System.getenv("MORTISE_TEST_SERVERS");
        return configured == null
                ? Path.of(System.getProperty("user.home"), ".cache/mortise-test-servers")
                : Path.of(configured);
    }

    /** Returns a program that is on the PATH or in {@code /usr/sbin}. */
    public static Path program(String name) {
        return find(name, searchPath());
    }

    /** Returns a program from the folder {@code server} in {@link #servers}, or from the PATH. */
    public static Path program(String name, String server) {
        Path own = servers().resolve(server).resolve("bin");
        return find(name, Stream.concat(Stream.of(own), searchPath()));
    }

    /** Fails unless all of these programs are installed. */
    public static void require(String... programs) {
        List.of(programs).forEach(TestTools::program);
    }

    /** Returns {@code installed} if that file or folder exists. */
    public static Path file(Path installed) {
        if (!Files.exists(installed)) {
            throw missing(installed.toString());
        }
        return installed;
    }

    static IllegalStateException missing(String tool) {
        return new IllegalStateException(
                tool + " is missing. Run this test with ./mortise test, which installs its tools.");
    }

    private static Stream<Path> searchPath() {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1)).map(Path::of);
    }

    private static Path find(String name, Stream<Path> folders) {
        return folders.map(folder -> folder.resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> missing(name));
    }
}
