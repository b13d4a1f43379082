// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Packages of the kernel import each other as the table in docs/internals/packages.md says, and
 * each {@code package-info.java} says the same.
 */
final class KernelPackagesTest {
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([a-z.]+)` \\|[^|]*\\| ([a-z., ]*)\\|$");
    private static final Pattern PACKAGE =
            Pattern.compile("(?m)^package io\\.mortise\\.kernel\\.([a-z.]+);$");
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^import (?:static )?io\\.mortise\\.kernel\\.([a-z.]+)\\.[A-Z]");
    private static final Pattern STATED = Pattern.compile("<p>Imports ([^<]*?)\\.\\s");
    private static final Pattern NAME = Pattern.compile("\\{@code ([a-z.]+)}");

    /** What each package may import, by its name below {@code io.mortise.kernel}. */
    private static final Map<String, Set<String>> ALLOWED = new HashMap<>();

    private static List<String> sources = List.of();

    @BeforeAll
    static void read() throws IOException {
        String page = SourceTree.read(Set.of("packages.md")).get("docs/internals/packages.md");
        Matcher row = ROW.matcher(page.substring(page.indexOf("## Kernel packages")));
        while (row.find()) {
            ALLOWED.put(row.group(1), names(Pattern.compile("[a-z.]+"), row.group(2)));
        }
        sources =
                SourceTree.read(Set.of(".java")).entrySet().stream()
                        .filter(it -> it.getKey().matches("(kernel|modules)/.*src/main/java/.*"))
                        .map(Map.Entry::getValue)
                        .toList();
    }

    @Test
    void importWhatTheTableNames() {
        List<String> wrong = new ArrayList<>();
        Set<String> found = new TreeSet<>();
        for (String source : sources) {
            Matcher own = PACKAGE.matcher(source);
            if (own.find()) {
                String name = own.group(1);
                found.add(name);
                Matcher each = IMPORT.matcher(source);
                while (each.find()) {
                    if (!each.group(1).equals(name) && !may(name, each.group(1))) {
                        wrong.add(name + " imports " + each.group(1));
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(found).containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
    }

    @Test
    void sayWhatTheyImport() {
        Map<String, Set<String>> stated = new HashMap<>();
        for (String source : sources) {
            Matcher own = PACKAGE.matcher(source);
            if (source.contains("@NullMarked\npackage ") && own.find()) {
                Matcher line = STATED.matcher(source.replace("\n */", " ").replace("\n *", ""));
                String said = line.find() ? line.group(1) : "{@code nothing}";
                stated.put(
                        own.group(1), said.startsWith("all ") ? Set.of("all") : names(NAME, said));
            }
        }
        assertThat(stated).isEqualTo(ALLOWED);
    }

    private static boolean may(String name, String other) {
        Set<String> allowed = ALLOWED.getOrDefault(name, Set.of());
        return allowed.contains("all") || allowed.contains(other);
    }

    private static Set<String> names(Pattern each, String text) {
        return each.matcher(text)
                .results()
                .map(it -> it.group(it.groupCount()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
