// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.tools.ToolProvider;

/** docs/embedding.md does what it says. */
final class EmbeddingGuideTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    private static String block(String language) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/embedding.md"));
        Matcher block = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(page);
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    @Test
    void theExampleCompilesAndRuns(@TempDir Path folder) throws Exception {
        Path source = Files.writeString(folder.resolve("Embedded.java"), block("java"));
        String classPath = System.getProperty("java.class.path");
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-cp",
                                        classPath,
                                        "-d",
                                        folder.toString(),
                                        source.toString()))
                .isZero();
        PrintStream before = System.out;
        var said = new ByteArrayOutputStream();
        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
            loader.loadClass("Embedded")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(before);
        }
        assertThat(said.toString(StandardCharsets.UTF_8))
                .containsPattern("mqtt://localhost:\\d+\nbootstrap.servers=localhost:\\d+\n");
    }

    @Test
    void theArtifactsHaveTheirVersionsInTheBom() throws Exception {
        String bom = Files.readString(ROOT.resolve("bom/target/bom.xml"));
        Matcher named =
                Pattern.compile("<artifactId>(mortise-.*?)</artifactId>").matcher(block("xml"));
        assertThat(named.results().map(it -> it.group(1)).toList())
                .hasSizeGreaterThan(4)
                .allSatisfy(it -> assertThat(bom).contains("<artifactId>" + it + "</artifactId>"));
    }
}
