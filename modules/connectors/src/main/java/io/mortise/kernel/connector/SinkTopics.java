// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The topics that a sink reads: those in its list, or those whose whole name matches {@code
 * topics.regex}. The pattern never selects internal topics or the sink's dead-letter topic.
 * Thread-safe.
 */
final class SinkTopics {
    private final ConnectorDefinition definition;
    private final Topics topics;
    private final @Nullable Pattern pattern;

    /**
     * Creates the topic selection of a sink.
     *
     * @param broker the sink's common settings, which must have no {@link #faults}
     */
    SinkTopics(ConnectorDefinition definition, Settings broker, Topics topics) {
        this.definition = definition;
        this.topics = topics;
        String regex = regex(broker);
        this.pattern = regex.isEmpty() ? null : Pattern.compile(regex);
    }

    /** Returns {@code topics.regex}, which is empty if it is not set. */
    static String regex(Settings broker) {
        return broker.all().getOrDefault(ConnectorSettings.TOPICS_REGEX, "").strip();
    }

    /** Returns true if a definition selects a topic, even if its plugin is not there. */
    static boolean isSelected(ConnectorDefinition definition, Topic topic) {
        String regex =
                definition.settings().getOrDefault(ConnectorSettings.TOPICS_REGEX, "").strip();
        if (!definition.tenant().equals(topic.tenant())) {
            return false;
        }
        try {
            return definition.topics().contains(topic.name())
                    || regex.contains("${") // A reference may resolve to any pattern.
                    || Pattern.matches(regex, topic.name());
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    /**
     * Returns true if a sink that {@link #isSelected selects} a topic is known to read it, even if
     * it has no position there yet.
     */
    static boolean isCertainlyRead(ConnectorDefinition definition, Topic topic) {
        return definition.topics().contains(topic.name())
                || (!definition
                                .settings()
                                .getOrDefault(ConnectorSettings.TOPICS_REGEX, "")
                                .contains("${")
                        && !topic.name().equals(DeadLetterWriter.topic(definition)));
    }

    /** Returns the validation errors of a sink's topic selection. */
    static List<SettingFault> faults(ConnectorDefinition definition, Settings broker) {
        String regex = regex(broker);
        if (regex.isEmpty()) {
            return definition.topics().isEmpty()
                    ? List.of(
                            new SettingFault(
                                    "topics", "is empty: name at least one, or set topics.regex"))
                    : List.of();
        }
        if (!definition.topics().isEmpty()) {
            return List.of(
                    new SettingFault(
                            ConnectorSettings.TOPICS_REGEX,
                            "cannot be used together with topics: keep one of them"));
        }
        try {
            Pattern.compile(regex);
            return List.of();
        } catch (PatternSyntaxException e) {
            return List.of(
                    new SettingFault(
                            ConnectorSettings.TOPICS_REGEX,
                            "is not a valid regular expression: " + e.getDescription()));
        }
    }

    /** Returns the current topic names in a stable order. Listed topics need not exist. */
    List<String> names() {
        return pattern == null
                ? definition.topics().stream().distinct().toList()
                : topics.all(definition.tenant()).stream()
                        .filter(topic -> !topic.internal())
                        .map(Topic::name)
                        .filter(this::selects)
                        .sorted()
                        .toList();
    }

    /** Returns true if the list or the pattern selects a topic name. */
    boolean selects(String name) {
        return pattern == null
                ? definition.topics().contains(name)
                : pattern.matcher(name).matches()
                        && !name.equals(DeadLetterWriter.topic(definition));
    }

    /** Returns the named topic, or null if it does not exist. */
    @Nullable Topic find(String name) {
        return topics.find(definition.tenant(), name);
    }

    /**
     * Returns the task for partition 0 of a topic. Creating or deleting other topics does not
     * change it.
     */
    int firstTask(String name, int tasks) {
        return Math.floorMod(
                pattern == null ? definition.topics().indexOf(name) : name.hashCode(), tasks);
    }
}
