// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Type;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Describes a Kafka Connect connector's configuration as the broker's settings. The connector's
 * defaults are documented but not filled in, because connectors check whether a setting was given.
 */
final class ConnectSettings {
    static final String CLASS = "connector.class";
    static final String COMMIT_INTERVAL = "offset.flush.interval.ms";

    static final String VERSION = "connector.plugin.version";
    static final String REGEX = "topics.regex";
    static final String OWN_TOPICS = "connector.topics";
    private static final String GENERAL = "Kafka Connect";

    /**
     * Matches the names of secrets that connectors pass on without declaring them, or declare as
     * plain strings.
     */
    private static final Pattern SECRET =
            Pattern.compile(
                    "(password|passphrase|secret|token|jaas.config|user.info|credentials?|authorization|(secret|access|api|private|keystore).?key)$",
                    Pattern.CASE_INSENSITIVE);

    /** Overrides that would change where records go; the others only tune a client. */
    private static final Pattern REROUTING =
            Pattern.compile(
                    "(producer|consumer|admin)\\.override\\.(bootstrap.servers|partitioner.class|interceptor.classes)");

    /**
     * The worker-level settings that a connector's definition may contain and that are supported
     * here.
     */
    private static final List<Setting> COMMON =
            List.of(
                    Setting.text(CLASS, "the connector's class; its short name is enough")
                            .in(GENERAL),
                    Setting.text(
                                    VERSION,
                                    "the version to use if several are installed; the latest by"
                                            + " default")
                            .in(GENERAL),
                    Setting.integer("tasks.max", "the maximum number of tasks")
                            .between(1, 1_000)
                            .orElse("1")
                            .in(GENERAL),
                    Setting.text(
                                    "key.converter",
                                    "the converter class for keys; by default, strings and bytes"
                                            + " are unchanged and other data is JSON")
                            .in(GENERAL),
                    Setting.text("value.converter", "the converter class for values").in(GENERAL),
                    Setting.text("header.converter", "the converter class for headers").in(GENERAL),
                    Setting.list("transforms", "names of transforms, in order").in(GENERAL),
                    Setting.list("predicates", "names of predicates, which transforms refer to")
                            .in(GENERAL));

    private static final List<Setting> SINKS =
            List.of(
                    Setting.text(
                                    REGEX,
                                    "instead of topics: reads every topic whose whole name matches,"
                                            + " including new topics")
                            .in(GENERAL),
                    Setting.integer(
                                    COMMIT_INTERVAL,
                                    "how often a connector that buffers records commits them, in"
                                            + " milliseconds")
                            .between(1, Integer.MAX_VALUE)
                            .orElse("60000")
                            .in(GENERAL));

    private static final List<Setting> SOURCES =
            List.of(
                    Setting.text(
                                    OWN_TOPICS,
                                    "passed to the connector as its topics setting, if these are"
                                            + " not the topics that it writes to")
                            .in(GENERAL),
                    Setting.text(
                                    "exactly.once.support",
                                    "required: rejects a connector without exactly-once support")
                            .oneOf("requested", "required")
                            .orElse("requested")
                            .in(GENERAL),
                    Setting.text(
                                    "transaction.boundary",
                                    "the unit of a commit: each poll, or the transactions that the"
                                            + " connector defines")
                            .oneOf("poll", "connector", "interval")
                            .orElse("poll")
                            .in(GENERAL));

    private ConnectSettings() {}

    /**
     * Returns a fault for each setting that Kafka's worker would apply but that is unsupported here
     * and unsafe to ignore.
     */
    static List<SettingFault> unsupported(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        new TreeMap<>(settings.all())
                .forEach(
                        (name, value) -> {
                            if (REROUTING.matcher(name).matches()) {
                                faults.add(
                                        new SettingFault(
                                                name,
                                                "is not supported: records go to and from this"
                                                        + " broker without a Kafka client"));
                            } else if (name.equals("consumer.override.auto.offset.reset")
                                    && !value.strip().equalsIgnoreCase("earliest")) {
                                faults.add(
                                        new SettingFault(
                                                name,
                                                "is always earliest: to begin elsewhere, set the"
                                                        + " connector's positions"));
                            } else if (name.matches(
                                    "(\\w+\\.converter|(transforms|predicates)\\..+)\\.plugin\\.version")) {
                                faults.add(
                                        new SettingFault(
                                                name,
                                                "is not supported: put that version into the"
                                                        + " connector's own folder"));
                            }
                        });
        return faults;
    }

    /**
     * Returns the common settings followed by those that the connector declares.
     *
     * @param given the setting names in a connector's definition, in which undeclared secrets are
     *     recognized by name
     */
    static List<Setting> of(ConfigDef definition, boolean sink, Set<String> given) {
        List<Setting> settings = new ArrayList<>(COMMON);
        settings.addAll(sink ? SINKS : SOURCES);
        Set<String> known = new HashSet<>(Set.of("name", "topics"));
        settings.forEach(setting -> known.add(setting.name()));
        definition.configKeys().values().stream()
                .filter(key -> !key.internalConfig && known.add(key.name))
                .map(ConnectSettings::setting)
                .forEach(settings::add);
        given.stream()
                .filter(name -> SECRET.matcher(name).find() && !known.contains(name))
                .sorted()
                .forEach(
                        name ->
                                settings.add(
                                        Setting.text(name, "a secret for the connector").hidden()));
        settings.add(Setting.text("*", "settings for converters, transforms and drivers"));
        return settings;
    }

    private static Setting setting(ConfigKey key) {
        String doc = key.documentation == null ? "" : key.documentation.strip();
        Object standard = key.hasDefault() ? key.defaultValue : null;
        if (standard != null && key.type != Type.PASSWORD && !standard.toString().isEmpty()) {
            doc += (doc.isEmpty() ? "" : " ") + "(default: " + text(standard, key.type) + ")";
        }
        Setting setting =
                switch (key.type) {
                    case BOOLEAN -> Setting.flag(key.name, doc);
                    case INT, LONG, SHORT -> Setting.integer(key.name, doc);
                    case LIST -> Setting.list(key.name, doc);
                    case STRING, CLASS, PASSWORD, DOUBLE -> Setting.text(key.name, doc);
                };
        if (key.type == Type.PASSWORD
                || (key.type == Type.STRING && SECRET.matcher(key.name).find())) {
            setting = setting.hidden();
        }
        if (!key.hasDefault()) {
            setting = setting.need();
        }
        return setting.in(key.group == null ? "" : heading(key.group));
    }

    private static String text(Object value, Type type) {
        return ConfigDef.convertToString(value, type);
    }

    private static String heading(String group) {
        return group.isEmpty()
                ? group
                : group.substring(0, 1).toUpperCase(Locale.ROOT) + group.substring(1);
    }
}
