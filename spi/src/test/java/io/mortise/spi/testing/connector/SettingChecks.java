// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import io.mortise.spi.connector.Setting;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Mirrors how the broker completes and validates settings before a connector receives them. */
final class SettingChecks {
    private static final String TOLERANCE = "errors.tolerance";

    private SettingChecks() {}

    /**
     * Returns the given settings plus default values and the broker settings that are passed on to
     * connectors.
     */
    static Map<String, String> complete(List<Setting> declared, Map<String, String> given) {
        var all = new HashMap<>(given);
        all.putIfAbsent(TOLERANCE, "none");
        for (Setting setting : declared) {
            String value = setting.defaultValue();
            if (value != null && !setting.name().endsWith("*")) {
                all.putIfAbsent(setting.name(), value);
            }
        }
        return all;
    }

    /** Returns the reasons why the broker would reject the settings, or an empty list if valid. */
    static List<String> faults(List<Setting> declared, Map<String, String> given) {
        var faults = new ArrayList<String>();
        for (Setting setting : declared) {
            if (setting.required()
                    && !given.containsKey(setting.name())
                    && holds(setting, complete(declared, given))) {
                faults.add(setting.name() + " is required but missing");
            }
        }
        given.forEach(
                (name, value) -> {
                    Setting setting = find(declared, name);
                    if (setting == null && !name.equals(TOLERANCE)) {
                        faults.add(name + " is not among the connector's settings");
                    } else if (setting != null && !fits(setting, value)) {
                        faults.add(name + " does not allow the value " + value);
                    }
                });
        return faults;
    }

    private static @Nullable Setting find(List<Setting> declared, String name) {
        for (Setting setting : declared) {
            String pattern = setting.name();
            if (pattern.equals(name)
                    || pattern.endsWith("*")
                            && name.startsWith(pattern.substring(0, pattern.length() - 1))) {
                return setting;
            }
        }
        return null;
    }

    /** Returns true if the setting allows the value. */
    static boolean fits(Setting setting, String value) {
        if (!setting.choices().isEmpty()) {
            return setting.choices().stream().anyMatch(value::equalsIgnoreCase);
        }
        return switch (setting.type()) {
            case TEXT, LIST -> true;
            case FLAG -> List.of("true", "false").contains(value.toLowerCase(Locale.ROOT));
            case INTEGER ->
                    value.matches("-?\\d{1,18}")
                            && Long.parseLong(value) >= setting.least()
                            && Long.parseLong(value) <= setting.most();
        };
    }

    private static boolean holds(Setting setting, Map<String, String> all) {
        String condition = setting.condition();
        if (condition == null) {
            return true;
        }
        String[] parts = condition.split("=", 2);
        return List.of(parts[1].split("\\|", -1)).contains(all.getOrDefault(parts[0], ""));
    }
}
