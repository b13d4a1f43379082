// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.connector.ProcessorConnector;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Finds the loops that a processor forms with other processors of its tenant. A loop is endless if
 * none of them can drop a record. Methods block.
 */
final class LoopCheck {
    private static final Logger LOG = LoggerFactory.getLogger(LoopCheck.class);

    /** The common settings with which a connector may drop records. */
    private static final List<String> FILTERS =
            List.of(
                    ConnectorSettings.TOPICS_FILTER,
                    ConversionSettings.TRANSFORMS,
                    ConversionSettings.KEY_FORMAT,
                    ConversionSettings.VALUE_FORMAT);

    private final ConnectorPlugins plugins;
    private final DefinitionCheck checks;
    private final Topics topics;

    /**
     * A processor as a part of a loop.
     *
     * @param emitsEveryRecord false if it is paused or may drop records
     */
    private record Step(
            String name, SinkTopics inputs, List<String> outputs, boolean emitsEveryRecord) {
        boolean feeds(Step next) {
            return outputs.stream().anyMatch(next.inputs::selects);
        }
    }

    LoopCheck(ConnectorPlugins plugins, DefinitionCheck checks, Topics topics) {
        this.plugins = plugins;
        this.checks = checks;
        this.topics = topics;
    }

    /**
     * Logs a warning if a valid definition is part of a loop.
     *
     * @param stored the stored definitions, which may include an earlier version of this one
     * @throws RefusedException if the loop is endless, and the earlier version formed no such loop
     */
    void check(ConnectorDefinition definition, List<ConnectorDefinition> stored) {
        Step first = step(definition);
        if (first == null) {
            return;
        }
        Step earlier = null;
        List<Step> others = new ArrayList<>();
        for (ConnectorDefinition other : stored) {
            Step step = other.tenant().equals(definition.tenant()) ? step(other) : null;
            if (other.name().equals(definition.name())) {
                earlier = step;
            } else if (step != null) {
                others.add(step);
            }
        }
        List<String> endless = endlessLoop(first, others);
        if (!endless.isEmpty() && (earlier == null || endlessLoop(earlier, others).isEmpty())) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    ("connector %s: its output returns to its input through %s, and none of them"
                                    + " filters, so each record would be copied without end. Choose"
                                    + " another output, or add a filter that ends the loop")
                            .formatted(definition.name(), String.join(", ", endless)));
        }
        List<String> loop = loop(first, others);
        if (!loop.isEmpty()) {
            LOG.warn(
                    "The output of connector {} returns to its input through {}. Unless a filter"
                            + " ends that loop, records are copied without end.",
                    definition.name(),
                    String.join(", ", loop));
        }
    }

    private static List<String> endlessLoop(Step first, List<Step> others) {
        return first.emitsEveryRecord()
                ? loop(first, others.stream().filter(Step::emitsEveryRecord).toList())
                : List.of();
    }

    /** Returns the other processors of the shortest loop in their order, or an empty list. */
    private static List<String> loop(Step first, List<Step> others) {
        Map<String, String> feeders = new HashMap<>();
        Queue<Step> reached = new ArrayDeque<>(List.of(first));
        for (Step step = reached.poll(); step != null; step = reached.poll()) {
            if (step.feeds(first)) {
                List<String> loop = new ArrayList<>();
                for (String at = step.name(); feeders.containsKey(at); at = feeders.get(at)) {
                    loop.add(at);
                }
                return loop.reversed();
            }
            for (Step next : others) {
                if (!feeders.containsKey(next.name()) && step.feeds(next)) {
                    feeders.put(next.name(), step.name());
                    reached.add(next);
                }
            }
        }
        return List.of();
    }

    /** Returns null for a connector that is no processor, or that cannot run. */
    private @Nullable Step step(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        if (plugin == null) {
            return null;
        }
        try {
            return PluginCall.call(
                    plugin.context(),
                    Redaction.NONE,
                    () ->
                            plugin.connector(definition.settings()) instanceof ProcessorConnector it
                                    ? step(
                                            definition,
                                            it,
                                            checks.require(plugin, definition).settings())
                                    : null);
        } catch (RefusedException invalid) {
            return null;
        }
    }

    private Step step(
            ConnectorDefinition definition,
            ProcessorConnector processor,
            ConnectorSettings.Checked settings) {
        boolean filtered =
                FILTERS.stream()
                        .anyMatch(it -> !definition.settings().getOrDefault(it, "").isBlank());
        return new Step(
                definition.name(),
                new SinkTopics(definition, settings.broker(), topics),
                processor.outputs(settings.connector()),
                !definition.paused()
                        && !filtered
                        && processor.emitsEveryRecord(settings.connector()));
    }
}
