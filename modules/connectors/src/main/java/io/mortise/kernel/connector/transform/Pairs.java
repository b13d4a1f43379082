// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses list settings whose entries have the form {@code a:b}. */
final class Pairs {
    private Pairs() {}

    /**
     * Returns the pairs in their original order.
     *
     * @throws IllegalArgumentException if an entry is not a pair; the message names the setting
     */
    static Map<String, String> of(String setting, List<String> entries) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String entry : entries) {
            int colon = entry.indexOf(':');
            if (colon <= 0 || colon == entry.length() - 1) {
                throw new IllegalArgumentException(
                        setting + " has '" + entry + "', which is not two names with a colon");
            }
            pairs.put(entry.substring(0, colon).strip(), entry.substring(colon + 1).strip());
        }
        return pairs;
    }
}
