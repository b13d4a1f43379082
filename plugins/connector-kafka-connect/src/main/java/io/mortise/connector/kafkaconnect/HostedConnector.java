// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders.Found;
import io.mortise.connector.kafkaconnect.record.Converters;
import io.mortise.connector.kafkaconnect.record.Parts;
import io.mortise.connector.kafkaconnect.record.Transforms;
import io.mortise.connector.kafkaconnect.task.Definition;
import io.mortise.connector.kafkaconnect.task.HostedPostgres;
import io.mortise.connector.kafkaconnect.task.RunningConnectors;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Adapts a Kafka Connect connector class to the broker's connector interface. */
abstract class HostedConnector implements Connector {
    /**
     * Settings that the broker manages and supplies to the connector. The connector's validation
     * errors for them are ignored.
     */
    private static final Set<String> BROKERS = Set.of("name", "topics", "topics.regex");

    private final Found found;
    private final Set<String> given;
    private final PluginFolders others;
    final RunningConnectors running;

    /**
     * Creates the adapter for a connector class.
     *
     * @param given the setting names in the definition that refers to this connector
     */
    HostedConnector(
            Found found, PluginFolders others, RunningConnectors running, Set<String> given) {
        this.given = Set.copyOf(given);
        this.found = found;
        this.others = others;
        this.running = running;
    }

    /** Returns the name of the connector class. */
    @Override
    public final String name() {
        return found.type().getName();
    }

    /** Calls a new instance of the connector that is not started. */
    final <T> T ask(Question<T> question) {
        ConnectPlugin plugin = found.plugin();
        try {
            return plugin.call(() -> question.ask(found.type().getConstructor().newInstance()));
        } catch (RefusedException refused) {
            throw refused;
        } catch (Exception | Error broken) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    name() + " of " + plugin.title() + " threw an exception: " + broken);
        }
    }

    interface Question<T> {
        T ask(org.apache.kafka.connect.connector.Connector connector) throws Exception;
    }

    @Override
    public final String description() {
        return ask(
                connector ->
                        "%s %s of Kafka Connect, from %s"
                                .formatted(
                                        found.type().getSimpleName(),
                                        connector.version(),
                                        found.plugin().title()));
    }

    @Override
    public final List<Setting> settings() {
        return ask(connector -> ConnectSettings.of(connector.config(), isSink(), given));
    }

    abstract boolean isSink();

    /** Validates each setting without contacting the external system, which {@link #test} does. */
    @Override
    public List<SettingFault> validate(Settings settings) {
        Map<String, String> config = config("", settings);
        List<SettingFault> faults = faults(ask(connector -> connector.config().validate(config)));
        faults.addAll(ask(_ -> partFaults(config)));
        faults.addAll(ConnectSettings.unsupported(settings));
        return faults;
    }

    /** Validates the converters, transforms and predicates by creating them. */
    private List<SettingFault> partFaults(Map<String, String> config) {
        List<SettingFault> faults = new ArrayList<>();
        try (var parts = new Parts(found.plugin(), others, config)) {
            for (String setting : Converters.SETTINGS) {
                attempt(setting, () -> Converters.check(parts, setting), faults);
            }
            attempt("transforms", () -> Transforms.of(parts), faults);
        }
        return faults;
    }

    private static void attempt(String setting, Runnable making, List<SettingFault> faults) {
        try {
            making.run();
        } catch (ConfigException wrong) {
            faults.add(new SettingFault(setting, String.valueOf(wrong.getMessage())));
        }
    }

    private static List<SettingFault> faults(List<ConfigValue> values) {
        List<SettingFault> faults = new ArrayList<>();
        for (ConfigValue value : values) {
            if (value != null && !BROKERS.contains(value.name())) {
                for (String message : value.errorMessages()) {
                    faults.add(new SettingFault(value.name(), message));
                }
            }
        }
        return faults;
    }

    /** Runs the connector's own validation, which may contact the external system. */
    @Override
    public final void test(TaskContext context) {
        Map<String, String> config = definition(context).config();
        List<SettingFault> faults =
                faults(ask(connector -> connector.validate(config).configValues()));
        if (!faults.isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    String.join(
                            "; ",
                            faults.stream()
                                    .map(it -> it.setting() + ": " + it.message())
                                    .toList()));
        }
    }

    final Map<String, String> config(String connector, Settings settings) {
        Map<String, String> config = new HashMap<>(settings.all());
        config.put("name", connector);
        config.computeIfAbsent("topics", _ -> settings.all().get(ConnectSettings.OWN_TOPICS));
        config.put(ConnectSettings.CLASS, name());
        return config;
    }

    final Definition definition(TaskContext context) {
        Map<String, String> config = config(context.connector(), context.settings());
        if (!context.topics().isEmpty() && !context.settings().has(ConnectSettings.REGEX)) {
            config.putIfAbsent("topics", String.join(",", context.topics()));
        }
        HostedPostgres.addDefaults(found.type(), config);
        return new Definition(context.connector(), found.plugin(), found.type(), others, config);
    }
}
