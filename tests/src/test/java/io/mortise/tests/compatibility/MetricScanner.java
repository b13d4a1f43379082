// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the metrics with their types and labels. An idle broker lacks some, such as those of a
 * cluster. These count as present if the code has their name, and the manual gives their details.
 */
final class MetricScanner {
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\w+) (\\w+)$");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    private static final Pattern LITERAL = Pattern.compile("\"(mortise_\\w+)\"");
    private static final Pattern CODE = Pattern.compile("`(\\w+)`");

    private MetricScanner() {}

    static Inventory scan(Path root, IdleBroker broker) throws IOException, InterruptedException {
        List<String> sources = new ArrayList<>(new BuiltModule(root.resolve("kernel")).sources());
        sources.addAll(new BuiltModule(root.resolve("modules")).sources());
        sources.addAll(new BuiltModule(root.resolve("plugins")).sources());
        return scan(
                broker.get("/metrics"), Files.readString(root.resolve("docs/metrics.md")), sources);
    }

    static Inventory scan(String scrape, String manual, List<String> sources) {
        var inventory = new Inventory();
        Set<String> present = new TreeSet<>(matches(TYPE, scrape));
        sources.stream()
                .filter(it -> it.contains("\"mortise_"))
                .forEach(it -> present.addAll(matches(LITERAL, it)));
        manual.lines()
                .filter(it -> it.startsWith("| `mortise_"))
                .forEach(it -> addRow(inventory, it, present));
        TYPE.matcher(scrape).results().forEach(it -> inventory.add(it.group(1), it.group(2)));
        for (String sample : scrape.lines().filter(it -> it.matches("\\w+\\{.*")).toList()) {
            matches(LABEL, sample)
                    .forEach(
                            it ->
                                    inventory.add(
                                            sample.substring(0, sample.indexOf('{'))
                                                    + " label "
                                                    + it));
        }
        return inventory;
    }

    /** A row has names, a type, optionally labels, and a description. */
    private static void addRow(Inventory inventory, String row, Set<String> present) {
        List<String> cells =
                Stream.of(row.substring(1, row.lastIndexOf('|')).split("\\|", -1))
                        .map(String::strip)
                        .toList();
        int type = (int) cells.stream().takeWhile(it -> it.startsWith("`mortise_")).count();
        for (String name : matches(CODE, String.join(" ", cells.subList(0, type)))) {
            inventory.add(name + " in the manual", cells.get(type));
            if (present.contains(name)) {
                inventory.add(name, cells.get(type).replace("timer", "summary"));
            }
            if (cells.size() > type + 2) {
                matches(CODE, cells.get(type + 1))
                        .forEach(it -> inventory.add(name + " in the manual has " + it));
            }
        }
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(it -> it.group(1)).toList();
    }
}
