// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The packages, built once for all tests: the two archives and the Debian package, in a deep run
 * the images too. {@code -Dmortise.packages=DIR} names a folder of finished ones instead.
 */
final class Packages {
    static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    static final String VERSION = System.getProperty("mortise.version");

    private static @Nullable Path scratch;
    private static @Nullable Path folder;

    private Packages() {}

    /** For gigabytes that go when the tests end. */
    static synchronized Path scratch() throws IOException {
        if (scratch == null) {
            Path made = Files.createTempDirectory(ROOT.resolve("tests/target"), "packages");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(made)));
            scratch = made;
        }
        return scratch;
    }

    private static void delete(Path tree) {
        try {
            new ProcessBuilder("rm", "-rf", tree.toString()).start().onExit().join();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static synchronized Path folder() throws Exception {
        if (folder == null) {
            String given = System.getProperty("mortise.packages");
            folder = given == null ? build() : ROOT.resolve(given);
        }
        return folder;
    }

    private static Path build() throws Exception {
        Path out = scratch().resolve("out");
        Command.shell(
                "export GNUPGHOME=$(mktemp -d -p \"$4\") DEBFULLNAME=Tests"
                        + " DEBEMAIL=tests@mortise.test; \"$1\" --quick --out \"$2\" $3",
                ROOT.resolve("distribution/packages/build"),
                out,
                Boolean.getBoolean("mortise.deep")
                        ? "tar core portable deb image slim chart operator"
                        : "tar core deb",
                scratch());
        return out;
    }

    /** The package that a command of the manual names. */
    static Path namedIn(String command) throws Exception {
        for (String word : command.split(" ")) {
            if (word.matches("(\\./)?mortise.*\\.(tar|tar\\.gz|deb)")) {
                return folder().resolve(word).normalize();
            }
        }
        throw new AssertionError("no package in: " + command);
    }

    /** The first commands below a heading of the manual, for this processor and without sudo. */
    static List<String> manual(String heading) throws Exception {
        String page = Files.readString(ROOT.resolve("docs/administration/installing.md"));
        assertThat(page).contains("# " + heading + "\n");
        return page.substring(page.indexOf("# " + heading + "\n"))
                .split("```\n")[1]
                .replace("x86_64", Command.shell("uname -m").strip())
                .replace("amd64", Command.shell("dpkg --print-architecture").strip())
                .lines()
                .map(line -> line.replaceFirst("^sudo ", "").replaceFirst(" +#.*", ""))
                .toList();
    }
}
