// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.kernel.connector.transform.MqttFields;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SourceConnector;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Whether a connector can run as it is defined. Any thread; blocks. */
final class DefinitionCheck {
    private final ConnectorSettings settings;
    private final Formats formats;

    DefinitionCheck(ConnectorSettings settings, Formats formats) {
        this.settings = settings;
        this.formats = formats;
    }

    /** A definition that has no fault. */
    record Sound(Connector connector, ConnectorSettings.Checked settings) {}

    /**
     * Checks one that is to be stored, also what its formats and transforms say. Later a format may
     * be away for a while, which its tasks wait for.
     *
     * @throws RefusedException it has faults, which are named
     */
    Sound requireNew(ConnectorPlugin plugin, ConnectorDefinition definition) {
        Sound sound = require(plugin, definition);
        List<SettingFault> faults = conversionFaults(plugin, sound.settings());
        if (!faults.isEmpty()) {
            throw refused(definition, faults);
        }
        return sound;
    }

    private List<SettingFault> conversionFaults(
            ConnectorPlugin plugin, ConnectorSettings.Checked checked) {
        return Conversion.faults(checked.broker(), formats, plugin.context().random()).stream()
                .map(it -> new SettingFault(it.setting(), checked.redaction().apply(it.message())))
                .toList();
    }

    /**
     * Checks it.
     *
     * @throws RefusedException it has faults, which are named
     */
    Sound require(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    Connector connector = plugin.connector(definition.settings());
                    var checked = settings.check(connector, definition.settings());
                    List<SettingFault> faults = faults(connector, definition, checked);
                    if (!faults.isEmpty()) {
                        throw refused(definition, faults);
                    }
                    return new Sound(connector, checked);
                });
    }

    /** What is wrong with it; empty if nothing is. */
    List<SettingFault> faults(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    Connector connector = plugin.connector(definition.settings());
                    var checked = settings.check(connector, definition.settings());
                    List<SettingFault> faults = faults(connector, definition, checked);
                    return faults.isEmpty() ? conversionFaults(plugin, checked) : faults;
                });
    }

    private static List<SettingFault> faults(
            Connector connector,
            ConnectorDefinition definition,
            ConnectorSettings.Checked checked) {
        List<SettingFault> faults = new ArrayList<>(checked.faults());
        faults.addAll(DeadLetters.faults(definition));
        if (connector instanceof SinkConnector) {
            faults.addAll(SinkTopics.faults(definition, checked.broker()));
            faults.addAll(SinkSelection.faults(definition.topics(), checked.broker()));
        } else if (MqttFields.isUsedBy(checked.broker())) {
            faults.add(new SettingFault("transforms", MqttFields.TYPE + " is only for sinks"));
        }
        for (String topic : definition.topics()) {
            boolean legal =
                    connector instanceof SourceConnector
                            ? SourceTopics.legal(topic)
                            : TopicNames.legal(topic);
            if (!legal) {
                faults.add(new SettingFault("", noTopic(topic)));
            }
        }
        return faults;
    }

    /** It would be waited for for ever. */
    private static String noTopic(String topic) {
        return "'"
                + topic
                + "' in topics is no topic, whose name is 1 to "
                + TopicNames.MAX_LENGTH
                + " of [a-zA-Z0-9._-]; of an MQTT topic it is the first level; several are a list,"
                + " or separated by commas. A sink selects further levels with topics.filter";
    }

    private static RefusedException refused(
            ConnectorDefinition definition, List<SettingFault> faults) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "connector "
                        + definition.name()
                        + ": "
                        + faults.stream()
                                .map(DefinitionCheck::sentence)
                                .collect(Collectors.joining("; ")));
    }

    /** Plugins of 0.3 name the setting in the message. */
    private static String sentence(SettingFault fault) {
        return fault.setting().isEmpty()
                ? fault.message()
                : fault.setting() + ": " + fault.message();
    }
}
