// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/** BSD and MIT libraries require that their notice and licence text accompany the binaries. */
final class LicenseTextsTest {
    private static final String LIST = "META-INF/THIRD-PARTY.txt";

    /** A line of the list: licences, name, then group, artifact and version. */
    private static final Pattern LIBRARY =
            Pattern.compile("(?m)^\\s*((?:\\([^)]+\\) )+).*\\([^: ]+:([^: ]+):(\\S+) - ");

    private static final Pattern LICENSE_FILE = Pattern.compile("(?i)(.*/)?licen[cs]e(\\.\\w+)?");

    @Test
    void everyLibraryThatIsNotUnderApacheHasItsTextInItsJarOrInTheLicensesFolder()
            throws IOException {
        Map<String, Boolean> hasOwnText = new HashMap<>();
        StringBuilder lists = new StringBuilder();
        for (String folder : List.of("lib/kernel", "lib/cli", "plugins", "connectors")) {
            for (Path jar : Shipped.jars(folder)) {
                read(jar, hasOwnText, lists);
            }
        }
        lists.append(Files.readString(Shipped.home().resolve("licenses/THIRD-PARTY.txt")));
        Set<String> needText = new TreeSet<>();
        LIBRARY.matcher(lists)
                .results()
                .filter(it -> !it.group(1).contains("(Apache-2.0)"))
                .filter(
                        it ->
                                !hasOwnText.getOrDefault(
                                        it.group(2) + "-" + it.group(3) + ".jar", false))
                .forEach(it -> needText.add(it.group(2)));

        assertThat(needText).contains("zstd-jni", "protobuf-java", "re2j", "jedis");
        assertThat(needText).isSubsetOf(namedInLicensesFolder());
    }

    @Test
    void aBundleListsOnlyLibrariesThatItContainsAndCarriesTheTexts() throws IOException {
        for (String folder : List.of("plugins", "connectors")) {
            for (Path bundle : Shipped.jars(folder)) {
                try (var zip = new ZipFile(bundle.toFile())) {
                    String list =
                            new String(
                                    zip.getInputStream(zip.getEntry(LIST)).readAllBytes(), UTF_8);
                    List<String> entries = zip.stream().map(ZipEntry::getName).toList();
                    assertThat(LIBRARY.matcher(list).results().map(it -> it.group(2)))
                            .as("the libraries that %s lists", bundle.getFileName())
                            .allMatch(
                                    name ->
                                            entries.stream()
                                                    .anyMatch(
                                                            it ->
                                                                    it.startsWith(
                                                                            "lib/" + name + "-")));
                    assertThat(entries).contains("META-INF/licenses/MIT.txt");
                }
            }
        }
    }

    @Test
    void everyShippedLibraryIsListed() throws IOException {
        String list = Files.readString(Shipped.home().resolve("licenses/THIRD-PARTY.txt"));
        for (String folder : List.of("lib/kernel", "lib/cli")) {
            assertListed(Shipped.jars(folder).stream(), list, folder);
        }
        for (String folder : List.of("plugins", "connectors")) {
            for (Path bundle : Shipped.jars(folder)) {
                try (var zip = new ZipFile(bundle.toFile())) {
                    assertListed(
                            zip.stream()
                                    .map(ZipEntry::getName)
                                    .filter(it -> it.endsWith(".jar"))
                                    .map(Path::of),
                            new String(
                                    zip.getInputStream(zip.getEntry(LIST)).readAllBytes(), UTF_8),
                            bundle.getFileName().toString());
                }
            }
        }
    }

    private static void assertListed(Stream<Path> jars, String list, String where) {
        List<String> listed =
                LIBRARY.matcher(list).results().map(it -> it.group(2) + "-" + it.group(3)).toList();
        assertThat(jars.map(it -> it.getFileName().toString()))
                .as("the libraries of %s that are not listed", where)
                .filteredOn(
                        jar ->
                                !jar.startsWith("mortise-")
                                        && listed.stream().noneMatch(jar::startsWith))
                .isEmpty();
    }

    /** Returns the first word of each line that is not indented. */
    private static List<String> namedInLicensesFolder() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(Shipped.home().resolve("licenses"))) {
            for (Path file : files.toList()) {
                Files.readAllLines(file).forEach(line -> names.add(line.split("[, ]", -1)[0]));
            }
        }
        return names;
    }

    private static void read(Path jar, Map<String, Boolean> hasOwnText, StringBuilder lists)
            throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            hasOwnText.put(
                    jar.getFileName().toString(),
                    zip.stream().anyMatch(it -> LICENSE_FILE.matcher(it.getName()).matches()));
            for (ZipEntry entry : zip.stream().toList()) {
                String name = entry.getName();
                if (name.equals(LIST)) {
                    lists.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
                } else if (name.endsWith(".jar") && !hasOwnText.containsKey(name.substring(4))) {
                    hasOwnText.put(name.substring(4), hasLicenseFile(zip.getInputStream(entry)));
                }
            }
        }
    }

    private static boolean hasLicenseFile(InputStream jar) throws IOException {
        try (var zip = new ZipInputStream(new ByteArrayInputStream(jar.readAllBytes()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (LICENSE_FILE.matcher(entry.getName()).matches()) {
                    return true;
                }
            }
        }
        return false;
    }
}
