// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.FeatureLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A release that stores a new kind of record raises the format version, so that earlier releases
 * refuse its data. The kinds are found in the source of the classes that the format pages name, and
 * compared with a list that has one section for each version.
 */
final class FormatVersionTest {
    private static final String LIST = "tests/src/test/resources/stored-formats.txt";
    private static final Pattern HEADING =
            Pattern.compile("version (\\d+), release (\\S+?)(?:, checksum (\\w+))?:");
    private static final Pattern INTERNAL_TOPIC = Pattern.compile("\"(__mortise_[a-z_]+)\"");
    private static final List<Pattern> KINDS =
            List.of(
                    Pattern.compile("static final (?:byte|short) (\\w+) = (\\w+);"),
                    Pattern.compile("static final int (VERSION|FORMAT) = (\\d+);"),
                    Pattern.compile("Attribute bit[^;]*?static final int (\\w+) = 1 << (\\d+);"),
                    Pattern.compile("new Kind\\(\"([a-z-]+)\", (\\d+),"));

    private record Section(
            int version, String release, @Nullable String checksum, List<String> kinds) {}

    @Test
    void everyStoredKindBelongsToAFormatVersion() throws IOException {
        List<Section> sections = sections();
        Set<String> unlisted = kindsInSource();
        sections.forEach(it -> it.kinds().forEach(unlisted::remove));

        assertThat(unlisted)
                .as(
                        "Kinds to add to %s. If its last section is released, raise"
                                + " DataDirectory.FORMAT_VERSION and begin a new one",
                        LIST)
                .isEmpty();
        assertThat(sections)
                .extracting(Section::version)
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(DataDirectory.FORMAT_VERSION);
        assertThat(FeatureLevel.LATEST.formatVersion()).isEqualTo(DataDirectory.FORMAT_VERSION);
    }

    @Test
    void aReleasedVersionGetsNoFurtherKinds() throws IOException {
        String releases = Files.readString(SourceTree.ROOT.resolve("CONTRIBUTING.md"));
        String current = System.getProperty("mortise.version");
        for (Section section : sections()) {
            if (section.release().equals(current)
                    || releases.contains("| " + section.release() + " |")) {
                var checksum = new CRC32();
                checksum.update(String.join("\n", section.kinds()).getBytes(UTF_8));
                assertThat(section.checksum())
                        .as(
                                "The checksum of version %d. It is set once, at the release; later"
                                        + " kinds need a new version",
                                section.version())
                        .isEqualTo("%08x".formatted(checksum.getValue()));
            }
        }
    }

    private static List<Section> sections() throws IOException {
        List<Section> sections = new ArrayList<>();
        for (String line : Files.readAllLines(SourceTree.ROOT.resolve(LIST))) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                sections.add(
                        new Section(
                                Integer.parseInt(heading.group(1)),
                                heading.group(2),
                                heading.group(3),
                                new ArrayList<>()));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                sections.getLast().kinds().add(line);
            }
        }
        return sections;
    }

    private static Set<String> kindsInSource() throws IOException {
        String pages = String.join("\n", SourceTree.read(Set.of("-formats.md")).values());
        Set<String> kinds = new TreeSet<>();
        for (Map.Entry<String, String> file : SourceTree.read(Set.of(".java")).entrySet()) {
            if (!file.getKey().matches("(kernel|plugins)/.*src/main/.*")) {
                continue;
            }
            String source = file.getValue();
            String name = Path.of(file.getKey()).getFileName().toString().replace(".java", "");
            INTERNAL_TOPIC
                    .matcher(source)
                    .results()
                    .forEach(it -> kinds.add("topic " + it.group(1)));
            if (pages.contains("`" + name + "`")
                    || source.contains("implements StateCodec")
                    || source.contains("new SmallFile(")) {
                for (Pattern kind : KINDS) {
                    kind.matcher(source)
                            .results()
                            .forEach(it -> kinds.add(name + " " + it.group(1) + " " + it.group(2)));
                }
            }
        }
        return kinds;
    }
}
