// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.connector.kafkaconnect.plugin.PluginFolders;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders.Found;
import io.mortise.connector.kafkaconnect.task.GroupMember;
import io.mortise.connector.kafkaconnect.task.HostedSinkTask;
import io.mortise.connector.kafkaconnect.task.RunningConnectors;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A hosted Kafka Connect sink connector. */
final class HostedSink extends HostedConnector implements SinkConnector {
    HostedSink(Found found, PluginFolders others, RunningConnectors running, Set<String> given) {
        super(found, others, running, given);
    }

    @Override
    boolean isSink() {
        return true;
    }

    /**
     * Returns at-least-once. The effect of a duplicate depends on the connector; for an upsert
     * there is none.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return GroupMember.isNeededBy(name());
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(super.validate(settings));
        if (GroupMember.isNeededBy(name())) {
            faults.addAll(GroupMember.faults(settings));
        }
        return faults;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new HostedSinkTask(
                definition(context),
                running,
                context,
                context.settings().integer(ConnectSettings.COMMIT_INTERVAL));
    }

    /** Only the converters of plain text and bytes can represent an empty value. */
    @Override
    public RetainedClear retainedClear(Settings settings) {
        String converter = settings.text("value.converter").strip();
        return converter.endsWith("StringConverter") || converter.endsWith("ByteArrayConverter")
                ? RetainedClear.DELIVER
                : RetainedClear.SKIP;
    }
}
