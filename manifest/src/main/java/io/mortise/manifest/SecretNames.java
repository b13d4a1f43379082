// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Chooses the environment variables that an export writes in place of secrets. */
final class SecretNames {
    private final String prefix;
    private final Map<String, Long> uses;

    /**
     * Creates the names for a set of secrets.
     *
     * @param keys one distinct key for each secret, such as the name of its user
     */
    SecretNames(String prefix, Collection<String> keys) {
        this.prefix = prefix;
        this.uses =
                keys.stream()
                        .collect(
                                Collectors.groupingBy(
                                        SecretNames::variable, Collectors.counting()));
    }

    /**
     * Returns the reference for a key. Keys that would share a variable, or have no ASCII letter or
     * digit, each get a suffix that depends only on the key, so that no later export gives one the
     * variable of another.
     */
    String reference(String key) {
        String variable = variable(key);
        if (variable.isEmpty() || uses.getOrDefault(variable, 0L) > 1) {
            variable +=
                    "_"
                            + java.util
                                    .UUID
                                    .nameUUIDFromBytes(key.getBytes(UTF_8))
                                    .toString()
                                    .substring(0, 8)
                                    .toUpperCase(Locale.ROOT);
        }
        return "${env:" + prefix + variable + "}";
    }

    /** Avoids a double underscore, which the broker reads as a part of its configuration. */
    private static String variable(String key) {
        return ("_" + key)
                .replaceAll("[^A-Za-z0-9]+", "_")
                .replaceFirst("_$", "")
                .toUpperCase(Locale.ROOT);
    }
}
