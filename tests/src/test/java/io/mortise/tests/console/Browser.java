// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.BrokerProcess;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Headless Chromium on a broker's console. Its steps are in src/test/clients/console. */
public final class Browser implements AutoCloseable {
    static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    /** Where the steps run, and leave a screenshot when they fail. */
    static final Path FOLDER = ROOT.resolve("tests/target/clients/console");

    private static final Pattern TOKEN = Pattern.compile("/#token=(\\S+)");

    private final Process process;
    private final BufferedReader answers;
    private final Writer steps;

    public Browser(BrokerProcess broker) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(TestTools.program("node").toString(), "driver.mjs");
        builder.environment().put("CHROMIUM", TestTools.program("chromium").toString());
        builder.environment().put("URL", "http://127.0.0.1:" + broker.adminPort() + "/");
        install();
        process = builder.directory(FOLDER.toFile()).redirectErrorStream(true).start();
        answers = process.inputReader(UTF_8);
        steps = process.outputWriter(UTF_8);
    }

    /** The token of the login link in what a broker or its command line printed. */
    public static String token(String printed) {
        Matcher link = TOKEN.matcher(printed);
        assertThat(link.find()).as("a login link in: %s", printed).isTrue();
        return link.group(1);
    }

    /** Runs a step, which must succeed, and gives what it printed. */
    public String step(String name, Object... arguments) throws IOException {
        steps.write(name);
        for (Object argument : arguments) {
            steps.write(" " + URLEncoder.encode(argument.toString(), UTF_8).replace("+", "%20"));
        }
        steps.write("\n");
        steps.flush();
        var printed = new StringBuilder();
        String line = answers.readLine();
        while (line != null && !line.startsWith("step: ")) {
            printed.append(line).append('\n');
            line = answers.readLine();
        }
        assertThat(line).as("%s%n%s", name, printed).isEqualTo("step: ok");
        return printed.toString();
    }

    private static void install() throws IOException, InterruptedException {
        Files.createDirectories(FOLDER);
        try (Stream<Path> files = Files.list(ROOT.resolve("tests/src/test/clients/console"))) {
            for (Path file : files.toList()) {
                Files.copy(file, FOLDER.resolve(file.getFileName()), REPLACE_EXISTING);
            }
        }
        Process npm =
                new ProcessBuilder(
                                TestTools.program("npm").toString(),
                                "install",
                                "--prefer-offline",
                                "--no-audit",
                                "--no-fund")
                        .directory(FOLDER.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(npm.getInputStream().readAllBytes(), UTF_8);
        assertThat(npm.waitFor()).as(said).isZero();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        steps.close();
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
