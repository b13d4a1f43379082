// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.spi.connector.Setting;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes settings as JSON Schema 2020-12, for forms and editors. The schema agrees with {@link
 * SettingsCheck} on plain values; the latter also accepts units such as {@code 30s}, secret
 * references, and choices in any case. {@code x-order}, {@code x-group} and {@code x-depends-on}
 * are hints for forms.
 */
public final class SettingsSchema {
    private static final String PROPERTIES = "properties";
    private static final String REQUIRED = "required";

    private final Map<String, Setting> byName = new LinkedHashMap<>();
    private final Map<String, Object> properties = new LinkedHashMap<>();
    private final Map<String, Object> families = new LinkedHashMap<>();

    /** The schema for settings that are not declared by name. */
    private Object others = false;

    private final List<String> required = new ArrayList<>();
    private final List<Object> conditions = new ArrayList<>();

    private SettingsSchema(List<Setting> settings) {
        settings.forEach(setting -> byName.put(setting.name(), setting));
        byName.values().forEach(this::add);
    }

    /** Returns the schema as nested maps, lists and scalars. */
    public static Map<String, Object> of(String title, String description, List<Setting> settings) {
        var parts = new SettingsSchema(settings);
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
        schema.put("title", title);
        schema.put("description", description);
        schema.put("type", "object");
        schema.put(PROPERTIES, parts.properties);
        if (!parts.families.isEmpty()) {
            schema.put("patternProperties", parts.families);
        }
        if (!parts.required.isEmpty()) {
            schema.put(REQUIRED, parts.required);
        }
        if (!parts.conditions.isEmpty()) {
            schema.put("allOf", parts.conditions);
        }
        schema.put("additionalProperties", parts.others);
        return schema;
    }

    private void add(Setting setting) {
        Map<String, Object> property = property(setting);
        property.put("x-order", properties.size() + families.size());
        if (SettingNames.isFamily(setting)) {
            String prefix = setting.name().substring(0, setting.name().length() - 1);
            if (prefix.isEmpty()) {
                others = property;
            } else {
                families.put("^" + prefix.replace(".", "\\.") + ".", property);
            }
            return;
        }
        properties.put(setting.name(), property);
        if (setting.condition() != null) {
            conditions.add(condition(setting, setting.condition(), property));
        } else if (setting.required()) {
            required.add(setting.name());
        }
    }

    private static Map<String, Object> property(Setting setting) {
        Map<String, Object> property = new LinkedHashMap<>();
        switch (setting.type()) {
            case TEXT -> {
                property.put("type", "string");
                choices(setting, property);
            }
            case INTEGER -> {
                property.put("type", "integer");
                if (setting.least() != Long.MIN_VALUE) {
                    property.put("minimum", setting.least());
                }
                if (setting.most() != Long.MAX_VALUE) {
                    property.put("maximum", setting.most());
                }
            }
            case FLAG -> property.put("type", "boolean");
            case LIST -> {
                Map<String, Object> item = new LinkedHashMap<>();
                item.put("type", "string");
                choices(setting, item);
                property.put("type", "array");
                property.put("items", item);
            }
        }
        if (!setting.doc().isEmpty()) {
            property.put("description", setting.doc());
        }
        Object value = defaultValue(setting);
        if (value != null) {
            property.put("default", value);
        }
        if (setting.secret()) {
            property.put("writeOnly", true);
            property.put("format", "password");
        }
        if (!setting.group().isEmpty()) {
            property.put("x-group", setting.group());
        }
        return property;
    }

    private static void choices(Setting setting, Map<String, Object> property) {
        if (!setting.choices().isEmpty()) {
            property.put("enum", setting.choices());
        }
    }

    private static @Nullable Object defaultValue(Setting setting) {
        String value = setting.defaultValue();
        if (value == null) {
            return null;
        }
        return switch (setting.type()) {
            case TEXT -> value;
            case INTEGER -> Long.valueOf(value);
            case FLAG -> Boolean.valueOf(value);
            case LIST -> value.isEmpty() ? List.of() : List.of(value.split(" *, *"));
        };
    }

    /**
     * Returns the rule that allows or requires a setting if its condition holds, and forbids it
     * otherwise.
     */
    private Map<String, Object> condition(
            Setting setting, String condition, Map<String, Object> property) {
        int equals = condition.indexOf('=');
        String on = condition.substring(0, equals);
        List<String> allowed = Arrays.asList(condition.substring(equals + 1).split("\\|", -1));
        Setting other = byName.get(on);
        List<Object> values = new ArrayList<>();
        boolean flag = other != null && other.type() == Setting.Type.FLAG;
        for (String value : allowed) {
            values.add(flag ? Boolean.valueOf(value) : written(other, value));
        }
        property.put("x-depends-on", Map.of(on, values));
        Map<String, Object> holds = new LinkedHashMap<>();
        holds.put(PROPERTIES, Map.of(on, Map.of("enum", values)));
        String otherwise = other == null ? null : other.defaultValue();
        if (allowed.stream().noneMatch(value -> value.equalsIgnoreCase(otherwise))) {
            holds.put(REQUIRED, List.of(on));
        }
        Map<String, Object> rule = new LinkedHashMap<>();
        rule.put("if", holds);
        if (setting.required()) {
            rule.put("then", Map.of(REQUIRED, List.of(setting.name())));
        }
        rule.put("else", Map.of(PROPERTIES, Map.of(setting.name(), false)));
        return rule;
    }

    /** Returns a condition's value as spelled in the choices, which may differ in case. */
    private static String written(@Nullable Setting other, String value) {
        return other == null
                ? value
                : other.choices().stream()
                        .filter(choice -> choice.equalsIgnoreCase(value))
                        .findFirst()
                        .orElse(value);
    }
}
