// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.kernel.connector.transform.MqttFields;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SourceConnector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates connector definitions. Thread-safe; methods block. */
final class DefinitionCheck {
    private static final String ILLEGAL_NAME =
            "is not a valid topic name, which has 1 to "
                    + TopicNames.MAX_LENGTH
                    + " characters of [a-zA-Z0-9._-]";

    private final ConnectorSettings settings;
    private final Formats formats;
    private final Topics topics;

    DefinitionCheck(ConnectorSettings settings, Formats formats, Topics topics) {
        this.settings = settings;
        this.formats = formats;
        this.topics = topics;
    }

    /** A definition that passed validation. */
    record ValidDefinition(Connector connector, ConnectorSettings.Checked settings) {}

    /**
     * Validates a definition that is about to be stored, including its formats and transforms. A
     * format that becomes unavailable later is not an error: the tasks wait for it.
     *
     * @throws RefusedException if the definition is invalid, listing the errors
     */
    ValidDefinition requireNew(ConnectorPlugin plugin, ConnectorDefinition definition) {
        ValidDefinition sound = require(plugin, definition);
        List<SettingFault> faults =
                new ArrayList<>(conversionFaults(plugin, sound.connector(), sound.settings()));
        faults.addAll(
                PluginCall.call(
                        plugin.context(),
                        sound.settings().redaction(),
                        () -> topicFaults(sound.connector(), definition, sound.settings())));
        if (!faults.isEmpty()) {
            throw refused(definition, faults);
        }
        return sound;
    }

    private static List<SettingFault> guaranteeFaults(
            Connector connector, ConnectorSettings.Checked checked) {
        return connector.guarantee(checked.connector()) != Guarantee.NONE
                        || checked.broker().flag(ConnectorSettings.LOSS_ACCEPTED)
                ? List.of()
                : List.of(
                        new SettingFault(
                                ConnectorSettings.LOSS_ACCEPTED,
                                "must be true, because this connector has no guarantee: it may lose"
                                        + " or repeat records without an error"));
    }

    /**
     * Checks a processor's inputs and tables. A missing one is not an error: the tasks wait for it.
     */
    private List<SettingFault> topicFaults(
            Connector connector,
            ConnectorDefinition definition,
            ConnectorSettings.Checked checked) {
        if (!(connector instanceof ProcessorConnector processor)) {
            return List.of();
        }
        var requirements = InputRequirements.of(processor, checked.connector());
        return Stream.concat(
                        definition.topics().stream()
                                .map(name -> topics.find(definition.tenant(), name))
                                .filter(Objects::nonNull)
                                .map(requirements::fault),
                        processor.tables(checked.connector()).stream()
                                .map(name -> tableFault(name, definition)))
                .filter(Objects::nonNull)
                .map(fault -> new SettingFault("", checked.redaction().apply(fault)))
                .toList();
    }

    private @Nullable String tableFault(String name, ConnectorDefinition definition) {
        if (!TopicNames.legal(name)) {
            return "the table '" + name + "' " + ILLEGAL_NAME;
        }
        Topic topic = topics.find(definition.tenant(), name);
        return topic == null ? null : LookupTable.fault(topic);
    }

    private List<SettingFault> conversionFaults(
            ConnectorPlugin plugin, Connector connector, ConnectorSettings.Checked checked) {
        List<SettingFault> faults =
                new ArrayList<>(
                        Conversion.faults(checked.broker(), formats, plugin.context().random()));
        if (!(connector instanceof SinkConnector)) {
            faults.addAll(Conversion.sourceFaults(checked.broker()));
        }
        return faults.stream()
                .map(it -> new SettingFault(it.setting(), checked.redaction().apply(it.message())))
                .toList();
    }

    /**
     * Validates a definition, except for its formats and transforms.
     *
     * @throws RefusedException if the definition is invalid, listing the errors
     */
    ValidDefinition require(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    Connector connector = plugin.connector(definition.settings());
                    var checked =
                            settings.check(
                                    connector, SinkMigration.settingsFor(connector, definition));
                    List<SettingFault> faults = faults(connector, definition, checked);
                    if (faults.isEmpty()) {
                        faults.addAll(
                                PluginCall.call(
                                        plugin.context(),
                                        checked.redaction(),
                                        () -> guaranteeFaults(connector, checked)));
                    }
                    if (!faults.isEmpty()) {
                        throw refused(definition, faults);
                    }
                    return new ValidDefinition(connector, checked);
                });
    }

    /** Returns the validation errors of a definition, or an empty list if it is valid. */
    List<SettingFault> faults(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    Connector connector = plugin.connector(definition.settings());
                    var checked =
                            settings.check(
                                    connector, SinkMigration.settingsFor(connector, definition));
                    List<SettingFault> faults = faults(connector, definition, checked);
                    if (faults.isEmpty()) {
                        faults.addAll(conversionFaults(plugin, connector, checked));
                        faults.addAll(topicFaults(connector, definition, checked));
                        faults.addAll(guaranteeFaults(connector, checked));
                    }
                    return faults;
                });
    }

    private static List<SettingFault> faults(
            Connector connector,
            ConnectorDefinition definition,
            ConnectorSettings.Checked checked) {
        List<SettingFault> faults = new ArrayList<>(checked.faults());
        faults.addAll(DeadLetterWriter.faults(definition));
        if (connector instanceof SinkConnector) {
            faults.addAll(SinkTopics.faults(definition, checked.broker()));
            faults.addAll(SinkSelection.faults(definition.topics(), checked.broker()));
        } else if (MqttFields.isUsedBy(checked.broker())) {
            faults.add(new SettingFault("transforms", MqttFields.TYPE + " is only for sinks"));
        }
        if (connector instanceof LinkConnector) {
            faults.addAll(linkFaults(checked.broker()));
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
        if (faults.isEmpty() && connector instanceof ProcessorConnector processor) {
            if (processor.keepsPositions(checked.connector())) {
                faults.add(new SettingFault("", "a processor cannot keep its own positions"));
            }
            for (String output : processor.outputs(checked.connector())) {
                String fault = outputFault(output, definition, checked.broker());
                if (fault != null) {
                    String message = "the output topic '" + output + "' " + fault;
                    faults.add(new SettingFault("", checked.redaction().apply(message)));
                }
            }
        }
        return faults;
    }

    private static List<SettingFault> linkFaults(Settings broker) {
        Map<String, String> fixed =
                Map.of(
                        ConversionSettings.TRANSFORMS, "",
                        ConversionSettings.PREDICATES, "",
                        ConversionSettings.KEY_FORMAT, ConversionSettings.JSON,
                        ConversionSettings.VALUE_FORMAT, ConversionSettings.JSON,
                        ConnectorSettings.TOLERANCE, "none");
        return fixed.keySet().stream()
                .filter(it -> !broker.text(it).equals(fixed.get(it)))
                .sorted()
                .map(it -> new SettingFault(it, "is not for links, which copy records unchanged"))
                .toList();
    }

    private static @Nullable String outputFault(
            String topic, ConnectorDefinition definition, Settings broker) {
        if (!TopicNames.legal(topic)) {
            return ILLEGAL_NAME;
        }
        if (topic.equals(DeadLetterWriter.topic(definition))) {
            return "is also the dead-letter topic";
        }
        return definition.topics().contains(topic)
                        || Pattern.matches(SinkTopics.regex(broker), topic)
                ? "is also an input, so the connector would read its own records"
                : null;
    }

    /**
     * Returns the outputs or tables of a processor with valid settings, and otherwise an empty
     * list.
     */
    List<String> declaredTopics(
            ConnectorPlugin plugin,
            ConnectorDefinition definition,
            BiFunction<ProcessorConnector, Settings, List<String>> declaration) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    if (!(plugin.connector(definition.settings())
                            instanceof ProcessorConnector processor)) {
                        return List.of();
                    }
                    var checked = settings.check(processor, definition.settings());
                    return checked.faults().isEmpty()
                            ? declaration.apply(processor, checked.connector())
                            : List.of();
                });
    }

    /** Returns the groups of a link with valid settings, and otherwise an empty list. */
    List<String> linkedGroups(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return askLink(plugin, definition, LinkConnector::groups, List.of());
    }

    /** Returns true for a valid link that believes the reserved headers of its source. */
    boolean trustsSource(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return askLink(plugin, definition, LinkConnector::trustsSource, false);
    }

    /** Returns true for a valid link that copies the schema registry of its source. */
    boolean copiesSchemas(ConnectorPlugin plugin, ConnectorDefinition definition) {
        return askLink(plugin, definition, (link, it) -> link.schemaRegistry(it) != null, false);
    }

    private <T> T askLink(
            ConnectorPlugin plugin,
            ConnectorDefinition definition,
            BiFunction<LinkConnector, Settings, T> question,
            T otherwise) {
        return PluginCall.call(
                plugin.context(),
                Redaction.NONE,
                () -> {
                    if (!(plugin.connector(definition.settings()) instanceof LinkConnector link)) {
                        return otherwise;
                    }
                    var checked = settings.check(link, definition.settings());
                    return checked.faults().isEmpty()
                            ? question.apply(link, checked.connector())
                            : otherwise;
                });
    }

    /** Returns the error for an invalid topic name, for which a connector would wait forever. */
    private static String noTopic(String topic) {
        return "'"
                + topic
                + "' in topics is not a valid topic name, which has 1 to "
                + TopicNames.MAX_LENGTH
                + " characters of [a-zA-Z0-9._-]. Give several topics as a list or separated by"
                + " commas; for an MQTT topic, give the first level, and in a sink select further"
                + " levels with topics.filter";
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

    /** Formats an error. Plugins of 0.3 name the setting in the message itself. */
    private static String sentence(SettingFault fault) {
        return fault.setting().isEmpty()
                ? fault.message()
                : fault.setting() + ": " + fault.message();
    }
}
