// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The accepted exceptions from compatibility.
 *
 * @param rows for the subject of each break, the first words of its row on the upgrading page
 */
record Corrections(Map<String, String> rows) {
    /** Reads lines of the form {@code SUBJECT | FIRST WORDS}. */
    static Corrections parse(String text) {
        return new Corrections(
                text.lines()
                        .filter(it -> !it.isBlank() && !it.startsWith("#"))
                        .map(it -> it.split(" \\| ", 2))
                        .collect(
                                Collectors.toMap(
                                        it -> it[0], it -> it.length == 1 ? "" : it[1].strip())));
    }

    /** Returns the breaks without an exception, and the exceptions without a break or a row. */
    List<String> problems(List<Break> breaks, String upgradingPage, String release) {
        List<String> problems = new ArrayList<>();
        breaks.stream()
                .filter(it -> !rows.containsKey(it.subject()))
                .forEach(it -> problems.add(it.toString()));
        List<String> documented = documentedRows(upgradingPage, release);
        rows.forEach(
                (subject, words) -> {
                    if (breaks.stream().noneMatch(it -> it.subject().equals(subject))) {
                        problems.add(subject + ": has an exception, but is compatible");
                    } else if (words.isEmpty()
                            || documented.stream().filter(it -> it.startsWith("| " + words)).count()
                                    != 1) {
                        problems.add(
                                "%s: exactly one correction under 'From %s' must begin with '%s'"
                                        .formatted(subject, release, words));
                    }
                });
        return problems;
    }

    private static List<String> documentedRows(String page, String release) {
        List<String> section =
                page.lines()
                        .dropWhile(it -> !it.equals("## From " + release))
                        .skip(1)
                        .takeWhile(it -> !it.startsWith("## "))
                        .toList();
        List<String> rows = new ArrayList<>();
        boolean inTable = false;
        for (String line : section) {
            inTable &= line.startsWith("|");
            if (inTable && !line.startsWith("| ---")) {
                rows.add(line);
            }
            inTable |= line.startsWith("| Correction |");
        }
        return rows;
    }
}
