// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A plugin author outside this tree, who has the Maven repository of the archives. The local
 * repository is a separate one, so that no other artifact of Mortise is found.
 */
final class Stranger {
    private static final long TIMEOUT_SECONDS = 900;
    private static final String ARCHETYPE_PLUGIN =
            "org.apache.maven.plugins:maven-archetype-plugin:3.4.1:generate";

    private final Path folder;
    private final Path root = Path.of(System.getProperty("mortise.root"));
    private final String version = System.getProperty("mortise.version");
    private final List<String> settings;
    private final List<String> projects = new ArrayList<>();

    Stranger(Path folder) throws Exception {
        this.folder = folder;
        Path repository = folder.resolve("repository");
        this.settings =
                List.of(
                        "-s",
                        resource("settings.xml"),
                        "-Dmaven.repo.local=" + folder.resolve("local"),
                        "-Dmortise.repository=" + repository,
                        "-Dfetched.repository="
                                + Path.of(System.getProperty("user.home"), ".m2/repository"));
        run(
                folder,
                List.of(
                        root.resolve("distribution/packages/plugin-repository").toString(),
                        repository.toString()));
    }

    private static String resource(String name) throws Exception {
        return Path.of(Objects.requireNonNull(Stranger.class.getResource(name)).toURI()).toString();
    }

    /** Generates a project of that kind, and returns where {@link #build} will put its jar. */
    Path generate(String kind, String artifactId) throws Exception {
        maven(
                folder,
                ARCHETYPE_PLUGIN,
                "-DarchetypeGroupId=io.mortise",
                "-DarchetypeArtifactId=mortise-plugin-archetype",
                "-DarchetypeVersion=" + version,
                "-DgroupId=com.example",
                "-DartifactId=" + artifactId,
                "-Dpackage=com.example." + kind.replace("-", ""),
                "-Dkind=" + kind);
        Path project = folder.resolve(artifactId);
        assertThat(project.resolve("kinds")).doesNotExist();
        assertThat(project.resolve("README.md")).content().contains(artifactId);
        projects.add(artifactId);
        return project.resolve("target/" + artifactId + "-1.0.0.jar");
    }

    /** Replaces a text that occurs once in a file of a generated project. */
    void replace(String path, String text, String replacement) throws IOException {
        Path file = folder.resolve(path);
        String content = Files.readString(file);
        assertThat(content).containsOnlyOnce(text);
        Files.writeString(file, content.replace(text, replacement));
    }

    /** Adds a library, given as {@code GROUP:ARTIFACT:VERSION}, to a generated project. */
    void addDependency(String project, String coordinates) throws IOException {
        String[] parts = coordinates.split(":", -1);
        replace(
                project + "/pom.xml",
                "</dependencies>",
                "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency></dependencies>"
                        .formatted(parts[0], parts[1], parts[2]));
    }

    /** Builds and tests all generated projects in one Maven process. */
    void build() throws Exception {
        Files.writeString(
                folder.resolve("pom.xml"),
                """
                <project>
                    <modelVersion>4.0.0</modelVersion>
                    <groupId>com.example</groupId>
                    <artifactId>all</artifactId>
                    <version>1</version>
                    <packaging>pom</packaging>
                    <modules><module>%s</module></modules>
                </project>
                """
                        .formatted(String.join("</module><module>", projects)));
        if (Boolean.getBoolean("mortise.deep")) {
            maven(folder, "verify");
        } else {
            // The storage plugin is a copy of the reference engine, which passes the kit in spi.
            maven(
                    folder,
                    "verify",
                    "-Dtest=*Test,!ReferenceEngineTest",
                    "-Dmortise.test.moduleOptions=-XX:TieredStopAtLevel=1");
        }
    }

    void maven(Path directory, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-q"));
        command.addAll(settings);
        Collections.addAll(command, words);
        run(directory, command);
    }

    private void run(Path directory, List<String> command) throws Exception {
        Path output = Files.createTempFile(folder, "maven", ".log");
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment()
                .put("MAVEN_OPTS", "-Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        builder.redirectErrorStream(true).redirectOutput(output.toFile());
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        Process process = builder.start();
        boolean ended = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        assertThat(ended && process.exitValue() == 0)
                .as("%s said:%n%s", command, Files.readString(output))
                .isTrue();
    }
}
