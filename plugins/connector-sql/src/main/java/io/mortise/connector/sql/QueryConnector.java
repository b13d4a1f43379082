// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs an SQL query on the records of topics. */
final class QueryConnector implements ProcessorConnector {
    @Override
    public String name() {
        return "query";
    }

    @Override
    public String description() {
        return "Filters, reshapes and aggregates messages with SQL, from topic to topic.";
    }

    @Override
    public List<Setting> settings() {
        return QuerySettings.ALL;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(QuerySettings.faults(settings));
        try {
            var planner = new QueryPlanner(settings);
            if (QuerySettings.isWindowed(settings)) {
                planner.windowed();
            } else {
                planner.select();
            }
        } catch (InvalidQueryException e) {
            faults.add(e.fault());
        }
        return faults;
    }

    @Override
    public List<String> outputs(Settings settings) {
        List<String> topics = new ArrayList<>(List.of(settings.text(QuerySettings.OUTPUT_TOPIC)));
        if (QuerySettings.isWindowed(settings)) {
            topics.add(QuerySettings.lateTopic(settings));
            if (QuerySettings.isTolerant(settings)) {
                topics.add(QuerySettings.failedTopic(settings));
            }
        }
        return topics.stream().distinct().toList();
    }

    @Override
    public List<String> counters(Settings settings) {
        return QuerySettings.isWindowed(settings)
                ? List.of(
                        WindowTask.LATE_RECORDS,
                        WindowResults.FAILED_GROUPS,
                        WindowTask.DISCARDED_VALUES)
                : List.of();
    }

    @Override
    public String stateSignature(Settings settings) {
        if (!QuerySettings.isWindowed(settings)) {
            return "";
        }
        WindowSpec window = QuerySettings.window(settings);
        return "size "
                + window.sizeMillis()
                + " advance "
                + window.advanceMillis()
                + " "
                + new QueryPlanner(settings).windowed().signature();
    }

    @Override
    public boolean acceptsState(Settings settings, Map<String, String> state) {
        return !WindowState.hasOpenWindows(state);
    }

    @Override
    public boolean emitsEveryRecord(Settings settings) {
        return !QuerySettings.isWindowed(settings) && !new QueryPlanner(settings).hasWhere();
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return RetainedClear.SKIP;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return QuerySettings.isWindowed(context.settings())
                ? new WindowTask(context, context.plugin().clock())
                : new SelectTask(context);
    }
}
