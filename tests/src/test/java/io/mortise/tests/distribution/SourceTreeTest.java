// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;

/** ./mortise of a source tree around a distribution that prints what it was given. */
final class SourceTreeTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    @TempDir Path tree;

    @BeforeEach
    void plant() throws IOException {
        assertThat(copy("mortise").toFile().setExecutable(true)).isTrue();
        copy("distribution/src/main/conf/mortise.yaml");
        copy("distribution/src/main/bin/find-jdk");
        copy(".ci/toolchain");
        copy(".ci/build");
        write("distribution/pom.xml", "<parent>\n  <version>9.1</version>\n</parent>\n");
        write("pom.xml", "");
        for (String folder :
                List.of(
                        ".mvn",
                        "spi",
                        "secrets",
                        "kernel",
                        "modules",
                        "plugins",
                        "manifest",
                        "cli")) {
            Files.createDirectories(tree.resolve(folder));
        }
        built("9.1");
        write("distribution/target/built", "");
    }

    private Path copy(String file) throws IOException {
        Path to = tree.resolve(file);
        Files.createDirectories(to.getParent());
        return Files.copy(ROOT.resolve(file), to);
    }

    private void write(String file, String text) throws IOException {
        Path to = tree.resolve(file);
        Files.createDirectories(to.getParent());
        Files.writeString(to, text);
    }

    private void built(String version) throws IOException {
        String home = "distribution/target/mortise-" + version;
        write(
                home + "/bin/mortise",
                """
                #!/usr/bin/env bash
                echo "${0%/bin/*} $MORTISE_CONF $MORTISE_DATA $MORTISE_HOME"
                """);
        assertThat(tree.resolve(home + "/bin/mortise").toFile().setExecutable(true)).isTrue();
        write(home + "/conf/mortise.yaml", "nodeId: 7\n");
    }

    private List<String> mortise(String word) throws IOException, InterruptedException {
        var command = new ProcessBuilder(tree.resolve("mortise").toString(), word);
        command.environment().keySet().removeIf(it -> it.startsWith("MORTISE_"));
        Process process = command.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said.lines().toList();
    }

    private String given(String version) {
        return "%1$s/distribution/target/mortise-%2$s %1$s/conf %1$s/data %1$s"
                .formatted(tree, version);
    }

    @Test
    void theConfigurationLiesInTheRootAndIsMadeOnce() throws Exception {
        assertThat(mortise("start"))
                .containsExactly(
                        "Made conf/ for your configuration: see conf/mortise.yaml", given("9.1"));
        Path yaml = tree.resolve("conf/mortise.yaml");
        assertThat(yaml)
                .hasSameTextualContentAs(tree.resolve("distribution/src/main/conf/mortise.yaml"));
        Files.writeString(yaml, "nodeId: 8\n");
        assertThat(mortise("start")).containsExactly(given("9.1"));
        assertThat(yaml).hasContent("nodeId: 8");
    }

    @Test
    void olderBuildsBesideThePresentOneAreLeftAlone() throws Exception {
        built("8.0");
        assertThat(mortise("start")).contains(given("9.1"));
        assertThat(mortise("status")).containsExactly(given("9.1"));
    }

    @Test
    void whatNpmInstallsIsNoChangeOfTheSources() throws Exception {
        String file = "plugins/admin-console/node_modules/preact/index.js";
        write(file, "");
        Files.setLastModifiedTime(tree.resolve(file), FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(mortise("start")).last().isEqualTo(given("9.1"));
    }

    /** Runs {@code .ci/run} with a test command that writes a report and exits with this code. */
    private int ci(int exitCode) throws IOException, InterruptedException {
        write(
                ".ci/test",
                """
                mkdir -p target/test-reports
                echo "$@" > target/test-reports/job.log
                exit %d
                """
                        .formatted(exitCode));
        var command = new ProcessBuilder("bash", ".ci/run", "--strict").directory(tree.toFile());
        command.environment().put("XDG_CACHE_HOME", tree.resolve("user cache").toString());
        return command.start().waitFor();
    }

    @Test
    void ciKeepsTheReportsOfTheLastTenRuns() throws Exception {
        copy(".ci/run");
        String archive = "user cache/mortise/test-reports";
        for (int i = 0; i < 10; i++) {
            write(archive + "/20000101T00000" + i + "Z-1/job.log", "run " + i);
        }

        assertThat(ci(7)).isEqualTo(7);

        try (var runs = Files.list(tree.resolve(archive))) {
            List<Path> logs = runs.sorted().map(run -> run.resolve("job.log")).toList();
            assertThat(logs).hasSize(10);
            assertThat(logs.getFirst()).hasContent("run 1");
            assertThat(logs.getLast()).hasContent("--clean --strict");
        }
    }

    @Test
    void ciKeepsTheExitCodeIfTheReportsCannotBeCopied() throws Exception {
        copy(".ci/run");
        write("user cache", "not a folder");

        assertThat(ci(0)).isZero();
        assertThat(ci(7)).isEqualTo(7);
    }

    @Test
    void aBuildWithoutNodeSaysWhatToInstall() throws Exception {
        Files.delete(tree.resolve("distribution/target/built"));
        Path programs = Files.createDirectory(tree.resolve("programs"));
        for (String name :
                "bash cat cp cut dirname grep head readlink sed sort tr mvn npm".split(" ")) {
            write("programs/" + name, "#!/bin/sh\nexec /usr/bin/" + name + " \"$@\"\n");
            assertThat(programs.resolve(name).toFile().setExecutable(true)).isTrue();
        }
        var command = new ProcessBuilder(tree.resolve("mortise").toString(), "start");
        command.environment().clear();
        command.environment().put("HOME", tree.toString());
        command.environment().put("PATH", programs.toString());
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = command.redirectErrorStream(true).start();
        assertThat(process.inputReader().lines())
                .last()
                .asString()
                .contains("the build needs Node.js 26 with npm");
        assertThat(process.waitFor()).isOne();
    }
}
