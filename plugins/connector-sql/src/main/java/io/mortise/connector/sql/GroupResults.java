// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;

/**
 * Emits the results of groups. No method throws IllegalArgumentException unless it says so, because
 * that would reject the record that closed a window.
 */
final class GroupResults {
    static final String FAILED_GROUPS = "failed_groups";

    /** The key of a running aggregate without GROUP BY. A compacted topic needs one. */
    private static final String TOTAL_KEY = "all";

    private final TaskContext context;
    private final GroupQuery query;
    private final ResultWriter writer;
    private final String topic;
    private final boolean windowed;
    private final Supplier<List<Header>> headers;

    GroupResults(
            TaskContext context,
            GroupQuery query,
            ResultWriter writer,
            Supplier<List<Header>> headers) {
        this.headers = headers;
        this.context = context;
        this.query = query;
        this.writer = writer;
        this.topic = context.settings().text(QuerySettings.OUTPUT_TOPIC);
        this.windowed = QuerySettings.isWindowed(context.settings());
    }

    /** Emits the result of a closed window, or applies the error policy. */
    void close(GroupRow row) {
        try {
            SourceRecord result = result(row);
            if (result != null) {
                writer.emit(result);
            }
        } catch (IllegalArgumentException e) {
            fail(row, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns a group's result, or null if HAVING drops it. A condition that is unknown drops no
     * incomplete group.
     *
     * @throws IllegalArgumentException if the result cannot be computed
     */
    @Nullable SourceRecord result(GroupRow row) {
        Object passes = query.having().evaluate(row);
        if (passes == null ? row.complete() : !Values.bool(passes)) {
            return null;
        }
        return record(topic, row, key(row), query.projection().value(row));
    }

    /**
     * Returns the key of a group's result.
     *
     * @throws IllegalArgumentException if it cannot be computed
     */
    byte @Nullable [] key(GroupRow row) {
        return query.projection().key(row, defaultKey(row));
    }

    SourceRecord tombstone(GroupRow row, String key) {
        return record(topic, row, key.getBytes(UTF_8), null);
    }

    /** Applies the error policy to a group whose result cannot be computed. */
    void fail(GroupRow row, String reason) {
        String problem =
                "cannot compute a result"
                        + (windowed
                                ? " of the window from " + Instant.ofEpochMilli(row.startMillis())
                                : "")
                        + (row.group().isEmpty()
                                ? ""
                                : " for the group " + JsonWriter.text(row.group()))
                        + ": "
                        + reason;
        if (!QuerySettings.isTolerant(context.settings())) {
            throw new IllegalStateException(
                    problem + " (errors.tolerance is none; correct the query)");
        }
        Map<String, Object> report = new LinkedHashMap<>();
        if (windowed) {
            report.put("window_start", row.startMillis());
            report.put("window_end", row.endMillis());
        }
        report.put("group", row.group());
        report.put("aggregates", row.aggregates());
        report.put("error", reason);
        try {
            writer.emit(
                    record(
                            QuerySettings.failedTopic(context.settings()),
                            row,
                            defaultKey(row),
                            JsonWriter.text(report).getBytes(UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    problem + "; cannot store the group either: " + e.getMessage(), e);
        }
        context.output().increment(FAILED_GROUPS);
    }

    /**
     * The timestamp is within the window, so that another query can aggregate the results again.
     */
    private SourceRecord record(
            String target, GroupRow row, byte @Nullable [] key, byte @Nullable [] value) {
        return new SourceRecord(target, -1, row.endMillis() - 1, key, value, headers.get(), null);
    }

    private byte @Nullable [] defaultKey(GroupRow row) {
        if (row.group().isEmpty()) {
            return windowed ? null : TOTAL_KEY.getBytes(UTF_8);
        }
        var key = new StringJoiner("/");
        for (Object value : row.group()) {
            key.add(value == null ? "" : Casts.text(value));
        }
        return key.toString().getBytes(UTF_8);
    }
}
