// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Output;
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
    static final String OUTPUT_VALUE = "output.value";
    static final String TTL = "state.ttl.ms";
    static final String MAX_STATE_BYTES = "state.max.bytes";
    static final String GAP = "window.gap.ms";
    static final String RECONNECT = "window.reconnect.ms";
    static final String SIZE = "window.size.ms";
    static final String TIME = "window.time";
    static final String FUTURE = "window.future.ms";
    private static final String ADVANCE = "window.advance.ms";
    private static final String ZONE = "window.zone";
    private static final String MAX_SESSION = "window.max.ms";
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
                    Setting.text(
                                    OUTPUT_VALUE,
                                    "An SQL expression whose text is the whole result, such as"
                                            + " 'ON'. By default a JSON object with the selected"
                                            + " columns.")
                            .in("query"),
                    Setting.integer(
                                    MAX_STATE_BYTES,
                                    "The limit on open windows, groups and earlier values. By"
                                            + " default 8 MB.")
                            .between(1 << 20, 4L << 30)
                            .in("state"),
                    Setting.integer(
                                    TTL,
                                    "The time without a record after which lag, latest, changed and"
                                            + " running aggregates forget a key. By default never.")
                            .between(1, 10 * MAX_MILLIS)
                            .in("state"),
                    Setting.integer(SIZE, "The length of a window, such as 1m.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.integer(
                                    ADVANCE,
                                    "The time between the starts of two windows. By default their"
                                            + " length; a smaller value gives hopping windows.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.text(
                                    ZONE,
                                    "The time zone in which windows of whole days begin at"
                                            + " midnight, such as Europe/Berlin. By default UTC.")
                            .in("window"),
                    Setting.integer(
                                    GAP,
                                    "Makes each window a session, which ends after this time"
                                            + " without a record of its group.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.integer(
                                    MAX_SESSION,
                                    "Cuts sessions at each multiple of this time. By default their"
                                            + " length is unlimited.")
                            .between(1, MAX_MILLIS)
                            .in("window"),
                    Setting.integer(
                                    RECONNECT,
                                    "The time after each start of the query during which no session"
                                            + " ends, so that an outage raises no false alerts.")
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
                                        + " or ISO 8601 with an offset. By default its timestamp. A"
                                        + " number that looks like epoch seconds is rejected;"
                                        + " multiply it by 1000.")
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
        return settings.has(SIZE) || hasSessions(settings);
    }

    static boolean hasSessions(Settings settings) {
        return settings.has(GAP);
    }

    /** Returns true if a query aggregates without windows. */
    static boolean isRunning(Settings settings, Query query) {
        return query instanceof GroupQuery && !isWindowed(settings);
    }

    /** Returns true if a query keeps state that no window ends. */
    static boolean isKeyed(Settings settings, Query query) {
        return isRunning(settings, query) || !query.input().historyCalls().isEmpty();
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

    static long graceMillis(Settings settings) {
        return integer(settings, GRACE, DEFAULT_GRACE_MILLIS);
    }

    static long futureMillis(Settings settings) {
        return integer(settings, FUTURE, DEFAULT_FUTURE_MILLIS);
    }

    static long ttlMillis(Settings settings) {
        return integer(settings, TTL, Long.MAX_VALUE);
    }

    static long maxSessionMillis(Settings settings) {
        return integer(settings, MAX_SESSION, Long.MAX_VALUE);
    }

    static long maxStateBytes(Settings settings) {
        return integer(settings, MAX_STATE_BYTES, Output.MAX_STATE_BYTES);
    }

    static WindowSpec window(Settings settings) {
        long size = settings.integer(SIZE);
        return new WindowSpec(
                size,
                integer(settings, ADVANCE, size),
                settings.has(ZONE) ? TimeFunctions.zone(settings.text(ZONE)) : null);
    }

    /** Describes the settings that shape stored groups. Open sessions are valid with any gap. */
    static String windowSignature(Settings settings) {
        if (!settings.has(SIZE)) {
            return hasSessions(settings) ? "sessions" : "running";
        }
        long size = settings.integer(SIZE);
        return "size "
                + size
                + " advance "
                + integer(settings, ADVANCE, size)
                + (settings.has(ZONE) ? " zone " + settings.text(ZONE) : "");
    }

    /** Returns the invalid combinations of settings, without looking at any SQL. */
    static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        faults.addAll(onlyIf(settings, settings.has(SIZE), SIZE + " is set", ADVANCE, ZONE));
        faults.addAll(
                onlyIf(
                        settings,
                        !settings.has(SIZE),
                        SIZE + " is not set; " + MAX_SESSION + " limits a session",
                        GAP));
        faults.addAll(
                onlyIf(settings, hasSessions(settings), GAP + " is set", MAX_SESSION, RECONNECT));
        faults.addAll(
                onlyIf(
                        settings,
                        !settings.has(MAX_SESSION),
                        MAX_SESSION + " is not set",
                        RECONNECT));
        faults.addAll(
                onlyIf(
                        settings,
                        isWindowed(settings),
                        SIZE + " or " + GAP + " is set",
                        GRACE,
                        TIME,
                        FUTURE,
                        LATE_TOPIC));
        faults.addAll(
                onlyIf(settings, isTolerant(settings), "errors.tolerance is all", FAILED_TOPIC));
        for (String name : List.of(LATE_TOPIC, FAILED_TOPIC)) {
            if (settings.text(name).equals(settings.text(OUTPUT_TOPIC))) {
                faults.add(new SettingFault(name, "must differ from " + OUTPUT_TOPIC));
            }
        }
        if (settings.has(SIZE)) {
            try {
                faults.addAll(windowFaults(window(settings)));
            } catch (IllegalArgumentException unknownZone) {
                faults.add(new SettingFault(ZONE, String.valueOf(unknownZone.getMessage())));
            }
        }
        return faults;
    }

    /** Returns the settings that a query would ignore, and the reasons for wrong results. */
    static List<SettingFault> faults(Settings settings, Query query) {
        boolean grouped = query instanceof GroupQuery;
        boolean keyed = isKeyed(settings, query);
        List<SettingFault> faults = new ArrayList<>();
        if (query instanceof GroupQuery groups && groups.mayMixHistories()) {
            faults.add(
                    new SettingFault(
                            SQL,
                            "lag, latest and changed keep one history for each key, not for each"
                                    + " group, so groups that share a key would see each other's"
                                    + " values. Add OVER (PARTITION BY ...) with the expressions of"
                                    + " GROUP BY, or OVER (PARTITION BY key) if this is intended"));
        }
        faults.addAll(onlyIf(settings, grouped, "the query aggregates", FAILED_TOPIC));
        faults.addAll(
                onlyIf(
                        settings,
                        keyed,
                        "the query uses lag, latest or changed, or aggregates without windows",
                        TTL));
        faults.addAll(onlyIf(settings, grouped || keyed, "the query has state", MAX_STATE_BYTES));
        return faults;
    }

    private static List<SettingFault> onlyIf(
            Settings settings, boolean holds, String condition, String... names) {
        return Stream.of(names)
                .filter(name -> !holds && settings.has(name))
                .map(name -> new SettingFault(name, "applies only if " + condition))
                .toList();
    }

    private static List<SettingFault> windowFaults(WindowSpec window) {
        List<SettingFault> faults = new ArrayList<>();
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
        if (window.zone() != null
                && (window.sizeMillis() % WindowSpec.DAY_MILLIS != 0
                        || window.advanceMillis() % WindowSpec.DAY_MILLIS != 0)) {
            faults.add(
                    new SettingFault(
                            ZONE, "applies only if the size and the advance are whole days"));
        }
        return faults;
    }

    private static String topic(Settings settings, String name, String suffix) {
        return settings.has(name) ? settings.text(name) : settings.text(OUTPUT_TOPIC) + suffix;
    }

    static long integer(Settings settings, String name, long otherwise) {
        return settings.has(name) ? settings.integer(name) : otherwise;
    }
}
