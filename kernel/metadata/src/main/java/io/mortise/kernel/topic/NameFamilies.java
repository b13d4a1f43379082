// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Groups the automatically created topics by the shape of their names. Names that differ only in
 * numbers and identifiers are one family, such as {@code device-7} and {@code device-8}, or all
 * UUIDs. Used only on the metadata thread.
 */
final class NameFamilies {
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]+");
    private static final Pattern HEXADECIMAL = Pattern.compile("[0-9A-Fa-f]+");
    private static final Pattern LETTERS_THEN_DIGITS = Pattern.compile("[A-Za-z]+[0-9]*");

    private final Map<TenantId, Map<String, Integer>> sizes = new HashMap<>();
    private @Nullable Object countedTopics;

    /** Returns how many automatically created topics of the tenant are in the name's family. */
    @SuppressWarnings("ReferenceEquality") // A table is immutable: the same one has not changed.
    int size(MetadataImage image, TenantId tenant, String name) {
        if (image.topics() != countedTopics) {
            countedTopics = image.topics();
            sizes.clear();
            for (var topic : image.topics().values()) {
                if (topic.autoCreated()) {
                    sizes.computeIfAbsent(topic.tenant(), _ -> new HashMap<>())
                            .merge(family(topic.name()), 1, Integer::sum);
                }
            }
        }
        return sizes.getOrDefault(tenant, Map.of()).getOrDefault(family(name), 0);
    }

    /** Returns the name with each number and identifier replaced by {@code #}. */
    static String family(String name) {
        return WORD.matcher(name).replaceAll(NameFamilies::shape);
    }

    private static String shape(MatchResult match) {
        String word = match.group();
        return HEXADECIMAL.matcher(word).matches() || !LETTERS_THEN_DIGITS.matcher(word).matches()
                ? "#"
                : word.replaceFirst("[0-9]+", "#");
    }
}
