// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static io.mortise.secrets.SecretMask.HIDDEN;

import io.mortise.secrets.SecretMask;
import io.mortise.secrets.SecretSyntax;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a connector definition: the common ones that the broker defines for all
 * connectors, and those of the connector type.
 */
public final class ConnectorSettings {
    public static final String TYPE = "type";
    public static final String TASKS = "tasks.max";
    public static final String TOPICS_REGEX = "topics.regex";
    public static final String TOPICS_FILTER = "topics.filter";
    public static final String TOPICS_WITHOUT_COPIES = "topics.without.copies";
    public static final String BATCH_RECORDS = "batch.max.records";
    public static final String BATCH_LINGER = "batch.linger.ms";
    public static final String LOSS_ACCEPTED = "errors.loss.accepted";
    public static final String TOLERANCE = "errors.tolerance";
    public static final String RETRY_TIMEOUT = "errors.retry.timeout";
    public static final String RETRY_DELAY = "errors.retry.delay.max.ms";
    public static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

    private static final String WORK = "Work";
    private static final String ERRORS = "Errors";
    private static final int MAX_TASKS = 1_000;

    private static final List<Setting> ALL =
            List.of(
                    Setting.text(TYPE, "which of the plugin's connectors; the first if not said"),
                    Setting.integer(TASKS, "how many tasks share the work, at most")
                            .between(1, MAX_TASKS)
                            .orElse("1")
                            .in(WORK),
                    Setting.text(
                                    TOLERANCE,
                                    "at a record that cannot be carried, or a gap in the input:"
                                            + " none stops there, all counts it and goes on")
                            .oneOf("none", "all")
                            .orElse("none")
                            .in(ERRORS),
                    Setting.integer(
                                    RETRY_TIMEOUT,
                                    "ms for which a failed attempt is repeated; -1: for ever")
                            .between(-1, Long.MAX_VALUE)
                            .orElse("-1")
                            .in(ERRORS),
                    Setting.integer(RETRY_DELAY, "longest pause between two attempts")
                            .between(1, Integer.MAX_VALUE)
                            .orElse("30000")
                            .in(ERRORS),
                    Setting.text(
                                    DEAD_LETTERS,
                                    "topic that keeps records that cannot be carried; it is created"
                                            + " if it does not exist")
                            .onlyIf(TOLERANCE + "=all")
                            .in(ERRORS),
                    Setting.flag(
                                    LOSS_ACCEPTED,
                                    "confirms that records may be lost or repeated; required for a"
                                            + " connector whose guarantee is NONE")
                            .orElse("false")
                            .in(ERRORS));

    private static final List<Setting> SINKS =
            List.of(
                    Setting.text(
                                    TOPICS_REGEX,
                                    "in place of topics: all whose whole name matches, new ones"
                                            + " too")
                            .in(WORK),
                    Setting.list(
                                    TOPICS_FILTER,
                                    "only records that match one of these MQTT topic filters, such"
                                            + " as factory/+/temp")
                            .in(WORK),
                    Setting.list(
                                    TOPICS_WITHOUT_COPIES,
                                    "topics of exchanges that are read only until they receive a"
                                            + " copy from another topic; set by the broker if the"
                                            + " author is denied a topic")
                            .in(WORK),
                    Setting.integer(BATCH_RECORDS, "records that are written at once, at most")
                            .between(1, 100_000)
                            .orElse("5000")
                            .in(WORK),
                    Setting.integer(BATCH_LINGER, "how long a batch waits for more records")
                            .between(0, 60_000)
                            .orElse("0")
                            .in(WORK));

    private static final String PLACEHOLDER =
            "looks like a placeholder, and would become the secret itself. Write a reference such"
                    + " as ${env:NAME} or ${file:NAME}";

    /**
     * Matches the value of an Authorization header, of which a server may repeat only the token.
     */
    private static final Pattern AUTHORIZATION =
            Pattern.compile("(?i)(?:Bearer|Basic|Token|ApiKey) +(\\S+)");

    private static final String STARS =
            "contains the placeholder of a masked secret: write the secret itself, or a reference"
                    + " to it";

    private final SecretReferences secrets;

    public ConnectorSettings(SecretReferences secrets) {
        this.secrets = secrets;
    }

    /**
     * The result of validating a definition's settings.
     *
     * @param broker the settings that are common to all connectors
     * @param connector the settings passed to the plugin: its own and {@code errors.tolerance}
     * @param redaction removes the secrets in these settings from messages
     */
    public record Checked(
            Settings broker, Settings connector, List<SettingFault> faults, Redaction redaction) {
        public Checked {
            faults = List.copyOf(faults);
        }
    }

    /** Returns all settings that a connector accepts, its own first. */
    public static List<Setting> of(Connector connector) {
        List<Setting> settings = new ArrayList<>(connector.settings());
        Set<String> own = names(settings);
        for (Setting setting : ofBroker(connector)) {
            if (!own.contains(setting.name())) {
                settings.add(setting); // A connector's own declaration takes precedence.
            }
        }
        return settings;
    }

    /** Returns the default values of a connector's settings. */
    public static Map<String, String> defaults(Connector connector) {
        return SettingsCheck.check(of(connector), Map.of(), Set.of()).settings().all();
    }

    private static List<Setting> ofBroker(Connector connector) {
        List<Setting> settings = new ArrayList<>(ALL);
        if (connector instanceof SinkConnector) {
            settings.addAll(SINKS);
        }
        settings.addAll(ConversionSettings.beside(connector.settings()));
        return settings;
    }

    private static Set<String> names(List<Setting> settings) {
        return settings.stream().map(Setting::name).collect(Collectors.toSet());
    }

    /**
     * Resolves secret references and validates each setting. If all are valid, the connector then
     * validates them together. Blocks.
     */
    public Checked check(Connector connector, Map<String, String> given) {
        SecretReferences.Resolved resolved = secrets.resolve(given);
        List<Setting> known = of(connector);
        var names = new SettingNames(withFormatSecrets(known));
        Redaction redaction = redaction(names, given, resolved);
        SettingsCheck.Result result =
                SettingsCheck.check(known, resolved.values(), resolved.concealed());
        SettingNames common = new SettingNames(ofBroker(connector));
        SettingNames own = new SettingNames(connector.settings());
        Map<String, String> forBroker = new HashMap<>(result.settings().all());
        forBroker.keySet().removeIf(name -> !common.has(name));
        for (Setting setting :
                ofBroker(connector)) { // The connector may declare the setting without a default.
            forBroker.computeIfAbsent(setting.name(), _ -> setting.defaultValue());
        }
        Map<String, String> forConnector = new HashMap<>(result.settings().all());
        forConnector
                .keySet()
                .removeIf(
                        name ->
                                common.has(name)
                                        && own.exact(name) == null
                                        && !name.equals(TOLERANCE));
        Settings settings = new Settings(forConnector);
        List<SettingFault> faults = new ArrayList<>(resolved.faults());
        result.faults().stream()
                .filter(fault -> !isNamed(resolved.faults(), fault.setting()))
                .forEach(faults::add);
        for (String name : new TreeSet<>(given.keySet())) {
            String value = given.getOrDefault(name, "");
            Setting declared = names.exact(name);
            if ((names.isSecret(name) && HIDDEN.equals(value)) || SecretMask.hasMaskedPart(value)) {
                faults.add(new SettingFault(name, STARS));
            } else if (declared != null
                    && declared.secret()
                    && !resolved.concealed().contains(name)
                    && SecretSyntax.isPlaceholder(value)) {
                faults.add(new SettingFault(name, PLACEHOLDER));
            }
        }
        if (faults.isEmpty()) {
            for (SettingFault fault : connector.validate(settings)) {
                faults.add(new SettingFault(fault.setting(), redaction.apply(fault.message())));
            }
        }
        return new Checked(new Settings(forBroker), settings, faults, redaction);
    }

    /**
     * Returns true if a setting already has an error, so that an unresolved reference is not also
     * reported as missing.
     */
    private static boolean isNamed(List<SettingFault> faults, String setting) {
        return faults.stream().anyMatch(fault -> fault.setting().equals(setting));
    }

    private static List<Setting> withFormatSecrets(List<Setting> known) {
        return Stream.concat(known.stream(), ConversionSettings.SECRETS.stream()).toList();
    }

    private static Redaction redaction(
            SettingNames names, Map<String, String> given, SecretReferences.Resolved resolved) {
        Map<String, String> shown = new HashMap<>();
        given.forEach(
                (name, written) -> {
                    if (!SecretMask.requestTargets(written).isEmpty()) {
                        String value = resolved.values().getOrDefault(name, written);
                        shown.put(value, SecretMask.maskSetting(written));
                        SecretMask.requestTargets(value).forEach(it -> shown.put(it, "/" + HIDDEN));
                    }
                });
        for (Map.Entry<String, String> setting : resolved.values().entrySet()) {
            if (names.isSecret(setting.getKey())) {
                shown.put(setting.getValue(), HIDDEN);
                Matcher authorization = AUTHORIZATION.matcher(setting.getValue());
                if (authorization.matches()) {
                    shown.put(authorization.group(1), HIDDEN);
                }
            }
            for (String secret : SecretMask.secretsIn(setting.getValue())) {
                shown.put(secret, HIDDEN);
                shown.put(percentDecoded(secret), HIDDEN);
            }
        }
        shown.putAll(resolved.references());
        return new Redaction(shown);
    }

    private static String percentDecoded(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return text;
        }
    }

    /** Returns true if a given value is the masked form of a stored one, which then stays. */
    public static boolean standsFor(String given, String stored) {
        return given.equals(HIDDEN) || given.equals(SecretMask.maskSetting(stored));
    }

    /**
     * Returns the settings with secrets masked, also inside URLs, except for values that are only a
     * reference.
     *
     * @param connector the connector type, or null if it is unknown, in which case all settings are
     *     treated as secrets
     */
    public static Map<String, String> shown(
            @Nullable Connector connector, Map<String, String> given) {
        SettingNames names =
                new SettingNames(connector == null ? List.of() : withFormatSecrets(of(connector)));
        Map<String, String> shown = new TreeMap<>();
        given.forEach(
                (name, value) -> {
                    boolean secret = connector == null || names.isSecret(name);
                    boolean hidden = secret && !SecretSyntax.isReference(value);
                    shown.put(name, hidden ? HIDDEN : SecretMask.maskSetting(value));
                });
        return shown;
    }
}
