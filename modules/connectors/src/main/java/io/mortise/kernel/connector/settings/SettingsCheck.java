// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.kernel.config.Quantity;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Validates and normalizes string values according to their {@link Setting} declarations. */
public final class SettingsCheck {
    private final SettingNames names;
    private final Map<String, String> given;
    private final Set<String> concealed;
    private final Map<String, String> values = new HashMap<>();
    private final List<SettingFault> faults = new ArrayList<>();

    /** The settings that have been processed, whether valid or not. */
    private final Set<String> settled = new HashSet<>();

    private final Set<String> faulty = new HashSet<>();

    private SettingsCheck(SettingNames names, Map<String, String> given, Set<String> concealed) {
        this.names = names;
        this.given = given;
        this.concealed = concealed;
    }

    /**
     * The result of a validation.
     *
     * @param settings the valid settings, with defaults applied
     */
    public record Result(Settings settings, List<SettingFault> faults) {
        public Result {
            faults = List.copyOf(faults);
        }
    }

    /**
     * Validates all settings in {@code given}.
     *
     * @param concealed the names of settings whose values must not appear in messages, in addition
     *     to those that are declared secret
     */
    public static Result check(
            List<Setting> known, Map<String, String> given, Set<String> concealed) {
        var check = new SettingsCheck(new SettingNames(known), given, concealed);
        for (Setting setting : known) {
            if (!SettingNames.isFamily(setting)) {
                check.settle(setting);
            }
        }
        for (String name : new TreeMap<>(given).keySet()) {
            if (!check.settled.contains(name)) {
                check.others(name);
            }
        }
        return new Result(new Settings(check.values), check.faults);
    }

    /** Validates a member of a wildcard family, or reports an unknown setting. */
    private void others(String name) {
        Setting family = names.family(name);
        if (family == null) {
            fault(name, names.unknown(name));
        } else {
            settle(name, family);
        }
    }

    private void settle(Setting setting) {
        settle(setting.name(), setting);
    }

    private void settle(String name, Setting setting) {
        if (!settled.add(name)) {
            return;
        }
        String text = given.get(name);
        boolean blank = text == null || text.isBlank();
        String missing = setting.condition() == null ? null : unmet(setting.condition());
        if (missing != null) {
            if (!blank && !missing.isEmpty()) {
                fault(name, missing);
            }
            return;
        }
        if (setting.required() && blank) {
            fault(name, "is missing: " + setting.doc());
            return;
        }
        boolean none = text == null || (blank && !isFreeText(setting));
        String value = none ? setting.defaultValue() : fitting(name, setting, text);
        if (value != null) {
            values.put(name, value);
        }
    }

    /** Returns true if an empty string is a valid value, rather than meaning that none is set. */
    private static boolean isFreeText(Setting setting) {
        return setting.choices().isEmpty()
                && (setting.type() == Setting.Type.TEXT || setting.type() == Setting.Type.LIST);
    }

    /**
     * Returns why a conditional setting does not apply, or null if it applies. The result is empty
     * if the setting that it depends on is itself invalid.
     */
    private @Nullable String unmet(String condition) {
        int equals = condition.indexOf('=');
        String on = condition.substring(0, equals);
        Setting other = names.exact(on);
        if (other != null) {
            settle(other);
        }
        if (faulty.contains(on)) {
            return "";
        }
        String value = values.getOrDefault(on, "");
        String[] allowed = condition.substring(equals + 1).split("\\|", -1);
        for (String each : allowed) {
            if (each.equalsIgnoreCase(value)) {
                return null;
            }
        }
        return "applies only if "
                + on
                + " is "
                + String.join(" or ", allowed)
                + (value.isEmpty() ? "" : "; it is " + shown(on, other, value));
    }

    /** Returns the normalized value, or records an error and returns null if it is invalid. */
    private @Nullable String fitting(String name, Setting setting, String text) {
        return switch (setting.type()) {
            case TEXT -> setting.choices().isEmpty() ? text : choice(name, setting, text);
            case INTEGER -> integer(name, setting, text);
            case FLAG -> flag(name, setting, text);
            case LIST -> list(name, setting, text);
        };
    }

    private @Nullable String choice(String name, Setting setting, String text) {
        for (String choice : setting.choices()) {
            if (choice.equalsIgnoreCase(text.strip())) {
                return choice;
            }
        }
        return refused(name, setting, text, String.join(", ", setting.choices()));
    }

    private @Nullable String flag(String name, Setting setting, String text) {
        String lower = text.strip().toLowerCase(Locale.ROOT);
        return lower.equals("true") || lower.equals("false")
                ? lower
                : refused(name, setting, text, "true, false");
    }

    private @Nullable String list(String name, Setting setting, String text) {
        if (setting.choices().isEmpty()) {
            return text;
        }
        List<String> items = new ArrayList<>();
        for (String item : new Settings(Map.of(name, text)).list(name)) {
            String chosen = choice(name, setting, item);
            if (chosen == null) {
                return null;
            }
            items.add(chosen);
        }
        return String.join(",", items);
    }

    private @Nullable String integer(String name, Setting setting, String text) {
        try {
            long number =
                    // Accepts 5.0 as 5.
                    new BigDecimal(Quantity.plain(name, text.strip())).longValueExact();
            if (number >= setting.least() && number <= setting.most()) {
                return Long.toString(number);
            }
        } catch (NumberFormatException | ArithmeticException wrong) {
            // Reported below, like a number that is out of range.
        }
        return refused(name, setting, text, range(setting) + Quantity.hint(name));
    }

    private static String range(Setting setting) {
        boolean from = setting.least() != Long.MIN_VALUE;
        boolean to = setting.most() != Long.MAX_VALUE;
        return "whole numbers"
                + (from ? " from " + setting.least() : "")
                + (to ? (from ? " to " : " up to ") + setting.most() : "");
    }

    private @Nullable String refused(String name, Setting setting, String text, String allowed) {
        fault(name, shown(name, setting, text) + " is not allowed; allowed: " + allowed);
        return null;
    }

    private String shown(String name, @Nullable Setting setting, String value) {
        boolean secret = concealed.contains(name) || (setting != null && setting.secret());
        return secret ? "the value (not shown)" : "'" + value.strip() + "'";
    }

    private void fault(String name, String message) {
        faulty.add(name);
        faults.add(new SettingFault(name, message));
    }
}
