// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.plugin.TestBundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compiles the archetype's protocol without Maven, as the plugin {@code lines}. */
public final class SampleBundle {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String SAMPLE =
            "archetype/src/main/resources/archetype-resources/kinds/protocol/src/main/java";
    private static final String LIBRARY_CLASSES = "plugins/lib/connections/target/classes/";
    private static final String LIBRARY_PACKAGE = "io/mortise/connections/";

    /** Replaces a text that occurs once in a class of the sample. */
    record Edit(String className, String text, String replacement) {}

    private SampleBundle() {}

    /** Returns the jar of the unchanged sample. */
    public static byte[] bytes() throws IOException {
        return bytes(List.of());
    }

    static byte[] bytes(List<Edit> edits) throws IOException {
        Map<String, String> sources = sources();
        for (Edit edit : edits) {
            String name = "lines." + edit.className();
            String source = sources.getOrDefault(name, "");
            assertThat(source).containsOnlyOnce(edit.text());
            sources.put(name, source.replace(edit.text(), edit.replacement()));
        }
        TestBundle bundle =
                TestBundle.of("lines")
                        .imports(
                                "io.mortise.spi.security,io.netty.handler.codec,io.netty.util.concurrent")
                        .config(
                                "{\"maxLineBytes\": {\"type\": \"integer\", \"default\": 65536,"
                                        + " \"doc\": \"Bytes.\"}}")
                        .provider("lines.LineProtocol");
        sources.forEach(bundle::source);
        try (var files =
                Files.newDirectoryStream(
                        ROOT.resolve(LIBRARY_CLASSES + LIBRARY_PACKAGE), "*.class")) {
            for (Path file : files) {
                bundle.file(LIBRARY_PACKAGE + file.getFileName(), Files.readAllBytes(file));
            }
        }
        return bundle.bytes();
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new HashMap<>();
        try (var files = Files.newDirectoryStream(ROOT.resolve(SAMPLE), "[A-Z]*.java")) {
            for (Path file : files) {
                sources.put(
                        "lines." + file.getFileName().toString().replace(".java", ""),
                        Files.readString(file).replace("${package}", "lines"));
            }
        }
        return sources;
    }
}
