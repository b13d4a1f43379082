// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What pages and comments refer to is in this repository. */
final class DocumentTest {
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^()\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *$");
    private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md\\b");
    private static final Pattern RECORD = Pattern.compile("\\bADR (\\d+)\\b");

    private static Map<String, String> pages = Map.of();
    private static Map<String, String> sources = Map.of();
    private static List<Path> untracked = List.of();

    @BeforeAll
    static void read() throws IOException, InterruptedException {
        untracked = SourceTree.untracked();
        pages = SourceTree.read(Set.of(".md"));
        sources = SourceTree.read(Set.of(".java", ".yaml", ".properties", ".xml"));
    }

    @Test
    void linksLeadToFilesAndHeadingsOfTheRepository() {
        assertThat(pages).containsKeys("README.md", "docs/mapping.md");
        List<String> broken = new ArrayList<>();
        pages.forEach(
                (path, text) -> {
                    Matcher link = LINK.matcher(FENCED.matcher(text).replaceAll(""));
                    while (link.find()) {
                        if (!link.group(1).contains(":") && !leadsSomewhere(path, link.group(1))) {
                            broken.add(path + ": " + link.group(1));
                        }
                    }
                });
        assertThat(broken)
                .as("links to missing headings, or to files that are missing or not added to git")
                .isEmpty();
    }

    @Test
    void pagesAndDecisionsThatAreNamedExist() {
        Map<String, String> all = new HashMap<>(pages);
        all.putAll(sources);
        Set<String> missing = new HashSet<>();
        all.forEach(
                (path, text) -> {
                    Matcher page = PAGE.matcher(text);
                    while (page.find()) {
                        if (!pages.containsKey(page.group())) {
                            missing.add(path + ": " + page.group());
                        }
                    }
                    Matcher record = RECORD.matcher(text);
                    while (record.find()) {
                        if (!isDecision(Integer.parseInt(record.group(1)))) {
                            missing.add(path + ": " + record.group());
                        }
                    }
                });
        assertThat(missing).isEmpty();
    }

    private static boolean leadsSomewhere(String page, String link) {
        int hash = link.indexOf('#');
        String file = hash < 0 ? link : link.substring(0, hash);
        Path target = SourceTree.ROOT.resolve(page);
        if (!file.isEmpty()) {
            target = target.resolveSibling(file).normalize();
        }
        if (!target.startsWith(SourceTree.ROOT)
                || !Files.exists(target)
                || untracked.stream().anyMatch(target::startsWith)) {
            return false;
        }
        String text = pages.get(SourceTree.ROOT.relativize(target).toString());
        return hash < 0 || (text != null && anchors(text).contains(link.substring(hash + 1)));
    }

    /** As GitHub makes them of headings. */
    private static Set<String> anchors(String text) {
        Set<String> found = new HashSet<>();
        Matcher heading = HEADING.matcher(FENCED.matcher(text).replaceAll(""));
        while (heading.find()) {
            found.add(
                    heading.group(1)
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N} _-]", "")
                            .replace(' ', '-'));
        }
        return found;
    }

    private static boolean isDecision(int number) {
        String start = String.format(Locale.ROOT, "docs/adr/%04d-", number);
        return pages.keySet().stream().anyMatch(it -> it.startsWith(start));
    }
}
