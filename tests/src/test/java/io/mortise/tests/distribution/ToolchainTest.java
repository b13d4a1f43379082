// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests how {@code ./mortise} finds and installs its build tools, on a PATH that has only basic
 * commands and a stand-in for micromamba. {@code .ci/fresh-machine} does it with real downloads.
 */
final class ToolchainTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    /** Records its arguments and creates the folder that follows {@code -p}. */
    private static final String MICROMAMBA =
            """
            echo "$*" >> "$HOME/installed"
            mkdir -p "$5/bin"
            """;

    private final Map<String, String> environment = new HashMap<>();

    @TempDir private Path home;

    private record Result(int status, String output) {}

    @BeforeEach
    void createMachine() throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        for (String name : List.of("bash", "dirname", "mkdir", "readlink", "rm", "sh", "touch")) {
            program(name, "exec " + TestTools.program(name) + " \"$@\"");
        }
        environment.putAll(
                Map.of("HOME", home.toString(), "PATH", bin.toString(), "SHELL", "/bin/sh"));
        Files.writeString(home.resolve("find-jdk"), "exit 1\n");
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(home.resolve("bin/" + name), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private void installJdkAndMaven() throws IOException {
        Files.writeString(home.resolve("find-jdk"), "echo /opt/jdk\n");
        program("mvn", "");
    }

    private Result requireToolchain() throws Exception {
        return run(List.of(TestTools.program("bash").toString(), script().toString()), "");
    }

    /** Runs it on a pseudo-terminal and types an answer. */
    private Result requireToolchainOnTerminal(String answer) throws Exception {
        String terminal = TestTools.program("script").toString();
        return run(List.of(terminal, "-qec", "bash " + script(), "/dev/null"), answer + "\n");
    }

    private Path script() throws IOException {
        return Files.writeString(
                home.resolve("require.sh"),
                """
                set -euo pipefail
                source "%s/.ci/toolchain"
                find_jdk_script=$HOME/find-jdk
                require_toolchain
                echo "JAVA_HOME=$JAVA_HOME PATH=$PATH"
                """
                        .formatted(ROOT));
    }

    private Result run(List<String> command, String input) throws Exception {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().write(input.getBytes(UTF_8));
        process.getOutputStream().flush();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    @Test
    void installedToolsAreUsedWithoutAMessage() throws Exception {
        installJdkAndMaven();
        program("node", "echo v18.0.0");
        program("npm", "");

        assertThat(requireToolchain())
                .isEqualTo(new Result(0, "JAVA_HOME=/opt/jdk PATH=" + home + "/bin\n"));
    }

    @Test
    void missingToolsAreAnnouncedAndInstalledOnceInPinnedVersions() throws Exception {
        program("micromamba", MICROMAMBA);
        String cache = home + "/.cache/mortise";

        Result first = requireToolchain();

        assertThat(first.status()).as(first.output()).isZero();
        assertThat(first.output())
                .contains("from conda-forge into " + cache, "JAVA_HOME=" + cache + "/openjdk-25.")
                .containsPattern("openjdk [\\d.]+ +\\d+ MB\n +maven .* MB\n +nodejs .* MB\n")
                .containsPattern("PATH=.*/nodejs-[\\d.]+/bin:.*/maven-[\\d.]+/bin:");
        assertThat(requireToolchain().output()).startsWith("JAVA_HOME=" + cache);
        assertThat(Files.readAllLines(home.resolve("installed")))
                .hasSize(3)
                .allMatch(it -> it.matches(".* -c conda-forge \\w+=\\d+\\.\\d+\\.\\d+.*"));
    }

    @Test
    void aNodeThatIsTooOldCountsAsMissing() throws Exception {
        installJdkAndMaven();
        program("node", "echo v16.20.2");
        program("npm", "");
        program("micromamba", MICROMAMBA);

        assertThat(requireToolchain().status()).isZero();
        assertThat(Files.readAllLines(home.resolve("installed")))
                .singleElement()
                .asString()
                .contains("nodejs=");
    }

    @Test
    void withoutAPackageManagerOneLineSaysWhatToInstall() throws Exception {
        installJdkAndMaven();

        Result result = requireToolchain();

        assertThat(result.status()).isOne();
        assertThat(result.output())
                .hasLineCount(1)
                .contains("Node.js 18", "micromamba")
                .doesNotContain("JDK");
    }

    @Test
    void aTerminalIsAskedFirst() throws Exception {
        program("micromamba", MICROMAMBA);

        assertThat(requireToolchainOnTerminal("n").output())
                .contains("Continue?", "nothing was installed");
        assertThat(home.resolve("installed")).doesNotExist();
        assertThat(requireToolchainOnTerminal("y").status()).isZero();
        assertThat(home.resolve("installed")).exists();
    }

    @Test
    void aVariableForbidsInstalling() throws Exception {
        program("micromamba", MICROMAMBA);
        environment.put("MORTISE_INSTALL", "no");

        assertThat(requireToolchain().status()).isOne();
        assertThat(home.resolve("installed")).doesNotExist();
    }

    @Test
    void aFailedInstallationIsRepeated() throws Exception {
        program("micromamba", MICROMAMBA + "exit 1");
        assertThat(requireToolchain().output()).contains("cannot install openjdk=");

        program("micromamba", MICROMAMBA);
        assertThat(requireToolchain().status()).isZero();
        assertThat(Files.readAllLines(home.resolve("installed"))).hasSize(4);
    }
}
