// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.kernel.broker.NodeParts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares this build with the last release. docs/internals/releasing.md describes how to renew the
 * baseline.
 */
final class CompatibilityTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final Path BASELINES = ROOT.resolve("tests/src/test/baseline");

    /** Returns the OpenAPI document of a broker with all modules. */
    static JsonNode openApi() {
        return NodeParts.services().openApi().read();
    }

    @Test
    void nothingBreaksTheLastRelease(@TempDir Path folder) throws Exception {
        Path baseline =
                Boolean.getBoolean("mortise.storeBaseline")
                        ? BASELINES.resolve(spiBaseline())
                        : lastRelease();
        Map<String, Inventory> inventories = scan(folder);
        if (Boolean.getBoolean("mortise.storeBaseline")) {
            store(inventories, baseline);
        }

        Path spi =
                ROOT.resolve(
                        "spi/baseline/io/mortise/mortise-spi/%1$s/mortise-spi-%1$s.jar"
                                .formatted(spiBaseline()));
        List<Break> breaks =
                new ArrayList<>(
                        SpiScanner.scan(ROOT.resolve("spi/target/classes"))
                                .breaksSince(SpiScanner.scan(spi)));
        breaks.addAll(
                OpenApiComparison.breaks(
                        Files.readString(baseline.resolve("openapi.yaml")),
                        new YAMLMapper().writeValueAsString(openApi())));
        for (var entry : inventories.entrySet()) {
            breaks.addAll(
                    entry.getValue()
                            .breaksSince(
                                    Inventory.parse(
                                            Files.readString(baseline.resolve(entry.getKey())))));
        }

        assertThat(breaks)
                .as(
                        "incompatible changes since %s; see docs/internals/releasing.md",
                        baseline.getFileName())
                .isEmpty();
    }

    private static Path lastRelease() throws IOException {
        try (Stream<Path> folders = Files.list(BASELINES)) {
            List<Path> releases = folders.toList();
            assertThat(releases).as("the baseline that .ci/fixture stores").hasSize(1);
            return releases.getFirst();
        }
    }

    private static String spiBaseline() throws IOException {
        return Pattern.compile("<spi\\.baseline>([^<]+)<")
                .matcher(Files.readString(ROOT.resolve("spi/pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** Returns the inventories by the names of their files. */
    private static Map<String, Inventory> scan(Path folder) throws Exception {
        try (var broker = new IdleBroker(folder.resolve("data"))) {
            return Map.of(
                    "commands.txt",
                    CommandScanner.scan(ROOT),
                    "settings.txt",
                    SettingScanner.scan(ROOT, broker, folder),
                    "metrics.txt",
                    MetricScanner.scan(ROOT, broker));
        }
    }

    /** Fails if the release has a baseline already. */
    private static void store(Map<String, Inventory> inventories, Path baseline)
            throws IOException {
        Files.createDirectories(BASELINES);
        Files.createDirectory(baseline);
        for (var entry : inventories.entrySet()) {
            Files.writeString(baseline.resolve(entry.getKey()), entry.getValue().toString());
        }
        Files.writeString(
                baseline.resolve("openapi.yaml"),
                "# Copyright 2026 the Mortise authors\n# SPDX-License-Identifier: Apache-2.0\n"
                        + new YAMLMapper().writeValueAsString(openApi()));
    }
}
