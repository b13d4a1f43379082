// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.NearestName;
import io.mortise.kernel.config.PluginSection;
import io.mortise.kernel.config.Quantity;
import io.mortise.kernel.config.SecretValues;
import io.mortise.kernel.plugin.PluginDescriptor.Setting;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.PluginConfig;

import java.util.HashMap;
import java.util.Locale;

/** Validates a plugin's settings from mortise.yaml against the schema in its descriptor. */
final class PluginSettingsValidator {
    private PluginSettingsValidator() {}

    /** Returns the validated settings with defaults, or throws a refusal that names the setting. */
    static PluginConfig check(PluginDescriptor descriptor, PluginSection section) {
        PluginSection given = section.spelt(descriptor.config().keySet());
        var values = new HashMap<String, String>();
        descriptor
                .config()
                .forEach(
                        (key, setting) -> {
                            if (setting.defaultValue() != null) {
                                values.put(key, setting.defaultValue());
                            }
                        });
        given.settings().keySet().forEach(key -> values.put(key, checked(descriptor, key, given)));
        return new PluginConfig(values);
    }

    private static String checked(PluginDescriptor descriptor, String key, PluginSection section) {
        String given = section.settings().get(key);
        String origin = section.variables().getOrDefault(key, "mortise.yaml");
        Setting setting = descriptor.config().get(key);
        String line = origin + ": plugins." + descriptor.id() + "." + key;
        if (setting == null) {
            throw refusal(
                    line + " is not a setting of " + descriptor.title() + hint(descriptor, key));
        }
        String fault = SecretValues.findFault(section, key, setting.secret());
        if (fault != null) {
            throw refusal(line + ": " + fault);
        }
        String value =
                switch (setting.type()) {
                    case "integer" -> Quantity.plain(key, given);
                    case "boolean" -> given.toLowerCase(Locale.ROOT);
                    default -> given;
                };
        if (!fits(setting.type(), value)) {
            String shown =
                    setting.secret() || section.resolved().contains(key)
                            ? "(secret)"
                            : "'" + value + "'";
            String hint = setting.type().equals("integer") ? Quantity.hint(key) : "";
            throw refusal(
                    line + " is " + shown + ", which is not a valid " + setting.type() + hint);
        }
        return value;
    }

    static boolean fits(String type, String value) {
        return switch (type) {
            case "integer" -> value.matches("-?[0-9]{1,18}");
            case "boolean" -> value.equals("true") || value.equals("false");
            default -> true;
        };
    }

    private static String hint(PluginDescriptor descriptor, String key) {
        String nearest = NearestName.of(key, descriptor.config().keySet());
        return nearest == null
                ? "; it has no setting with a similar name"
                : "; did you mean '" + nearest + "'?";
    }

    private static RefusedException refusal(String message) {
        return new RefusedException(Reason.INVALID_CONFIG, message);
    }
}
