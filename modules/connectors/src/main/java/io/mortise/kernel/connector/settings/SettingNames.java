// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.kernel.config.NearestName;
import io.mortise.spi.connector.Setting;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The valid names of a connector's settings, including wildcard families. */
final class SettingNames {
    private static final String ANY = "*";

    /** The maximum number of known names that an error message lists. */
    private static final int LISTED = 20;

    /** Matches the members of a family that hold credentials, such as {@code header.api-key}. */
    private static final Pattern CREDENTIAL =
            Pattern.compile(
                    "(password|passphrase|secret|token|credentials?|authorization|cookie|-auth|-key|(api|access|private|secret|keystore).?key|pwd|user\\.info)$",
                    Pattern.CASE_INSENSITIVE);

    private static final String POSITIONS = "the broker keeps positions: leave it out";
    private static final String HISTORY = "the broker keeps the schema history: leave it out";

    /** Hints for Kafka Connect settings that the broker's native connectors do not need. */
    private static final Map<String, String> ELSEWHERE =
            Map.ofEntries(
                    Map.entry("connector.class", "the plugin name replaces it: leave it out"),
                    Map.entry("key.converter", "use key.format instead"),
                    Map.entry("value.converter", "use value.format instead"),
                    Map.entry(
                            "header.converter",
                            "headers are passed through unchanged: leave it out"),
                    Map.entry("offset.storage", POSITIONS),
                    Map.entry("offset.storage.file.filename", POSITIONS),
                    Map.entry("offset.storage.topic", POSITIONS),
                    Map.entry("offset.flush.interval.ms", POSITIONS),
                    Map.entry("schema.history.internal", HISTORY),
                    Map.entry("schema.history.internal.kafka.topic", HISTORY),
                    Map.entry("schema.history.internal.kafka.bootstrap.servers", HISTORY));

    private final Map<String, Setting> exact = new LinkedHashMap<>();
    private final Map<String, Setting> families = new LinkedHashMap<>();

    SettingNames(List<Setting> known) {
        for (Setting setting : known) {
            if (isFamily(setting)) {
                String name = setting.name();
                families.put(name.substring(0, name.length() - ANY.length()), setting);
            } else {
                exact.put(setting.name(), setting);
            }
        }
    }

    /** Returns true if a setting is a wildcard for all names with a prefix. */
    static boolean isFamily(Setting setting) {
        return setting.name().equals(ANY) || setting.name().endsWith("." + ANY);
    }

    boolean has(String name) {
        return exact(name) != null || family(name) != null;
    }

    @Nullable Setting exact(String name) {
        return exact.get(name);
    }

    /** Returns the family with the longest prefix that matches a name, or null if none matches. */
    @Nullable Setting family(String name) {
        String longest = null;
        for (String prefix : families.keySet()) {
            if (name.startsWith(prefix)
                    && (name.length() > prefix.length())
                    && (longest == null || prefix.length() > longest.length())) {
                longest = prefix;
            }
        }
        return longest == null ? null : families.get(longest);
    }

    boolean isSecret(String name) {
        Setting known = exact.get(name);
        if (known != null) {
            return known.secret();
        }
        Setting family = family(name);
        return family != null && (family.secret() || CREDENTIAL.matcher(name).find());
    }

    /** Returns the error message for an unknown setting, with a hint if there is one. */
    String unknown(String name) {
        List<String> candidates = new ArrayList<>(exact.keySet());
        for (String prefix : families.keySet()) {
            candidates.add(prefix + behind(name, prefix));
        }
        String instead = ELSEWHERE.get(name);
        String nearest = NearestName.of(name, candidates);
        String hint;
        if (instead != null) {
            hint = "; " + instead;
        } else if (nearest != null) {
            hint = "; did you mean '" + nearest + "'?";
        } else if (exact.size() + families.size() <= LISTED) {
            List<String> known = new ArrayList<>(exact.keySet());
            families.values().forEach(family -> known.add(family.name()));
            hint = "; known: " + String.join(", ", known);
        } else {
            hint = "";
        }
        return "is not known" + hint;
    }

    /** Returns the rest of {@code name} after as many dots as the prefix contains. */
    private static String behind(String name, String prefix) {
        int at = 0;
        for (int dots = prefix.length() - prefix.replace(".", "").length(); dots > 0; dots--) {
            at = name.indexOf('.', at) + 1;
            if (at == 0) {
                return "";
            }
        }
        return name.substring(at);
    }
}
