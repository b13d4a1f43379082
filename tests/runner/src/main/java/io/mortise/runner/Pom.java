// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The modules and properties that one {@code pom.xml} declares. The properties of profiles count as
 * active; a later declaration replaces an earlier one. Empty elements are ignored.
 */
record Pom(List<String> modules, Map<String, String> properties) {
    private static final Pattern COMMENT = Pattern.compile("(?s)<!--.*?-->");
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Pattern PROPERTIES = Pattern.compile("(?s)<properties>(.*?)</properties>");
    private static final Pattern PROPERTY = Pattern.compile("<([\\w.-]+)>([^<]*)</\\1>");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w.-]+)}");

    static Pom read(Path folder) {
        String text;
        try {
            text = COMMENT.matcher(Files.readString(folder.resolve("pom.xml"))).replaceAll("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> properties = new HashMap<>();
        PROPERTIES
                .matcher(text)
                .results()
                .flatMap(block -> PROPERTY.matcher(block.group(1)).results())
                .forEach(property -> properties.put(property.group(1), property.group(2)));
        return new Pom(MODULE.matcher(text).results().map(it -> it.group(1)).toList(), properties);
    }

    /** Replaces each {@code ${name}} in {@code text}; an undeclared property is empty. */
    static String resolve(String text, Map<String, String> properties) {
        return REFERENCE
                .matcher(text)
                .replaceAll(
                        reference -> {
                            String value = properties.getOrDefault(reference.group(1), "");
                            return Matcher.quoteReplacement(resolve(value, properties));
                        });
    }
}
