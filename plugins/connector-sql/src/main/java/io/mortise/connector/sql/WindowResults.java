// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** Emits the results of closed windows. */
final class WindowResults implements Consumer<GroupRow> {
    static final String FAILED_GROUPS = "failed_groups";

    private final TaskContext context;
    private final WindowQuery query;
    private final String topic;

    WindowResults(TaskContext context, WindowQuery query) {
        this.context = context;
        this.query = query;
        this.topic = context.settings().text(QuerySettings.OUTPUT_TOPIC);
    }

    /**
     * Never throws IllegalArgumentException, which would reject the record that closed the window.
     */
    @Override
    public void accept(GroupRow row) {
        try {
            if (Values.isTrue(query.having().evaluate(row))) {
                emit(
                        topic,
                        row,
                        query.projection().key(row, defaultKey(row)),
                        query.projection().value(row));
            }
        } catch (IllegalArgumentException e) {
            fail(row, String.valueOf(e.getMessage()));
        }
    }

    private void fail(GroupRow row, String reason) {
        String problem =
                "cannot compute a result of the window from "
                        + Instant.ofEpochMilli(row.startMillis())
                        + ": "
                        + reason;
        if (!QuerySettings.isTolerant(context.settings())) {
            throw new IllegalStateException(
                    problem + " (errors.tolerance is none; correct the query)");
        }
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("window_start", row.startMillis());
        report.put("window_end", row.endMillis());
        report.put("group", row.group());
        report.put("aggregates", row.aggregates());
        report.put("error", reason);
        try {
            emit(
                    QuerySettings.failedTopic(context.settings()),
                    row,
                    defaultKey(row),
                    JsonWriter.text(report).getBytes(UTF_8));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    problem + "; cannot store the group either: " + e.getMessage(), e);
        }
        context.output().increment(FAILED_GROUPS);
    }

    /**
     * The timestamp is within the window, so that another query can aggregate the results again.
     */
    private void emit(String target, GroupRow row, byte @Nullable [] key, byte[] value) {
        context.output()
                .emit(
                        new SourceRecord(
                                target, -1, row.endMillis() - 1, key, value, List.of(), null));
    }

    private static byte @Nullable [] defaultKey(GroupRow row) {
        if (row.group().isEmpty()) {
            return null;
        }
        var key = new StringJoiner("/");
        for (Object value : row.group()) {
            key.add(value == null ? "" : Casts.text(value));
        }
        return key.toString().getBytes(UTF_8);
    }
}
