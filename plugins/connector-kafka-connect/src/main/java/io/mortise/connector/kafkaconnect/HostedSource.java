// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.connector.kafkaconnect.plugin.PluginFolders;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders.Found;
import io.mortise.connector.kafkaconnect.task.HostedSourceTask;
import io.mortise.connector.kafkaconnect.task.RunningConnectors;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A hosted Kafka Connect source connector. */
final class HostedSource extends HostedConnector implements SourceConnector {
    HostedSource(Found found, PluginFolders others, RunningConnectors running, Set<String> given) {
        super(found, others, running, given);
    }

    @Override
    boolean isSink() {
        return false;
    }

    /**
     * Returns exactly-once if the connector declares support for it. Positions are always committed
     * with the records, but the connector must resume from them exactly.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return isExact(config("", settings)) ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE;
    }

    private boolean isExact(Map<String, String> config) {
        return ask(
                connector -> {
                    try {
                        return source(connector).exactlyOnceSupport(config)
                                == ExactlyOnceSupport.SUPPORTED;
                    } catch (RuntimeException lacksSettings) {
                        return false; // called before the settings are complete
                    }
                });
    }

    private static org.apache.kafka.connect.source.SourceConnector source(
            org.apache.kafka.connect.connector.Connector connector) {
        return (org.apache.kafka.connect.source.SourceConnector) connector;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(super.validate(settings));
        Map<String, String> config = config("", settings);
        if (faults.isEmpty()
                && settings.text("exactly.once.support").equals("required")
                && !isExact(config)) {
            faults.add(
                    new SettingFault("exactly.once.support", "the connector does not support it"));
        }
        if (faults.isEmpty()
                && settings.text("transaction.boundary").equals("connector")
                && ConnectorTransactionBoundaries.SUPPORTED
                        != ask(it -> source(it).canDefineTransactionBoundaries(config))) {
            faults.add(
                    new SettingFault(
                            "transaction.boundary",
                            "the connector cannot define transaction boundaries"));
        }
        return faults;
    }

    @Override
    public Map<String, String> topicConfig(Settings settings, String topic) {
        return TopicCreation.of(settings, topic);
    }

    /**
     * Returns the maximum, because only a running connector can divide its work. Tasks without work
     * stay idle.
     */
    @Override
    public int tasks(Settings settings, int most) {
        return most;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new HostedSourceTask(definition(context), running, context);
    }
}
