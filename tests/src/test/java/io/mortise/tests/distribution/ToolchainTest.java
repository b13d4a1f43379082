// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Tests how {@code ./mortise} finds and installs its build tools, on a PATH that has only basic
 * commands, with stand-ins for micromamba and for Maven's archive. {@code .ci/fresh-machine} does
 * it with real downloads.
 */
final class ToolchainTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    /** Records its arguments and creates the folder that follows {@code -p}, with a JDK in it. */
    private static final String MICROMAMBA =
            """
            echo "$*" >> "$HOME/installed"
            mkdir -p "$5/bin" "$5/lib"
            cp -R "$HOME/jdk" "$5/lib/jvm"
            """;

    private final Map<String, String> environment = new HashMap<>();

    @TempDir private Path home;

    private record Result(int status, String output) {}

    @BeforeEach
    void createMachine() throws Exception {
        Path bin = Files.createDirectory(home.resolve("bin"));
        for (String name : "bash cp dirname gzip mkdir readlink rm sh tar touch".split(" ")) {
            program(name, "exec " + TestTools.program(name) + " \"$@\"");
        }
        environment.putAll(
                Map.of("HOME", home.toString(), "PATH", bin.toString(), "SHELL", "/bin/sh"));
        Files.writeString(home.resolve("find-jdk"), "exit 1\n");
        // This JDK runs only the download, so no trust store is written.
        executable(
                "jdk/bin/java",
                "case $1 in */Download.java) exec '%s/bin/java' -XX:TieredStopAtLevel=1 \"$@\";; esac; exit 1"
                        .formatted(System.getProperty("java.home")));
        publishMavenArchive();
    }

    private void publishMavenArchive() throws Exception {
        executable("apache-maven/bin/mvn", "");
        String pack = "cd \"$HOME\" && tar -czf maven.tar.gz apache-maven";
        assertThat(run(List.of(TestTools.program("sh").toString(), "-c", pack), "").status())
                .isZero();
        byte[] archive = Files.readAllBytes(home.resolve("maven.tar.gz"));
        environment.put(
                "ARCHIVE_SHA512",
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(archive)));
    }

    private void program(String name, String script) throws IOException {
        executable("bin/" + name, script);
    }

    private void executable(String path, String script) throws IOException {
        Path file = home.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private void installJdkAndMaven() throws IOException {
        Files.writeString(home.resolve("find-jdk"), "echo $HOME/jdk\n");
        program("mvn", "echo Apache Maven 3.10.0");
    }

    private void installAllTools() throws IOException {
        installJdkAndMaven();
        program("node", "echo v26.0.0");
        program("npm", "");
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
                maven_url=file://$HOME/maven.tar.gz
                maven_sha512=$ARCHIVE_SHA512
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
        installAllTools();

        assertThat(requireToolchain())
                .isEqualTo(new Result(0, "JAVA_HOME=" + home + "/jdk PATH=" + home + "/bin\n"));
    }

    @Test
    void missingToolsAreAnnouncedAndInstalledOnceInPinnedVersions() throws Exception {
        program("micromamba", MICROMAMBA);
        String cache = home + "/.cache/mortise";

        Result first = requireToolchain();

        assertThat(first.status()).as(first.output()).isZero();
        assertThat(first.output())
                .contains("downloaded into " + cache, "JAVA_HOME=" + cache + "/openjdk-25.")
                .containsPattern(
                        """
                        openjdk [\\d.]+ +\\d+ MB from conda-forge
                         +maven .* MB from Maven Central
                         +nodejs .* MB from conda-forge
                        """)
                .containsPattern("PATH=.*/nodejs-[\\d.]+/bin:.*/maven-[\\d.]+/bin:");
        assertThat(requireToolchain().output()).startsWith("JAVA_HOME=" + cache);
        assertThat(Files.readAllLines(home.resolve("installed")))
                .hasSize(2)
                .allMatch(it -> it.matches(".* -c conda-forge \\w+=\\d+\\.\\d+\\.\\d+.*"));
    }

    @Test
    void aNodeThatIsTooOldCountsAsMissing() throws Exception {
        installJdkAndMaven();
        program("node", "echo v25.9.0");
        program("npm", "");
        program("micromamba", MICROMAMBA);

        assertThat(requireToolchain().status()).isZero();
        assertThat(Files.readAllLines(home.resolve("installed")))
                .singleElement()
                .asString()
                .contains("nodejs=");
    }

    @ParameterizedTest
    @CsvSource({"3.8.7, true", "3.9.16, true", "3.10.0, false", "4.0.0, false"})
    void aMavenThatIsTooOldIsReplacedWithoutAPackageManager(String version, boolean replaced)
            throws Exception {
        installAllTools();
        program("mvn", "echo Apache Maven " + version);

        Result result = requireToolchain();

        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output().contains("PATH=" + home + "/.cache/mortise/maven-3.10."))
                .as(result.output())
                .isEqualTo(replaced);
    }

    @Test
    void theVersionOfMavenIsReadFromTheNameOfItsJar() throws Exception {
        installAllTools();
        program("mvn", "exit 1");
        environment.put("MORTISE_INSTALL", "no");
        Path lib = Files.createDirectory(home.resolve("lib"));

        Path jar = Files.createFile(lib.resolve("maven-core-3.9.16.jar"));
        assertThat(requireToolchain().output()).contains("maven 3.10.", "nothing was installed");
        Files.move(jar, lib.resolve("maven-core-3.10.0.jar"));
        assertThat(requireToolchain().status()).isZero();
    }

    @Test
    void aMavenArchiveWithAnotherChecksumIsNotUnpacked() throws Exception {
        installAllTools();
        Files.delete(home.resolve("bin/mvn"));
        environment.put("ARCHIVE_SHA512", "0".repeat(128));

        Result result = requireToolchain();

        assertThat(result.status()).isOne();
        assertThat(result.output()).contains("SHA-512", "cannot install maven=");
        try (var files = Files.walk(home.resolve(".cache"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .allMatch(it -> it.endsWith("install.lock"));
        }
    }

    @Test
    void withoutAPackageManagerOneLineSaysWhatToInstall() throws Exception {
        installJdkAndMaven();

        Result result = requireToolchain();

        assertThat(result.status()).isOne();
        assertThat(result.output())
                .hasLineCount(1)
                .contains("Node.js 26", "micromamba")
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
        assertThat(Files.readAllLines(home.resolve("installed"))).hasSize(3);
    }
}
