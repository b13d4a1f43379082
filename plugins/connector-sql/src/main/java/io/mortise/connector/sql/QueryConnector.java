// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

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
            faults.addAll(QuerySettings.faults(settings, QueryPlanner.plan(settings)));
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
        }
        if (QuerySettings.isTolerant(settings)
                && QueryPlanner.plan(settings) instanceof GroupQuery) {
            topics.add(QuerySettings.failedTopic(settings));
        }
        return topics.stream().distinct().toList();
    }

    @Override
    public Map<String, String> topicConfig(Settings settings, String topic) {
        return topic.equals(settings.text(QuerySettings.OUTPUT_TOPIC))
                        && QuerySettings.isRunning(settings, QueryPlanner.plan(settings))
                ? Map.of("cleanup.policy", "compact")
                : Map.of();
    }

    @Override
    public List<String> tables(Settings settings) {
        return QueryPlanner.plan(settings).tables();
    }

    @Override
    public String tableKey(byte[] recordKey) {
        return Tables.key(ProcessorConnector.super.tableKey(recordKey));
    }

    @Override
    public boolean needsPublisher(Settings settings) {
        return QueryPlanner.plan(settings).input().needsPublisher();
    }

    @Override
    public boolean accumulatesRecords(Settings settings) {
        return !QuerySettings.isWindowed(settings)
                && QueryPlanner.plan(settings) instanceof GroupQuery query
                && query.aggregates().stream().anyMatch(it -> it != Aggregate.LAST);
    }

    @Override
    public List<String> counters(Settings settings) {
        if (QuerySettings.isWindowed(settings)) {
            return List.of(
                    WindowOperator.LATE_RECORDS,
                    GroupResults.FAILED_GROUPS,
                    QueryTask.DISCARDED_VALUES);
        }
        Query query = QueryPlanner.plan(settings);
        if (query instanceof GroupQuery) {
            return List.of(GroupResults.FAILED_GROUPS, QueryTask.DISCARDED_VALUES);
        }
        return QuerySettings.isKeyed(settings, query)
                ? List.of(QueryTask.DISCARDED_VALUES)
                : List.of();
    }

    @Override
    public String stateSignature(Settings settings) {
        return switch (QueryPlanner.plan(settings)) {
            case GroupQuery grouped -> grouped.signature();
            case SelectQuery select -> QuerySettings.isKeyed(settings, select) ? "history" : "";
        };
    }

    @Override
    public long maxStateBytes(Settings settings) {
        return QuerySettings.maxStateBytes(settings);
    }

    @Override
    public boolean acceptsState(Settings settings, Map<String, String> state) {
        return !AggregateLayout.hasGroups(state)
                || (QueryPlanner.plan(settings) instanceof GroupQuery query
                        && AggregateLayout.canContinue(
                                query, QuerySettings.isWindowed(settings), state));
    }

    @Override
    public boolean emitsEveryRecord(Settings settings) {
        return !QueryPlanner.plan(settings).filters();
    }

    @Override
    public boolean needsJson(Settings settings) {
        return QueryPlanner.plan(settings).input().needsJson();
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return RetainedClear.SKIP;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new QueryTask(context, context.plugin().clock());
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
