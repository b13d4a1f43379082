// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of a source, named as in the JDBC source for Kafka Connect.
 *
 * @param byTime whether new rows are detected by a later time in {@code timeColumn}
 * @param byNumber whether new rows are detected by a greater number in {@code numberColumn}
 * @param numberColumn the incrementing column; if empty, the primary key if it is a single integer
 * @param include the tables to read; if empty, all tables except those in {@code exclude}
 * @param query the query to read instead of tables; empty if there is none
 * @param topic the pattern for topic names, in which ${table} stands for the table
 * @param delayMillis how long a new row is held back so that earlier transactions can commit
 * @param zone the time zone of a time column without one, or null for the server's zone
 */
public record SourceSettings(
        ConnectionSettings connection,
        boolean byTime,
        boolean byNumber,
        String timeColumn,
        String numberColumn,
        List<String> include,
        List<String> exclude,
        String query,
        String topic,
        int batchRows,
        long pollMillis,
        long tablePollMillis,
        long delayMillis,
        @Nullable ZoneId zone) {
    private static final String MODE = "mode";
    private static final String NUMBER = "incrementing.column.name";
    private static final String TIME = "timestamp.column.name";
    private static final String ZONE = "db.timezone";
    private static final String INCLUDE = "table.whitelist";
    private static final String EXCLUDE = "table.blacklist";
    private static final String WHAT = "What is read";
    private static final String WHEN = "When it is read";
    private static final String IN_QUERY = "query is set";

    public SourceSettings {
        include = List.copyOf(include);
        exclude = List.copyOf(exclude);
    }

    /** Returns the definitions of all source settings. */
    public static List<Setting> documented() {
        List<Setting> settings = new ArrayList<>(ConnectionSettings.documented());
        settings.addAll(
                List.of(
                        Setting.text(
                                        MODE,
                                        "how new rows are detected: by an increasing number"
                                            + " (incrementing), by the time of their last change"
                                            + " (timestamp), by both, or not at all: bulk reads"
                                            + " everything each time")
                                .oneOf(
                                        "incrementing",
                                        "timestamp",
                                        "timestamp+incrementing",
                                        "bulk")
                                .orElse("incrementing")
                                .in(WHAT),
                        Setting.text(
                                        NUMBER,
                                        "column whose number is greater in each new row; by default"
                                            + " the primary key, if that is one integer column. If"
                                            + " rows share a number, those after the end of a batch"
                                            + " are missed")
                                .in(WHAT),
                        Setting.text(TIME, "column with the time of the last change").in(WHAT),
                        Setting.text(
                                        ZONE,
                                        "time zone of the timestamp column if it has none; by"
                                            + " default the server's (log_timezone in PostgreSQL)")
                                .onlyIf("mode=timestamp|timestamp+incrementing")
                                .in(WHAT),
                        Setting.list(
                                        INCLUDE,
                                        "tables to read; by default all tables that are visible"
                                                + " without a schema, including new ones")
                                .in(WHAT),
                        Setting.list(EXCLUDE, "tables not to read").in(WHAT),
                        Setting.text(QUERY, "SELECT statement that is read instead of tables")
                                .in(WHAT),
                        Setting.text("topic", "topic of the records; ${table} is the table's name")
                                .orElse("${table}")
                                .in(WHAT),
                        Setting.integer(
                                        "batch.max.rows",
                                        "maximum number of rows that one query reads")
                                .between(1, 10_000)
                                .orElse("1000")
                                .in(WHEN),
                        Setting.integer("poll.interval.ms", "interval between checks for new rows")
                                .between(1, Integer.MAX_VALUE)
                                .orElse("1000")
                                .in(WHEN),
                        Setting.integer(
                                        "table.poll.interval.ms",
                                        "interval between checks for new tables")
                                .between(1, Integer.MAX_VALUE)
                                .orElse("60000")
                                .in(WHEN),
                        Setting.integer(
                                        "timestamp.delay.interval.ms",
                                        "how long a new row is held back so that"
                                                + " transactions that began earlier can commit; not"
                                                + " used in mode bulk")
                                .between(0, Integer.MAX_VALUE)
                                .orElse("1000")
                                .in(WHEN)));
        return settings;
    }

    private static final String QUERY = "query";

    /** Validates the settings and their combinations, and returns the errors. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(ConnectionSettings.faults(settings));
        if (settings.has(ZONE)) {
            faults.addAll(ConnectionSettings.zoneFaults(settings));
        }
        boolean byTime = settings.text(MODE).startsWith("timestamp");
        if (byTime && !settings.has(TIME)) {
            faults.add(new SettingFault(TIME, "is missing: the timestamp modes require it"));
        }
        if (!byTime && settings.has(TIME)) {
            faults.add(
                    new SettingFault(
                            TIME,
                            "applies only to the modes timestamp and timestamp+incrementing"));
        }
        if (!settings.has(QUERY)) {
            if (settings.has(INCLUDE) && settings.has(EXCLUDE)) {
                faults.add(new SettingFault(EXCLUDE, "cannot be combined with " + INCLUDE));
            }
            if (settings.has(NUMBER) && !settings.text(MODE).endsWith("incrementing")) {
                faults.add(
                        new SettingFault(
                                NUMBER, "applies only to the incrementing modes: remove it"));
            }
            return faults;
        }
        for (String name : List.of(INCLUDE, EXCLUDE)) {
            if (settings.has(name)) {
                faults.add(new SettingFault(name, "cannot be used, because " + IN_QUERY));
            }
        }
        if (!settings.has(NUMBER)) {
            faults.add(
                    new SettingFault(
                            NUMBER,
                            "is missing: it is required to order the rows, because " + IN_QUERY));
        }
        if (settings.text("topic").contains("${table}") || !settings.has("topic")) {
            faults.add(
                    new SettingFault("topic", "must be the name of a topic, because " + IN_QUERY));
        }
        return faults;
    }

    /** Reads settings that have no {@link #faults}. */
    public static SourceSettings of(Settings settings) {
        String mode = settings.text(MODE);
        return new SourceSettings(
                ConnectionSettings.of(settings),
                mode.startsWith("timestamp"),
                mode.endsWith("incrementing"),
                settings.text(TIME).strip(),
                settings.text(NUMBER).strip(),
                settings.list(INCLUDE),
                settings.list(EXCLUDE),
                settings.text(QUERY).strip().replaceAll(";$", ""),
                settings.text("topic").strip(),
                (int) settings.integer("batch.max.rows"),
                settings.integer("poll.interval.ms"),
                settings.integer("table.poll.interval.ms"),
                settings.integer("timestamp.delay.interval.ms"),
                settings.has(ZONE) ? ZoneId.of(settings.text(ZONE)) : null);
    }

    /** Returns true if each poll cycle reads all rows. */
    public boolean bulk() {
        return !byTime && !byNumber;
    }

    /** The topic for rows of {@code table}. */
    public String topicFor(String table) {
        return topic.replace("${table}", table);
    }
}
