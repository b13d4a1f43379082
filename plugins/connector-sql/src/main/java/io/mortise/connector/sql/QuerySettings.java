// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The settings of a query. */
final class QuerySettings {
    static final String SQL = "sql";
    static final String OUTPUT_TOPIC = "output.topic";
    static final String OUTPUT_KEY = "output.key";
    static final String SIZE = "window.size.ms";
    static final String TIME = "window.time";
    static final String FUTURE = "window.future.ms";
    private static final String ADVANCE = "window.advance.ms";
    private static final String GRACE = "window.grace.ms";
    private static final String LATE_TOPIC = "late.topic";
    private static final String FAILED_TOPIC = "failed.topic";

    private static final long MAX_MILLIS = TimeUnit.DAYS.toMillis(366);
    private static final long DEFAULT_GRACE_MILLIS = 5_000;
    private static final long DEFAULT_FUTURE_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final int MAX_WINDOWS_PER_RECORD = 100;

    static final List<Setting> ALL =
            List.of(
                    Setting.text(
                                    SQL,
                                    "The query, such as SELECT * FROM input WHERE payload.celsius >"
                                            + " 30.")
                            .need()
                            .in("query"),
                    Setting.text(OUTPUT_TOPIC, "The topic for the results.").need().in("query"),
                    Setting.text(
                                    OUTPUT_KEY,
                                    "An SQL expression for the key of a result. By default the"
                                            + " input's key, or the values of GROUP BY joined by"
                                            + " slashes.")
                            .in("query"),
                    Setting.integer(SIZE, "The length of a window, such as 1m. Aggregates need it.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.integer(
                                    ADVANCE,
                                    "The time between the starts of two windows. By default their"
                                            + " length.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.integer(
                                    GRACE,
                                    "How long a window accepts records after its end. By default"
                                            + " 5s.")
                            .between(0, MAX_MILLIS)
                            .in("window"),
                    Setting.text(
                                    TIME,
                                    "An SQL expression for a record's time, in epoch milliseconds"
                                            + " or ISO 8601. By default its timestamp.")
                            .in("window"),
                    Setting.integer(
                                    FUTURE,
                                    "A record whose time is further ahead of the broker's clock is"
                                            + " rejected. By default 1h.")
                            .between(0, MAX_MILLIS)
                            .in("window"),
                    Setting.text(
                                    LATE_TOPIC,
                                    "The topic for records that missed a window. By default the"
                                            + " output topic followed by '.late'.")
                            .in("window"),
                    Setting.text(
                                    FAILED_TOPIC,
                                    "With errors.tolerance=all, the topic for groups whose result"
                                            + " cannot be computed. By default the output topic"
                                            + " followed by '.failed'.")
                            .in("window"));

    private QuerySettings() {}

    static boolean isWindowed(Settings settings) {
        return settings.has(SIZE);
    }

    static boolean isTolerant(Settings settings) {
        return settings.text("errors.tolerance").equals("all");
    }

    static String lateTopic(Settings settings) {
        return topic(settings, LATE_TOPIC, ".late");
    }

    static String failedTopic(Settings settings) {
        return topic(settings, FAILED_TOPIC, ".failed");
    }

    static WindowSpec window(Settings settings) {
        long size = settings.integer(SIZE);
        return new WindowSpec(
                size,
                millis(settings, ADVANCE, size),
                millis(settings, GRACE, DEFAULT_GRACE_MILLIS),
                millis(settings, FUTURE, DEFAULT_FUTURE_MILLIS));
    }

    /** Returns the invalid combinations of settings, without looking at any SQL. */
    static List<SettingFault> faults(Settings settings) {
        if (!isWindowed(settings)) {
            return Stream.of(ADVANCE, GRACE, TIME, FUTURE, LATE_TOPIC, FAILED_TOPIC)
                    .filter(settings::has)
                    .map(name -> new SettingFault(name, "applies only if " + SIZE + " is set"))
                    .toList();
        }
        List<SettingFault> faults = new ArrayList<>();
        WindowSpec window = window(settings);
        long minAdvance = Math.ceilDiv(window.sizeMillis(), MAX_WINDOWS_PER_RECORD);
        if (window.advanceMillis() < minAdvance || window.advanceMillis() > window.sizeMillis()) {
            faults.add(
                    new SettingFault(
                            ADVANCE,
                            "must be from %d to %d, so that a record is in 1 to %d windows"
                                    .formatted(
                                            minAdvance,
                                            window.sizeMillis(),
                                            MAX_WINDOWS_PER_RECORD)));
        }
        if (settings.has(FAILED_TOPIC) && !isTolerant(settings)) {
            faults.add(new SettingFault(FAILED_TOPIC, "applies only if errors.tolerance is all"));
        }
        for (String name : List.of(LATE_TOPIC, FAILED_TOPIC)) {
            if (settings.text(name).equals(settings.text(OUTPUT_TOPIC))) {
                faults.add(new SettingFault(name, "must differ from " + OUTPUT_TOPIC));
            }
        }
        return faults;
    }

    private static String topic(Settings settings, String name, String suffix) {
        return settings.has(name) ? settings.text(name) : settings.text(OUTPUT_TOPIC) + suffix;
    }

    private static long millis(Settings settings, String name, long otherwise) {
        return settings.has(name) ? settings.integer(name) : otherwise;
    }
}
