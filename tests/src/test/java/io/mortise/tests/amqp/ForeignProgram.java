// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A client in another language, which is told the broker's address in URL. */
public final class ForeignProgram extends ChildProcess {
    /** Programs in other languages, each in the folder of its library. */
    public static final Path CLIENTS =
            Path.of(System.getProperty("mortise.root"), "tests/src/test/clients");

    /** Debian's, which finds Debian's packages. */
    public static final String PYTHON = "/usr/bin/python3";

    /** Starts it with {@code folder} as its own. */
    public ForeignProgram(Path folder, String url, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("URL", url);
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        super(builder, null, Duration.ofMinutes(30));
    }

    /** Runs it to its end, which must be a good one, and gives what it printed. */
    public static String run(Path folder, String url, String... command)
            throws IOException, InterruptedException {
        try (var program = new ForeignProgram(folder, url, List.of(command))) {
            return program.succeeds();
        }
    }

    /**
     * Copies a folder of {@link #CLIENTS} to where it is kept between runs, so that its packages
     * are fetched once, and has npm install them.
     *
     * @return the copy
     */
    public static Path withNodeModules(String name) throws IOException, InterruptedException {
        TestTools.require("node", "npm");
        Path copy = Path.of(System.getProperty("mortise.root"), "tests/target/clients", name);
        Files.createDirectories(copy);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(CLIENTS.resolve(name))) {
            for (Path file : files) {
                Files.copy(file, copy.resolve(file.getFileName()), REPLACE_EXISTING);
            }
        }
        run(copy, "", "npm", "install", "--prefer-offline", "--no-audit", "--no-fund");
        return copy;
    }

    /** Fails unless this library is installed for {@link #PYTHON}. */
    public static void needPython(String library) {
        TestTools.file(Path.of("/usr/lib/python3/dist-packages", library));
    }
}
