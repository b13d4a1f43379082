// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import io.mortise.mapping.KeyConflicts;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The settings of a sink, named as in the JDBC sinks for Kafka Connect.
 *
 * @param table the pattern for table names, in which ${topic} stands for the topic
 * @param upsert whether a row whose key already exists is updated
 * @param keyMode where the primary key comes from
 * @param keyColumns the names of the primary key columns
 * @param missingFields when a column that a record lacks becomes NULL
 * @param round whether a value with more digits than its column is rounded instead of rejected
 * @param zone the time zone of columns that have none
 */
public record SinkSettings(
        ConnectionSettings connection,
        String table,
        boolean upsert,
        KeyMode keyMode,
        List<String> keyColumns,
        boolean deleteEnabled,
        boolean createTables,
        boolean evolveTables,
        boolean tolerateBadRecords,
        boolean ignoreUnknownFields,
        MissingFields missingFields,
        boolean round,
        ZoneId zone) {
    private static final String KEYS = "Primary key";
    private static final String ROWS = "Rows";
    private static final String TABLES = "Tables";

    public SinkSettings {
        keyColumns = List.copyOf(keyColumns);
    }

    /** Where the primary key comes from. */
    public enum KeyMode {
        RECORD_KEY,
        RECORD_VALUE
    }

    /** Returns the definitions of all sink settings. */
    public static List<Setting> documented() {
        List<Setting> settings = new ArrayList<>(ConnectionSettings.documented());
        settings.addAll(
                List.of(
                        Setting.text(
                                        "table.name.format",
                                        "target table, optionally with a schema; ${topic} is the"
                                            + " topic name, and ${table} is its part after the last"
                                            + " dot. The part of the result before its first dot is"
                                            + " the schema, or the database in MySQL, so write"
                                            + " ${table} or SCHEMA.${topic} for topics with dots."
                                            + " Without a schema, the search path applies")
                                .orElse("${topic}")
                                .in(TABLES),
                        Setting.flag(
                                        "auto.create",
                                        "create a missing table, with columns for the fields of the"
                                            + " first record. Deletions before that record have no"
                                            + " effect")
                                .orElse("false")
                                .in(TABLES),
                        Setting.flag(
                                        "auto.evolve",
                                        "add columns for new fields, widen an int to a bigint for a"
                                            + " larger integer, and a bigint to a double or decimal"
                                            + " for a fraction, if all stored values remain exact."
                                            + " A column with a default is not widened, nor is a"
                                            + " bigint that is NOT NULL or a key. Nothing is"
                                            + " dropped or narrowed")
                                .orElse("false")
                                .in(TABLES),
                        Setting.text(
                                        "insert.mode",
                                        "upsert (one row per key, needs pk.fields) or insert")
                                .oneOf("upsert", "insert")
                                .orElse("upsert")
                                .in(KEYS),
                        Setting.text(
                                        "pk.mode",
                                        "source of the primary key: record_key (the record's key,"
                                                + " as text or as a JSON object) or record_value"
                                                + " (fields of the value)")
                                .oneOf("record_key", "record_value")
                                .orElse("record_key")
                                .in(KEYS),
                        Setting.list(
                                        "pk.fields",
                                        "columns of the primary key; upsert needs a unique index on"
                                                + " exactly these")
                                .in(KEYS),
                        KeyConflicts.SETTING.in(ROWS),
                        Setting.flag(
                                        "delete.enabled",
                                        "delete the row of a record that has no value (a"
                                                + " tombstone); requires pk.mode record_key")
                                .orElse("false")
                                .in(ROWS),
                        Setting.text(
                                        "unknown.fields",
                                        "how to handle fields that have no column: reject the"
                                                + " record or ignore the field")
                                .oneOf("reject", "ignore")
                                .orElse("reject")
                                .in(ROWS),
                        Setting.text(
                                        "missing.fields",
                                        "keep the value of a column that a record lacks, or clear"
                                            + " it if the column has no default; auto clears it if"
                                            + " the record is a replaced document")
                                .oneOf("auto", "keep", "clear")
                                .orElse("auto")
                                .in(ROWS),
                        Setting.flag(
                                        "round.values",
                                        "accept values that their column changes, instead of"
                                            + " rejecting them: round integers, decimals and times,"
                                            + " drop the fields that an interval lacks, pad MySQL's"
                                            + " binary, drop trailing spaces in char, MySQL's text"
                                            + " types and arrays, and keep the last value of a"
                                            + " repeated name")
                                .orElse("false")
                                .in(ROWS),
                        Setting.text(
                                        "db.timezone",
                                        "time zone of columns that have none, such as MySQL's"
                                            + " DATETIME, and of values without one for a column"
                                            + " that has one")
                                .orElse("UTC")
                                .in(ROWS)));
        // A form shows its first group unfolded, and the default insert.mode needs pk.fields.
        settings.sort(Comparator.comparing(it -> !it.group().equals(KEYS)));
        return settings;
    }

    /** Validates the settings and their combinations, and returns the errors. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(ConnectionSettings.faults(settings));
        int columns = settings.list("pk.fields").size();
        boolean byKey = settings.text("pk.mode").equals("record_key");
        if (columns == 0 && settings.text("insert.mode").equals("upsert")) {
            faults.add(
                    new SettingFault(
                            "pk.fields",
                            "must name the primary key's columns, because insert.mode is upsert"));
        }
        if (settings.flag("delete.enabled") && (!byKey || columns == 0)) {
            faults.add(
                    new SettingFault(
                            "delete.enabled",
                            "needs pk.mode record_key, and the key's columns in pk.fields"));
        }
        faults.addAll(ConnectionSettings.zoneFaults(settings));
        return faults;
    }

    /** Reads settings that have no {@link #faults}. */
    public static SinkSettings of(Settings settings) {
        return new SinkSettings(
                ConnectionSettings.of(settings),
                settings.text("table.name.format"),
                settings.text("insert.mode").equals("upsert"),
                settings.text("pk.mode").equals("record_value")
                        ? KeyMode.RECORD_VALUE
                        : KeyMode.RECORD_KEY,
                settings.list("pk.fields"),
                settings.flag("delete.enabled"),
                settings.flag("auto.create"),
                settings.flag("auto.evolve"),
                settings.text("errors.tolerance").equals("all"),
                settings.text("unknown.fields").equals("ignore"),
                MissingFields.valueOf(settings.text("missing.fields").toUpperCase(Locale.ROOT)),
                settings.flag("round.values"),
                ZoneId.of(settings.text("db.timezone")));
    }

    /** Returns the name of the table for records of {@code topic}. */
    public String tableFor(String topic) {
        return table.replace("${topic}", topic)
                .replace("${table}", topic.substring(topic.lastIndexOf('.') + 1));
    }

    /** Explains how a topic with dots is mapped to a table. Empty if that does not apply. */
    public String schemaHint(String tableName) {
        int dot = tableName.indexOf('.');
        return dot < 0 || table.contains(".")
                ? ""
                : " ('"
                        + tableName.substring(0, dot)
                        + "' in the topic's name is taken as the schema or database;"
                        + " table.name.format=${table} uses only the part after the last dot)";
    }

    /** The values of {@code missing.fields}. */
    public enum MissingFields {
        AUTO,
        KEEP,
        CLEAR;

        /** Returns true if the columns that a record of these types lacks become NULL. */
        boolean clears(FieldTypes types) {
            return this == CLEAR || (this == AUTO && types.whole());
        }
    }
}
